package raft_test

import (
	"slices"
	"testing"

	"github.com/raftarium/raftarium/raft"
)

const lazyInterval = 5 * ms

// lazyRig returns a cluster in which S1 is leader and has just committed an entry. Followers reply
// in the order of their IDs, so those with the highest IDs are lazy.
func lazyRig(t *testing.T, n int, adjust ...func(*raft.Config)) *rig {
	t.Helper()
	r := newRig(t, n, func(c *raft.Config) {
		c.LazyInterval, c.PreVote, c.CheckQuorum = lazyInterval, true, true
		for _, f := range adjust {
			f(c)
		}
	})
	for id := range n {
		r.step(raft.NodeID(id+1), raft.Wake())
	}
	r.now += raft.DefaultConfig().ElectionMin // with leases, no server votes earlier
	r.lead(1)
	r.beats(2)
	r.write(1)
	return r
}

// write proposes n entries at S1, and delivers all messages after each. The clock does not advance.
func (r *rig) write(n int, apart ...raft.NodeID) {
	for range n {
		r.propose(1, "x")
		r.settle(apart...)
	}
}

// wantLag checks how many entries of S1 are uncommitted, and how many entries each follower is
// missing.
func (r *rig) wantLag(uncommitted raft.Index, lacks ...raft.Index) {
	r.t.Helper()
	leader := r.m(1).node.Status()
	var got []raft.Index
	for _, m := range r.members[1:] {
		got = append(got, leader.Last.Index-m.node.Status().Last.Index)
	}
	if open := leader.Last.Index - leader.Commit; open != uncommitted || !slices.Equal(got, lacks) {
		r.t.Fatalf("%d entries are not committed and the followers lack %v, want %d and %v", open,
			got, uncommitted, lacks)
	}
}

func TestLazyFollowersGetOneAppendInAnInterval(t *testing.T) {
	r := lazyRig(t, 5)
	r.write(3)
	r.wantLag(0, 0, 0, 3, 3)
	if wake := r.m(1).out.Wake - r.now; wake != lazyInterval {
		t.Errorf("the leader wakes after %d us, want %d", wake, lazyInterval)
	}
	if r.wait(1, lazyInterval-1); len(r.wire) != 0 {
		t.Errorf("%d messages left before the interval ended", len(r.wire))
	}
	if r.wait(1, 1); len(r.wire) != 2 {
		t.Errorf("%d messages left when the interval ended, want 2", len(r.wire))
	}
	r.settle()
	r.wantLag(0, 0, 0, 0, 0)
	if wake := r.m(1).out.Wake - r.now; wake <= lazyInterval {
		t.Errorf("the leader wakes after %d us, although nothing is postponed", wake)
	}
}

func TestRareWritesReachAllFollowersAtOnce(t *testing.T) {
	r := lazyRig(t, 3)
	for range 3 {
		r.wait(1, lazyInterval)
		r.write(1)
		r.wantLag(0, 0, 0)
	}
}

func TestALazyFollowerReplacesOneThatStalls(t *testing.T) {
	r := lazyRig(t, 3)
	r.write(1, 2)
	r.wantLag(1, 1, 1)
	r.wait(1, lazyInterval)
	r.settle(2)
	r.wantLag(0, 1, 0)
	r.write(2, 2) // only the first write had to wait
	r.wantLag(0, 3, 0)
}

func TestNoFollowerIsLazyWhileTheLeadersDiskIsSlowest(t *testing.T) {
	r := lazyRig(t, 3)
	r.wait(1, lazyInterval)
	for range 3 {
		r.propose(1, "x")
		for _, id := range []raft.NodeID{2, 3} {
			r.deliver(1, id)
			r.save(id)
			r.deliver(id, 1)
		}
		r.wantLag(0, 0, 0)
	}
}

func TestAFullAppendIsNotPostponed(t *testing.T) {
	for _, limit := range []func(*raft.Config){
		func(c *raft.Config) { c.MaxBatch = 3 },
		func(c *raft.Config) { c.MaxBytes = 3 },
	} {
		r := lazyRig(t, 3, limit)
		r.write(2)
		r.wantLag(0, 0, 2)
		r.write(1)
		r.wantLag(0, 0, 0)
	}
}

func TestAPreferredServerIsNotLazy(t *testing.T) {
	r := lazyRig(t, 3, func(c *raft.Config) { c.Preferred = []raft.NodeID{3} })
	r.write(2)
	r.wantLag(0, 0, 0)
}

func TestAReadAtALazyFollowerDoesNotWait(t *testing.T) {
	for _, lease := range []bool{false, true} {
		r := lazyRig(t, 3, func(c *raft.Config) { c.LeaseReads = lease })
		r.write(2)
		r.wantLag(0, 0, 2)
		r.step(3, raft.Read(7))
		r.settle()
		got, commit := r.take(3).answers, r.m(1).node.Status().Commit
		if len(got) != 1 || got[0].Outcome != raft.OutcomeOK || got[0].Index != commit {
			t.Errorf("leases %v: the read got %+v, want index %d", lease, got, commit)
		}
	}
}

func TestALazyFollowerConfirmsReadsAtOnce(t *testing.T) {
	r := lazyRig(t, 3)
	r.write(2)
	r.take(1)
	r.step(1, raft.Read(7))
	r.deliver(1, 3)
	r.deliver(3, 1) // without a sync
	if got := r.take(1).answers; len(got) != 1 || got[0].Outcome != raft.OutcomeOK {
		t.Errorf("the read got %+v", got)
	}
}

func TestATransferToALazyFollowerDoesNotWait(t *testing.T) {
	r := lazyRig(t, 3)
	r.write(2)
	r.step(1, raft.Transfer(7, 3))
	r.settle()
	if role := r.m(3).node.Status().Role; role != raft.Leader {
		t.Errorf("S3 is %v", role)
	}
}

// In this test S2 rejects a pre-vote from a server with a shorter log, before its own election
// timeout has expired.
func TestTheOnlyFollowerThatCanWinCampaignsEarly(t *testing.T) {
	shortest := raft.DefaultConfig().ElectionMin
	for name, c := range map[string]struct {
		voters            int
		from              raft.NodeID
		interval, silence raft.Time
		want              raft.Role
	}{
		"the leader is gone":       {3, 3, lazyInterval, shortest, raft.PreCandidate},
		"the leader may be alive":  {3, 3, lazyInterval, shortest - 1, raft.Follower},
		"the leader has restarted": {3, 1, lazyInterval, shortest - 1, raft.Follower},
		"others can win, too":      {5, 5, lazyInterval, shortest, raft.Follower},
		"replication is eager":     {3, 3, 0, shortest, raft.Follower},
	} {
		r := lazyRig(t, c.voters, func(cfg *raft.Config) { cfg.LazyInterval = c.interval })
		r.wait(2, c.silence)
		last := r.m(2).node.Status().Last
		r.receive(c.from, 2, last.Term, &raft.RequestVote{Pre: true, ForTerm: last.Term + 1,
			LastIndex: last.Index - 1, LastTerm: last.Term})
		if role := r.m(2).node.Status().Role; role != c.want {
			t.Errorf("%s: S2 is %v, want %v", name, role, c.want)
		}
	}
}
