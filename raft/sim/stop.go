package sim

import (
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// A graceful shutdown follows the same steps as in package server. The server stops accepting
// requests and transfers leadership. It then stops accepting messages and waits until its pending
// writes are durable. If this takes too long, the server is killed.

// stopPhase is the progress of a graceful shutdown.
type stopPhase uint8

const (
	notStopping      stopPhase = iota
	stopTransferring           // the server is transferring leadership
	stopFlushing               // the server is waiting for its pending writes
)

// stopTimeout is how long a graceful shutdown may take before the server is killed.
const stopTimeout = raft.Second

// injectStop shuts a server down gracefully. It is restarted later, like a crashed server.
func (c *Cluster) injectStop(id raft.NodeID) {
	if c.cfg.Store != "memory" {
		c.inflictAt(trace.CommandStop, id)
	}
}

// injectRestarts kills a server and restarts it immediately, up to three times within a few
// milliseconds. The server then receives messages that were sent before a restart, and may have
// persisted nothing between two restarts. In a third of the cases, it calls restartFollowers
// instead.
func (c *Cluster) injectRestarts(id raft.NodeID) {
	r := &c.nemesis.rand
	times, all := r.Between(1, 3), r.Below(3) == 0
	switch {
	case c.cfg.Store == "memory":
	case all:
		c.restartFollowers(id)
	default:
		c.bounce(&item{kind: dueBounce, node: id, attempt: uint64(times)})
	}
}

// restartFollowers cuts the power of all servers except the leader and restarts them immediately,
// often partitioned from the leader. It then makes candidate campaign. This tests that
// acknowledgements and lease promises survive a restart.
func (c *Cluster) restartFollowers(candidate raft.NodeID) {
	leader := c.bestLeader()
	if c.nemesis.rand.Below(3) > 0 {
		c.letHear(func(a, b raft.NodeID) bool { return a != leader && b != leader })
	}
	for _, id := range c.members {
		if id != leader && c.inflictAt(trace.CommandKill, id) {
			c.inflictAt(trace.CommandRestart, id)
		}
	}
	c.inflictAt(trace.CommandCampaign, candidate)
}

func (c *Cluster) bounce(it *item) {
	if c.peace.From > 0 || !c.inflictAt(trace.CommandKill, it.node) ||
		!c.inflictAt(trace.CommandRestart, it.node) || it.attempt == 1 {
		return
	}
	again := *it
	again.attempt--
	c.plan(c.now+raft.Time(c.nemesis.rand.Below(int64(20*raft.Millisecond))), again)
}

// stop starts a graceful shutdown.
func (c *Cluster) stop(s *server) {
	s.leaving = stopTransferring
	s.host.StepDown()
	c.do(s)
	if s.host != nil {
		c.plan(c.now+stopTimeout, item{kind: dueEnd, node: s.id, boot: s.boot})
	}
}

// advanceStop moves a graceful shutdown to its next phase if possible. It is called after each step
// of the node.
func (c *Cluster) advanceStop(s *server) {
	st := s.host.Status()
	hasSteppedDown := st.Role != raft.Leader && st.Transfer == 0
	if s.leaving == stopTransferring && (st.Stopped || hasSteppedDown) {
		s.leaving = stopFlushing
	}
	if s.leaving == stopFlushing && len(s.disk.pending) == 0 {
		c.finishStop(s)
	}
}

// finishStop completes a graceful shutdown.
func (c *Cluster) finishStop(s *server) {
	s.host.Tell(s.clock.reads(c.now), trace.EventID{}, trace.Stopped{})
	s.disk.powerCut(false)
	if c.cfg.Store == "memory" {
		s.disk.empty()
		s.gone = lostMemory
	}
	s.release()
	s.host, s.leaving = nil, notStopping
}
