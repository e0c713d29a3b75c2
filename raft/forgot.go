package raft

import "slices"

// A disk can lose more than its last batch: it is replaced by an empty one, or by an older copy of
// itself. Then the term and the vote are gone, too: the server may have promised a later leader to
// take nothing more from the present one. So nothing that it acknowledges counts until its leader
// has committed, without it, an entry made after it came back. A candidate that still has the old
// vote cannot win behind that, as those who have the entry refuse it.
//
// Such a server has also forgotten who takes part. A majority of an earlier configuration may have
// lost what came after it though only a few of today's members have. So it first listens for two of
// the longest election time-outs, in which all who miss a leader speak, and then neither stands nor
// votes for anybody with a log behind the best that it has heard of.
//
// The host knows when a disk is empty (Image.Forgot). Of an older copy neither the host nor the
// server can know. But a leader remembers how much each member has acknowledged in its term, over
// all incarnations, and tells one whose log seems to end before that (Reminder).

// memory is what a leader knows of what a member may have forgotten.
type memory struct {
	acked  Index  // the most that it acknowledged before its match was forgotten
	short  bool   // this incarnation's log seemed to end before acked, at ends
	remind bool   // it has not acknowledged as much since
	ends   Index  // see short
	said   uint64 // the newest message in which it said that it has forgotten something
	// regained is the round with which it said that it knows that it counts again. If an answer to
	// an earlier round says that it has forgotten something, that was before, and is over.
	regained uint64
}

// unsavedLog is the end of another server's log, as that server told it before it had saved it.
type unsavedLog struct {
	server NodeID
	end    Mark
}

// hearLog takes note of where another server's log ends. If that was saved it counts for good. If
// not, the server can lose it with its power, and then no log may be left that reaches as far: so
// it counts until the same server names another end.
func (n *Node) hearLog(server NodeID, end Mark, saved bool) {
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
		n.heardLog = end
	}
}

// hearLeaderLog records the end of the leader's log. The leader has saved it if the append names a
// regain entry (see sendReminded).
func (n *Node) hearLeaderLog(m *Message, a *AppendEntries) {
	n.hearLog(m.From, Mark{Index: a.Last, Term: m.Term}, a.Reminder.regains())
	n.caution.watching = false
}

// regains reports whether the leader excludes this follower from quorums until its regain entry is
// committed.
func (r *Reminder) regains() bool { return r != nil && r.Regain != 0 }

// listen starts the period in which a server that has forgotten its state takes no part in
// elections.
func (n *Node) listen() { n.listenTo = n.now + 2*n.cfg.ElectionMax }

// mustListen says why a server that has forgotten who takes part supports no log that ends there;
// WhyNone if it may.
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

// remember compares the log, as far as it agrees with the leader's, with what this server has
// acknowledged to it. A leader that knows of a later incarnation than this one tells the same: the
// number is kept on the disk.
func (n *Node) remember(m *Message, r *Reminder, agrees func() Index) {
	lost := r != nil && r.Acked > n.commit && !n.rules.HasAcked(r.Acked, agrees())
	if n.forgot || n.doubtful && !n.cfg.StrictRollback || m.ToBoot <= n.cfg.Boot && !lost {
		return
	}
	n.doubtful, n.forgot = true, true
	if n.cfg.StrictRollback {
		n.doubtFrom = 0 // catching up, which would end the doubt about a torn batch, is not enough
		n.listen()
		if a, ok := m.Body.(*AppendEntries); ok {
			n.hearLeaderLog(m, a)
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

// agreesWith returns where the log ends, or begins to differ from the leader's, as an append shows.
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

// remind notices, as leader, that a follower refuses an append behind which it had acknowledged
// more: its answer may be an old one, so it is asked.
func (n *Node) remind(p *progress, r *AppendEntriesReply) {
	agrees := n.log.agreesUpTo(r.Hint, r.HintTerm)
	if acked := max(p.acked, p.match); agrees < acked {
		p.acked, p.ends, p.short, p.remind = acked, agrees, true, true
	}
}

// reminder returns what a member alone must know; mostly nothing.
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

// sendReminded sends an append, with the reminder that the member needs. One that has forgotten who
// takes part goes by the end of the leader's log that it is told, so that is saved first.
func (n *Node) sendReminded(p *progress, a *AppendEntries) {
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

// memberForgot takes, as leader, what a follower says of its memory in a message: one that has lost
// what it had promised counts again when an entry that is made now is committed. Messages may
// overtake each other.
func (n *Node) memberForgot(p *progress, message uint64, r *AppendEntriesReply) {
	lost := !r.Success && r.Hint < p.match // also if it has the same number as before
	switch {
	case message < p.said:
		return
	case !r.Forgot && (message > p.said || n.regained(p)):
		n.round++ // what it says from now on can be told from what it said before
		p.regain, p.regained = 0, n.round
		return
	case !r.Forgot:
		return
	}
	p.said = message
	if p.regain != 0 && !lost {
		return
	}
	end := max(r.Hint, r.Match)
	if p.short {
		end, p.short = p.ends, false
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

// regained reports whether a member's acknowledgements count, as far as its memory goes.
func (n *Node) regained(p *progress) bool {
	return p.regain == 0 || n.rules.Regains(n.commit, p.regain)
}

// savedByAll returns the index up to which all members have saved the log, learners too: after that
// no promise is left that a server can have forgotten.
func (n *Node) savedByAll() Index {
	all := n.log.lastIndex()
	for i := range n.peers {
		if p := &n.peers[i]; p.member {
			all = min(all, p.match)
		}
	}
	return all
}
