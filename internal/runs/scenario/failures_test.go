package scenario

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// Each scenario shows either a fault that the cluster survives, or a limit of the failure model.
// The scenarios in testdata/swarm are regression tests for failures found by randomized testing.
func TestFailureModel(t *testing.T) {
	paths, err := filepath.Glob("testdata/*/*.txt")
	if err != nil || len(paths) == 0 {
		t.Fatalf("found no scenarios: %v", err)
	}
	for _, path := range paths {
		name := strings.TrimSuffix(filepath.Base(path), ".txt")
		t.Run(name, func(t *testing.T) {
			text, err := os.ReadFile(path)
			if err != nil {
				t.Fatal(err)
			}
			s, err := Parse(name, string(text))
			if err != nil {
				t.Fatal(err)
			}
			if r := played(t, s); r.Err() != nil {
				t.Errorf("%v\n%s", r.Err(), r.Text())
			}
		})
	}
}
