package check_test

import (
	"strings"
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/check"
	"github.com/raftarium/raftarium/raft/trace"
)

// A leader may lower the match index of a follower that has not restarted only after it has learned
// that the follower lost data.
func TestMatchIndexMayDropAfterAFollowerLostData(t *testing.T) {
	counts := func(match raft.Index) trace.Body {
		return note(raft.Note{Kind: raft.NoteProgress, Peer: 2, Match: match, Next: match + 1})
	}
	for _, forgot := range []bool{false, true} {
		s := led()
		if forgot {
			s.tell(1, note(raft.Note{Kind: raft.NoteMemberForgot, Peer: 2}))
		}
		s.tell(1, counts(1), counts(0))
		c := check.New(trace.Header{})
		var found []string
		for i := range s.evs {
			for _, v := range c.Observe(&s.evs[i]) {
				found = append(found, v.Check)
			}
		}
		if got := strings.Join(found, " "); (got == "matchTrue") == forgot || forgot && got != "" {
			t.Errorf("with a server that has forgotten (%v) it finds %q", forgot, got)
		}
	}
}
