package tidy

// This file reads the section "Layers" of ARCHITECTURE.md.

import (
	"os"
	"regexp"
	"strings"
	"testing"
)

var (
	codeSpan      = regexp.MustCompile("`([^`]+)`")
	exceptionLine = regexp.MustCompile("^- `([^`]+)` imports (.+), because .+")
)

// layersSection returns the text below the heading "Layers" in ARCHITECTURE.md.
func layersSection(t *testing.T) string {
	t.Helper()
	text, err := os.ReadFile("../../ARCHITECTURE.md")
	if err != nil {
		t.Fatal(err)
	}
	_, section, found := strings.Cut(string(text), "\n## Layers\n")
	if !found {
		t.Fatal(`ARCHITECTURE.md has no section "Layers"`)
	}
	section, _, _ = strings.Cut(section, "\n## ")
	return section
}

// quotedPaths returns the code spans of a Markdown text.
func quotedPaths(text string) (paths []string) {
	for _, span := range codeSpan.FindAllStringSubmatch(text, -1) {
		paths = append(paths, span[1])
	}
	return paths
}

// edge is an import between two JavaScript modules.
type edge struct{ from, to string }

// checkUpward fails unless the imports from higher layers are exactly the exceptions that
// ARCHITECTURE.md lists. The values of upward name the two layers.
func checkUpward(t *testing.T, upward map[edge]string) {
	t.Helper()
	allowed := map[edge]bool{}
	for line := range strings.Lines(layersSection(t)) {
		m := exceptionLine.FindStringSubmatch(line)
		if m == nil && strings.HasPrefix(line, "- ") {
			t.Errorf("ARCHITECTURE.md: want \"- `a` imports `b`, because ...\", got %q", line)
		}
		if m == nil {
			continue
		}
		for _, to := range quotedPaths(m[2]) {
			allowed[edge{m[1], to}] = true
			if upward[edge{m[1], to}] == "" {
				t.Errorf("ARCHITECTURE.md: remove the unused exception that %s imports %s", m[1], to)
			}
		}
	}
	for e, order := range upward {
		if !allowed[e] {
			t.Errorf("%s may not import %s, because %s; move the code that they share to the lower "+
				"layer, or change the section \"Layers\" of ARCHITECTURE.md", e.from, e.to, order)
		}
	}
}
