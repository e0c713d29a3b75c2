package raft

// progress is what a leader knows of one member, itself included: up to where the logs agree, what
// is sent next, and what holds the leader back. It is kept in a dense slice in the order of the
// members.
//
// The state says how a member gets what it lacks:
//
//   - Probe: the leader looks for the place where the logs agree. It sends one append and waits for
//     the answer, or for the next heartbeat. Every member begins here, and returns here when it
//     refuses an append, restarts or has no room.
//   - Replicate: the logs agree up to match. Appends follow one another without waiting, so next
//     runs ahead of match; inflight lists those that are not answered.
//   - Snapshot: the log no longer holds the entry at next. The member gets the newest snapshot, one
//     chunk at a time.
//
// What else may hold in which state is in invariants.go, where simulations check it.
type progress struct {
	// What each message needs comes first, and fits one line of a processor's cache.
	id       NodeID
	boot     uint32 // the incarnation that the match was proven with; 0 for none yet
	state    ProgressState
	wait     wait
	contact  contact
	room     memberRoom
	match    Index  // its saved log is proven equal up to here
	next     Index  // what is sent next
	regain   Index  // with the commit of this entry it counts again; 0 if it has forgotten nothing
	round    uint64 // the newest round that it has answered
	cause    Ref
	voter    bool // counts in the configuration in force
	outgoing bool // counts in the half that is on its way out
	member   bool // takes part at all; else it is only told that it does not
	dirty    bool // entries or a chunk are due at the end of the step
	ping     bool // a heartbeat is due then, if nothing else is sent
	unread   bool // what it lacks could not be read: it is sent a heartbeat first

	responded     bool // it has sent a response since beginPoll
	waitsForSpace bool // according to its last acknowledgement; see space_wait.go
	logDeleted    bool // according to a reply of this incarnation; see deleted_log.go

	// Replicate: the appends with entries that are not answered, in order.
	inflight []sentRun
	window   int // bytes of bodies among them

	// resendRound is the round that began the last time a rejection moved this member out of the
	// state Replicate. In that state, the leader ignores rejections from earlier rounds. It is 0 if
	// Config.Space is not set.
	resendRound uint64

	// Replicate, with Config.LazyInterval: see lazy.go.
	lazy      bool // the last commit did not need it
	postponed bool // it has entries that wait until lazyUntil
	lazyUntil Time // the end of the interval that began with its last append

	// Snapshot: what is being sent, and from where.
	snapshot SnapshotRef
	offset   uint64
	offsetAt Time // when offset was last set
	chunkAt  Time // when the last chunk was requested from the host

	peerLatency
	peerHealth
	machine    peerMachine
	retained   retained
	quiescence uint64 // the highest quiescence counter in its replies

	lossTracker // of what the member may have forgotten
}

// wait says whether a leader waits for an answer before it sends a member more.
type wait uint8

const (
	waitNone   wait = iota
	waitAnswer      // an append (Probe) or a chunk (Snapshot) is out
	waitLate        // Snapshot: it was out at the last heartbeat too; the next one sends it again
)

// contact says when a leader last heard from a member.
type contact uint8

const (
	contactLost   contact = iota // not since the check of the quorum before the last one
	contactQuiet                 // not since the last check, but before that
	contactRecent                // since the last check
)

// memberRoom is what a member's disk takes, as far as the leader knows. The values are ordered
// from the most to the least free space.
type memberRoom uint8

const (
	roomForAll   memberRoom = iota
	roomForFrees            // commands that free room, and no others
	roomForNone             // it has refused a command, and taken none since
)

// sentRun is an append with entries that is on its way: its last index and the bytes of its bodies.
type sentRun struct {
	last  Index
	bytes int
}

// become changes what is done for the member, and forgets what was on its way.
func (p *progress) become(s ProgressState) {
	p.state, p.wait, p.inflight, p.window = s, waitNone, p.inflight[:0], 0
}

// sent takes note of an append with entries that has left.
func (p *progress) sent(last Index, bytes int) {
	p.inflight = append(p.inflight, sentRun{last, bytes})
	p.window += bytes
}

// acknowledged drops the appends that an acknowledgement answers.
func (p *progress) acknowledged(match Index) {
	k := 0
	for k < len(p.inflight) && p.inflight[k].last <= match {
		p.window -= p.inflight[k].bytes
		k++
	}
	p.inflight = append(p.inflight[:0], p.inflight[k:]...)
}

// heartbeatDue ends the waiting for an answer to a probe. A chunk has until the next heartbeat.
func (p *progress) heartbeatDue() {
	if p.state == Snapshot && p.wait == waitAnswer {
		p.wait = waitLate
	} else {
		p.wait = waitNone
	}
}

// alive reports whether a member was heard from lately.
func (p *progress) alive() bool { return p.contact != contactLost }

// checked begins the next interval in which a member must be heard of.
func (p *progress) checked() {
	if p.contact > contactLost {
		p.contact--
	}
}

// peer finds a member's progress; nil for none.
func (n *Node) peer(id NodeID) *progress {
	for i := range n.peers {
		if n.peers[i].id == id {
			return &n.peers[i]
		}
	}
	return nil
}

// noteProgress tells what is known of a member now.
func (n *Node) noteProgress(p *progress) {
	t := n.newNote(NoteProgress)
	t.Peer, t.State, t.Match, t.Next = p.id, p.state, p.match, p.next
}

// forget starts over with a member: nothing is known of its log, nor of its disk.
func (n *Node) forget(p *progress) {
	p.acked = max(p.acked, p.match)
	p.match, p.next, p.room = 0, n.log.lastIndex()+1, roomForAll
	p.become(Probe)
	p.dirty = true
}
