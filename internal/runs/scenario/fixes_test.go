package scenario

import (
	"strings"
	"testing"
)

// S1 restarts with an empty disk, and so believes that it is the only voter. It is cut off for less
// than the second that it waits before it campaigns.
func TestAScriptHasTheFixesUnlessItTurnsThemOff(t *testing.T) {
	const steps = `nodes 1
		run 1s
		change vote S2 S3
		run 2s
		transfer S2
		run 1s
		kill S1
		disk S1 damage=empty
		partition S1 | S2 S3
		restart S1
		run 900ms
		healAll
		run 3s`
	for settings, wantBroken := range map[string]bool{"": false, "caution 0ms\n": true} {
		r, err := parsed(t, settings+steps).Run()
		if err != nil {
			t.Fatal(err)
		}
		if strings.HasPrefix(r.Broken, "electionSafety") != wantBroken {
			t.Errorf("with the settings %q, broken is %q", settings, r.Broken)
		}
	}
}
