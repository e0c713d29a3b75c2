package attach

// With authentication enabled and no leader, etcd's gRPC-only port returns only a "no leader"
// error, without a member ID. This file shows that on a placeholder node. The first member that is
// identified takes over its NodeID.

import (
	"math"

	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/internal/foreign/etcd"
)

// anonymousID is the ID of the placeholder.
const anonymousID = etcd.ID(math.MaxUint64)

// suffrageFact returns the fact that keeps viewers from counting a quorum while the member list is
// not available.
func suffrageFact(listed bool) trace.Fact {
	if listed {
		return trace.Fact{Name: trace.FactSuffrage}
	}
	return trace.Fact{Name: trace.FactSuffrage, Value: "unknown"}
}

// drawAnonymous draws or updates the placeholder. It is called while no member is known.
func (c *Cluster) drawAnonymous() {
	p := c.picture
	var failure error
	for _, w := range c.watches {
		if etcd.NoLeader(w.err) {
			node := p.node(anonymousID)
			c.hub.Join(trace.Member{ID: node, EngineID: w.at})
			c.hub.Found(p.find(etcd.Raft{ID: anonymousID, State: "StateFollower",
				Incomplete: true})...)
			c.hub.Found(p.measure(node, []trace.Fact{suffrageFact(false)})...)
			return
		}
		if w.err != nil {
			failure = w.err
		}
	}
	if node := p.nodes[anonymousID]; node != 0 && failure != nil {
		c.hub.Found(p.notVisible(node, etcd.Reason(failure), "")...)
	}
}

// dropAnonymous removes the placeholder, if there is one.
func (c *Cluster) dropAnonymous() {
	p := c.picture
	node := p.nodes[anonymousID]
	if node == 0 {
		return
	}
	c.hub.Found(p.measure(node, []trace.Fact{suffrageFact(true)})...)
	c.hub.Found(p.lose(node)...)
	c.hub.Leave(node)
	delete(p.nodes, anonymousID)
	delete(p.drawn, node)
	delete(p.visibility, node)
	p.last, p.log = 0, line{}
}
