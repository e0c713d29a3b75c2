package attach

// With authentication enabled and no leader, etcd's gRPC-only port returns only a "no leader"
// error, without a member ID. This file shows that state in the UI as a placeholder node. The first
// member to be identified reuses the placeholder's NodeID.

import (
	"math"

	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/internal/tools/attach/etcd"
)

// placeholderID is the etcd member ID of the placeholder node.
const placeholderID = etcd.ID(math.MaxUint64)

// suffrageFact returns the trace.Fact that reports whether the set of voters is known. The set
// is unknown while the member list is unavailable (listed is false), and the UI must then not
// compute a quorum.
func suffrageFact(listed bool) trace.Fact {
	if listed {
		return trace.Fact{Name: trace.FactSuffrage}
	}
	return trace.Fact{Name: trace.FactSuffrage, Value: "unknown"}
}

// showPlaceholder creates or updates the placeholder node. It is called while no member is known.
func (c *Cluster) showPlaceholder() {
	p := c.model
	var failure error
	for _, w := range c.pollers {
		if etcd.NoLeader(w.err) {
			node := p.node(placeholderID)
			c.hub.Join(trace.Member{ID: node, EngineID: w.at})
			c.hub.Found(p.observe(etcd.Raft{ID: placeholderID, State: "StateFollower"})...)
			c.hub.Found(p.setFacts(node, []trace.Fact{suffrageFact(false)})...)
			return
		}
		if w.err != nil {
			failure = w.err
		}
	}
	if node := p.nodes[placeholderID]; node != 0 && failure != nil {
		c.hub.Found(p.notVisible(node, etcd.Reason(failure), "")...)
	}
}

// dropPlaceholder removes the placeholder node, if it exists.
func (c *Cluster) dropPlaceholder() {
	p := c.model
	node := p.nodes[placeholderID]
	if node == 0 {
		return
	}
	c.hub.Found(p.setFacts(node, []trace.Fact{suffrageFact(true)})...)
	c.hub.Found(p.markSilent(node)...)
	c.hub.Leave(node)
	delete(p.nodes, placeholderID)
	delete(p.views, node)
	delete(p.visibility, node)
	p.lastNode, p.log = 0, inferredLog{}
}
