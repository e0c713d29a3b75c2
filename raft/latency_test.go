package raft_test

import (
	"testing"

	"github.com/raftarium/raftarium/raft"
)

// lastLease returns the length of the most recent lease in the notes of S1.
func lastLease(r *rig) (left raft.Time) {
	for _, n := range r.take(1).notes {
		if n.Kind == raft.NoteLeaseHeld {
			left = n.Left
		}
	}
	return left
}

func TestALeaseUsesTheSmallestConfiguredTimeoutOfAllVoters(t *testing.T) {
	const older = 0 // a server that does not report its timeout
	for _, c := range []struct {
		timeouts [3]raft.Time
		want     raft.Time
	}{
		{[3]raft.Time{800, 800, 800}, 800},
		{[3]raft.Time{800, 900, 90}, 90},
		{[3]raft.Time{90, 800, 800}, 90},
		{[3]raft.Time{800, 800, older}, 150},
		// The lease is capped, so that a restart with other settings is safe.
		{[3]raft.Time{5000, 5000, 5000}, 1000},
	} {
		r := newRig(t, 3, func(cfg *raft.Config) {
			cfg.LeaseReads, cfg.MaxDrift = true, 0
			if timeout := c.timeouts[cfg.ID-1]; timeout != older {
				cfg.Adaptive, cfg.ElectionMin, cfg.ElectionMax = true, timeout*ms, 2*timeout*ms
			}
		})
		r.wakeAll()
		r.now = raft.Second
		r.lead(1)
		r.beats(2)
		if got, want := lastLease(r), c.want*ms*99/100; got != want {
			t.Errorf("with timeouts of %v ms the lease lasts %d us, not %d", c.timeouts, got, want)
		}
	}
}

func TestALeaseIgnoresAdaptedTimeouts(t *testing.T) {
	r := newRig(t, 3, func(cfg *raft.Config) {
		cfg.LeaseReads, cfg.MaxDrift, cfg.Adaptive = true, 0, true
	})
	r.wakeAll()
	r.now = raft.Second
	r.lead(1)
	r.propose(1, "x")
	for range 12 { // the fsync takes 120 ms
		r.wait(1, 10*ms)
	}
	r.settle()
	r.beats(1)
	if timeout := r.m(1).node.Status().ElectionTimeout; timeout <= 150*ms {
		t.Fatalf("the election timeout is still %d us", timeout)
	}
	if got := lastLease(r); got != 150*ms*99/100 {
		t.Errorf("the lease lasts %d us", got)
	}
}

// Before the restart the server may have had a longer timeout, on which a leader's lease is still
// based.
func TestARestartedServerKeepsTheLongestPossibleLeasePromise(t *testing.T) {
	r := newRig(t, 3, func(cfg *raft.Config) { cfg.LeaseReads, cfg.Adaptive = true, true })
	r.wakeAll()
	for _, c := range []struct {
		at      raft.Time
		granted bool
	}{{999 * ms, false}, {1000 * ms, true}} {
		r.now = c.at
		r.step(2, raft.Receive(0, raft.Message{ID: 1, Group: 7, From: 3, FromBoot: 1, To: 2, Term: 1,
			Body: &raft.RequestVote{ForTerm: 1}}))
		if voted := r.m(2).node.Status().Vote == 3; voted != c.granted {
			t.Errorf("%d ms after its start it votes: %v", c.at/ms, voted)
		}
	}
}

// A server's own vote counts too, so it must not campaign while it has promised a lease.
func TestAServerDoesNotCampaignDuringItsPromise(t *testing.T) {
	r := newRig(t, 3, func(cfg *raft.Config) {
		cfg.LeaseReads = true
		if cfg.ID == 2 { // The other servers run an older version, whose lease is based on 150 ms.
			cfg.Adaptive, cfg.ElectionMin, cfg.ElectionMax = true, 30*ms, 60*ms
			cfg.Heartbeat = 10 * ms
		}
	})
	r.wakeAll()
	staysFollower := func(span raft.Time, after string) {
		t.Helper()
		for range span/ms - 1 {
			if r.wait(2, ms); r.m(2).node.Status().Role != raft.Follower {
				t.Fatalf("it campaigns less than %d ms after %s", span/ms, after)
			}
		}
	}
	staysFollower(raft.Second, "its start")
	r.now += ms
	r.lead(1)
	r.beats(1)
	staysFollower(150*ms, "a heartbeat")
}
