package loop

import "testing"

// A call that does not count as applying may hang for 15 s longer before the leader hands over.
func TestABatchCountsAsApplying(t *testing.T) {
	for method, want := range map[string]bool{"Apply": true, "ApplyBatch": true, "Snapshot": false} {
		e := env{&Node{}}
		e.stuckWatch.calls.begin(method, 1)
		if e.Applying() != want {
			t.Errorf("Applying is %v during %s", !want, method)
		}
	}
}
