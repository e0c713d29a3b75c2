package raft_test

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// The package documentation is the map of the core, so it must name exactly the files that exist.
func TestDocNamesEveryFile(t *testing.T) {
	doc, err := os.ReadFile("doc.go")
	if err != nil {
		t.Fatal(err)
	}
	files, err := filepath.Glob("*.go")
	if err != nil {
		t.Fatal(err)
	}
	named := regexp.MustCompile(`\w+\.go\b`).FindAllString(string(doc), -1)
	for _, name := range named {
		if !slices.Contains(files, name) {
			t.Errorf("doc.go names %s, which does not exist", name)
		}
	}
	for _, name := range files {
		if name != "doc.go" && !strings.HasSuffix(name, "_test.go") &&
			!slices.Contains(named, name) {
			t.Errorf("doc.go does not mention %s: add it to the reading order or a list", name)
		}
	}
}
