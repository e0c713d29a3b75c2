package main

import (
	"path"
	"regexp"
	"testing"
)

// pageLink matches a relative link to a Markdown page, and captures its path.
var pageLink = regexp.MustCompile(`\]\(([^):#]+\.md)`)

func TestTheChangelogShipsWithTheManual(t *testing.T) {
	program := mustAbs(t, "changelog_test.go")
	t.Chdir("../..")

	for name, test := range map[string]struct {
		contents  func() ([]file, error)
		changelog string
	}{
		"Linux archive":   {(&binary{os: "linux", program: program}).archive, "CHANGELOG.md"},
		"Windows archive": {(&binary{os: "windows", program: program}).archive, "CHANGELOG.md"},
		"Debian package": {(&binary{os: "linux", program: program}).installed,
			"usr/share/doc/raftarium/CHANGELOG.md"},
	} {
		t.Run(name, func(t *testing.T) {
			files, err := test.contents()
			if err != nil {
				t.Fatal(err)
			}
			checkChangelogLinks(t, files, test.changelog)
		})
	}
}

// checkChangelogLinks checks that the links from and to the changelog lead to one of the files.
func checkChangelogLinks(t *testing.T, files []file, changelog string) {
	isShipped := map[string]bool{}
	for _, f := range files {
		isShipped[f.name] = true
	}
	if !isShipped[changelog] {
		t.Fatalf("%s is missing", changelog)
	}

	for _, f := range files {
		if path.Ext(f.name) != ".md" {
			continue
		}
		for _, m := range pageLink.FindAllStringSubmatch(string(f.body), -1) {
			target := path.Join(path.Dir(f.name), m[1])
			involvesChangelog := f.name == changelog || path.Base(target) == "CHANGELOG.md"
			if involvesChangelog && !isShipped[target] {
				t.Errorf("%s links to %s, which is missing", f.name, target)
			}
		}
	}
}
