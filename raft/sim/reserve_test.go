package sim

import (
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// A leader whose disk is full transfers leadership and keeps running on its reserved space. It
// catches up when space is available again. Without reserved space it crashes.
func TestReserve(t *testing.T) {
	for _, reserve := range []uint64{0, 100_000} {
		cfg := DefaultConfig()
		cfg.Reserve = reserve
		c := start(t, cfg)
		runTo(t, c, raft.Second)
		id := c.bestLeader()
		do(t, c, trace.Command{Kind: trace.CommandDisk, Node: id, Disk: trace.Disk{Full: true}})
		runTo(t, c, 4*raft.Second)
		st, up := c.Status(id)
		if up != (reserve > 0) || up && (!st.Full || st.Role == raft.Leader) {
			t.Errorf("reserve %d: %v runs: %v, as %v, and knows that its disk is full: %v", reserve, id,
				up, st.Role, st.Full)
		}
		if !up {
			continue
		}
		do(t, c, trace.Command{Kind: trace.CommandDisk, Node: id})
		runTo(t, c, 8*raft.Second)
		best, _ := c.Status(c.bestLeader())
		if st, _ := c.Status(id); st.Full || st.Commit+20 < best.Commit {
			t.Errorf("there is room, and %v has committed %d of %d, full: %v", id, st.Commit, best.Commit,
				st.Full)
		}
	}
}

// A server crashes when its disk is full and its reserved space is exhausted.
func TestReserveIsUsedUp(t *testing.T) {
	cfg := DefaultConfig()
	cfg.Clients, cfg.Reserve = 0, 100
	c := start(t, cfg)
	runTo(t, c, raft.Second)
	do(t, c, trace.Command{Kind: trace.CommandDisk, Node: 1, Disk: trace.Disk{Full: true}})
	for range 10 { // each election writes a term and a vote
		do(t, c, trace.Command{Kind: trace.CommandCampaign, Node: 1})
		runTo(t, c, c.Now()+raft.Second)
	}
	if _, up := c.Status(1); up {
		t.Error("it goes on writing to a full disk")
	}
}
