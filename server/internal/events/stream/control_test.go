package stream

import (
	"testing"

	"github.com/raftarium/raftarium/internal/explain/observation"
	"github.com/raftarium/raftarium/internal/traces/framing"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// TestRoutineEventsAreBatchedWithoutViewers also checks that an urgent event is sent immediately,
// together with the routine events batched before it.
func TestRoutineEventsAreBatchedWithoutViewers(t *testing.T) {
	s := NewSubscriber()
	r := Recorder{subs: []*Subscriber{s}}
	woken := func(body trace.Body) bool {
		s.put(&framing.StreamItem{Event: trace.Event{ID: trace.EventID{Node: 1, Boot: 1, N: 1}, Body: body}}, false)
		r.Flush()
		select {
		case <-s.Ready():
			return true
		default:
			return false
		}
	}
	applied := trace.Applied{From: 1, To: 1}
	leads := trace.Decided{Note: raft.Note{Kind: raft.NoteBecameLeader}}
	if !woken(applied) {
		t.Error("while somebody watches, an applied entry is not sent at once")
	}
	s.setMode(framing.StreamCalm)
	<-s.Ready()
	if woken(applied) {
		t.Error("while nobody watches, an applied entry is sent at once")
	}
	if woken(trace.Measured{Facts: []trace.Fact{{Name: trace.FactChecksum}}}) {
		t.Error("while nobody watches, a checksum is sent at once")
	}
	if !woken(trace.Measured{Facts: []trace.Fact{{Name: observation.FactName}}}) {
		t.Error("a server's observations count as routine, so sampling could drop them")
	}
	if !woken(leads) {
		t.Error("while nobody watches, a new leader is not told at once")
	}
	woken(applied)
	s.setMode(framing.StreamLive)
	select {
	case <-s.Ready():
	default:
		t.Error("when somebody begins to watch, what has gathered is not sent")
	}
}
