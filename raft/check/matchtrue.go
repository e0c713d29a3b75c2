package check

import (
	"fmt"

	"github.com/raftarium/raftarium/raft"
)

// matchFact is what a leader counts for a server.
type matchFact struct {
	peer   raft.NodeID
	match  raft.Index
	forgot bool // the leader has heard that the server lost what it had saved
}

// progressed takes what a leader knows of a server. It begins anew only with one that has restarted
// or has lost what it had saved.
func (c *Checker) progressed(n *node, note *raft.Note) {
	if n.role != raft.Leader {
		return
	}
	was := n.matchOf(note.Peer)
	last := n.log.last().Index
	m := c.peek(note.Peer)
	if m != nil {
		m.harm.recordMatch(n.id, n.term, note.Match)
	}
	switch {
	case note.Match > last || note.Next <= note.Match || note.Next > last+1:
		c.violate(matchTrue, n, fmt.Sprintf("%v counts index %d for %v and sends from %d on, and "+
			"its own log ends at %d.", n.id, note.Match, note.Peer, note.Next, last),
			[]raft.NodeID{note.Peer}, n.ledBy)
	case note.Match < was.match && (note.Match != 0 || !was.mayReset(m)):
		c.violate(matchTrue, n, fmt.Sprintf("%v had counted index %d for %v and counts %d now.",
			n.id, was.match, note.Peer, note.Match), []raft.NodeID{note.Peer}, n.ledBy)
	case note.Match > was.match:
		c.matchSaved(n, m, note.Match)
	}
	was.match = note.Match
}

// mayReset reports whether a leader may reset its match index for the member m to zero. A leader
// can record a match index for a member before it learns that the member started without its data,
// because the reply to a snapshot does not report data loss.
func (f *matchFact) mayReset(m *node) bool {
	return m == nil || !m.armed || m.restarted || m.forgot || f.forgot
}

// matchSaved looks whether a server has saved what its leader counts. One that has gone on to
// another term may have dropped it, and a doubtful one may have lost it.
func (c *Checker) matchSaved(n, m *node, match raft.Index) {
	if m == nil || !m.armed || m.term != n.term || m.mayHaveLost() {
		return
	}
	t, held := n.log.term(match)
	if held && !m.hasSaved(match, t) {
		c.violate(matchTrue, n, fmt.Sprintf("%v counts index %d of term %d for %v, which has not "+
			"saved that: its saved log ends at %d.", n.id, match, t, m.id, m.durable),
			[]raft.NodeID{m.id}, n.ledBy)
	}
}

// matchOf finds what a leader counts for a server. The pointer is good until the next new one.
func (n *node) matchOf(peer raft.NodeID) *matchFact {
	for k := range n.matches {
		if n.matches[k].peer == peer {
			return &n.matches[k]
		}
	}
	n.matches = append(n.matches, matchFact{peer: peer})
	return &n.matches[len(n.matches)-1]
}
