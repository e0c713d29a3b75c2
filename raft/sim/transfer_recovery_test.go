package sim

import (
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// newWithRecoveringS2 returns a cluster in which S2 has restarted with an empty disk, and has just
// received the whole log from the leader S1. S2 is still in doubt, because its regain entry cannot
// be committed before S3's slow disk has saved it.
func newWithRecoveringS2(t *testing.T, adjust func(*Config)) *production {
	p := newProduction(t, 3, 1, func(c *Config) { c.Clients = 0; adjust(c) })
	p.inflictAt(trace.CommandCampaign, 1)
	p.run(2 * raft.Second)
	p.wantLeader(1, "at first")
	before, _ := p.Status(1)
	p.slowDisk(3, 40*milli)
	p.setDisk(p.server(2), trace.Disk{Damage: trace.DamageEmpty})
	p.inflictAt(trace.CommandKill, 2)
	p.inflictAt(trace.CommandRestart, 2)
	for range 1000 {
		p.run(milli)
		if st, _ := p.Status(2); st.Doubtful && st.Last.Index > before.Last.Index {
			return p
		}
	}
	t.Fatal("S2 never had the whole log while it was in doubt")
	return nil
}

func TestATransferWaitsUntilItsTargetHasRecovered(t *testing.T) {
	p := newWithRecoveringS2(t, func(*Config) {})
	p.inflictAt(trace.CommandTransfer, 2)
	p.run(raft.Second)
	p.wantLeader(2, "after the transfer")

	p = newWithRecoveringS2(t, func(c *Config) { c.Raft.AwaitRecovery = false })
	p.inflictAt(trace.CommandTransfer, 2)
	p.run(raft.Second)
	p.wantLeader(1, "without AwaitRecovery")
}

func TestALeaderPrefersASuccessorThatIsNotRecovering(t *testing.T) {
	p := newWithRecoveringS2(t, func(*Config) {})
	for range 1000 { // until S3 has caught up with S2
		if st, _ := p.Status(1); st.Commit == st.Last.Index {
			break
		}
		p.run(100 * raft.Microsecond)
	}
	p.inflictAt(trace.CommandTransfer, 0)
	p.run(raft.Second)
	p.wantLeader(3, "after the transfer")
}
