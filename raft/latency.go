package raft

// Latency measurement (Config.Adaptive). Servers measure their fsync and round-trip times, and
// exchange the results in Message.Timing. timeouts.go derives the timeouts from them.
//
// Heartbeats and vote requests carry a timestamp, which the reply echoes unless it had to wait for
// an fsync. Only the leader gets regular samples, so it sends each follower the estimate for that
// follower's link. A candidate takes its samples from the replies to its pre-vote.

// Timing carries a server's timeout setting and latency measurements to another server. A field is
// 0 if it is not reported.
type Timing struct {
	// MinTimeout is the sender's Config.ElectionMin. If it is 0, the receiver assumes
	// DefaultMinTimeout.
	MinTimeout Time
	Sent       Time // in a request: the sender's clock, to be echoed
	Echo       Time // in a reply: the Sent value of the request
	Network    Time // in a request: the sender's time budget for a round trip
	// The Sync field holds an fsync duration. In a reply it is the sender's own fsync time. In a
	// request it is the longest fsync time of any voter, as far as the sender knows.
	Sync Time
}

// DefaultMinTimeout is the ElectionMin of DefaultConfig, and of servers that do not report theirs.
const DefaultMinTimeout = 150 * Millisecond

const (
	// maxSample is the longest round trip or fsync time that is used for timeouts. A longer sample
	// usually comes from a paused process.
	maxSample = 2 * Second
	// slowThreshold is the round-trip or fsync time above which a link or disk is reported with
	// NoteSlow.
	slowThreshold = 100 * Millisecond
	// syncLifetime is how long the last fsync measurement stays valid while the disk is idle.
	syncLifetime = 30 * Second
	// maxLease limits the length of a lease, regardless of the configured timeouts. A restarted
	// server may have promised a lease under different settings, so it waits this long before
	// voting.
	maxLease = Second
)

// latency holds a server's measurements. It stays zero without Config.Adaptive.
type latency struct {
	network    Time // the time allowed for a round trip, including a safety margin
	disk       Time // this server's fsync time: the longer of its last two samples
	otherDisks Time // the longest fsync time that other voters have reported

	// leaderTimeout is the election timeout on which the leader may base its lease regardless of
	// this server's settings. It is DefaultMinTimeout if the leader may run an older version, which
	// ignores those settings, and 0 otherwise.
	leaderTimeout Time

	lastSync     Time // the previous fsync sample
	reportedSync Time // the value in the last NoteSlow for the disk; 0 if the disk is not slow
	progressAt   Time // when the host last reported that a long write is advancing

	// The plain field holds the Timing for messages without measurements. It is nil if MinTimeout
	// has its default value.
	plain    *Timing
	stamping bool   // set while heartbeats are being sent, so that they get a timestamp
	echoTo   NodeID // the sender of the last request with a timestamp in this step
	echo     Time   // the timestamp to echo to echoTo
}

// peerLatency holds a leader's latency estimates for one member.
type peerLatency struct {
	minTimeout Time // the member's configured ElectionMin; 0 means DefaultMinTimeout
	sync       Time
	lastSync   Time // the last fsync time that it reported; unlike sync, it stays while it is idle
	// The smoothed round trip and its mean deviation, as TCP computes them (RFC 6298).
	roundTrip, deviation Time
	// reportedRoundTrip is the value in the last NoteSlow for this link, or 0 if it is not slow.
	reportedRoundTrip Time
}

func (l *latency) slowestDisk() Time { return max(l.disk, l.otherDisks) }

// allowance returns the time to allow for a round trip to the member; 0 before the first sample.
func (p *peerLatency) allowance() Time {
	return min(p.roundTrip+max(p.roundTrip/2, 4*p.deviation), maxElectionTimeout)
}

// roundTripTo returns a leader's time budget for a round trip to a member plus that member's fsync,
// or 0 if neither has been measured.
func (n *Node) roundTripTo(p *progress) Time { return p.allowance() + 2*p.sync }

