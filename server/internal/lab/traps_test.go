package lab

import (
	"slices"
	"testing"

	"github.com/raftarium/raftarium/server/internal/lab/reference"
	"github.com/raftarium/raftarium/server/internal/lab/verdict"
)

// A compiled program manages 10 to 30 runs a second, so a bug must show in the first seeds.
func TestPlantedBugsAreFoundEarly(t *testing.T) {
	// These delay or add elections, and a cluster without faults almost always recovers.
	missed := []string{"old-term-unanswered", "time-out-by-success", "refusal-restarts-time-out"}
	// The core panics with the first, and the second makes it send messages without end.
	crashes := []string{"commit-beyond-end", "loss-not-repaired"}
	exhibits := map[string]string{"refused-and-done": "refused-and-done",
		"old-append-counts": "old-append-counts", "old-answer-counts": "old-answer-counts"}
	for _, bug := range reference.Bugs() {
		if bug.Excluded != "" || slices.Contains(missed, bug.Name) {
			continue
		}
		t.Run(bug.Name, func(t *testing.T) {
			failed, _ := search(t, labFor(t, bug.Variant, bug.Interface), 300)
			if failed == nil {
				t.Fatal("it was not found")
			}
			f, exhibit := failed.Finding, exhibits[bug.Name]
			if f.Rule.Kind == verdict.Crash && !slices.Contains(crashes, bug.Name) ||
				exhibit != "" && f.Rule.Exhibit != exhibit {
				t.Errorf("seed %d: %s, with the exhibit %q", failed.Seed, f.Title, f.Rule.Exhibit)
			}
		})
	}
}
