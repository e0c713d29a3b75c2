package sim

import (
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// transferDuringWrite makes S1 transfer leadership to S2 while a write waits for the disks of the
// slow servers. It reports whether S1 had applied that write when it stepped down.
func transferDuringWrite(t *testing.T, awaitProposals bool, fsync raft.Time, slow ...raft.NodeID) bool {
	t.Helper()
	p := newProduction(t, 5, 1, func(c *Config) {
		c.Clients, c.Raft.CheckQuorum = 0, false
		c.Raft.AwaitProposals = c.Raft.AwaitProposals && awaitProposals
	})
	p.inflictAt(trace.CommandCampaign, 1)
	p.run(2 * raft.Second)
	p.wantLeader(1, "at first")
	before, _ := p.Status(1)
	for _, id := range slow {
		p.slowDisk(id, fsync)
	}
	p.put("x")
	p.run(20 * milli)
	p.inflictAt(trace.CommandTransfer, 2)
	for range 400 {
		p.run(milli)
		if st, _ := p.Status(1); st.Role != raft.Leader {
			return st.Applied > before.Last.Index
		}
	}
	t.Fatal("S1 did not hand over")
	return false
}

func TestATransferWaitsForPendingProposals(t *testing.T) {
	for _, slow := range [][]raft.NodeID{{1}, {3, 4, 5}} {
		if !transferDuringWrite(t, true, 80*milli, slow...) {
			t.Errorf("slow disks on %v: S1 stepped down before it applied the write", slow)
		}
		if transferDuringWrite(t, false, 80*milli, slow...) {
			t.Errorf("slow disks on %v: S1 waited even without AwaitProposals", slow)
		}
	}
}

func TestATransferProceedsIfAProposalDoesNotCommitInTime(t *testing.T) {
	if transferDuringWrite(t, true, raft.Second, 3, 4, 5) {
		t.Error("the write was applied before the slow disks had saved it")
	}
}
