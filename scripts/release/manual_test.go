package main

import (
	"path"
	"regexp"
	"strings"
	"testing"
)

func TestTheShippedLinksAndPicturesLead(t *testing.T) {
	program := mustAbs(t, "manual_test.go")
	t.Chdir("../..")

	for name, test := range map[string]struct {
		contents  func() ([]file, error)
		top, docs string
	}{
		"Linux archive":   {(&binary{os: "linux", program: program}).archive, ".", "docs"},
		"macOS archive":   {(&binary{os: "darwin", program: program}).archive, ".", "docs"},
		"Windows archive": {(&binary{os: "windows", program: program}).archive, ".", "docs"},
		"Debian package":  {(&binary{os: "linux", program: program}).installed, docDir, docDir},
	} {
		t.Run(name, func(t *testing.T) {
			files, err := test.contents()
			if err != nil {
				t.Fatal(err)
			}
			contents := map[string]string{}
			for _, f := range withFolders(files) {
				contents[path.Clean(f.name)] = string(f.body)
			}

			// A link to a missing file becomes text, so the links alone would not show a loss.
			for _, name := range []string{test.top + "/CHANGELOG.md", test.top + "/SECURITY.md",
				test.top + "/LICENSE", test.top + "/deploy/alerts.yaml", test.docs + "/README.md",
				test.docs + "/pictures/lab.png", test.docs + "/examples/grade-job.yaml"} {
				if contents[path.Clean(name)] == "" {
					t.Errorf("%s is missing", name)
				}
			}
			for name := range contents {
				if path.Ext(name) == ".md" {
					checkLinks(t, contents, name)
				}
			}
		})
	}
}

var (
	// destination matches the destination of a link or picture: inline, in a reference definition,
	// or in HTML. It deliberately matches more than fileLink.
	destination = regexp.MustCompile(
		`(?m)(?:\]\(|^\[[^\]]+\]: +|<(?:a|img)\s[^>]*(?:href|src)=")([^)"\s]+)`)
	codeBlock   = regexp.MustCompile("(?ms)^ *```.*?^ *```")
	headingLine = regexp.MustCompile(`(?m)^#+ (.*)$`)
	notInAnchor = regexp.MustCompile(`[^\p{L}\p{N} _-]`)
)

// checkLinks checks that each link and picture of a page leads to a file in contents, and to a
// heading if it has an anchor.
func checkLinks(t *testing.T, contents map[string]string, page string) {
	t.Helper()
	prose := codeBlock.ReplaceAllString(contents[page], "")
	for _, m := range destination.FindAllStringSubmatch(prose, -1) {
		link := m[1]
		if strings.Contains(link, "://") {
			continue
		}

		name, anchor, _ := strings.Cut(link, "#")
		target := page
		if name != "" {
			target = path.Join(path.Dir(page), name)
		}
		text, ok := contents[target]
		if !ok {
			t.Errorf("%s links to %s, which is not shipped", page, link)
		} else if anchor != "" && !hasAnchor(text, anchor) {
			t.Errorf("%s links to %s, but %s has no such heading", page, link, target)
		}
	}
}

// hasAnchor reports whether GitHub generates the anchor for one of the headings in text.
func hasAnchor(text, anchor string) bool {
	for _, m := range headingLine.FindAllStringSubmatch(codeBlock.ReplaceAllString(text, ""), -1) {
		words := notInAnchor.ReplaceAllString(strings.ToLower(m[1]), "")
		if strings.ReplaceAll(words, " ", "-") == anchor {
			return true
		}
	}
	return false
}

func TestLinksAreAdjustedToTheRelease(t *testing.T) {
	shipped := map[string]string{"docs/lab.md": "lab.md", "docs/pictures/p.png": "pictures/p.png",
		"CHANGELOG.md": "CHANGELOG.md", "scripts/deploy": "deploy"}
	for text, want := range map[string]string{
		"[the\nchanges](../CHANGELOG.md#new)":                       "[the\nchanges](CHANGELOG.md#new)",
		"[files](../scripts/deploy/)":                               "[files](deploy)",
		"![a picture](pictures/p.png)":                              "![a picture](pictures/p.png)",
		"![not shipped](../viz/p.png)":                              "![not shipped](../viz/p.png)",
		"[above](#top)":                                             "[above](#top)",
		"[Raft](https://raft.github.io)":                            "[Raft](https://raft.github.io)",
		"[the rules](../STYLE.md#go)":                               "the rules (`STYLE.md` in the source code)",
		"[`internal/logstore/doc.go`](../internal/logstore/doc.go)": "`internal/logstore/doc.go` (in the source code)",
	} {
		if got := relink("docs/lab.md", text, shipped); got != want {
			t.Errorf("%q became %q, want %q", text, got, want)
		}
	}
}
