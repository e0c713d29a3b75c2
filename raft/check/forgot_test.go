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

// A hub that connects after a follower's restart receives the leader's earlier events, but none
// from the follower's earlier process.
func TestMatchIndexMayDropAfterARestartThatIsTheFirstKnownStart(t *testing.T) {
	counts := func(match raft.Index) trace.Body {
		return note(raft.Note{Kind: raft.NoteProgress, Peer: 3, Match: match, Next: match + 1})
	}
	s := led().tell(1, counts(1))
	s.tell(3, trace.Started{Restart: true, Members: ids(1, 2, 3), Term: 1}).tell(1, counts(0))
	c := check.New(trace.Header{})
	for i := range s.evs {
		if id := s.evs[i].ID; id.Node == 3 && id.Boot == 1 {
			continue
		}
		for _, v := range c.Observe(&s.evs[i]) {
			t.Errorf("%s: %s", v.Check, v.Text)
		}
	}
}
