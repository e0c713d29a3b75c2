package raft

// Prompt heartbeats (Config.PromptBeats). A follower acknowledges an append only after it has
// persisted the entries up to that point. An ordinary heartbeat has the last entry that was sent as
// its PrevIndex, so the reply waits for the follower's fsync. If the fsync takes an election
// timeout, check-quorum makes the leader step down although the follower is alive. The leader
// therefore also sends a heartbeat whose PrevIndex is the follower's match index, which the
// follower can answer without waiting for its disk.

// sendPromptBeats sends a heartbeat at the match index to each member that has unacknowledged
// entries.
func (n *Node) sendPromptBeats() {
	if !n.cfg.PromptBeats {
		return
	}
	for i := range n.peers {
		p := &n.peers[i]
		switch {
		case p.id == n.cfg.ID || n.toldToStand(p) || p.state == Snapshot || p.match+1 >= p.next:
		case p.match < n.log.base.Index:
			n.send(p.id, &AppendEntries{Round: n.round, Last: n.log.lastIndex()}, 0)
		default:
			n.sendAppend(p, p.match+1, p.match)
		}
	}
}

// handlePromptReply handles the reply to a heartbeat from sendPromptBeats while the follower is
// being probed, and reports whether the reply was of that kind. Such a reply confirms the log only
// up to match, so it does not end the probe.
func (n *Node) handlePromptReply(p *progress, match Index) bool {
	if !n.cfg.PromptBeats || p.state != Probe || match+1 >= p.next {
		return false
	}
	if match > p.match {
		p.match = match
		n.noteProgress(p)
		n.commitAsLeader()
	}
	return true
}

// clearStaleForgot clears the Forgot flag of a reply that was held for an fsync, if this server has
// recovered in the meantime. A later reply that was not held may already have reported the
// recovery, and the leader would mistake the stale flag for a second loss of data.
func (n *Node) clearStaleForgot(m *Message) {
	if !n.cfg.PromptBeats || n.forgot {
		return
	}
	if r, ok := m.Body.(*AppendEntriesReply); ok && r.Forgot {
		c := *r
		c.Forgot = false
		m.Body = &c
	}
}
