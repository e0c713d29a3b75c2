package raft_test

import (
	"testing"

	"github.com/raftarium/raftarium/raft"
)

// In this test both followers receive an entry, and their fsyncs then take many election timeouts.
func TestALeaderKeepsItsPlaceWhileDisksAreSlow(t *testing.T) {
	for _, prompt := range []bool{true, false} {
		r := led(t, 3, func(c *raft.Config) { c.PromptBeats = prompt })
		r.propose(1, "large")
		for range 100 {
			r.wait(1, 30*ms)
			for r.save(1) {
			}
			for len(r.wire) > 0 {
				r.deliver(r.wire[0].From, r.wire[0].To)
			}
		}
		st := r.m(1).node.Status()
		if leads := st.Role == raft.Leader; leads != prompt {
			t.Errorf("with prompt heartbeats %v it is %v", prompt, st.Role)
		}
		if !prompt {
			continue
		}
		if st.Commit == st.Last.Index {
			t.Error("the entry is committed, though no follower has saved it")
		}
		r.settle()
		if st = r.m(1).node.Status(); st.Commit != st.Last.Index {
			t.Errorf("when the disks go on, %d of %d is committed", st.Commit, st.Last.Index)
		}
	}
}

// A follower that is still persisting a large entry must not be sent that entry again with each
// heartbeat.
func TestAProbeIsNotRepeatedWithItsEntries(t *testing.T) {
	r := newRig(t, 3, func(c *raft.Config) { c.PromptBeats = true })
	r.step(1, raft.Campaign(0))
	// Stop as soon as S1 is leader, before the followers persist its first entry.
	for r.m(1).node.Status().Role != raft.Leader {
		r.saveAll()
		r.deliver(r.wire[0].From, r.wire[0].To)
	}
	r.drop(0, 1)
	r.take(1)
	for range 20 {
		r.wait(1, 30*ms)
		for r.save(1) {
		}
		for len(r.wire) > 0 {
			r.deliver(r.wire[0].From, r.wire[0].To)
		}
	}
	with := 0
	for _, m := range r.take(1).sent {
		if a, ok := m.Body.(*raft.AppendEntries); ok && m.To == 2 && len(a.Entries) > 0 {
			with++
		}
	}
	if st := r.m(1).node.Status(); with > 2 || st.Role != raft.Leader {
		t.Errorf("S2 was sent the entries %d times more, and S1 is %v", with, st.Role)
	}
	r.settle()
	if st := r.m(2).node.Status(); st.Last.Index != 1 {
		t.Errorf("S2 has the log up to %d", st.Last.Index)
	}
}
