package check

import (
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/say"
	"github.com/raftarium/raftarium/raft/trace"
)

// known is what a leader knew that a server had saved.
type known struct {
	leader raft.NodeID
	term   raft.Term
	index  raft.Index
}

// exchanged takes a start from another disk than the server had. What it had promised is not there
// any more: that is not its fault. One with an empty disk must say so with its first words. One
// with an older copy cannot know it, until it speaks to a leader to whom it had acknowledged more.
func (c *Checker) exchanged(n, fresh *node) {
	if d := n.harm.damage; d == trace.DamageEmpty || d == trace.DamageCopy {
		fresh.gone = max(n.gone, n.term, n.savedTerm)
		n.votes, n.savedTerm, n.savedVote = nil, 0, 0
		fresh.campaigns = [maxCampaigns]campaign{}
	}
}

// startsOlder takes a start from an older copy, which lacks something.
func (n *node) startsOlder() {
	if n.harm.damage == trace.DamageCopy && n.lost.text != "" {
		n.lost, n.harm.older, n.harm.copyEnd = lostLog{}, true, n.log.last().Index
		n.harm.told, n.harm.known = n.harm.known, known{}
		n.harm.notice, n.harm.reached = trace.EventID{}, false
	}
}

// noticeLeaves records the first append that can tell a server of its rollback: one that the leader
// sent after it had heard from the new incarnation.
func (c *Checker) noticeLeaves(m *raft.Message, a *raft.AppendEntries) {
	if len(a.Entries) == 0 {
		return
	}
	if n := c.peek(m.To); n != nil && n.harm.older && n.harm.notice.N == 0 && m.ToBoot == n.boot {
		n.harm.notice = c.at
	}
}

// noticeArrives handles a message that is delivered to a rolled-back server. Appends that were in
// flight at its restart may have restored some entries, and their loss is then undetectable.
func (n *node) noticeArrives(msg trace.EventID) {
	h := &n.harm
	if h.older && !h.reached && h.notice.N != 0 && msg.Node == h.notice.Node &&
		msg.N >= h.notice.N {
		h.reached, h.copyEnd = true, n.log.last().Index
	}
}

// mustStay takes a start from a disk that no server may start with.
func (c *Checker) mustStay(n *node) {
	text := ""
	switch n.harm.damage {
	case trace.DamageReadOnly:
		text = say.Textf("The disk of %v is read-only, but the server started.", n.id)
	case trace.DamageForeign:
		text = say.Textf("The disk of %v belongs to another server, but the server started.", n.id)
	default:
		return
	}
	c.violate(damageTold, n, text, nil, n.harm.by)
}

// countedBy remembers what a leader knows of a server, across its incarnations.
func (h *harm) countedBy(leader raft.NodeID, term raft.Term, match raft.Index) {
	if h.known.leader != leader || h.known.term != term {
		h.known = known{leader: leader, term: term}
	}
	h.known.index = max(h.known.index, match)
}

// olderCopy looks at an acknowledgement of a server with an older copy of its disk: if it had told
// the same leader of more than the copy holds, it must have heard of that by now.
func (c *Checker) olderCopy(n *node, to raft.NodeID, term raft.Term, match raft.Index) {
	h := &n.harm
	if !h.older || match <= h.copyEnd {
		return
	}
	h.older = n.durable < h.owedTo
	if k := &h.told; h.reached && k.leader == to && k.term == term && k.index > h.copyEnd {
		c.violate(damageTold, n, say.Textf("%v came back with an older copy of its disk, which "+
			"ends at index %d. It had told %v that it had saved index %d, and goes on as if "+
			"nothing were lost.", n.id, h.copyEnd, to, k.index), []raft.NodeID{to}, h.by)
	}
}