// timingFor returns the Timing of a message that is about to be sent. held is true if the message
// must first wait for the disk, which would distort a round-trip sample.
func (n *Node) timingFor(p *progress, to NodeID, body Body, held bool) *Timing {
	l := &n.latency
	var t Timing
	switch kind := body.Kind(); {
	case kind == KindAppendEntries && l.stamping && p != nil:
		t = Timing{Sent: n.now, Network: p.allowance(), Sync: l.slowestDisk()}
	case kind == KindRequestVote:
		t = Timing{Sent: n.now, Network: l.network, Sync: l.slowestDisk()}
	case to == l.echoTo && (kind == KindAppendEntriesReply || kind == KindRequestVoteReply):
		t = Timing{Echo: l.echo, Sync: l.disk}
	default:
		return l.plain
	}
	if held {
		t.Sent, t.Echo = 0, 0
	}
	if l.plain != nil {
		t.MinTimeout = l.plain.MinTimeout
	}
	allocated := t // a separate variable, so that the default case above allocates nothing
	return &allocated
}

// timingOf returns the Timing of a received message, with each duration clamped to a valid range.
// If the message echoes a timestamp, sample is the measured round-trip time; otherwise it is 0.
func (n *Node) timingOf(m *Message) (t Timing, sample Time) {
	if m.Timing == nil || !n.cfg.Adaptive {
		return t, 0
	}
	t = *m.Timing
	t.MinTimeout = max(t.MinTimeout, 0)
	t.Network = min(max(t.Network, 0), maxElectionTimeout)
	t.Sync = min(max(t.Sync, 0), maxSample)
	if t.Echo > 0 && n.measurable(n.now-t.Echo) && n.now-t.Echo <= maxSample {
		sample = max(n.now-t.Echo, 1)
	}
	return t, sample
}

// measurable reports whether a duration that ends now is a valid sample, that is, not inflated by a
// stall of this process.
func (n *Node) measurable(took Time) bool { return took/4 >= n.adaptation.stall && took >= 0 }

// learnFromLeader adopts the measurements in a heartbeat.
func (n *Node) learnFromLeader(m *Message) {
	t, _ := n.timingOf(m)
	l := &n.latency
	l.leaderTimeout = 0
	if n.cfg.Adaptive && t.MinTimeout == 0 {
		l.leaderTimeout = DefaultMinTimeout
	}
	if t.Sent == 0 {
		return
	}
	l.echoTo, l.echo, l.otherDisks = m.From, t.Sent, t.Sync
	if t.Network != 0 {
		l.network = t.Network
	}
}

// learnFromElection updates the latency estimates from a vote request or its reply.
func (n *Node) learnFromElection(m *Message) {
	t, sample := n.timingOf(m)
	l := &n.latency
	if t.Sent != 0 {
		l.echoTo, l.echo = m.From, t.Sent
	}
	if n.role == Leader {
		return // a leader has better measurements of its own
	}
	if network := max(t.Network, sample+sample/2); network != 0 {
		l.network = max(network, l.network-l.network/4)
	}
	l.otherDisks = max(l.otherDisks, t.Sync)
}

// learnFromFollower updates a member's timeout setting and latency estimates from its reply.
func (n *Node) learnFromFollower(p *progress, m *Message) {
	t, sample := n.timingOf(m)
	p.minTimeout = t.MinTimeout
	if t.Sync != 0 {
		p.lastSync = t.Sync
	}
	if sample == 0 {
		p.sync = max(p.sync, t.Sync)
		return
	}
	p.sync = t.Sync
	if p.roundTrip == 0 {
		p.roundTrip = sample
	}
	difference := sample - p.roundTrip
	p.deviation += (max(difference, -difference) - p.deviation) / 4
	p.roundTrip += difference / 8
	// Report the round-trip estimate only if it has stabilized, or if it is well below
	// slowThreshold.
	if 8*p.deviation < p.roundTrip || p.roundTrip < slowThreshold/2 {
		n.noteSlow(WhySlowLink, p.id, &p.reportedRoundTrip, p.roundTrip, p.roundTrip)
	}
}

