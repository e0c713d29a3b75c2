package hub

import (
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

func TestTheResultOfAViewersWriteKeepsItsIndexAndTerm(t *testing.T) {
	f, _, _ := two(t, Config{})
	v := f.watch()

	done := f.hub.TellRequest(trace.Invoked{Node: 1, Op: "put", Key: "x", Value: "5"})
	done(trace.Returned{Outcome: raft.OutcomeOK, Index: 7, Term: 3})

	k := v.await("the result", func(ev *trace.Event) bool {
		_, ok := ev.Body.(trace.Returned)
		return ok
	})
	if r := v.events[k].Body.(trace.Returned); r.Index != 7 || r.Term != 3 {
		t.Errorf("got %+v, want index 7 and term 3", r)
	}
}
