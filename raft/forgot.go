package raft

import "slices"

// Recovery from a lost or rolled-back disk (Image.Forgot). If a disk is replaced by an empty one or
// by an older copy of itself, the server loses its term and vote as well as log entries. It may
// have voted in a later term, and thereby promised to reject further entries from the current
// leader. The leader therefore appends a new entry, called the regain entry, and does not count the
// server's acknowledgements until the other servers have committed that entry. A candidate that
// still holds the forgotten vote cannot win after that, because the servers with the regain entry
// reject the candidate.
//
// The server may also have lost membership changes. The servers that lost data can be a majority of
// an obsolete configuration even if they are a minority of the current one. The server therefore
// first stays out of elections for twice the maximum election timeout. In that time every server
// without a leader campaigns, and thereby reveals where its log ends. Afterwards the server neither
// campaigns with, nor votes for, a log that is less up to date than the best log that it has heard
// of.
//
// The host can detect an empty disk, and sets Image.Forgot. An older copy may be undetectable for
// both the host and the Node. For that case, a leader remembers how much each member has
// acknowledged in its term, across the member's restarts, and sends a Reminder to a member whose
// log appears to end earlier.

// lossTracker is the state with which a leader detects that a member has lost data.
type lossTracker struct {
	acked Index // the member's highest match index before the leader last reset it
	// the member's log has appeared to end before index acked since the member's last restart
	short      bool
	remind     bool   // appends carry a Reminder until the member acknowledges index acked again
	shortEnd   Index  // where the log appeared to end, if short is set
	reportedIn uint64 // ID of the newest message in which the member reported a loss of data
	// regained is the first heartbeat round after the member confirmed that it has recovered. A
	// reply to an earlier round that still reports a loss of data is stale.
	regained uint64
}

// unsavedLog is the end of another server's log, which that server reported before it was durable.
type unsavedLog struct {
	server NodeID
	end    Mark
}

// recordLogEnd records where another server's log ends, so that mustListen can refuse logs that are
// less up to date. If the other server's log was durable (saved is true), the record is permanent.
// Otherwise the other server can still lose its newest entries in a power failure, and a permanent
// record could then block every candidate forever. The record of an unsaved log is therefore
// replaced when the same server reports another end.
func (n *Node) recordLogEnd(server NodeID, end Mark, saved bool) {
	if !n.forgot {
		return
	}
	n.heardUnsaved = slices.DeleteFunc(n.heardUnsaved, func(l unsavedLog) bool {
		return l.server == server
	})
	switch {
	case !saved:
		n.heardUnsaved = append(n.heardUnsaved, unsavedLog{server, end})
	case n.rules.LogIsCurrent(n.heardLog, end) != WhyNone:
		n.heardLog, n.heardFrom = end, server
	}
}

// PeerEmpty returns the input that reports that another server has an empty log. A server that has
// lost data then stops waiting for the log that it had heard of from that server.
func PeerEmpty(peer NodeID) Input { return Input{Kind: InputPeerEmpty, Peer: peer} }

func (n *Node) peerEmpty(peer NodeID) {
	n.recordLogEnd(peer, Mark{}, true)
	if n.heardFrom == peer {
		n.heardLog = Mark{}
	}
	if n.caution.unlisted == peer {
		n.caution.unlisted = 0
	}
}

// recordLeaderLogEnd records the end of the leader's log. The leader's log is known to be durable
// if the append has Reminder.Regain set, because sendWithReminder delays such an append until the
// leader's fsync has completed.
func (n *Node) recordLeaderLogEnd(m *Message, a *AppendEntries) {
	n.recordLogEnd(m.From, Mark{Index: a.Last, Term: m.Term}, a.Reminder.regains())
	n.caution.watching = false
}

// regains reports whether the leader excludes this follower from quorums until the entry at index
// r.Regain is committed.
func (r *Reminder) regains() bool { return r != nil && r.Regain != 0 }

// listen starts the period in which a server that may have lost its term and vote takes no part in
// elections.
func (n *Node) listen() { n.listenTo = n.now + 2*n.cfg.ElectionMax }

// mustListen returns the reason why a server that may have lost its configuration must not vote
// for, or campaign with, a log whose final entry is the argument last. It returns WhyNone if there
// is no objection.
func (n *Node) mustListen(last Mark) Reason {
	switch {
	case !n.forgot:
		return WhyNone
	case n.now < n.listenTo:
		return WhyForgot
	}
	for _, l := range n.heardUnsaved {
		if why := n.rules.LogIsCurrent(last, l.end); why != WhyNone {
			return why
		}
	}
	return n.rules.LogIsCurrent(last, n.heardLog)
}

