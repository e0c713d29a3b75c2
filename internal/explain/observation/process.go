package observation

import (
	"slices"

	"github.com/raftarium/raftarium/raft"
)

const (
	// settleTime is how long a server and its peers may need to connect to each other.
	settleTime = 3 * raft.Second
	// disconnectingStall is the length from which a stall may have cost the server its connections.
	disconnectingStall = raft.Second
)

// Process holds the observations that all Raft groups of a server share.
type Process struct {
	// MaxRoundTrip is the round-trip time from which a link threatens the server's timeouts. If it
	// is 0, every slow link does.
	MaxRoundTrip raft.Time

	stalls     stallLog
	settledAt  raft.Time
	links      []*link   // by peer
	diskFastAt raft.Time // when some group last finished two fast writes in a row

	// The requests of additional groups that have failures, since the first group's last report.
	otherWrites, otherReads Requests
}

// Start records that the server starts to call Tick and to connect to its peers. The time that it
// has taken to load its data is not a stall.
func (p *Process) Start(now raft.Time) {
	p.stalls, p.settledAt = stallLog{lastTick: now}, now+settleTime
}

// Tick records that the process is running. Every method that takes a sample also calls it, because
// after a stall the sample can arrive before the next regular tick.
func (p *Process) Tick(now raft.Time) {
	if p.stalls.tick(now) >= disconnectingStall {
		p.settledAt = now + settleTime
	}
}

// Ran reports whether the process was running for most of a period that ends now.
func (p *Process) Ran(now, length raft.Time) bool {
	p.Tick(now)
	return !p.stalls.distorts(now, length)
}

// SetLinks records the states of all links, and forgets the peers that are not among them.
func (p *Process) SetLinks(now raft.Time, states []LinkState) {
	links := make([]*link, len(states))
	for i, state := range states {
		links[i] = p.link(state.Peer)
		if links[i] == nil {
			links[i] = &link{confirmedAt: now, trafficSince: now, sentBefore: state.SentBytes}
		}
		links[i].update(now, state)
	}
	slices.SortFunc(links, func(a, b *link) int { return int(a.Peer) - int(b.Peer) })
	p.links = links
}

// RoundTrip records that a peer has just answered a ping.
func (p *Process) RoundTrip(now raft.Time, peer raft.NodeID, took raft.Time) {
	l := p.link(peer)
	ran := p.Ran(now, took)
	if l == nil {
		return
	}

	l.confirmedAt = now
	if ran {
		l.addRoundTrip(now, took, p.MaxRoundTrip)
	}
}

// Stalled returns the total length of all stalls since Start.
func (p *Process) Stalled() raft.Time { return p.stalls.sum }

func (p *Process) link(peer raft.NodeID) *link {
	for _, l := range p.links {
		if l.Peer == peer {
			return l
		}
	}
	return nil
}

func (p *Process) report(now raft.Time) *Report {
	p.Tick(now)
	r := &Report{Settling: now < p.settledAt, Stalls: p.stalls.report(now)}
	for _, l := range p.links {
		r.Links = append(r.Links, l.report(now))
	}
	return r
}
