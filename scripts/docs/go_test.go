package docs

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// TestTheGoOfThePagesWorks compiles each Go block that is a complete program. Every other Go block
// must be an excerpt of an example, so that it runs with the tests of its package.
func TestTheGoOfThePagesWorks(t *testing.T) {
	examples := examples(t)
	for _, path := range pages(t) {
		for _, b := range blocks(t, path) {
			switch {
			case !b.is("go"):
			case strings.HasPrefix(b.text, "package "):
				file := filepath.Join(t.TempDir(), "main.go")
				if err := os.WriteFile(file, []byte(b.text), 0o600); err != nil {
					t.Fatal(err)
				}
				vet := exec.Command("go", "vet", file)
				vet.Dir = checkout
				if out, err := vet.CombinedOutput(); err != nil {
					t.Errorf("%s: %v\n%s", place(path, b), err, out)
				}
			case !strings.Contains(examples, normalizeSpace(b.text)):
				t.Errorf("%s: neither a whole file nor a part of an example:\n%s",
					place(path, b), b.text)
			}
		}
	}
}

// examples returns the contents of all example_test.go files and of the Go files in
// server/example, with white space normalized.
func examples(t *testing.T) string {
	t.Helper()
	var all strings.Builder
	for _, pattern := range []string{"*/example*_test.go", "*/*/example*_test.go",
		"*/*/*/example*_test.go", "server/example/*.go", "server/example/*/*.go"} {
		files, err := filepath.Glob(filepath.Join(checkout, pattern))
		if err != nil {
			t.Fatal(err)
		}
		for _, f := range files {
			src, err := os.ReadFile(f)
			if err != nil {
				t.Fatal(err)
			}
			all.WriteString(normalizeSpace(string(src)) + "\n")
		}
	}
	return all.String()
}

// normalizeSpace replaces each run of white space in text with a single space.
func normalizeSpace(text string) string { return strings.Join(strings.Fields(text), " ") }
