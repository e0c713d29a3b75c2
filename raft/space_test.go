package raft_test

import (
	"strings"
	"testing"

	"github.com/raftarium/raftarium/raft"
)

// switchedBudget grants all claims, or only those for deletes.
type switchedBudget struct{ denies bool }

func (b *switchedBudget) ClaimLog(_ uint64, kind raft.LogClaim) bool {
	return !b.denies || kind == raft.ClaimDelete
}
func (b *switchedBudget) ClaimIncomingSnapshot(uint64) bool { return !b.denies }
func (b *switchedBudget) ClaimLocalSnapshot() bool          { return !b.denies }
func (b *switchedBudget) Waiting() bool                     { return b.denies }

// withBudgets returns three servers with S1 as leader, and the budget of both followers.
func withBudgets(t *testing.T, adjust ...func(*raft.Config)) (*rig, *switchedBudget) {
	followers := &switchedBudget{}
	r := newRig(t, 3, func(c *raft.Config) {
		c.Space, c.PromptBeats = followers, true
		if c.ID == 1 {
			c.Space = &switchedBudget{}
		}
		for _, f := range adjust {
			f(c)
		}
	})
	r.lead(1)
	r.settle()
	return r, followers
}

func TestFollowersThatWaitForSpaceKeepTheirLeaderAndAreNotFull(t *testing.T) {
	r, followers := withBudgets(t)
	leader := r.m(1).node
	followers.denies = true
	r.propose(1, "x")
	for range 30 {
		r.beat()
	}
	if st := leader.Status(); st.Role != raft.Leader || st.Commit != 1 || leader.ClaimProposal(nil) != raft.WhyNone {
		t.Fatalf("while the followers wait: %+v", st)
	}
	followers.denies = false
	r.beat()
	if commit := leader.Status().Commit; commit != 2 {
		t.Errorf("the commit index is %d, want 2", commit)
	}
}

func TestRejectionsInFlightDoNotMakeALeaderResendEntriesRepeatedly(t *testing.T) {
	r, followers := withBudgets(t)
	followers.denies = true
	r.propose(1, "x")
	r.deliver(1, 2)
	followers.denies = false
	for range 5 { // S2 replies to each heartbeat, but its replies are delayed
		r.wait(1, 30*ms)
		for r.deliver(1, 2) {
		}
	}
	for r.deliver(2, 1) {
	}
	copies := 0
	for _, m := range r.wire {
		if a, ok := m.Body.(*raft.AppendEntries); ok && m.To == 2 {
			copies += len(a.Entries)
		}
	}
	if copies != 2 {
		t.Errorf("the entry was resent %d times, want once as a probe and once after it", copies)
	}
	r.wire = nil // the leader must still notice that these copies are lost
	r.beat()
	if last := r.m(2).node.Status().Last.Index; last != 2 {
		t.Errorf("the follower's log ends at %d, want 2", last)
	}
}

func TestALeaderLimitsItsUncommittedEntries(t *testing.T) {
	r, _ := withBudgets(t)
	leader, command := r.m(1).node, strings.Repeat("x", 1<<20)
	for i := range 4 {
		if why := leader.ClaimProposal([]byte(command)); why != raft.WhyNone {
			t.Fatalf("command %d: %v", i, why)
		}
		r.propose(1, command)
	}
	if why := leader.ClaimProposal(nil); why != raft.WhyWaitsForDisk {
		t.Errorf("with 4 MiB uncommitted: %q", why)
	}
}

func TestAnUnreachableMemberDoesNotCountAsHavingSpace(t *testing.T) {
	r, _ := withBudgets(t)
	r.step(3, raft.Short(0, 0))
	for range 40 {
		r.wait(1, 30*ms)
		r.settle(2)
	}
	if why := r.m(1).node.ClaimProposal(nil); why != raft.WhyDiskFull {
		t.Errorf("with S2 down and S3 full: %q", why)
	}
}

func TestAnAbandonedSnapshotIsDiscarded(t *testing.T) {
	offer := func(r *rig, index raft.Index) {
		r.receive(1, 3, 1, &raft.InstallSnapshot{Data: []byte("half"),
			Snapshot: raft.SnapshotRef{Mark: raft.Mark{Index: index, Term: 1}, Size: 8}})
	}
	for name, abandon := range map[string]func(*rig){
		"superseded": func(r *rig) { offer(r, 10) },
		"silent":     func(r *rig) { r.wait(3, 10*raft.Second) },
	} {
		r, _ := withBudgets(t)
		offer(r, 9)
		r.saveAll()
		before := string(r.m(3).part)
		abandon(r)
		r.saveAll()
		if after := string(r.m(3).part); before != "half" || after != "" {
			t.Errorf("%s: the disk had %q, and now has %q", name, before, after)
		}
	}
}

func TestAnAcknowledgementIsNoEvidenceOfLostEntries(t *testing.T) {
	r, _ := withBudgets(t)
	r.take(1)
	leader := r.receive(2, 1, 1, &raft.AppendEntriesReply{Success: true, Forgot: true})
	if note := leader.want(t, raft.NoteMemberForgot, raft.WhyNone); note.Index != 1 || note.To != 1 {
		t.Errorf("S2 has acknowledged %d, and its log is said to end at %d", note.Index, note.To)
	}
}
