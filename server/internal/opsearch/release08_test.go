package opsearch

import "testing"

// Each search begins one move before the failure, to keep the test short.
func TestTheSearchFindsTheBugsOfRelease08(t *testing.T) {
	for name, test := range map[string]struct{ from, failure string }{
		"an upgrade founds a moved group again": {"moved 0: list-group S2",
			"S2 leads group 1 without its committed entries"},
		"a lagging server removes the other voters": {
			"grouped 0: wipe S1, lag S1, start S1 list=founders",
			"S1 gives the second group the voters [S1]"},
	} {
		t.Run(name, func(t *testing.T) { findBug(t, Release08, test.from, test.failure) })
	}
}

func TestAGroupNeedsAConfirmationOnlyIfNoFounderSurvivedUntilTheUpgrade(t *testing.T) {
	const replace = "start S2 list=founders, replace S1 S2, wipe S1, upgrade S2, add-group"
	for moves, remedies := range map[string]int{
		"install-0.8 S1, install-0.8 S2, " + replace: 1,
		"install-0.8 S1, " + replace:                 0,
		// A founder that returns with an empty directory does not know the earlier groups.
		"install-0.8 S1, install-0.8 S2, start S2 list=founders, add S2, install-0.8 S3, " +
			"start S3 list=founders, add S3, wipe S1, upgrade S1, upgrade S2, upgrade S3, " +
			"start S1 list=founders, restart S1, add-group": 1,
		replace: 0,
	} {
		if r := parse(t, "one 0: "+moves).Run(nil); r != (Result{Remedies: remedies}) {
			t.Errorf("%s: %+v, want %d remedies", moves, r, remedies)
		}
	}
}
