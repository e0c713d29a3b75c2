//go:build !js

package etcdengine

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/runs/scenario"
)

// knownDifferences maps each built-in scenario that behaves differently with etcd's library to the
// reason.
var knownDifferences = map[string]string{
	"all-restart": "etcd saves the commit index",
	"broken-link": "with check-quorum etcd refuses its vote while it hears a leader",
	"damaged":     "etcd does not know that its disk may have lost something",
	"entry":       "etcd tells followers of a commit at once",
	"joint":       "etcd uses a joint configuration from when it is applied",
	"late-answer": "the clients' writes come to the next leader in another order",
	"lease":       "etcd's leases are not ours",
	"one-way":     "with check-quorum etcd does not answer a request for a vote that it ignores",
	"step-back":   "etcd always sends a hint",

	"slow-disks":       "etcd's election timer does not start at the same moments",
	"slow-disks-cured": "etcd's timeouts do not adapt",
}

// TestLibrary checks that the built-in scenarios also pass with etcd's library, except for
// knownDifferences.
func TestLibrary(t *testing.T) {
	for _, name := range scenario.Names() {
		text, err := scenario.Source(name)
		if err != nil {
			t.Fatal(err)
		}
		if strings.Contains(text, "\nbug ") {
			continue
		}
		p := play(t, text, true, nil)
		if failed := p.failed + p.broken; (failed == "") != (knownDifferences[name] == "") {
			t.Errorf("%s: %q, and it is said to differ because %q", name, failed, knownDifferences[name])
		}
	}
}

// ownScenarios returns the scenarios in testdata by name.
func ownScenarios(t *testing.T) map[string]string {
	files, err := filepath.Glob("testdata/*.txt")
	if err != nil || len(files) == 0 {
		t.Fatalf("no scenarios: %v", err)
	}
	texts := map[string]string{}
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		texts[strings.TrimSuffix(filepath.Base(file), ".txt")] = string(text)
	}
	return texts
}

// TestScenarios checks that the scenarios in testdata pass with both engines, and that both are in
// the same state at each caption.
func TestScenarios(t *testing.T) {
	for name, text := range ownScenarios(t) {
		ours, etcd := play(t, text, false, nil), play(t, text, true, nil)
		for engine, p := range map[string]played{"ours": ours, "etcd": etcd} {
			if p.failed+p.broken != "" {
				t.Errorf("%s: %s: %s%s", name, engine, p.failed, p.broken)
			}
		}
		if how, _ := ours.differs(&etcd); how != "" {
			t.Errorf("%s: at %s", name, how)
		}
	}
}
