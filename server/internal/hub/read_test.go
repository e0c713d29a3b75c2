package hub

import (
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

func TestViewersAreToldWhatWasRead(t *testing.T) {
	f, one, _ := two(t, Config{})
	v := f.watch()
	// This result is passed to the hub before the server reports the read. The test passes another
	// result afterwards.
	f.hub.TellRead("x", "11", 16)
	one.send(event(2, trace.Requested{Op: "get", Key: "x"}),
		event(3, trace.Answered{Request: trace.EventID{Node: 1, Boot: 1, N: 2}, Outcome: raft.OutcomeOK,
			Index: 15}),
		event(4, trace.Requested{Op: "get", Key: "x"}),
		event(5, trace.Answered{Request: trace.EventID{Node: 1, Boot: 1, N: 4}, Outcome: raft.OutcomeOK,
			Index: 16}))
	told := func(value string) trace.Returned {
		k := v.await("the value "+value, func(ev *trace.Event) bool {
			b, ok := ev.Body.(trace.Returned)
			return ok && b.Value == value
		})
		return v.events[k].Body.(trace.Returned)
	}
	if r := told("11"); r.Request.N != 4 || r.Index != 16 || r.Outcome != raft.OutcomeOK {
		t.Errorf("it was told %+v", r)
	}
	f.hub.TellRead("x", "10", 15)
	if r := told("10"); r.Request.N != 2 {
		t.Errorf("it was told %+v", r)
	}
}
