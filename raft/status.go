package raft

// Status is a copy of what a person may want to see of a node.
type Status struct {
	ID       NodeID
	Boot     uint32
	Role     Role
	Term     Term
	Vote     NodeID
	Leader   NodeID
	Commit   Index
	Applied  Index
	Last     Mark
	Saved    Index
	Base     Mark
	Snapshot SnapshotRef
	Waiting  int // proposals that wait for their commit
	Reads    int // reads that wait
	Config   Packed
	Joint    bool
	Changing bool   // as leader it works on another configuration
	Transfer NodeID // whom leadership is being handed to; 0 for nobody
	Doubtful bool
	Unlisted NodeID // a sender that showed that its configuration is obsolete; see caution.go
	Full     bool   // its disk is full: it takes nothing new from clients
	Stopped  bool

	// ConfigIndex is the index of the entry or snapshot from which Config was read, or 0 if it
	// comes from Config.Members.
	ConfigIndex Index

	Quiescent bool // its heartbeats and timers are stopped; see Config.QuiesceAfter
	// HeartbeatTimeout and ElectionTimeout are the timeouts in force, before randomization: how
	// long it waits for its leader, and for an election. See Config.Adaptive.
	HeartbeatTimeout Time
	ElectionTimeout  Time
}

// Status tells how the node stands.
func (n *Node) Status() Status {
	return Status{ID: n.cfg.ID, Boot: n.cfg.Boot, Role: n.role, Term: n.term, Vote: n.vote,
		Leader: n.leader, Commit: n.commit, Applied: n.applied, Last: n.log.last(),
		Saved: n.log.saved(), Base: n.log.base, Snapshot: n.snapshot, Waiting: len(n.waiting),
		Reads:  len(n.reads) + len(n.asks) + len(n.readies),
		Config: n.packed(), Joint: n.conf().Joint(), Changing: n.change != nil,
		Transfer: n.transfer.to, ConfigIndex: n.confIndex(),
		Doubtful: n.doubtful, Unlisted: n.caution.unlisted, Full: n.full, Stopped: n.stopped,
		Quiescent: n.quiescence.quiescent, HeartbeatTimeout: n.heartbeatTimeout(),
		ElectionTimeout: n.electionTimeout()}
}

// MarkAt gives the mark of the prefix of the log that ends at i; false if the log does not hold it.
func (n *Node) MarkAt(i Index) (Mark, bool) {
	if !n.log.holds(i) {
		return Mark{}, false
	}
	return n.log.markAt(i), true
}

// Entry gives a committed entry of the log; false if i is not committed here or no longer held. Its
// body may be away.
func (n *Node) Entry(i Index) (Entry, bool) {
	if i < n.log.first() || i > n.applying {
		return Entry{}, false
	}
	return *n.log.at(i), true
}

// Followers tells up to which index each other member is known to have the log of this leader; of a
// node that does not lead it tells nothing.
func (n *Node) Followers(take func(id NodeID, match Index)) {
	if n.role != Leader {
		return
	}
	for i := range n.peers {
		if p := &n.peers[i]; p.member && p.id != n.cfg.ID {
			take(p.id, p.match)
		}
	}
}
