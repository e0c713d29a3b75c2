package raft

// A server whose disk is full keeps all that it has promised, and takes nothing new from clients:
// as leader it refuses proposals and hands over, as follower it refuses entries that hold commands.
// It still votes, hears its leader, and takes what leaders append of their own, for that is small.
//
// If all disks are full, that would last until somebody enlarges them. So a host says it earlier
// (Short): then commands that free room (Config.Frees) are still taken, and so are the ones before
// them in the log that cannot be committed otherwise.

// room is what a node knows of the room on the disks.
type room struct {
	full  bool   // the disk is full
	short bool   // it is, but has room for commands that free some
	spare uint64 // short: how many bytes a snapshot from the leader may have

	// These fields are used only with Config.Space.
	claimed   uint64 // the size of the proposals that were claimed since the last step
	offeredAt Time   // when the last chunk or heartbeat of a snapshot transfer arrived
	spaceWait spaceWait

	// Follower: the first command that it refused, since when, and up to where it takes commands
	// because no majority has them.
	refusedAt    Index
	refusedSince Time
	takeTo       Index

	noRoom    bool // leader: the disks of so many are full that no ordinary command is committed
	noneTakes bool // leader: nor one that frees room
	roomAt    int  // leader: which of the peers is asked next to lead in its place
}

// roomShort takes the host's word that the disk has room only for what frees some.
func (n *Node) roomShort(spare uint64) {
	n.roomChanged(true)
	n.short, n.spare = true, spare
}

// roomChanged takes the host's word that the disk is full, or that there is room again.
func (n *Node) roomChanged(full bool) {
	n.short = false
	if n.full != full {
		n.takeTo, n.refusedAt = 0, 0
		n.full, n.preferAt, n.preferWait, n.roomAt = full, n.now, 0, 0
		if full && !n.installing {
			n.stopRetaining(WhyDiskFull)
			n.cutBehindSnapshot()
		}
	}
}

// lacksRoom reports whether an append holds a command that is new here and has no room.
func (n *Node) lacksRoom(a *AppendEntries) bool {
	if !n.full {
		return false
	}
	for i := range a.Entries {
		if e := &a.Entries[i]; n.isNewCommand(e) && !n.takesShort(a, e) {
			return true
		}
	}
	return false
}

func (n *Node) isNewCommand(e *Entry) bool {
	return e.Kind == EntryCommand && !(n.log.holds(e.Index) && n.log.term(e.Index) == e.Term)
}

// takesShort reports whether a server that is short of room takes a new command of the leader: one
// that frees room, or one that it has refused for an election time-out without a majority having
// taken it. With that one it takes all that the leader had by then: a leader that knows that no
// majority has room appends no more ordinary commands.
func (n *Node) takesShort(a *AppendEntries, e *Entry) bool {
	switch {
	case !n.short:
		return false
	case n.frees(e.Data) || e.Index <= n.takeTo:
		return true
	case n.refusedAt != e.Index:
		n.refusedAt, n.refusedSince = e.Index, n.now
		return false
	case a.Commit >= e.Index || n.now-n.refusedSince < n.electionTimeout():
		return false
	}
	n.takeTo = max(e.Index, a.Last)
	return true
}

func (n *Node) frees(command []byte) bool { return n.cfg.Frees != nil && n.cfg.Frees(command) }

// hasRoomFor reports whether a leader can take a command and have it committed, as far as it knows.
func (n *Node) hasRoomFor(command []byte) bool {
	if !n.full && !n.noRoom {
		return true
	}
	return (!n.full || n.short) && !n.noneTakes && n.frees(command)
}

// hasRoomForSnapshot reports whether the rest of a snapshot from the leader has room.
func (n *Node) hasRoomForSnapshot(s *InstallSnapshot) bool {
	if n.cfg.Space != nil {
		return n.claimSnapshot(s)
	}
	return !n.full || n.short && s.Snapshot.Size-min(s.Offset, s.Snapshot.Size) <= n.spare
}

// reportsFullness reports whether acknowledgements say that a disk is full. Otherwise a leader
// learns of it only from rejections, as in the simulator.
func (n *Node) reportsFullness() bool { return n.cfg.Frees != nil || n.cfg.Space != nil }

