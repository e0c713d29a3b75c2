package opsearch

import "testing"

func TestAGroupNeedsAConfirmationOnlyIfNoFounderSurvivedUntilTheUpgrade(t *testing.T) {
	const replace = "start S2 list=founders, replace S1 S2, wipe S1"
	for moves, remedies := range map[string]int{
		replace + ", upgrade-from-0.8, add-group":      1,
		"upgrade-from-0.8, " + replace + ", add-group": 0,
		replace + ", add-group":                        0,
		// An initial voter that restarts with an empty directory does not know the earlier groups.
		"start S2 list=founders, add S2, start S3 list=founders, add S3, wipe S1, " +
			"upgrade-from-0.8, start S1 list=founders, restart S1, add-group": 1,
	} {
		if r := parse(t, "one 0: "+moves).Run(nil); r != (Result{Remedies: remedies}) {
			t.Errorf("%s: %+v, want %d remedies", moves, r, remedies)
		}
	}
}
