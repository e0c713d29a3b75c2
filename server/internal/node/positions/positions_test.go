package positions

import (
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/host"
	"github.com/raftarium/raftarium/raft/machine"
)

func at(index raft.Index) machine.Position {
	return host.PositionOf("cluster", raft.Mark{Index: index, Term: 1})
}

func TestAPositionMayLagButNotJump(t *testing.T) {
	type read struct {
		position machine.Position
		accepted bool
	}
	for batches, reads := range map[raft.Index][]read{
		4: {{at(5), true}, {"", false}, {at(15), false}, {at(20), true}, {at(20), true},
			{at(10), false}, {at(5), false}, {at(50), false}, {at(40), true}},
		2 * maxPending: {{at(5), true}, {"other", false}, {at(20), true}, {at(10), false},
			{at(30 * maxPending), false}, {at(20 * maxPending), true}, {at(30), false}},
	} {
		tracker := Tracker{Stored: at(5)}
		for i := range batches {
			tracker.Pass(at(10 * (i + 1)))
		}
		if len(tracker.pending) > maxPending {
			t.Errorf("%d positions are kept", len(tracker.pending))
		}
		for i, r := range reads {
			if got := tracker.Accept(r.position); got != r.accepted {
				t.Errorf("after %d batches, read %d of %q is accepted: %v", batches, i, r.position, got)
			}
		}
	}
}
