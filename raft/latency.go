package raft

// With Config.Adaptive, servers measure their fsyncs and their round trips, and exchange the
// results in Message.Timing. timeouts.go derives the timeouts from them.
//
// Heartbeats and vote requests carry the sender's clock, and a reply echoes it unless the reply had
// to wait for the disk. Only the leader has regular samples, so it sends each follower the result
// for its link. A candidate uses the replies to its pre-vote.

// Timing is what a server tells another about its timeouts and measurements. Each field is 0 when
// it is not reported.
type Timing struct {
	// MinTimeout is the sender's Config.ElectionMin. A message without it counts as
	// DefaultMinTimeout.
	MinTimeout Time
	Sent       Time // in a request: the sender's clock, to be echoed
	Echo       Time // in a reply: Sent of the request
	Network    Time // in a request: how long the sender allows for a round trip
	// Sync is an fsync time: in a reply the sender's own, in a request the longest that it knows.
	Sync Time
}

// DefaultMinTimeout is the ElectionMin of DefaultConfig, and of servers that do not report theirs.
const DefaultMinTimeout = 150 * Millisecond

const (
	// maxSample is the longest round trip or fsync time that is used for timeouts. A longer sample
	// usually comes from a paused process.
	maxSample = 2 * Second
	// slowThreshold is the round trip or fsync time from which NoteSlow reports it.
	slowThreshold = 100 * Millisecond
	// syncLifetime is how long the fsync time is remembered on a disk that is not written to.
	syncLifetime = 30 * Second
	// maxLease limits the length of a lease, whatever the configured timeouts are. A server that
	// restarts may have promised a lease under other settings, so it waits this long before voting.
	maxLease = Second
)

// latency holds a server's measurements. It stays zero without Config.Adaptive.
type latency struct {
	network    Time // the time allowed for a round trip, including a safety margin
	disk       Time // this server's fsync time: the longer of its last two samples
	otherDisks Time // the longest fsync time that other voters have reported

	// leaderTimeout is DefaultMinTimeout if the leader may have an older version, whose lease
	// ignores this server's settings. Otherwise it is 0.
	leaderTimeout Time

	lastSync     Time // the previous fsync sample
	reportedSync Time // in the last NoteSlow about the disk; 0 if the disk is not slow
	progressAt   Time // when the host last reported that a long write is advancing

	plain    *Timing // for messages that carry no measurement; nil if MinTimeout is the default
	stamping bool    // the appends that are being sent are heartbeats, and carry a timestamp
	echoTo   NodeID  // the sender of the last request with a timestamp in this step
	echo     Time    // that timestamp
}

// peerLatency is what a leader has measured and learned about one member.
type peerLatency struct {
	minTimeout Time // its configured ElectionMin; 0 for DefaultMinTimeout
	sync       Time
	// The smoothed round trip and its mean deviation, as TCP computes them (RFC 6298).
	roundTrip, deviation Time
	reportedRoundTrip    Time // in the last NoteSlow about this link; 0 if the link is not slow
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

// timingOf returns the Timing of a received message with every duration in a usable range, and the
// round trip that the message completes, or 0.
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

// measurable reports whether a duration that ends now is not distorted by a stall of this process.
func (n *Node) measurable(took Time) bool { return took/4 >= n.adaptation.stall && took >= 0 }

// learnFromLeader adopts the measurements in a heartbeat.
func (n *Node) learnFromLeader(m *Message) {
	t, _ := n.timingOf(m)
	l := &n.latency
	if l.leaderTimeout = 0; n.cfg.Adaptive && t.MinTimeout == 0 {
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

// learnFromElection takes the measurements in a vote request or its reply.
func (n *Node) learnFromElection(m *Message) {
	t, sample := n.timingOf(m)
	l := &n.latency
	if t.Sent != 0 {
		l.echoTo, l.echo = m.From, t.Sent
	}
	if n.role == Leader {
		return // its own measurements are better
	}
	if network := max(t.Network, sample+sample/2); network != 0 {
		l.network = max(network, l.network-l.network/4)
	}
	l.otherDisks = max(l.otherDisks, t.Sync)
}

// learnFromFollower takes the settings and measurements in a member's reply.
func (n *Node) learnFromFollower(p *progress, m *Message) {
	t, sample := n.timingOf(m)
	p.minTimeout = t.MinTimeout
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
	if 8*p.deviation < p.roundTrip || p.roundTrip < slowThreshold/2 { // it has settled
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

// measureSync takes the duration of the write that has just become durable.
func (n *Node) measureSync(took Time) {
	l := &n.latency
	if !n.cfg.Adaptive || !n.measurable(took) || took == 0 { // 0: it shared the previous fsync
		return
	}
	l.disk = min(max(took, l.lastSync), maxSample)
	// One slow fsync is common on a shared machine, so only two in a row are reported.
	n.noteSlow(WhySlowDisk, 0, &l.reportedSync, min(took, l.lastSync), max(took, l.lastSync))
	l.lastSync = took
}

// ageLatency reduces the estimates, so that those which are no longer refreshed fade.
func (n *Node) ageLatency() {
	l := &n.latency
	l.network, l.otherDisks = l.network-l.network/4, l.otherDisks-l.otherDisks/4
	if n.durable == n.lastWrite && n.now-n.writeSince >= syncLifetime {
		l.disk, l.lastSync = 0, 0
		n.noteSlow(WhySlowDisk, 0, &l.reportedSync, 0, 0)
	}
}

// noteSlow records that a disk or link has become slow, has changed by a quarter, or is no longer
// slow. low and high bound its recent samples, and reported is the value in the previous note.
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

// shortestTimeout returns the smallest ElectionMin that any voter is configured with, as a leader
// knows it. A voter that has not reported its own counts as DefaultMinTimeout.
func (n *Node) shortestTimeout() Time {
	shortest := n.cfg.ElectionMin
	for i := 0; n.cfg.Adaptive && i < len(n.peers); i++ {
		switch p := &n.peers[i]; {
		case p.id == n.cfg.ID || !p.voter && !p.outgoing:
		case p.minTimeout == 0:
			shortest = min(shortest, DefaultMinTimeout)
		default:
			shortest = min(shortest, p.minTimeout)
		}
	}
	return shortest
}

// heartbeatInterval returns the time between a leader's heartbeats. It is shorter than configured
// if a voter's timeout needs that.
func (n *Node) heartbeatInterval() Time {
	return min(n.cfg.Heartbeat, max(n.shortestTimeout()/3, Millisecond))
}

// leaseTimeout returns the timeout from which a lease that starts now is derived.
func (n *Node) leaseTimeout() Time {
	if n.cfg.Adaptive {
		return min(n.shortestTimeout(), maxLease)
	}
	return n.cfg.ElectionMin
}

// promiseAtStart returns how long after a start a server with leases refuses to vote, because it
// may have promised that to a leader before it went down.
func (n *Node) promiseAtStart() Time {
	if n.cfg.Adaptive {
		return maxLease
	}
	return n.cfg.ElectionMin
}
