package sim

import (
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// The fault injector skips the rollback of a removed server only if the rollback would complete a
// quorum of an old configuration.
func TestWhichRollbacksAreSkipped(t *testing.T) {
	for _, test := range []struct {
		name    string
		nodes   int
		change  raft.Change
		reach   int
		allowed bool
	}{
		{"the former only voter", 1, raft.Change{Vote: []raft.NodeID{2}, Remove: []raft.NodeID{1}},
			NewestReach, false},
		{"the same in links of earlier releases", 1,
			raft.Change{Vote: []raft.NodeID{2}, Remove: []raft.NodeID{1}}, 4, true},
		{"the former only voter, still a member", 1,
			raft.Change{Vote: []raft.NodeID{2}, Learn: []raft.NodeID{1}}, NewestReach, true},
		{"a removed server that needs another vote", 3, raft.Change{Remove: []raft.NodeID{1}},
			NewestReach, true},
	} {
		t.Run(test.name, func(t *testing.T) {
			cfg := DefaultConfig()
			cfg.Nodes, cfg.Reach, cfg.Raft.CatchUp = test.nodes, test.reach, 400*raft.Millisecond
			// Stop the load, so that the logs are equal and no newer backup is taken.
			cfg.Rest = 2*copyAge + copyAge/2
			c := start(t, cfg)
			runTo(t, c, 2*copyAge+copyAge/2)
			taken(t, c, trace.Command{Kind: trace.CommandChange, Change: test.change}, raft.Second)
			if conf := c.Settled(); conf.Voter(1) || !c.leaderWillNotice(1) {
				t.Fatalf("the configuration is %+v, and S1 is watched: %v", conf, c.leaderWillNotice(1))
			}
			if got := c.mayRollBack(1); got != test.allowed {
				t.Errorf("the rollback is allowed: %v", got)
			}
		})
	}
}

// A server that detects a copied disk by itself starts with Image.Forgot, without waiting for a
// leader to notify it.
func TestADetectedCopyIsForgot(t *testing.T) {
	c, _, id := settled(t)
	c.cfg.DetectCopies = true
	runTo(t, c, c.Now()+2*copyAge)
	taken(t, c, diskCommand(id, trace.Disk{Damage: trace.DamageCopy}), 0)
	taken(t, c, trace.Command{Kind: trace.CommandKill, Node: id}, 0)
	evs := taken(t, c, trace.Command{Kind: trace.CommandRestart, Node: id}, raft.Second)
	forgot := count(evs, func(ev *trace.Event, d trace.Decided) bool {
		return ev.ID.Node == id && d.Note.Kind == raft.NoteDoubtful &&
			d.Note.Why == raft.WhyForgot && d.Note.Index > 0
	})
	if forgot != 1 || notes(evs, id, raft.NoteTrusted) != 1 {
		t.Errorf("%v started as Forgot %d times, and was trusted again %d times", id, forgot,
			notes(evs, id, raft.NoteTrusted))
	}
}
