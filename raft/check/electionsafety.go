package check

import (
	"fmt"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// elected holds a new leader against all earlier ones: a term has one leader, and a leader that
// restarts does not lead the same term again.
func (c *Checker) elected(n *node) {
	n.ledBy = c.at
	was := c.facts.leaderOf(n.term)
	if was == nil {
		c.facts.lead(leaderFact{term: n.term, id: n.id, event: c.at})
		return
	}
	text := fmt.Sprintf("%v and %v both became leader of term %d.", was.id, n.id, n.term)
	if was.id == n.id {
		text = fmt.Sprintf("%v became leader of term %d twice.", n.id, n.term)
	}
	c.violate(electionSafety, n, text, []raft.NodeID{was.id}, was.event)
}

// foundLeading checks that no other server has led the term of a server that was found to lead. For
// servers whose state is only sampled, this is the only check: it needs no events between samples.
func (c *Checker) foundLeading(n *node, found trace.Body) {
	var term raft.Term
	switch b := found.(type) {
	case trace.Decided:
		if b.Note.Kind == raft.NoteBecameLeader {
			term = b.Note.Term
		}
	case trace.Sent:
		if _, appends := b.Message.Body.(*raft.AppendEntries); appends {
			term = b.Message.Term
		}
	}
	if term != 0 {
		c.leads(n, term)
	}
}

// leads checks that no other server has led a term, when the election may not have been seen.
func (c *Checker) leads(n *node, term raft.Term) {
	switch was := c.facts.leaderOf(term); {
	case was == nil:
		c.facts.lead(leaderFact{term: term, id: n.id, event: c.at})
	case was.id != n.id:
		c.violate(electionSafety, n, fmt.Sprintf("%v and %v both became leader of term %d.", was.id,
			n.id, term), []raft.NodeID{was.id}, was.event)
	}
}
