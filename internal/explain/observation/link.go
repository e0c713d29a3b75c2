package observation

import (
	"cmp"

	"github.com/raftarium/raftarium/raft"
)

const (
	// minDownTime is how long a connection must keep failing before that is reported. A shorter
	// failure is a reconnect.
	minDownTime = raft.Second
	// restartMemory is the longest time between two restarts that are counted together.
	restartMemory = 60 * raft.Second
	// restartReportTime is how long restarts are reported after the last one, if the peer stays up.
	restartReportTime = 10 * raft.Second
	// confirmationLifetime is how long an answered ping shows that a link works. Pings are sent
	// every second.
	confirmationLifetime = 2500 * raft.Millisecond
	// trafficInterval is the time over which the traffic to a peer is averaged.
	trafficInterval = 3 * raft.Second
)

// LinkState is the state of the connections with one peer at one moment.
type LinkState struct {
	Peer raft.NodeID
	// Why says why the connection to the peer is down. It is empty while that connection works.
	Why string
	// SilentBefore is how long the peer had already been silent when the connection was closed.
	SilentBefore raft.Time
	// Boot is the peer's boot number, or 0 while the peer is not connected to this server.
	Boot uint32
	// StoppedBoot is the peer's boot number if it has announced its shutdown, and has not connected
	// with another one since. It is 0 otherwise.
	StoppedBoot uint32
	SentBytes   int64 // since the link was created
}

// link holds the observations of one peer.
type link struct {
	LinkState
	// While Why is set, the connection was closed at closedAt, and has not worked since downSince.
	closedAt, downSince raft.Time
	roundTrip           slowness
	distance            distance
	confirmedAt         raft.Time // when a ping was last answered, or the connection was last down

	lastBoot    uint32    // the last boot number that was not 0
	earlierBoot uint32    // the one before that
	lastBootAt  raft.Time // when it was last seen
	stoppedBoot uint32    // the last StoppedBoot that was not 0
	restarts    int64
	// All counted restarts happened after restartsAfter. The last one was noticed at lastRestart.
	restartsAfter, lastRestart raft.Time

	trafficSince   raft.Time // the start of the current trafficInterval
	sentBefore     int64     // SentBytes at that time
	bytesPerSecond int64
}

func (l *link) update(now raft.Time, state LinkState) {
	if state.Why != "" && l.Why == "" {
		l.closedAt, l.downSince, l.roundTrip = now, now-state.SilentBefore, slowness{}
		l.distance.excess = slowness{}
	}
	if state.Why != "" {
		l.confirmedAt = now
	}

	l.LinkState = state
	l.stoppedBoot = cmp.Or(state.StoppedBoot, l.stoppedBoot)
	if state.Boot != 0 {
		l.countRestart(now, state.Boot)
	}
	if elapsed := now - l.trafficSince; elapsed >= trafficInterval {
		sent := max(state.SentBytes-l.sentBefore, 0)
		l.bytesPerSecond = steady(l.bytesPerSecond, sent*1000/int64(elapsed/raft.Millisecond))
		l.trafficSince, l.sentBefore = now, state.SentBytes
	}
}

// countRestart counts a restart of the peer, unless that follows a clean shutdown.
func (l *link) countRestart(now raft.Time, boot uint32) {
	switch boot {
	case l.lastBoot:
		l.lastBootAt = now
		return
	case l.earlierBoot: // a process never returns, so two of them run with the peer's ID
		l.restarts = 0
	default:
		l.addRestart(now)
	}
	l.earlierBoot, l.lastBoot, l.lastBootAt = l.lastBoot, boot, now
}

func (l *link) addRestart(now raft.Time) {
	if l.lastBoot != 0 && l.lastBoot != l.stoppedBoot {
		if l.restarts == 0 || now-l.lastRestart > restartMemory {
			l.restarts, l.restartsAfter = 0, l.lastBootAt
		}
		l.restarts++
		l.lastRestart = now
	}
}

// addRoundTrip records a ping that was answered now. When a paused peer resumes, it answers several
// pings at once. Those overlap, and count as one sample.
func (l *link) addRoundTrip(now, took, limit raft.Time) {
	if now-took >= l.roundTrip.lastSlow {
		l.roundTrip.add(now, took, slowThreshold)
		l.distance.add(now, took, limit)
	}
}

// hasShutDown reports whether the connection is down because the peer has shut down. A timeout or
// an error message would leave open whether it has been started again.
func (l *link) hasShutDown() bool {
	return l.StoppedBoot != 0 && (l.Why == Refused || l.Why == Closed || l.Why == Unresolved)
}

func (l *link) report(now raft.Time) Link {
	r := Link{Peer: l.Peer, RoundTrip: l.roundTrip.current(now)}
	r.Unconfirmed = l.Why != "" || now-l.confirmedAt > confirmationLifetime
	if l.hasShutDown() {
		r.StoppedBoot = int64(l.StoppedBoot)
	}
	if l.hasShutDown() || (l.Why != "" && now-l.closedAt >= minDownTime) {
		r.Why, r.DownFor = l.Why, age(now, l.downSince)
	}

	if excess := l.distance.excess.current(now); r.RoundTrip.Took > 0 {
		r.Harmless = excess.Took == 0
		r.RoundTrip.For = excess.For
		if !r.Harmless {
			r.RoundTrip.FastPercent = excess.FastPercent
			r.BytesPerSecond = l.bytesPerSecond
		}
	}

	sinceRestart := now - l.lastRestart
	betweenRestarts := l.restarts > 1 && l.Why != "" && sinceRestart < restartMemory
	if (l.restarts > 0 && sinceRestart < restartReportTime) || betweenRestarts {
		r.Restarts, r.RestartsWithin = l.restarts, window(now, l.restartsAfter)
	}
	return r
}
