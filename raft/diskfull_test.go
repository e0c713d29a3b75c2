package raft_test

import (
	"testing"

	"github.com/raftarium/raftarium/raft"
)

// deletes configures commands that start with "-" as commands that free disk space.
func deletes(c *raft.Config) {
	c.Frees = func(command []byte) bool { return command[0] == '-' }
}

// shortOfRoom returns three servers with S1 as leader. The listed servers are low on disk space.
func shortOfRoom(t *testing.T, short ...raft.NodeID) *rig {
	t.Helper()
	r := newRig(t, 3, deletes)
	r.lead(1)
	r.settle()
	for _, id := range short {
		r.step(id, raft.Short(0, 10))
	}
	for range 20 { // the leader first tries to transfer leadership
		r.beat()
	}
	r.take(1)
	return r
}

// beat triggers the leader's next heartbeat and delivers the replies.
func (r *rig) beat() {
	r.t.Helper()
	r.wait(1, 30*ms)
	r.settle()
}

// outcome proposes a command to the first server and returns the outcome.
func (r *rig) outcome(data string) raft.Answer {
	r.t.Helper()
	r.propose(1, data)
	r.settle()
	if a := r.take(1).answers; len(a) == 1 {
		return a[0]
	}
	return raft.Answer{}
}

// When all disks are nearly full, the leader accepts and commits only commands that free space.
func TestCommandsThatFreeSpaceAreAcceptedOnFullDisks(t *testing.T) {
	r := shortOfRoom(t, 1, 2, 3)
	if a := r.outcome("+x"); a.Outcome != raft.OutcomeRefused || a.Why != raft.WhyDiskFull {
		t.Errorf("an ordinary command: %+v", a)
	}
	for range 3 {
		if a := r.outcome("-x"); a.Outcome != raft.OutcomeOK {
			t.Errorf("a command that frees room: %+v", a)
		}
	}
	r.step(1, raft.Room(false)) // now even commands that free space do not fit
	if a := r.outcome("-x"); a.Why != raft.WhyDiskFull {
		t.Errorf("on a disk that takes nothing: %+v", a)
	}
	for id := raft.NodeID(1); id <= 3; id++ {
		r.step(id, raft.Room(true))
	}
	r.beat()
	if a := r.outcome("+x"); a.Outcome != raft.OutcomeOK {
		t.Errorf("with room again: %+v", a)
	}
}

// This test checks what a leader with free disk space learns about its followers. Their
// acknowledgements show that no quorum has free space. A rejection shows that they cannot even
// store commands that free space.
func TestALeaderKnowsOfFullDisks(t *testing.T) {
	r := shortOfRoom(t, 2)
	if a := r.outcome("+x"); a.Outcome != raft.OutcomeOK {
		t.Errorf("with one full disk of three: %+v", a)
	}
	r = shortOfRoom(t, 2, 3)
	if a := r.outcome("+x"); a.Why != raft.WhyDiskFull {
		t.Errorf("with two full disks: %+v", a)
	}
	if a := r.outcome("-x"); a.Outcome != raft.OutcomeOK {
		t.Errorf("what frees room, with two full disks: %+v", a)
	}
	r.step(2, raft.Room(false))
	r.step(3, raft.Room(false))
	r.outcome("-x") // the followers reject it, so it stays uncommitted
	if a := r.outcome("-y"); a.Why != raft.WhyDiskFull {
		t.Errorf("with two disks that take nothing: %+v", a)
	}
	r.step(2, raft.Short(0, 0))
	r.beat()
	if s := r.m(1).node.Status(); s.Commit != s.Last.Index {
		t.Errorf("with one that takes it again %d of %d are committed", s.Commit, s.Last.Index)
	}
}

// Commands that the leader accepted before it knew that all disks are full are still committed,
// because they precede the command that frees space in the log. A follower with a full disk rejects
// a command that a majority already has.
func TestFullDisksAcceptEntriesNeededForACommit(t *testing.T) {
	r := shortOfRoom(t)
	r.step(2, raft.Short(0, 0))
	r.step(3, raft.Short(0, 0))
	for range 5 {
		r.propose(1, "+x")
	}
	r.settle()
	if s := r.m(1).node.Status(); s.Commit == s.Last.Index {
		t.Fatal("they were taken at once")
	}
	for range 10 {
		r.beat()
	}
	if s := r.m(1).node.Status(); s.Commit != s.Last.Index || s.Last.Index != 6 {
		t.Errorf("%d of %d are committed", s.Commit, s.Last.Index)
	}
	r.take(1)
	if a := r.outcome("+x"); a.Why != raft.WhyDiskFull {
		t.Errorf("then an ordinary command: %+v", a)
	}

	r = shortOfRoom(t, 3)
	r.outcome("+x")
	for range 20 {
		r.beat()
	}
	if a, b := r.m(1).node.Status(), r.m(3).node.Status(); a.Commit != 2 || b.Last.Index != 1 {
		t.Errorf("%d are committed, and a full disk that nobody needs has %d", a.Commit, b.Last.Index)
	}
}

// A server that is low on disk space accepts a snapshot from its leader if the snapshot fits.
func TestASnapshotThatFitsIsTakenOnAFullDisk(t *testing.T) {
	for _, test := range []struct {
		data string
		last raft.Index
	}{{"ten bytes.", 2}, {"more than ten", 1}} {
		r := shortOfRoom(t, 3)
		r.outcome("+x")
		r.snapshot(1, test.data)
		r.settle()
		for range 5 {
			r.beat()
		}
		if s := r.m(3).node.Status(); s.Last.Index != test.last {
			t.Errorf("with a snapshot of %d bytes its log ends at %d", len(test.data), s.Last.Index)
		}
	}
}
