package raft

import "slices"

// create appends an entry of the leader's own making.
func (n *Node) create(kind EntryKind, data []byte, why Reason) Index {
	i := n.log.lastIndex() + 1
	entry := n.log.appendOne(n.term, kind, data, n.writeOfNew(i))
	t := n.newNote(NoteCreated)
	t.Why, t.Term, t.From, t.To, t.Entries = why, n.term, i, i, entry
	t.Digest, t.Pos = n.log.tip.Digest, n.log.tip.Pos
	for k := range n.peers {
		n.peers[k].dirty, n.peers[k].cause = true, n.cause
	}
	return i
}

// appendEntries puts entries into the log and into the write of this step.
func (n *Node) appendEntries(entries []Entry) {
	if len(entries) > 0 {
		n.log.append(entries, n.writeOfNew(entries[0].Index))
	}
}

// writeOfNew gives the write that saves what is appended from an index on.
func (n *Node) writeOfNew(from Index) WriteID {
	cut := n.cutWrite
	if cut <= n.durable {
		cut = 0
	}
	if n.newFrom == 0 || from < n.newFrom {
		n.newFrom = from
	}
	return n.rules.SavedWith(cut, n.save().ID)
}

// propose takes a client's command, as leader.
func (n *Node) propose(data []byte) {
	why := WhyNone
	switch {
	case n.role != Leader:
		why = WhyNotLeader
	case n.lacksIntactQuorum(n.conf()):
		why = WhyLogDeleted
	case !n.hasRoomFor(data):
		why = WhyDiskFull
	case n.rules.MayPropose(n.transfer.active()) != WhyNone:
		why = WhyTransferring
	case len(data) > n.cfg.MaxEntry:
		why = WhyTooLarge
	case len(n.waiting) >= n.cfg.MaxPending:
		why = WhyTooMany
	}
	if why != WhyNone {
		n.note(Note{Kind: NoteProposalRefused, Why: why, Peer: n.leader})
		n.answer(Answer{Ref: n.cause, Outcome: OutcomeRefused, Why: why, Leader: n.leader})
		return
	}
	if n.cfg.Patch != nil {
		data = slices.Clone(data) // whoever proposed it may propose it again elsewhere
		n.cfg.Patch(n.log.tip.Pos, data)
	}
	i := n.create(EntryCommand, data, WhyProposed)
	n.waiting = append(n.waiting, proposal{i, n.term, n.cause})
}

// heartbeat is the leader's regular word to everyone: it keeps followers from standing for
// election, and repeats what may have been lost.
func (n *Node) heartbeat() {
	n.proposeQuiescence()
	n.beginPoll()
	if n.cfg.Adaptive {
		n.hasLeader()
		n.combineLatencies()
	}
	n.heartbeatAt = n.now + n.heartbeatInterval()
	if n.cfg.RestBeat > 0 && n.atRest() {
		n.heartbeatAt = n.now + n.cfg.RestBeat
	}
	n.beatLast = n.log.lastIndex()
	if n.cfg.LeaseReads {
		n.beginRound()
		n.roundAnswered()
	}
	n.latency.stamping = true
	for i := range n.peers {
		p := &n.peers[i]
		if p.id == n.cfg.ID || n.toldToStand(p) {
			continue
		}
		p.ping = false
		repeats := n.cfg.PromptBeats && p.state == Probe && p.wait != waitNone &&
			p.room != roomForNone
		if p.state != Snapshot || n.now >= p.chunkAt+n.chunkTimeout(p) {
			p.heartbeatDue()
		}
		if p.unread {
			p.unread = false // its answer has the same tried once more
			n.sendHeartbeat(p)
			continue
		}
		if repeats && p.next > n.log.base.Index {
			p.wait = waitAnswer
			n.sendHeartbeat(p) // it may have got the entries, and still be saving them
			continue
		}
		if !n.sendEntries(p) && n.rules.BeatsWhenFull(len(p.inflight) >= n.cfg.MaxInflight) {
			n.sendHeartbeat(p)
		}
	}
	n.sendPromptBeats()
	n.latency.stamping = false
}

// atRest reports whether the log is as it was at the last heartbeat, all members have it, and no
// read or transfer waits for the next heartbeat.
func (n *Node) atRest() bool {
	last := n.log.lastIndex()
	if last != n.beatLast || n.commit != last || len(n.reads) > 0 || n.transfer.active() {
		return false
	}
	for i := range n.peers {
		if n.peers[i].match != last {
			return false
		}
	}
	return true
}