// detectRollback checks whether this server runs on an older copy of its disk, and starts recovery
// if so. There are two signs. The leader's Reminder may show that the server had acknowledged
// entries which it no longer has. Or the message may be addressed to a later boot number than the
// one stored on the disk.
func (n *Node) detectRollback(m *Message, r *Reminder, agrees func() Index) {
	lost := r != nil && r.Acked > n.commit && !n.rules.HasAcked(r.Acked, agrees())
	if n.forgot || (n.doubtful && !n.cfg.StrictRollback) {
		return
	}
	hasOldBoot := m.ToBoot > n.cfg.Boot
	if !lost && !hasOldBoot {
		return
	}

	n.doubtful, n.forgot = true, true
	if n.cfg.StrictRollback {
		// Discard the recovery target of an earlier torn batch. Catching up with the leader is
		// enough to recover from a torn batch, but not from a rollback.
		n.doubtFrom = 0
		n.listen()
		if a, ok := m.Body.(*AppendEntries); ok {
			n.recordLeaderLogEnd(m, a)
		}
	}
	n.saveHardState()

	t := Note{Kind: NoteForgot, Peer: m.From, To: n.log.lastIndex()}
	if r != nil {
		t.Index = r.Acked
	}
	n.note(t)
	n.dropReads(WhyDoubtful)
	n.dropReadies(WhyDoubtful)
}

// agreesWith returns the highest index up to which this server's log can match the leader's,
// judging by the append a.
func (n *Node) agreesWith(a *AppendEntries) Index {
	last := n.log.lastIndex()
	if !n.log.holds(a.PrevIndex) {
		return last
	}
	if n.log.term(a.PrevIndex) != a.PrevTerm {
		return a.PrevIndex - 1
	}
	if cut := cutFrom(a.PrevIndex, a.Entries, last, n.log.term); cut != 0 {
		return cut - 1
	}
	return last
}

// suspectRollback runs at the leader when a follower rejects an append. If the follower had already
// acknowledged entries beyond the point where its log now matches, it may have lost data. The
// rejection could also be a delayed message, so the leader only schedules a Reminder and lets the
// follower decide.
func (n *Node) suspectRollback(p *progress, r *AppendEntriesReply) {
	agrees := n.log.agreesUpTo(r.Hint, r.HintTerm)
	if acked := max(p.acked, p.match); agrees < acked {
		p.acked, p.shortEnd, p.short, p.remind = acked, agrees, true, true
	}
}

// reminder returns the Reminder to include in appends to this member. It is normally nil.
func (p *progress) reminder() *Reminder {
	if !p.remind && p.regain == 0 {
		return nil
	}
	r := &Reminder{Regain: p.regain}
	if p.remind {
		r.Acked = p.acked
	}
	return r
}

// sendWithReminder sends an append, and adds a Reminder if the member needs one. A member that has
// lost data uses the end of the leader's log to decide whom it may vote for, so an append to such a
// member is held until the leader's log is durable.
func (n *Node) sendWithReminder(p *progress, a *AppendEntries) {
	need := WriteID(0)
	if r := p.reminder(); r != nil {
		c := *a
		c.Reminder, a = r, &c
		if r.Regain != 0 {
			need = n.lastWrite
		}
	}
	n.send(p.id, a, need)
}

// memberForgot runs at the leader and processes the Forgot flag of a follower's reply. When a
// follower first reports that it has lost data, the leader appends a no-op and excludes the
// follower from quorums until that entry is committed. The message argument is the ID of the reply.
// It is used to ignore stale replies, because the network can reorder them.
func (n *Node) memberForgot(p *progress, message uint64, r *AppendEntriesReply) {
	// A rejection below the match index reveals a new loss, even if the boot number is unchanged.
	lost := !r.Success && r.Hint < p.match
	switch {
	case message < p.reportedIn:
		return
	case !r.Forgot && (message > p.reportedIn || n.regained(p)):
		n.round++ // a new round separates the follower's later replies from its earlier ones
		p.regain, p.regained = 0, n.round
		return
	case !r.Forgot:
		return
	}

	p.reportedIn = message
	if p.regain != 0 && !lost {
		return
	}

	end := max(r.Hint, r.Match)
	if r.Success && n.cfg.Space != nil {
		// An acknowledgement does not show where a log ends, so it is no evidence of lost entries.
		// The simulator, which has no budget, keeps the notes of released runs.
		end = max(end, p.acked, p.match)
	}
	if p.short {
		end, p.short = p.shortEnd, false
	}
	if !n.rules.UsesHints() {
		end = max(end, p.acked, p.match) // the reply does not show where the log ends
	}

	if p.match > 0 {
		n.forget(p)
		n.noteProgress(p)
	}

	if n.regained(p) {
		n.note(Note{Kind: NoteMemberForgot, Peer: p.id, Index: p.acked, To: end})
		p.regain = n.create(EntryNoop, nil, WhyForgot)
	}
}

// regained reports whether a member's acknowledgements count towards commits: either it has lost no
// data, or the entry at p.regain is committed.
func (n *Node) regained(p *progress) bool {
	return p.regain == 0 || n.rules.Regains(n.commit, p.regain)
}

// savedByAll returns the highest index that every member has persisted, including learners. An
// entry that all members have is safe to commit even if some of them have forgotten a vote.
func (n *Node) savedByAll() Index {
	all := n.log.lastIndex()
	for i := range n.peers {
		if p := &n.peers[i]; p.member {
			all = min(all, p.match)
		}
	}
	return all
}
