package raft_test

import (
	"testing"

	"github.com/raftarium/raftarium/raft"
)

// handWritten replaces a rig's Config with a struct literal that names none of the fixes.
func handWritten(c *raft.Config) {
	*c = raft.Config{
		Group: c.Group, ID: c.ID, Boot: c.Boot, Members: c.Members, Seed: c.Seed,
		ElectionMin: c.ElectionMin, ElectionMax: c.ElectionMax, Heartbeat: c.Heartbeat,
		PreVote: true, CheckQuorum: true, CatchUp: c.CatchUp,
		MaxBatch: 64, MaxBytes: 1 << 16, MaxInflight: 8, MaxWindow: 1 << 20, MaxEntry: 1 << 16,
		MaxPending: 100, MaxReads: 100, MaxHeld: 100, MaxSnapshot: 1, ChunkSize: 64,
	}
}

func TestOnlyAnAssignmentTurnsAFixOff(t *testing.T) {
	type fixes struct {
		strictRollback, reelect, limitCampaigns, skipStaleRejections bool
		caution                                                      raft.Time
	}
	turnedOff := raft.DefaultConfig()
	turnedOff.Reelect = false
	turnedOff.Caution = 0

	for name, test := range map[string]struct {
		cfg  raft.Config
		want fixes
	}{
		"literal":      {raft.Config{}, fixes{true, true, true, true, raft.Second}},
		"some are set": {raft.Config{Reelect: true, Caution: 5}, fixes{true, true, true, true, 5}},
		"default":      {raft.DefaultConfig(), fixes{true, true, true, true, raft.Second}},
		"turned off":   {turnedOff, fixes{true, false, true, true, 0}},
	} {
		c := test.cfg.WithFixes()
		got := fixes{c.StrictRollback, c.Reelect, c.LimitCampaigns, c.SkipStaleRejections, c.Caution}
		if got != test.want {
			t.Errorf("%s: the fixes are %+v, want %+v", name, got, test.want)
		}
	}
}

// S1 is the only voter in the configuration on its copied disk, so it leads once it campaigns.
func TestANodeWithAHandWrittenConfigWaitsAfterItLostItsData(t *testing.T) {
	im := image(1, 1, 1, 1)
	im.AddDamage(raft.DamageCopied)
	r := with(t, 1, 1, im, handWritten)
	r.step(1, raft.Wake())

	r.timeOut(1, 3)
	if role := r.m(1).node.Status().Role; role != raft.Follower {
		t.Fatalf("S1 is a %v within a second", role)
	}

	r.timeOut(1, 3)
	if role := r.m(1).node.Status().Role; role != raft.Leader {
		t.Errorf("S1 is still a %v", role)
	}
}
