package scenario

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// The scenarios in testdata/swarm are failures that the swarm found. Each one either shows that a
// fault is survived now, or documents a limit of the failure model.
func TestScenariosFromTheSwarm(t *testing.T) {
	paths, err := filepath.Glob("testdata/swarm/*.txt")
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
