package loop

import (
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/host"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server/internal/protocol/levels"
)

func TestAWriteOfAFutureLevelWaitsForEveryMember(t *testing.T) {
	const future = levels.Min + 1
	s := newStill(t)
	s.Peers.Self.Level = future
	s.Peers.Book.LearnLevel(2, future)
	want := func(level uint32, member raft.NodeID, why raft.Reason) {
		t.Helper()
		if id, got := host.Blocker(s.Members(), level, s.Announced); id != member || got != why {
			t.Errorf("level %d is blocked by %v (%v), want %v (%v)", level, id, got, member, why)
		}
	}

	// S3 has announced nothing.
	want(machine.LevelExpiry, 0, raft.WhyNone)
	want(future, 3, raft.WhyUnannounced)

	s.Peers.Book.LearnLevel(3, levels.Min)
	want(future, 3, raft.WhyOldMember)

	s.Peers.Book.LearnLevel(3, future)
	want(future, 0, raft.WhyNone)
}
