package lab

import (
	"slices"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/lab/reference"
	"github.com/raftarium/raftarium/internal/lab/verdict"
	"github.com/raftarium/raftarium/internal/testenv"
)

// The lab completes only 10 to 30 runs per second with a compiled program, so each bug must be
// found within the first few hundred seeds.
func TestPlantedBugsAreFoundEarly(t *testing.T) {
	testenv.Slow(t)
	// The lab is not expected to find these bugs. They only delay elections or cause extra ones,
	// and a fault-free cluster almost always recovers in time.
	missed := []string{"old-term-unanswered", "time-out-by-success"}
	crashes := []string{"commit-beyond-end"} // this bug makes raft.Node panic
	exhibits := map[string]string{"refused-and-done": "refused-and-done",
		"old-append-counts": "old-append-counts", "old-answer-counts": "old-answer-counts"}
	for _, bug := range testenv.Sample(reference.Bugs(), 6) {
		if bug.Excluded != "" || slices.Contains(missed, bug.Name) {
			continue
		}
		t.Run(bug.Name, func(t *testing.T) {
			failed, _ := search(t, labFor(t, bug.Variant, bug.Interface), 300)
			if failed == nil {
				t.Fatal("it was not found")
			}
			if bug.Name == "loss-not-repaired" && // it causes a storm of rejected appends
				!strings.Contains(failed.Finding.Title, "repeat one exchange") {
				t.Errorf("seed %d: %s", failed.Seed, failed.Finding.Title)
			}
			f, exhibit := failed.Finding, exhibits[bug.Name]
			if f.Rule.Kind == verdict.Crash && !slices.Contains(crashes, bug.Name) ||
				exhibit != "" && f.Rule.Exhibit != exhibit {
				t.Errorf("seed %d: %s, with the exhibit %q", failed.Seed, f.Title, f.Rule.Exhibit)
			}
		})
	}
}
