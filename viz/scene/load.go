package scene

// This file measures how fast the cluster commits, and how far each server is behind the leader.

import (
	"github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

const (
	loadedRate  = 20 // the entries per second from which a cluster counts as under load
	rateWindow  = raft.Second
	lagInterval = 250 * raft.Millisecond // of wall time between updates of the lag under load
)

// loadMeter measures the commit rate from the states of successive frames. It does not count
// events, because a live server under load sends only a sample of them.
type loadMeter struct {
	// The start of the current measurement, and the leader's state at that time.
	since        raft.Time
	term         raft.Term
	commit, last raft.Index

	seen  raft.Index // the commit index in the previous frame
	rate  uint64     // entries per second in the last complete measurement
	lagAt raft.Time  // when the lags were last updated
}

// observe records the leader's state in a frame. leader is nil if there is none.
func (m *loadMeter) observe(leader *trace.NodeState, now raft.Time) {
	if leader == nil {
		*m = loadMeter{}
		return
	}
	last, elapsed, before := leader.Log.Last().Index, now-m.since, m.seen
	m.seen = leader.Commit
	switch {
	case leader.Term != m.term || elapsed < 0 || elapsed > 10*rateWindow || m.seen < before ||
		last < m.last:
		m.rate = 0
	case elapsed >= 2*rateWindow || (elapsed >= rateWindow && m.seen > before):
		// Ending at a change avoids aliasing with a polled cluster. Old entries that a new leader
		// commits all at once are not load, so the growth of the log is an upper bound.
		count := min(leader.Commit-m.commit, last-m.last)
		m.rate = uint64(float64(count)*float64(raft.Second)/float64(elapsed) + 0.5)
	default:
		return
	}
	m.since, m.term, m.commit, m.last = now, leader.Term, leader.Commit, last
}

// measureLoad updates the rate, and the lag of every server.
func (b *pen) measureLoad() {
	var leader *trace.NodeState
	if l := b.v.Assessment.Leader; l.Runs() {
		leader = facts.Node(b.s, l.ID)
	}
	m := &b.p.load
	m.observe(leader, b.v.Now)
	b.say.Rate = 0
	if b.loaded() {
		b.say.Rate = m.rate
	}
	if age := b.v.Now - m.lagAt; b.racing() && age >= 0 && float64(age) < b.v.span(lagInterval) {
		return
	}
	m.lagAt = b.v.Now
	for i := range b.p.places {
		b.p.servers[i].lag = b.say.Lag(b.p.node(b.s, i))
	}
}

// loaded reports whether the cluster is under load. The rate is measured during playback, so a
// paused picture, which must be the same after a seek, does not use it.
func (b *pen) loaded() bool { return b.v.Playing && b.p.load.rate >= loadedRate }

// racing reports whether entries pass too quickly to be read.
func (b *pen) racing() bool {
	return b.loaded() &&
		float64(b.p.load.rate)*b.v.span(raft.Second) >= loadedRate*float64(raft.Second)
}

// lagText returns the labels for the last measured lag of a server.
func (b *pen) lagText(i int, n *trace.NodeState) (long, brief string) {
	return b.say.LagText(n, &b.p.servers[i].lag)
}