// combineLatencies sets a leader's estimates to those of the slowest voter that responds.
func (n *Node) combineLatencies() {
	var network, sync Time
	for i := range n.peers {
		if p := &n.peers[i]; p.alive() && (p.voter || p.outgoing) {
			network, sync = max(network, p.allowance()), max(sync, p.sync)
		}
	}
	if network != 0 {
		n.latency.network, n.latency.otherDisks = network, sync
	}
}

// measureSync updates the fsync estimate with the duration of a write that has just become durable.
// It reports whether the duration is a valid sample.
func (n *Node) measureSync(took Time) bool {
	l := &n.latency
	// took is 0 for a write that shared the previous fsync.
	if !n.cfg.Adaptive || !n.measurable(took) || took == 0 {
		return false
	}
	l.disk = min(max(took, l.lastSync), maxSample)
	// A single slow fsync is common on a shared machine, so the disk is reported as slow only after
	// two in a row.
	n.noteSlow(WhySlowDisk, 0, &l.reportedSync, min(took, l.lastSync), max(took, l.lastSync))
	l.lastSync = took
	return true
}

// ageLatency decays the latency estimates, so that stale ones do not keep the timeouts high.
func (n *Node) ageLatency() {
	l := &n.latency
	l.network, l.otherDisks = l.network-l.network/4, l.otherDisks-l.otherDisks/4
	if n.durable == n.lastWrite && n.now-n.writeSince >= syncLifetime {
		l.disk, l.lastSync = 0, 0
		n.noteSlow(WhySlowDisk, 0, &l.reportedSync, 0, 0)
	}
}

// noteSlow emits a NoteSlow if a disk or link has become slow, if its latency has changed by 25 %,
// or if it is no longer slow. low and high are the bounds of its recent samples, and reported is
// the value in the previous note.
func (n *Node) noteSlow(why Reason, peer NodeID, reported *Time, low, high Time) {
	switch was := *reported; {
	case low >= slowThreshold && (4*low >= 5*was || 5*high <= 4*was):
		*reported = low
	case was != 0 && high < slowThreshold/2:
		*reported = 0
	default:
		return
	}
	n.note(Note{Kind: NoteSlow, Why: why, Peer: peer, Left: *reported})
}

// shortestTimeout returns the smallest ElectionMin that any voter has reported to this leader. A
// voter that has not reported one counts as DefaultMinTimeout.
func (n *Node) shortestTimeout() Time {
	shortest := n.cfg.ElectionMin
	for i := 0; n.cfg.Adaptive && i < len(n.peers); i++ {
		switch p := &n.peers[i]; {
		case p.id == n.cfg.ID || (!p.voter && !p.outgoing):
		case p.minTimeout == 0:
			shortest = min(shortest, DefaultMinTimeout)
		default:
			shortest = min(shortest, p.minTimeout)
		}
	}
	return shortest
}

// heartbeatInterval returns the time between a leader's heartbeats. It is Config.Heartbeat, or a
// third of the shortest election timeout of any voter if that is less.
func (n *Node) heartbeatInterval() Time {
	return min(n.cfg.Heartbeat, max(n.shortestTimeout()/3, Millisecond))
}

// leaseTimeout returns the election timeout on which the length of a new lease is based.
func (n *Node) leaseTimeout() Time {
	if n.cfg.Adaptive {
		return min(n.shortestTimeout(), maxLease)
	}
	return n.cfg.ElectionMin
}

// promiseAtStart returns how long a server with lease reads refuses to vote after a restart. Before
// it went down, it may have promised a leader not to vote for that long.
func (n *Node) promiseAtStart() Time {
	if n.cfg.Adaptive {
		return maxLease
	}
	return n.cfg.ElectionMin
}
