//go:build !js

package assessment_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/explain/assessment"
)

func describe(faults []assessment.Fault) string {
	names := map[assessment.FaultKind]string{assessment.ServersGone: "gone",
		assessment.ServersDown: "down", assessment.ServersPaused: "paused",
		assessment.DiskBlocked: "disk", assessment.LinksCut: "cut off from",
		assessment.MessagesCut: "do not hear", assessment.RepliesCut: "cannot reply to"}
	var parts []string
	for _, f := range faults {
		part := fmt.Sprint(f.Servers.IDs(), " ", names[f.Kind])
		if f.Peers.Len > 0 {
			part += fmt.Sprint(" ", f.Peers.IDs())
		}
		parts = append(parts, part)
	}
	return strings.Join(parts, "; ")
}

func TestBlameNamesTheFaultsThatSufficeAndAreNeeded(t *testing.T) {
	for _, test := range []struct {
		name, faults string
		stalled      bool
		want         string
	}{
		{"a minority is down", "kill S2\nkill S3\nrun 1s", false, ""},
		{"an isolated leader", "kill S5\npartition S1 | S2 S3 S4 S5\nrun 20ms", false,
			"[S2 S3 S4] cut off from [S1]"},
		{"stopped servers alone", "kill S1\nkill S2\npause S3\ncut S4 S5\nrun 1s", true,
			"[S1 S2] down; [S3] paused"},
		{"more stopped servers than it takes", "kill S1\nkill S2\nkill S3\nkill S4\nrun 1s", true,
			"[S1 S2 S3 S4] down"},
		{"a crash on each side", "partition S1 S2 | S3 S4 S5\nkill S1\nkill S3\nrun 1s", true,
			"[S1 S3] down; [S2] cut off from [S4 S5]"},
		{"a three-way split and a crash", "partition S1 S2 | S3 S4 | S5\nkill S1\nrun 1s", true,
			"[S1] down; [S2] cut off from [S3 S4 S5]; [S5] cut off from [S3 S4]"},
		{"one-way cuts", "kill S1\nkill S2\ncut S3 -> S4\ncut S3 -> S5\ncut S4 -> S5\nrun 1s", true,
			"[S1 S2] down; [S4 S5] do not hear [S3]"},
		{"a learner is down", "change learn S6\nrun 200ms\nkill S6\nkill S1\nkill S2\nkill S3\nrun 1s",
			true, "[S1 S2 S3] down"},
		{"a stuck disk", "disk S3 stuck\nkill S1\nkill S2\nrun 1s", true, "[S1 S2] down; [S3] disk"},
	} {
		t.Run(test.name, func(t *testing.T) {
			a := assess(t, led+test.faults)
			if got := describe(a.Blame(a.Leader)); got != test.want || a.Stalled() != test.stalled {
				t.Errorf("got %q and stalled %t, want %q and %t", got, a.Stalled(), test.want, test.stalled)
			}
		})
	}
}

func TestARemovedServerThatDeposesTheLeaderIsRecorded(t *testing.T) {
	a := assess(t, "preVote off\n"+led+"partition S5 | S1 S2 S3 S4\nchange remove S5\nrun 200ms\n"+
		"healAll\ncampaign S5\nrun 15ms")
	e := a.Occurrences.Of(assessment.Disruption)
	if e == nil || !e.Removed || e.Server != 1 || e.Peer != 5 || !a.Server(5).RemovedButRuns() {
		t.Errorf("got the occurrence %+v, want one in which the removed S5 deposes S1", e)
	}
}
