package docs

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
)

// sourceFolders are the top-level folders of the repository.
var sourceFolders = []string{"raft", "store", "server", "viz", "wasm", "static", "internal",
	"scripts", "docs", ".ci", ".github"}

// documents returns the pages of the manual and the documents at the root.
func documents() []string {
	root, _ := filepath.Glob(checkout + "/*.md") // the patterns are valid
	manual, _ := filepath.Glob(checkout + "/docs/*.md")
	return append(root, manual...)
}

// packageDocuments returns the Markdown files and doc.go files outside the manual that the manual
// links to, such as the recipes that CONTRIBUTING.md lists.
func packageDocuments(t *testing.T) []string {
	t.Helper()
	manual := documents()
	var found []string
	for _, path := range manual {
		for _, m := range link.FindAllStringSubmatch(read(t, path), -1) {
			target := filepath.Join(filepath.Dir(path), m[1])
			isDocument := filepath.Ext(m[1]) == ".md" || filepath.Base(m[1]) == "doc.go"
			if isDocument && !slices.Contains(manual, target) {
				found = append(found, target)
			}
		}
	}

	slices.Sort(found)
	return slices.Compact(found)
}

// link matches a relative Markdown link, and captures its path and its anchor.
var link = regexp.MustCompile(`\]\(([^):#]*)(?:#([^)]*))?\)`)

func TestTheLinksOfThePagesLead(t *testing.T) {
	for _, path := range append(documents(), packageDocuments(t)...) {
		for _, m := range link.FindAllStringSubmatch(read(t, path), -1) {
			to := path
			if m[1] != "" {
				to = filepath.Join(filepath.Dir(path), m[1])
			}
			checkLink(t, path, to, m[2])
		}
	}
}

var (
	headingLine = regexp.MustCompile(`(?m)^#+ (.*)$`)
	notInAnchor = regexp.MustCompile(`[^\p{L}\p{N} _-]`)
)

// anchors returns the anchors that GitHub generates for the headings of a page.
func anchors(text string) map[string]bool {
	all := map[string]bool{}
	for _, m := range headingLine.FindAllStringSubmatch(text, -1) {
		name := notInAnchor.ReplaceAllString(strings.ToLower(m[1]), "")
		all[strings.ReplaceAll(name, " ", "-")] = true
	}
	return all
}

// checkLink fails unless the file exists and, if there is an anchor, has a heading for it.
func checkLink(t *testing.T, from, file, anchor string) {
	t.Helper()
	if _, err := os.Stat(file); err != nil {
		t.Errorf("%s: a link to %s, which does not exist", from, file)
	} else if anchor != "" && !anchors(read(t, file))[anchor] {
		t.Errorf("%s: a link to #%s, and %s has no such heading", from, anchor, file)
	}
}

func TestTheIndexListsEveryPage(t *testing.T) {
	index := read(t, checkout+"/docs/README.md")
	for _, path := range documents() {
		name, _ := filepath.Rel(checkout+"/docs", path)
		if filepath.Base(path) != "README.md" &&
			!strings.Contains(index, "("+filepath.ToSlash(name)+")") {
			t.Errorf("docs/README.md does not list %s", name)
		}
	}
}

func TestThePagesThatReleasedProgramsLinkToExist(t *testing.T) {
	for _, name := range []string{"lab", "build-api", "etcd", "attaching", "your-own-raft",
		"step-protocol", "compatibility", "go-packages", "members", "running-a-cluster",
		"installing", "observing"} {
		checkLink(t, "a released program", checkout+"/docs/"+name+".md", "")
	}
	checkLink(t, "a released program", checkout+"/docs/lab.md", "other-interfaces")
}

var (
	// manualLink matches a reference to the manual in source code, as a path or in a URL.
	manualLink = regexp.MustCompile(`(?:[^\w/]|/blob/main/)(docs/[\w-]+\.md)(?:#([\w-]+))?`)
	sourceFile = regexp.MustCompile(`\.(go|[cm]?js|py|html|txt|sh|ya?ml|service|tmpl)$`)
	// joint matches the place where two Go string literals are concatenated.
	joint = regexp.MustCompile(`" ?\+\n\t*"`)
)

// The page, the help texts, the error messages and the comments all refer to the manual.
func TestTheLinksInTheSourceLead(t *testing.T) {
	testenv.Slow(t)
	found := 0
	visit := func(path string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case d.IsDir() && slices.Contains([]string{"dist", "node_modules"}, d.Name()):
			return fs.SkipDir
		case !d.IsDir() && sourceFile.MatchString(path):
			text := read(t, path)
			if !strings.Contains(text, ".md") {
				return nil
			}
			text = joint.ReplaceAllString(text, "")
			for _, m := range manualLink.FindAllStringSubmatch(text, -1) {
				checkLink(t, path, filepath.Join(checkout, m[1]), m[2])
				found++
			}
		}
		return nil
	}
	for _, dir := range sourceFolders {
		if err := filepath.WalkDir(filepath.Join(checkout, dir), visit); err != nil {
			t.Fatal(err)
		}
	}
	if found == 0 {
		t.Error("no link was found in the source")
	}
}

var (
	// namedPath matches a path in one of the repository's folders, which may contain wildcards.
	namedPath = regexp.MustCompile("(?m)(?:^|[\\s`(\\[])(?:\\./)?((?:" +
		strings.Join(sourceFolders, "|") + `)/[\w./*-]*)`)
	// notOfThePath matches an exported Go name, a version tag or punctuation after a path.
	notOfThePath = regexp.MustCompile(`(\.[A-Z].*|/v1\.2\.3|[./]+)$`)
	// folderTree matches the tree in ARCHITECTURE.md. Its paths are relative, and scripts/tidy checks them.
	folderTree = regexp.MustCompile("(?s)```text\nLayer 1:.*?```")
)

func TestThePathsInTheDocumentsExist(t *testing.T) {
	for _, document := range append(documents(), packageDocuments(t)...) {
		for _, m := range namedPath.FindAllStringSubmatch(folderTree.ReplaceAllString(read(t, document), ""), -1) {
			path := notOfThePath.ReplaceAllString(m[1], "")
			if matches, _ := filepath.Glob(filepath.Join(checkout, path)); len(matches) == 0 {
				t.Errorf("%s names %s, which does not exist", document, path)
			}
		}
	}
}
