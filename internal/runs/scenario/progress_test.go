package scenario

import (
	"strings"
	"testing"

	"github.com/raftarium/raftarium/raft/trace"
)

// checkClaims evaluates conditions at the end of a script, both as a step and with Verify.
func checkClaims(t *testing.T, script string, claims map[string]bool) {
	t.Helper()
	s := parsed(t, strings.ReplaceAll(script, "; ", "\n"))
	p, err := s.Play()
	if err != nil {
		t.Fatal(err)
	}
	events, _, _ := p.Next(played(t, s).At, make([]trace.Event, 0, 10_000))
	for claim, want := range claims {
		if why := lastWhy(t, script+"expect "+claim); (why == "") != want {
			t.Errorf("expect %s: want %v, got %q", claim, want, why)
		}
		if err := Verify(claim, p.Header(), events, 0); (err == nil) != want {
			t.Errorf("Verify(%q): want %v, got %v", claim, want, err)
		}
	}
}

func TestConditionsOnAFollowersProgress(t *testing.T) {
	checkClaims(t, twoWrites, map[string]bool{
		"nextIndex S2 = 4 and matchIndex S2 = 3": true, "matchIndex S3 = 2 on S1": true,
		"matchindex[s3]<3": true, "nextIndex[S2] == 4": true, "no nextIndex S2 > 4": true,
		"matchIndex S3 = 3": false, "matchIndex S1 = 0": false,
		"matchIndex S3 = 0 on S2": false, "no matchIndex S3 = 1 on S2": false,
	})
	checkClaims(t, twoWrites+"kill S1; run 1ms; ", map[string]bool{
		"matchIndex S2 = 3": false, "no matchIndex S2 = 3": false, "matchIndex S2 = 3 on S1": false,
	})
}

func TestNextIndexMovesBackAfterARefusal(t *testing.T) {
	script := "preVote off; " + twoWrites + "campaign S2; run until leader S2; " +
		"expect nextIndex S3 = 4 and matchIndex S3 = 0; restart S3; " +
		"run until nextIndex S3 = 3; run until matchIndex S3 = 4"
	if why := lastWhy(t, script); why != "" {
		t.Error(why)
	}
}
