package check

import (
	"fmt"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// leaderMatch is the highest match index that one leader has recorded for a server in one term.
type leaderMatch struct {
	leader raft.NodeID
	term   raft.Term
	index  raft.Index
}

// inferEmptyDisk treats a real server that starts without any state as one whose disk was replaced.
// That happens whenever a server with the memory store restarts, and after a data directory was
// deleted.
func (h *harm) inferEmptyDisk(s *trace.Started, event trace.EventID) {
	if s.Term == 0 && s.Base.Index == 0 && len(s.Runs) == 0 {
		h.damage, h.by = trace.DamageEmpty, event
	} else if h.damage == trace.DamageEmpty {
		h.damage = 0
	}
}

// diskReplaced handles a server that restarts with an empty disk or an older copy of its disk. Such
// a server cannot be blamed for losing its term and vote, so the checker discards them. With an
// empty disk, the server must report the loss when it starts. With an older copy, it cannot detect
// the loss until it hears from a leader to which it had acknowledged more entries.
func (c *Checker) diskReplaced(n, fresh *node) {
	if d := n.harm.damage; d == trace.DamageEmpty || d == trace.DamageCopy {
		fresh.gone = max(n.gone, n.term, n.savedTerm)
		n.votes, n.savedTerm, n.savedVote, n.floor = nil, 0, 0, savedFloor{}
		fresh.campaigns = [maxCampaigns]campaign{}
	}
}

// markRolledBack records that the server has restarted from an older copy of its disk, if that copy
// lacks entries that the server had saved.
func (n *node) markRolledBack() {
	if n.harm.damage == trace.DamageCopy && n.lost.text != "" {
		n.lost, n.harm.older, n.harm.copyEnd = lostLog{}, true, n.log.last().Index
		n.harm.told, n.harm.known = n.harm.known, leaderMatch{}
		n.harm.notice, n.harm.reached = trace.EventID{}, false
	}
}

// rollbackNoticeSent records the first append from which a server can detect that its disk was
// rolled back. That is the first non-empty append that the leader sends after it has learned of the
// server's restart.
func (c *Checker) rollbackNoticeSent(m *raft.Message, a *raft.AppendEntries) {
	if len(a.Entries) == 0 {
		return
	}
	if n := c.peek(m.To); n != nil && n.harm.older && n.harm.notice.N == 0 && m.ToBoot == n.boot {
		n.harm.notice = c.at
	}
}

// rollbackNoticeDelivered records where the log of a rolled-back server ends when the append
// recorded by rollbackNoticeSent, or a later message, arrives. Appends that were in flight during
// the restart may have restored some of the lost entries by then, and the server cannot be expected
// to detect the loss of entries that it has again.
func (n *node) rollbackNoticeDelivered(msg trace.EventID) {
	h := &n.harm
	if h.older && !h.reached && h.notice.N != 0 && msg.Node == h.notice.Node &&
		msg.N >= h.notice.N {
		h.reached, h.copyEnd = true, n.log.last().Index
	}
}

// checkUnusableDisk reports a violation if a server has started with a disk that is read-only or
// belongs to another server.
func (c *Checker) checkUnusableDisk(n *node) {
	text := ""
	switch n.harm.damage {
	case trace.DamageReadOnly:
		text = fmt.Sprintf("The disk of %v is read-only, but the server started.", n.id)
	case trace.DamageForeign:
		text = fmt.Sprintf("The disk of %v belongs to another server, but the server started.",
			n.id)
	default:
		return
	}
	c.violate(damageTold, n, text, nil, n.harm.by)
}

// recordMatch stores the highest match index that a leader has recorded for the server. The value
// survives restarts of the server.
func (h *harm) recordMatch(leader raft.NodeID, term raft.Term, match raft.Index) {
	if h.known.leader != leader || h.known.term != term {
		h.known = leaderMatch{leader: leader, term: term}
	}
	h.known.index = max(h.known.index, match)
}

// checkRollbackNoticed checks an acknowledgement from a server that runs on an older copy of its
// disk. If the server had acknowledged more entries to the same leader than the copy contains, the
// server must have detected the rollback by now.
func (c *Checker) checkRollbackNoticed(n *node, to raft.NodeID, term raft.Term, match raft.Index) {
	h := &n.harm
	if !h.older || match <= h.copyEnd {
		return
	}
	h.older = n.durable < h.owedTo
	if k := &h.told; h.reached && k.leader == to && k.term == term && k.index > h.copyEnd {
		c.violate(damageTold, n, fmt.Sprintf("%v came back with an older copy of its disk, which "+
			"ends at index %d. It had told %v that it had saved index %d, and goes on as if "+
			"nothing were lost.", n.id, h.copyEnd, to, k.index), []raft.NodeID{to}, h.by)
	}
}
