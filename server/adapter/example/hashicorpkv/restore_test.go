package main

import (
	"slices"
	"testing"

	ours "github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/adapter/example/internal/trial"
)

// TestARestoredBackupBreaksNoCheck restores a backup on the leader, which leaves a gap in the log,
// and then restarts a follower. trial.Viewer fails the test if any safety check is violated.
func TestARestoredBackupBreaksNoCheck(t *testing.T) {
	t.Parallel()
	c := newCluster(t)
	v := trial.Look(t, c.urls[0])
	v.Until("a leader that two follow", func() bool { return v.Leader(2) != nil })
	id := v.Leader(2).ID
	leader := c.servers[id-1].node
	write := func() {
		t.Helper()
		if !c.Put(int(id-1), "value") {
			t.Fatal("the write failed")
		}
		index := ours.Index(leader.LastIndex())
		v.Until("all nodes have applied the write", func() bool {
			return !slices.ContainsFunc(v.State.Nodes, func(n trace.NodeState) bool {
				return n.Applied < index
			})
		})
	}
	write()
	snapshot := leader.Snapshot()
	if err := snapshot.Error(); err != nil {
		t.Fatal(err)
	}
	meta, backup, err := snapshot.Open()
	if err != nil {
		t.Fatal(err)
	}
	defer backup.Close()
	write()
	meta.Index += 100 // as in a backup of a cluster with a longer log
	if err := leader.Restore(meta, backup, trial.Patience); err != nil {
		t.Fatal(err)
	}
	write()
	for _, n := range v.State.Nodes {
		notes := v.Snapshots[n.ID]
		if n.ID == id {
			if len(notes) != 2 || notes[0].Kind != ours.NoteSnapshotTaken {
				t.Fatalf("the leader must report one snapshot and one restore: %+v", notes)
			}
			notes = notes[1:]
		}
		// The library sends the snapshot again if a follower's disk is slower than the RPC's timeout.
		if len(notes) == 0 || n.ID != id && len(notes) > v.Offers[n.ID] {
			t.Errorf("%v was sent %d snapshots, and reports %+v", n.ID, v.Offers[n.ID], notes)
		}
		for _, note := range notes {
			if note.Kind != ours.NoteSnapshotInstalled || note.Peer != id ||
				note.Index != ours.Index(meta.Index+1) {
				t.Errorf("%v must install the snapshot of %v: %+v", n.ID, id, note)
			}
		}
	}
	follower := int(id) % 3
	boot := v.State.Nodes[follower].Boot
	c.Kill(follower)
	c.Start(follower)
	v.Until("the follower is back", func() bool { return v.State.Nodes[follower].Boot > boot })
	write()
	for _, b := range v.State.Broken {
		t.Errorf("%s: %s", b.Check, b.Text)
	}
}
