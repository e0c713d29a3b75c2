package sim

import (
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// A leader that shuts down gracefully transfers leadership first, so failover needs no election
// timeout. All of its pending writes are durable when it restarts.
func TestGracefulStop(t *testing.T) {
	for _, look := range []raft.Time{0, 5 * ms} {
		cfg := DefaultConfig()
		cfg.Look = look
		c := start(t, cfg)
		runTo(t, c, 2*raft.Second)
		old := c.bestLeader()
		evs := do(t, c, trace.Command{Kind: trace.CommandStop, Node: old})
		evs = append(evs, runTo(t, c, c.Now()+cfg.Raft.ElectionMin-ms)...)
		stopped, next := false, raft.NodeID(0)
		for i := range evs {
			switch b := evs[i].Body.(type) {
			case trace.Stopped:
				stopped = evs[i].ID.Node == old
			case trace.Crashed:
				t.Errorf("%v has crashed", b.Node)
			case trace.Decided:
				if b.Note.Kind == raft.NoteBecameLeader {
					next = evs[i].ID.Node
				}
			}
		}
		if !stopped || next == 0 || next == old || c.server(old).host != nil {
			t.Fatalf("looking every %d us: %v led and has stopped: %v; %v leads", look, old, stopped, next)
		}
		last := c.server(old).disk.image.Last()
		if do(t, c, trace.Command{Kind: trace.CommandRestart, Node: old}); c.server(old).host == nil ||
			c.server(old).host.Node().Status().Last != last {
			t.Errorf("%v has not come back with its log to %d", old, last.Index)
		}
	}
}

// A server whose pending writes never complete is eventually killed. A second stop command is not
// needed.
func TestStopOnAStuckDisk(t *testing.T) {
	c := start(t, DefaultConfig())
	runTo(t, c, raft.Second)
	id := c.bestLeader()
	do(t, c, trace.Command{Kind: trace.CommandDisk, Node: id, Disk: trace.Disk{Stuck: true}})
	runTo(t, c, c.Now()+100*ms)
	do(t, c, trace.Command{Kind: trace.CommandStop, Node: id})
	refused(t, c, trace.Command{Kind: trace.CommandStop, Node: id}, "already being stopped")
	runTo(t, c, c.Now()+stopTimeout/2)
	if c.server(id).host == nil {
		t.Error("it has ended without what it had begun to write")
	}
	crashed := false
	for _, ev := range runTo(t, c, c.Now()+stopTimeout) {
		b, ok := ev.Body.(trace.Crashed)
		crashed = crashed || ok && b.Node == id && b.Losing > 0
	}
	if !crashed || c.server(id).host != nil {
		t.Errorf("it was killed: %v", crashed)
	}
}

// injectRestarts either restarts one server up to three times within a few milliseconds, or
// restarts all followers once.
func TestBounce(t *testing.T) {
	most, all := 0, false
	for seed := range uint64(20) {
		cfg := DefaultConfig()
		cfg.Seed, cfg.Nemesis = seed, Nemesis{Every: raft.Second, Bounce: 1}
		starts := map[raft.NodeID]int{}
		for _, ev := range runTo(t, start(t, cfg), 1100*ms) {
			if s, ok := ev.Body.(trace.Started); ok && s.Restart {
				starts[ev.ID.Node]++
				most = max(most, starts[ev.ID.Node])
			}
		}
		if n := len(starts); n != 1 && n != cfg.Nodes-1 {
			t.Errorf("seed %d: %d servers have bounced", seed, n)
		}
		all = all || len(starts) > 1
	}
	if most != 3 || !all {
		t.Errorf("one starts %d times at most; all but the leader did: %v", most, all)
	}
}