// toldToStand reports whether a member was told to stand for election: it gets no word any more, as
// that would make it a follower again.
func (n *Node) toldToStand(p *progress) bool { return n.transfer.sent && n.transfer.to == p.id }

// sendAll forms the messages of this step, each peer's once.
func (n *Node) sendAll() {
	if n.role != Leader {
		return
	}
	for i := range n.peers {
		p := &n.peers[i]
		due := p.dirty || p.postponed
		p.postponed = false
		if p.id != n.cfg.ID && !n.toldToStand(p) {
			n.cause = p.cause
			p.postponed = due && p.lazy && n.postpones(p)
			if sent := due && !p.postponed && n.sendEntries(p); !sent && p.ping {
				n.sendHeartbeat(p)
			}
		}
		p.dirty, p.ping, p.cause = false, false, 0
	}
	n.cause = 0
}

// sendEntries sends a member what it lacks, as far as its state allows; it reports whether anything
// was sent.
func (n *Node) sendEntries(p *progress) bool {
	if p.next <= n.log.base.Index && p.state != Snapshot {
		if !p.alive() || n.sendingSnapshots() >= n.cfg.MaxSnapshot {
			return false // nobody is there, or enough of them are on their way
		}
		n.offerSnapshot(p)
	}
	if p.unread && p.state != Snapshot {
		return false
	}
	sent := false
	switch p.state {
	case Snapshot:
		n.fetchChunk(p) // the chunk leaves when the host has read it
	case Probe:
		if p.wait == waitNone {
			p.wait = waitAnswer
			end := n.batchEnd(p.next)
			if p.room == roomForNone {
				end = min(end, p.next)
			}
			n.sendAppend(p, p.next, end)
			sent = true
		}
	case Replicate:
		for p.next <= n.log.lastIndex() && len(p.inflight) < n.cfg.MaxInflight &&
			p.window < n.cfg.MaxWindow {
			end := n.batchEnd(p.next)
			n.sendAppend(p, p.next, end)
			p.sent(end, n.log.bytes(p.next, end))
			p.next, p.lazyUntil = end+1, n.now+n.cfg.LazyInterval
			sent = true
		}
	}
	return sent
}

// unsent takes it that a member cannot be sent what it lacks. So it hears nothing but the next
// heartbeat, that it may know at least who leads; then the same is tried once more.
func (n *Node) unsent(to NodeID) {
	if p := n.peer(to); p != nil && n.role == Leader {
		p.unread = true
	}
}

// batchEnd gives the last index of an append that begins at from, within the limits.
func (n *Node) batchEnd(from Index) Index {
	last := n.log.lastIndex()
	if from > last {
		return from - 1
	}
	end := min(last, from+Index(n.cfg.MaxBatch)-1)
	for end > from && n.log.bytes(from, end) > n.cfg.MaxBytes {
		end--
	}
	return end
}

// sendAppend sends the entries from one index to another; an empty range makes a probe. Members
// that stand alike get the same body.
func (n *Node) sendAppend(p *progress, from, to Index) {
	prev, a, last := from-1, n.formed, n.log.lastIndex()
	if a == nil || a.PrevIndex != prev || len(a.Entries) != int(to-prev) ||
		a.Commit != n.commit || a.Round != n.round || a.Last != last {
		a = place(&n.bodies.appends, appendsAtOnce, AppendEntries{PrevIndex: prev,
			PrevTerm: n.log.term(prev), Entries: n.log.slice(from, to), Commit: n.commit,
			Round: n.round, Last: last})
		n.formed = a
	}
	n.sendWithReminder(p, a)
}

// sendHeartbeat sends an empty append. It stands behind what was sent last, so that its refusal
// tells of a loss; to a member whose place in the log is not there it stands behind the empty
// prefix, on which all logs agree.
func (n *Node) sendHeartbeat(p *progress) {
	if p.state == Snapshot || p.next <= n.log.base.Index {
		n.sendWithReminder(p, &AppendEntries{Round: n.round, Last: n.log.lastIndex()})
		return
	}
	n.sendAppend(p, p.next, p.next-1)
}

