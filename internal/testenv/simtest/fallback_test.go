package simtest

import (
	"strings"
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/sim"
	"github.com/raftarium/raftarium/raft/trace"
)

// A key is overwritten until a third snapshot exists, and the server restarts before it would free
// any space. Only the older files then show how large the data was.
func TestARestartRemovesTheFallbackSnapshotOnlyIfTheDataHasShrunk(t *testing.T) {
	const snapshotEvery = 20
	for _, shrunk := range []bool{false, true} {
		d := newDisk(1, &run{Seed: 1})
		cfg := sim.DefaultConfig()
		cfg.Nodes, cfg.Clients, cfg.SnapshotEvery = 1, 0, snapshotEvery
		cfg.ShrinkAfter, cfg.ShrinkBytes = 10*raft.Second, 300
		cfg.Storage = func(raft.NodeID) sim.Storage { return d }
		c, err := sim.New(cfg)
		if err != nil {
			t.Fatal(err)
		}
		execute(t, c, trace.Command{Kind: trace.CommandHealAll}, 2*raft.Second)
		write := trace.Command{Kind: trace.CommandPropose, Key: "k", Value: strings.Repeat("v", 1000)}
		for i := range 3 * snapshotEvery {
			if shrunk && i == 2*snapshotEvery {
				write.Value = "v"
			}
			execute(t, c, write, 100*raft.Millisecond)
		}
		before := d.file.FallbackBytes()
		if before < 1000 {
			t.Fatalf("the fallback snapshot has %d bytes before the restart", before)
		}
		execute(t, c, trace.Command{Kind: trace.CommandKill, Node: 1}, raft.Second)
		execute(t, c, trace.Command{Kind: trace.CommandRestart, Node: 1}, 2*cfg.ShrinkAfter)
		want := before
		if shrunk {
			want = 0
		}
		if got := d.file.FallbackBytes(); got != want {
			t.Errorf("shrunk %t: the fallback snapshot has %d bytes, want %d", shrunk, got, want)
		}
	}
}

func TestARequestedSnapshotKeepsTheFallbackSnapshot(t *testing.T) {
	d := newDisk(1, &run{Seed: 1})
	cfg := sim.DefaultConfig()
	cfg.Nodes, cfg.Clients = 1, 0
	cfg.Storage = func(raft.NodeID) sim.Storage { return d }
	c, err := sim.New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	execute(t, c, trace.Command{Kind: trace.CommandHealAll}, 2*raft.Second)
	write := trace.Command{Kind: trace.CommandPropose, Key: "k", Value: strings.Repeat("v", 1000)}
	snapshot := trace.Command{Kind: trace.CommandSnapshot}
	for _, cmd := range []trace.Command{write, snapshot, write, snapshot, snapshot} {
		execute(t, c, cmd, raft.Second)
	}
	if st, _ := c.Status(1); st.Base.Index != 3 || d.file.FallbackBytes() < 1000 {
		t.Errorf("the log is compacted to %d, and the fallback snapshot has %d bytes",
			st.Base.Index, d.file.FallbackBytes())
	}
}

// execute submits a command, and then advances the simulation by span.
func execute(t *testing.T, c *sim.Cluster, cmd trace.Command, span raft.Time) {
	t.Helper()
	err := c.Do(cmd)
	for until, reached := c.Now()+span, raft.Time(-1); err == nil && reached < until; {
		_, reached, err = c.Next(until, nil)
	}
	if err != nil {
		t.Fatalf("%v: %v", cmd.Kind, err)
	}
}
