package peers

import (
	"errors"
	"net"
	"time"

	"github.com/raftarium/raftarium/internal/explain/observation"
	"github.com/raftarium/raftarium/internal/system/hints"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/transport/wsconn"
)

// LinkStates returns the state of each link. It must be called on the first group's node loop.
func (p *Peers) LinkStates() []observation.LinkState {
	boots := p.Boots()
	states := make([]observation.LinkState, len(p.links))
	for i, l := range p.links {
		states[i] = observation.LinkState{Peer: l.to, Boot: boots[l.to],
			StoppedBoot: p.shutdowns.bootOf(l.to), SentBytes: l.sentBytes.Load()}
		err := p.Book.LastError(l.to)
		if err != nil || !l.up.Load() {
			states[i].Why = failureReason(err)
		}
		if errors.Is(err, ErrPingTimeout) {
			states[i].SilentBefore = raft.Time(wsconn.MinSilence.Microseconds())
		}
	}
	return states
}

// failureReason returns the value of observation.LinkState.Why for a link that is down. err is nil
// while the first attempt to connect is in progress.
//
// A peer that has gone silent causes several errors in turn: a ping timeout, timeouts of the next
// dials, and on a local network a failed ARP lookup. They all have the same reason here.
func failureReason(err error) string {
	_, isDNS := errors.AsType[*net.DNSError](err)
	switch {
	case hints.Refused(err):
		return observation.Refused
	case err == nil, errors.Is(err, ErrPingTimeout), hints.TimedOut(err), hints.NoRoute(err):
		return observation.NoAnswer
	case isClosed(err):
		return observation.Closed
	case isDNS:
		return observation.Unresolved
	}
	return DescribeError(err)
}

// reportRoundTrip passes on the time that a ping on the link's main connection took. A ping waits
// for the entries that were sent before it, so it also shows a link that is saturated.
func (l *link) reportRoundTrip(took time.Duration) {
	if l.peers.OnRoundTrip != nil {
		l.peers.OnRoundTrip(l.to, took)
	}
}