// appendAnswered takes a follower's answer, as leader of the term in which it was asked.
func (n *Node) appendAnswered(m *Message, r *AppendEntriesReply) {
	p := n.heardFollower(m)
	if p == nil {
		return
	}
	n.quiescenceFromFollower(p, m.Quiescence)
	if n.cfg.TrackMachines {
		n.learnMachine(p, m.NextToApply)
	}
	if r.Why == WhyUnquiesced {
		return // it is a notification, and says nothing about the log
	}
	if r.Why == WhyStaleTerm && n.cfg.SkipStaleRejections {
		return // it rejects a request of an earlier term, and reports only the current term
	}
	if r.Match > n.log.lastIndex() || r.Rejected > n.log.lastIndex() {
		n.ignore(m, WhyCannotBe)
		return
	}
	if r.Forgot && p.regain == 0 && r.Round < p.regained {
		n.ignore(m, WhyCaughtUp)
		return
	}
	if !r.Success && !n.rules.UsesHints() {
		r = n.withImpliedHint(*r)
	}
	if r.Forgot || p.regain != 0 {
		n.memberForgot(p, m.ID, r)
	}
	n.roundTaken(p, r.Round)
	switch {
	case r.Success:
		before := p.room
		n.appendAccepted(p, r.Match)
		n.heedRoom(p, before, r.Why == WhyDiskFull)
		p.waitsForSpace = r.Why == WhyWaitsForDisk
	case r.Why == WhyDiskFull:
		n.waitForRoom(p, r)
	default:
		n.suspectRollback(p, r)
		n.appendRefused(p, r)
	}
}

// heardFollower finds the progress of a follower that sent word; nil when this node does not lead.
// A new incarnation may have lost what it never acknowledged as saved, so its match is forgotten.
// One with a lower number than before is heard only if it says that it has lost more than that: the
// number is kept on its disk.
func (n *Node) heardFollower(m *Message) *progress {
	if n.role != Leader {
		n.ignore(m, WhyNotLeader)
		return nil
	}
	p := n.peer(m.From)
	if p == nil {
		n.ignore(m, WhyUnknownMember)
		return nil
	}
	r, _ := m.Body.(*AppendEntriesReply)
	if p.boot > m.FromBoot && (r == nil || !r.Forgot) {
		n.ignore(m, WhyStaleTerm)
		return nil
	}
	p.contact = contactRecent
	if n.availability.polling && !p.responded {
		p.responded = true
		n.countResponses()
	}
	if p.boot != 0 && p.boot != m.FromBoot {
		// It will say whether it has forgotten anything.
		p.regain, p.reportedIn, p.regained, p.short = 0, 0, 0, false
		p.machine, p.retained.lastChunk = peerMachine{}, nil
		n.forget(p)
		// A member that was rolled back need not refuse an append: one that was in flight may fit.
		p.remind = p.remind || n.cfg.StrictRollback && p.acked > 0
		n.noteProgress(p)
	}
	n.learnDeletion(p, m)
	p.boot = m.FromBoot
	if n.cfg.Adaptive {
		n.learnFromFollower(p, m)
	}
	return p
}

func (n *Node) appendAccepted(p *progress, match Index) {
	if n.handlePromptReply(p, match) {
		return
	}
	oldMatch, oldNext, oldState := p.match, p.next, p.state
	p.match = max(p.match, match)
	p.next = max(p.next, p.match+1)
	p.acknowledged(match)
	p.remind = p.remind && match < p.acked
	if p.room == roomForNone && match >= oldNext { // else what it refused is not in
		p.room = n.roomAfterRefusal()
	}
	if p.state == Probe && p.room != roomForNone ||
		p.state == Snapshot && p.match >= n.log.base.Index && match > 0 {
		p.become(Replicate)
		p.next = p.match + 1
	}
	p.dirty, p.cause = true, n.cause
	if p.match != oldMatch || p.next != oldNext || p.state != oldState {
		n.noteProgress(p)
	}
	n.commitAsLeader()
}

// appendRefused looks for the place where the logs agree. The leader only proposes where to probe.
func (n *Node) appendRefused(p *progress, r *AppendEntriesReply) {
	switch {
	case p.state == Snapshot, r.Rejected <= p.match && p.match > 0:
		return // an answer to what has since been settled
	case p.state == Probe && r.Rejected != p.next-1:
		return // an answer to an earlier probe
	case p.state == Replicate && r.Round < p.resendRound:
		return // the leader has already resent the missing entries
	}
	if n.cfg.Space != nil && p.state == Replicate {
		// A follower that skips one append for lack of space rejects all later ones in flight. Each
		// rejection could make the leader resend its whole window, and saturate a slow link. A new
		// round separates those rejections from the replies to the entries that are sent again.
		n.round++
		p.resendRound = n.round
	}
	agrees := n.log.agreesUpTo(r.Hint, r.HintTerm)
	p.next = n.rules.NextAfterRefusal(p.match, r.Rejected, agrees)
	p.become(Probe)
	p.dirty, p.cause = true, n.cause
	n.noteProgress(p)
}
