package raft_test

import (
	"testing"

	"github.com/raftarium/raftarium/raft"
)

// In this test three servers are not stepped for an hour, and then call Rested.
func TestANodeThatRestedIsNotLate(t *testing.T) {
	r := led(t, 3, nil)
	r.beats(2)
	for id := range raft.NodeID(3) {
		if !r.m(id + 1).node.MayRest() {
			t.Errorf("%v has something to do: %+v", id+1, r.m(id+1).node.Status())
		}
	}
	const hour = 3600 * raft.Second
	r.now += hour
	for _, m := range r.members {
		m.node.Rested(hour)
	}
	r.beats(1)
	r.wakeAll()
	if s := r.m(1).node.Status(); s.Role != raft.Leader || s.Term != 1 {
		t.Errorf("the leader stands as %+v", s)
	}
	if s := r.m(2).node.Status(); s.Leader != 1 || s.Term != 1 {
		t.Errorf("its follower stands as %+v", s)
	}
	r.drop(0, 0)
	r.wait(2, 300*ms)
	if s := r.m(2).node.Status(); s.Leader == 1 {
		t.Error("a follower that hears nothing after its rest keeps its leader")
	}
}

// In each case the cluster has one kind of pending work, so MayRest must return false.
func TestMayRestIsFalseWithPendingWork(t *testing.T) {
	for name, c := range map[string]struct {
		adjust func(*raft.Config)
		work   func(r *rig)
		of     raft.NodeID
	}{
		"a lease":              {func(c *raft.Config) { c.LeaseReads = true }, func(*rig) {}, 1},
		"another is preferred": {func(c *raft.Config) { c.Preferred = []raft.NodeID{2} }, func(*rig) {}, 1},
		"a new entry":          {nil, func(r *rig) { r.propose(1, "x") }, 1},
		"a follower lacks one": {nil, func(r *rig) {
			r.propose(1, "x")
			r.saveAll()
			r.deliver(1, 2)
			r.saveAll()
			r.deliver(2, 1)
			r.saveAll()
		}, 1},
		"a read":            {nil, func(r *rig) { r.step(1, raft.Read(5)) }, 1},
		"a follower's read": {nil, func(r *rig) { r.step(2, raft.Read(5)) }, 2},
		"a transfer":        {nil, func(r *rig) { r.step(1, raft.Transfer(8, 2)) }, 1},
		"no leader":         {nil, func(r *rig) { r.step(2, raft.Campaign(0)) }, 2},
	} {
		r := newRig(t, 3, c.adjust)
		r.wakeAll()
		r.now = 150 * ms // with leases, servers do not vote before this time
		r.lead(1)
		r.beats(2)
		c.work(r)
		if r.m(c.of).node.MayRest() {
			t.Errorf("%s: %v may rest", name, c.of)
		}
	}
}

func TestANodeThatRestedDoesNotVouchForItsLeader(t *testing.T) {
	r := led(t, 3, nil)
	r.beats(2)
	r.crash(1)
	r.now += 3600 * raft.Second
	r.m(3).node.Rested(3600 * raft.Second)
	r.step(2, raft.Wake())
	r.settle()
	if s := r.m(2).node.Status(); s.Role != raft.Leader {
		t.Errorf("an hour after the leader died, the first to time out is %v", s.Role)
	}
}