// fullness returns what acknowledgements say of the disk: a leader that knows it appends no
// ordinary commands when no majority has room.
func (n *Node) fullness() Reason {
	if n.full && n.reportsFullness() {
		return WhyDiskFull
	}
	if n.spaceWait.active {
		return WhyWaitsForDisk
	}
	return WhyNone
}

// heedRoom updates what the leader knows of a member's disk from an acknowledgement. before is what
// it knew until then.
func (n *Node) heedRoom(p *progress, before memberRoom, full bool) {
	switch {
	case p.room == roomForNone && (full || p.state != Snapshot || !n.reportsFullness()):
	case full:
		p.room = roomForFrees
	default:
		p.room = roomForAll
	}
	if p.room != before && n.reportsFullness() {
		n.countRoom()
	}
}

// roomAfterRefusal returns what a member has room for when it has taken what it had refused, until
// its next acknowledgement says it.
func (n *Node) roomAfterRefusal() memberRoom {
	if n.cfg.Frees != nil {
		return roomForFrees
	}
	return roomForAll
}

// refuseForRoom takes of an append that fits what an empty one would say, and leaves the rest.
func (n *Node) refuseForRoom(m *Message, a *AppendEntries) {
	n.heardOf(m.From)
	n.commitAsFollower(m.From, a.Commit, a.PrevIndex)
	n.note(Note{Kind: NoteAppendRefused, Why: WhyDiskFull, Peer: m.From, Index: a.PrevIndex,
		LogTerm: a.PrevTerm, To: n.log.lastIndex(), Term: a.PrevTerm})
	n.sendRejection(m.From, &AppendEntriesReply{Rejected: a.PrevIndex, Hint: a.PrevIndex,
		HintTerm: a.PrevTerm, Why: WhyDiskFull, Round: a.Round, Forgot: n.forgot})
}

// waitForRoom takes the word of a follower whose disk is full: from now on it is asked with each
// heartbeat, and with one entry, whether it has room.
func (n *Node) waitForRoom(p *progress, r *AppendEntriesReply) {
	if p.state == Snapshot || r.Rejected < p.match ||
		p.state == Probe && r.Rejected != p.next-1 {
		return // an answer to what has since been settled
	}
	p.room = roomForNone
	if n.reportsFullness() {
		n.countRoom()
	}
	if p.state == Replicate {
		p.become(Probe)
		p.next = r.Rejected + 1
		n.noteProgress(p)
	}
	p.wait = waitAnswer
}

// countRoom finds out whether a quorum has room. Without one a leader takes no proposals: it could
// not say what becomes of them. Unreachable members do not count, unless there is no quorum without
// them, because a full disk is not the cause then.
func (n *Node) countRoom() {
	countsAll := !n.reportsFullness() || !n.rules.Agree(n.tallyPeers((*progress).alive))
	quorumHas := func(room memberRoom) bool {
		return n.rules.Agree(n.tallyPeers(func(p *progress) bool {
			return p.room <= room && (countsAll || p.alive())
		}))
	}
	n.noRoom, n.noneTakes = !quorumHas(roomForAll), !quorumHas(roomForFrees)
}

// steerRoom makes a leader without room hand over to one who has some, as far as is known. It asks
// one after the other, for one whose disk is full as well does not stand; after each failure it
// waits longer.
func (n *Node) steerRoom() {
	if n.transfer.active() || n.stopping || n.now < n.preferAt {
		return
	}
	n.preferAt = n.now + n.cfg.ElectionMin
	for i := range 2 * len(n.peers) { // the first round skips servers whose machines are behind
		k := (n.roomAt + i) % len(n.peers)
		p := &n.peers[k]
		if p.id != n.cfg.ID && p.match >= n.commit && n.mayTransfer(p.id) == WhyNone &&
			(i >= len(n.peers) || !n.machineIsBehind(p)) {
			n.roomAt = k + 1
			n.cause = 0
			n.transferAsked(p.id, WhyDiskFull)
			return
		}
	}
}
