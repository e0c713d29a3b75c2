package inference

// A member probes each peer every 4 s, keeps a moving average of the round trips, and records that
// average every 30 s. A single probe that was held up by an outage or a paused process therefore
// inflates the samples for minutes, during which they decay.

import (
	"slices"

	"github.com/raftarium/raftarium/internal/explain/condition"
	"github.com/raftarium/raftarium/internal/explain/observation"
	"github.com/raftarium/raftarium/raft"
)

const (
	// slowRoundTrip is etcd's default heartbeat interval.
	slowRoundTrip = 100 * raft.Millisecond
	// A round trip up to maxBaseline that has been constant since the members started is
	// propagation delay, and not a fault.
	maxBaseline = 200 * raft.Millisecond

	// A sample is compared with the latest one that is at least minSampleGap older. etcd has two
	// probers for each peer, whose samples can arrive in different rounds.
	minSampleGap = 26 * raft.Second
	// retainedPercent is the maximum weight of the previous sample in the moving average. Each of
	// the seven or eight probes since then has a weight of an eighth.
	retainedPercent = 40
	// roundTripLifetime is how long a sample describes a link.
	roundTripLifetime = 40 * raft.Second
	// settlingTime is how long after a disturbance the samples serve only for comparison.
	settlingTime = 60 * raft.Second
)

// roundTrips holds the evidence about the round trips of one direction of a link.
type roundTrips struct {
	recent      []roundTrip // oldest first
	usual       raft.Time   // the mean before the first scrape
	disturbedAt raft.Time
	slow        streak
}

type roundTrip struct{ at, took raft.Time }

func (r *roundTrips) latest() raft.Time { return r.recent[len(r.recent)-1].took }

// add records a new sample.
func (r *roundTrips) add(now, took raft.Time) {
	var earlier roundTrip
	for _, sample := range r.recent {
		if now-sample.at >= minSampleGap {
			earlier = sample
		}
	}

	// Subtract what remains of the earlier sample, so that a decaying average is not a slow link.
	recentMean := (100*took - retainedPercent*earlier.took) / (100 - retainedPercent)
	isSlow := earlier.at != 0 && min(took, recentMean) >= slowRoundTrip
	r.slow.set(isSlow && now-r.disturbedAt > settlingTime, now)

	r.recent = slices.DeleteFunc(r.recent, func(s roundTrip) bool { return s.at < earlier.at })
	r.recent = append(r.recent, roundTrip{now, took})
}

// isBaseline reports whether the slow round trips are usual on this link, and harmless.
func (r *roundTrips) isBaseline() bool {
	return r.latest() <= maxBaseline && 2*r.latest() <= 3*r.usual
}

func (o *Observer) checkRoundTrips() {
	o.eachLink(o.sampleRoundTrips)
	o.eachLink(o.reportRoundTrips)
}

func (o *Observer) reportRoundTrips(from, to *member) {
	// Both ends must agree, because one probe can be late by chance.
	r, back := &from.links[to.ID].roundTrips, &to.links[from.ID].roundTrips
	if r.slow.rounds == 0 || back.slow.rounds == 0 {
		return
	}
	if o.mayBeStarved(from, r) || o.mayBeStarved(to, back) {
		return
	}

	f := observation.Finding{Kind: condition.LinkSlow, Peer: to.Node, Took: r.latest()}
	if r.isBaseline() {
		from.result.Report.AddInferred(&f)
		from.result.Report.Link(to.Node).Harmless = true
	} else {
		both := r.slow
		both.since = max(r.slow.since, back.slow.since)
		o.report(from, &both, f)
	}
}

func (o *Observer) sampleRoundTrips(from, to *member) {
	r := &from.links[to.ID].roundTrips
	r.slow.expire(o.now, roundTripLifetime)
	if r.usual == 0 && from.Metrics != nil {
		r.usual = from.Metrics.Peers[to.ID].RoundTrips.mean()
	}

	isDown := from.links[to.ID].down.rounds > 0 || to.links[from.ID].down.rounds > 0
	isFirstRound := o.previous == 0
	if !isFirstRound && (isDown || from.delta == nil || to.delta == nil) {
		r.disturbedAt = o.now
	}

	if v := from.delta; v != nil {
		added := v.is.Peers[to.ID].RoundTrips.since(v.was.Peers[to.ID].RoundTrips)
		if added.Count > 0 {
			r.add(o.now, added.mean())
		}
	}
}

// mayBeStarved reports whether a member's slow round trips may be due to its process and not to the
// network. A starved process responds slowly to polls, and all its links are slow. If another link
// is fast, the polls are probably slow because they share the slow link.
func (o *Observer) mayBeStarved(m *member, slow *roundTrips) bool {
	if o.now-m.process.slowAt > settlingTime {
		return false
	}

	return !o.anyPeer(m, func(peer *member) bool {
		other := m.links[peer.ID].roundTrips.recent
		if len(other) == 0 {
			return false
		}
		last := other[len(other)-1]
		return last.at >= slow.slow.since && 3*last.took < slow.latest()
	})
}
