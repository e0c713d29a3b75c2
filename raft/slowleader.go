package raft

// Slow leaders (Config.StableLeader). A leader responds to a write only when the entry is on its
// own disk, so its disk delays every write, whereas a quorum can do without a slow follower. The
// leader therefore compares each of its fsyncs with the time that the other voters need to persist
// an entry, including the round trip to them. If a quorum without the leader has been several times
// faster for several seconds, the leader transfers leadership to one of those voters.
//
// The comparison uses the measurements of latency.go, so it needs Config.Adaptive. It is relative:
// if all disks are slow, or if the links or an overloaded machine dominate, the leader stays.
//
// If a leader instead responded to writes that only its followers had persisted, its state machine
// would be ahead of its log, and its backlog would grow without limit. A leader whose disk fails
// sends TimeoutNow to its most up-to-date follower, which needs no disk write.

const (
	// minSlowSync is the shortest fsync time that justifies an election.
	minSlowSync = 25 * Millisecond
	// A leader leaves if its fsyncs take leaveFactor times as long as a write to the other voters.
	// A member is not chosen as successor from avoidFactor on. The gap between the two keeps
	// leadership from moving back and forth.
	leaveFactor = 3
	avoidFactor = 2

	// slowPatience is how long a leader's fsyncs must be slow before it transfers leadership. Each
	// idle gap between two writes adds at most maxSlowPause to that time, so a few slow fsyncs
	// cannot trigger a transfer.
	slowPatience = 5 * Second
	maxSlowPause = Second
	// Each slow fsync adds 1 to a score of at most maxSlowScore, and any other fsync subtracts
	// fastSyncWeight. The slow period ends at 0, so it survives an occasional outlier.
	maxSlowScore   = 16
	fastSyncWeight = 4
	// maxReturns limits how often slowPatience is quadrupled; see slowness.returns.
	maxReturns = 4

	// The interval between two disk probes doubles from minProbeInterval to maxProbeInterval.
	minProbeInterval = 500 * Millisecond
	maxProbeInterval = 16 * Second
)

// slowness is a server's assessment of its own disk.
type slowness struct {
	period slowPeriod

	// recovered is 0 unless this server has transferred leadership because of its disk. Its disk
	// counts as slow until an fsync takes less than this time.
	recovered Time
	// returns counts how often this server has been given leadership back as a preferred server
	// while its disk was still slow, which a leader of an older version does. Each time quadruples
	// slowPatience.
	returns uint8
}

// slowPeriod is a period in which a leader's disk is much slower than the disks of enough other
// voters to form a quorum.
type slowPeriod struct {
	score    int
	length   Time
	lastAt   Time // when the last slow fsync ended
	shortest Time // the shortest slow fsync
}

// diskProbe is the state with which a leader keeps the members' fsync times current; see
// probeDisks.
type diskProbe struct {
	at       Time // when the log is next checked for new entries
	interval Time
	last     Index // the end of the log at the previous check
}

// muchSlower reports whether a server with the fsync time sync should not replace a leader that
// needs the time other.
func muchSlower(sync, other Time) bool { return sync >= minSlowSync && sync >= avoidFactor*other }

// hasSlowDisk reports whether a member's disk is much slower than this leader's.
func (n *Node) hasSlowDisk(p *progress) bool {
	return muchSlower(p.lastSync, n.latency.disk+p.roundTrip)
}

// beginDiskAssessment is called when this server has won an election, before observeLeader.
func (n *Node) beginDiskAssessment() {
	s := &n.slowness
	s.period, n.diskProbe = slowPeriod{}, diskProbe{}
	if s.recovered != 0 && n.succession.transferred &&
		n.rank(n.cfg.ID) < n.rank(n.succession.leader) {
		s.returns = min(s.returns+1, maxReturns)
	}
}

// assessDisk is called after each fsync with its duration. It starts a leadership transfer if this
// server is a leader whose disk has been slow for long enough.
func (n *Node) assessDisk(took Time) {
	s, period := &n.slowness, &n.slowness.period
	if took < s.recovered {
		s.returns, s.recovered = 0, 0
	}

	if n.role != Leader || took < minSlowSync || !n.quorumIsFaster(took) {
		period.score -= fastSyncWeight
		if period.score <= 0 {
			*period = slowPeriod{}
		}
		return
	}

	if period.score == 0 {
		period.lastAt, period.shortest = n.now-took, took
	}
	period.length += min(n.now-period.lastAt, took+maxSlowPause)
	period.score, period.lastAt = min(period.score+1, maxSlowScore), n.now
	period.shortest = min(period.shortest, took)

	if period.length < slowPatience<<(2*s.returns) || n.stopping {
		return
	}
	if p := n.fastSuccessor(took); p != nil {
		s.recovered = period.shortest / 2
		// transferAsked treats n.cause as the request for the transfer, and that request later gets
		// an answer. Here n.cause refers to the completed disk write, which is not a request, so
		// clear it.
		*period, n.cause = slowPeriod{}, 0
		n.transferAsked(p.id, WhySlowDisk)
	}
}

// isFaster reports whether p has already persisted the entries that this leader has just persisted,
// and usually does so several times faster than took. A member that runs a version without latency
// measurements never counts as faster.
func (n *Node) isFaster(p *progress, took Time) bool {
	return p.roundTrip != 0 && leaveFactor*(p.roundTrip+p.lastSync) <= took && p.alive() &&
		p.state == Replicate && p.regain == 0 && p.match >= n.log.saved()
}

// quorumIsFaster reports whether the voters for which isFaster holds are a quorum without this
// leader.
func (n *Node) quorumIsFaster(took Time) bool {
	voters, outgoing := n.tallyPeers(func(p *progress) bool { return n.isFaster(p, took) })
	voters.Yes-- // tallyPeers always counts the leader
	return !n.conf().Joint() && n.rules.Agree(voters, outgoing)
}

// fastSuccessor returns the faster voter that should take over: the most preferred one, or else the
// fastest. It returns nil if none of them may take over now.
func (n *Node) fastSuccessor(took Time) (best *progress) {
	for i := range n.peers {
		p := &n.peers[i]
		if !n.isFaster(p, took) || n.mayTransfer(p.id) != WhyNone || !n.mayChoose(p) {
			continue
		}
		if best == nil || n.rank(p.id) < n.rank(best.id) || (n.rank(p.id) == n.rank(best.id) &&
			p.roundTrip+p.lastSync < best.roundTrip+best.lastSync) {
			best = p
		}
	}
	return best
}

// probeDisks is called while a preferred server is passed over because of its disk. Servers measure
// their disks only when they write, so in an idle group a single slow fsync would exclude that
// server for ever. The leader therefore appends a no-op if the log has not grown for a while.
func (n *Node) probeDisks() {
	d := &n.diskProbe
	if n.now < d.at {
		return
	}
	if d.last == n.log.lastIndex() && !n.noRoom {
		n.create(EntryNoop, nil, WhySlowDisk)
	}
	d.interval = min(max(2*d.interval, minProbeInterval), maxProbeInterval)
	d.at, d.last = n.now+d.interval, n.log.lastIndex()
}
