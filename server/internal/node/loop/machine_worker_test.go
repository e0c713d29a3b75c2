package loop

import "testing"

// If Applying were false during ApplyBatch, a leader with a hung batch could hand over 15 s late.
func TestABatchCountsAsApplying(t *testing.T) {
	for method, want := range map[string]bool{"Apply": true, "ApplyBatch": true, "Snapshot": false} {
		e := env{&Node{}}
		e.stuckWatch.calls.begin(method, 1)
		if e.Applying() != want {
			t.Errorf("Applying is %v during %s", !want, method)
		}
	}
}
