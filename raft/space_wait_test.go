package raft_test

import (
	"strings"
	"testing"

	"github.com/raftarium/raftarium/raft"
)

func withRenewals(c *raft.Config) {
	c.Frees = func(command []byte) bool { return string(command) == "renew" }
}

func TestARenewalCommitsWhileAllFollowersWaitForSpace(t *testing.T) {
	r, followers := withBudgets(t, withRenewals)
	leader := r.m(1).node
	followers.denies = true
	r.propose(1, "put")
	r.settle()
	put, renew := leader.ClaimProposal([]byte("put")), leader.ClaimProposal([]byte("renew"))
	if put != raft.WhyWaitsForDisk || renew != raft.WhyNone {
		t.Fatalf("a put gets %q, and a renewal %q", put, renew)
	}
	r.propose(1, "renew")
	r.run(raft.Second)
	if commit := leader.Status().Commit; commit != 3 {
		t.Fatalf("the commit index is %d, want 3", commit)
	}
	followers.denies = false
	r.run(raft.Second)
	if why := leader.ClaimProposal([]byte("put")); why != raft.WhyNone {
		t.Errorf("after the wait, a put gets %q", why)
	}
}

func TestAWaitingFollowerAcceptsOneWindowFromALeaderThatIgnoresItsReport(t *testing.T) {
	r, followers := withBudgets(t, withRenewals)
	followers.denies = true
	for range 7 {
		r.propose(1, strings.Repeat("x", 1<<20))
		r.run(raft.Second)
	}
	if last := r.m(2).node.Status().Last.Index; last != 5 {
		t.Errorf("the follower's log ends at %d, want the no-op and 4 MiB", last)
	}
}

func TestAFullLeaderHandsOverIfItsDiskHangsDuringTheTransfer(t *testing.T) {
	r, _ := withBudgets(t, func(c *raft.Config) { c.Adaptive, c.AwaitProposals, c.CheckQuorum = true, true, true })
	r.propose(1, "x") // S1 never saves it
	for step := 0; step < 200 && r.m(1).node.Status().Role == raft.Leader; step++ {
		for _, id := range []raft.NodeID{2, 3} {
			for r.deliver(1, id) || r.save(id) || r.deliver(id, 1) {
			}
		}
		r.wait(1, 10*ms)
		if step == 115 { // shortly before the disk counts as hung
			r.step(1, raft.Room(false))
		}
	}
	r.m(1).want(t, raft.NoteTransferSent, raft.WhyNone)
}
