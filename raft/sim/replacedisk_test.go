package sim

import (
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// exchanged replaces the disk of a follower and restarts it.
func exchanged(t *testing.T, d trace.Damage) (c *Cluster, leader, id raft.NodeID,
	before raft.Index, evs []trace.Event) {
	t.Helper()
	c, leader, id = settled(t)
	runTo(t, c, c.Now()+2*copyAge)
	taken(t, c, diskCommand(id, trace.Disk{Damage: d}), 0)
	taken(t, c, trace.Command{Kind: trace.CommandKill, Node: id}, 0)
	before = c.server(id).disk.end()
	return c, leader, id, before, taken(t, c, trace.Command{Kind: trace.CommandRestart, Node: id},
		raft.Second)
}

// A server with an empty disk reports that it may have lost everything, and counts towards quorums
// again once it has caught up.
func TestEmptyDisk(t *testing.T) {
	c, leader, id, before, evs := exchanged(t, trace.DamageEmpty)
	for i := range evs {
		if s, ok := evs[i].Body.(trace.Started); ok && (s.Term != 0 || len(s.Runs) > 0) {
			t.Errorf("%v found %+v on an empty disk", id, s)
		}
	}
	if notes(evs, id, raft.NoteDoubtful) != 1 || notes(evs, leader, raft.NoteMemberForgot) != 1 ||
		notes(evs, id, raft.NoteTrusted) != 1 {
		t.Errorf("%v doubts %d times, %v hears of it %d times, and %d times it is over", id,
			notes(evs, id, raft.NoteDoubtful), leader, notes(evs, leader, raft.NoteMemberForgot),
			notes(evs, id, raft.NoteTrusted))
	}
	if c.server(id).disk.end() < before || c.server(id).weak() {
		t.Errorf("its log ends at %d, and before at %d", c.server(id).disk.end(), before)
	}
}

// The leader detects that a follower runs on an older copy of its disk, and notifies the follower.
func TestOlderCopy(t *testing.T) {
	c, leader, id, before, evs := exchanged(t, trace.DamageCopy)
	told := count(evs, func(ev *trace.Event, d trace.Decided) bool {
		n := &d.Note
		return ev.ID.Node == id && n.Kind == raft.NoteForgot && n.Peer == leader &&
			n.To < n.Index && n.Index <= before
	})
	if told != 1 || notes(evs, id, raft.NoteDoubtful) != 0 ||
		notes(evs, leader, raft.NoteMemberForgot) != 1 || notes(evs, id, raft.NoteTrusted) != 1 {
		t.Errorf("%v was told %d times that it lacks something, and %v heard it %d times", id, told,
			leader, notes(evs, leader, raft.NoteMemberForgot))
	}
	if c.server(id).weak() {
		t.Errorf("%v has caught up, and is held for weak", id)
	}
}

// A server refuses to start with a read-only disk or another server's disk. It recovers normally
// once it has its own disk back.
func TestDisksThatKeepAServerFromStarting(t *testing.T) {
	for d, why := range map[trace.Damage]string{trace.DamageReadOnly: "read-only disk",
		trace.DamageForeign: "disk of another node"} {
		c, _, id, before, evs := exchanged(t, d)
		down := count(evs, func(_ *trace.Event, b trace.Crashed) bool {
			return b.Node == id && b.Why == why && b.Stays
		})
		if down != 1 || c.server(id).host != nil {
			t.Errorf("%v: it says so %d times, and runs: %v", d, down, c.server(id).host != nil)
		}
		evs = taken(t, c, trace.Command{Kind: trace.CommandRestart, Node: id}, 0)
		if c.server(id).host == nil || notes(evs, id, raft.NoteDoubtful) != 0 ||
			c.server(id).disk.end() != before {
			t.Errorf("%v: it is back with %d of %d entries", d, c.server(id).disk.end(), before)
		}
	}
}
