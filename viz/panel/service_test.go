package panel

import (
	"slices"
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// When a cluster has lost its quorum, the panel shows how long the outage has lasted. That also
// holds after seeking back, and in a branch of the run that starts during the outage.
func TestHowLongNoWriteIsTaken(t *testing.T) {
	s := newStory(3)
	s.note(50*ms, 1, raft.Note{Kind: raft.NoteBecameLeader, Term: 1, Count: 2})
	for node, at := range []raft.Time{2: 100 * ms, 3: 200 * ms} {
		if at > 0 {
			s.add(at, trace.Supervisor, trace.Crashed{Node: raft.NodeID(node), Why: "killed"})
		}
	}
	s.add(900*ms, 3, trace.Started{Restart: true, Members: []raft.NodeID{1, 2, 3}})
	for _, c := range []struct {
		at   raft.Time
		want Service
	}{
		{60 * ms, Service{Writes: true}},
		{150 * ms, Service{Writes: true}},
		{700 * ms, Service{Down: 500 * ms}},
		{950 * ms, Service{Writes: true}},
	} {
		if got := s.book.lanes.outages.at(c.at); got != c.want {
			t.Errorf("at %d ms: %+v, want %+v", c.at/ms, got, c.want)
		}
	}
	var v View
	Build(&v, s.input())
	if want := (Stint{200 * ms, 900 * ms}); !slices.Contains(v.Lanes.Outages, want) {
		t.Errorf("the timeline has the outages %v, want %v among them", v.Lanes.Outages, want)
	}
	b := s.book.Branch(uint64(len(s.book.rows)), 300*ms, s.input().State)
	if got := b.lanes.outages.at(400 * ms); got != (Service{Down: 200 * ms}) {
		t.Errorf("in a branch at 300 ms: %+v", got)
	}
}
