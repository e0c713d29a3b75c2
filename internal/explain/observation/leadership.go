package observation

// This file measures what only a leader knows: its writes, and which followers do not keep up.

import (
	"slices"

	"github.com/raftarium/raftarium/raft"
)

const (
	// periodLength is the length of the periods in which writes are counted, and maxPeriods is how
	// many complete ones are kept.
	periodLength = raft.Second
	maxPeriods   = 5
	// Writes are reported once there have been minWrites, spread over minBusyPeriods. A person who
	// tries a few writes by hand does not reach that.
	minWrites      = 8
	minBusyPeriods = 3
	// A follower is behind if it lacks an entry that was committed behindPeriods periods ago.
	behindPeriods = 2
)

// latencyBounds are the upper bounds of the buckets of Latencies, in milliseconds.
var latencyBounds = [...]raft.Time{1, 2, 5, 10, 20, 50, 100, 200, 500, 1000, 2000, 5000, 10_000}

// Latencies is a histogram of the durations of writes. Its last bucket has no upper bound.
type Latencies [len(latencyBounds) + 1]int64

// Add counts a write.
func (l *Latencies) Add(took raft.Time) {
	bucket := 0
	for bucket < len(latencyBounds) && took > latencyBounds[bucket]*raft.Millisecond {
		bucket++
	}
	l[bucket]++
}

func (l *Latencies) merge(other *Latencies) {
	for i, n := range other {
		l[i] += n
	}
}

func (l *Latencies) count() (total int64) {
	for _, n := range l {
		total += n
	}
	return total
}

// bound returns an upper bound of the 99th percentile, or 0 if that is in the last bucket.
func (l *Latencies) bound() raft.Time {
	total, within := l.count(), int64(0)
	for i, bound := range latencyBounds {
		within += l[i]
		if 100*within >= 99*total {
			return bound * raft.Millisecond
		}
	}
	return 0
}

// period is about a second of a leader's term.
type period struct {
	start  raft.Time
	commit raft.Index // at its start
	writes Latencies
}

// leadership holds the observations of a leader in one term.
type leadership struct {
	periods     []period // oldest first; the last one is not complete
	perSecond   int64    // the last reported rate of writes
	behindSince map[raft.NodeID]raft.Time
}

func (l *leadership) report(now raft.Time, state *GroupState, writes *Latencies, r *Report) {
	// A quiescent group makes no reports, so its last period can be arbitrarily old.
	if len(l.periods) == 0 || now-l.periods[len(l.periods)-1].start > maxPeriods*periodLength {
		*l = leadership{periods: []period{{start: now, commit: state.Commit}}}
		return
	}
	current := &l.periods[len(l.periods)-1]
	current.writes.merge(writes)
	if now-current.start >= periodLength {
		l.periods = slices.Delete(l.periods, 0, max(len(l.periods)-maxPeriods, 0))
		l.updateRate(now)
		l.periods = append(l.periods, period{start: now, commit: state.Commit})
	}
	if l.perSecond > 0 { // a latency that rises must not wait for the end of the period
		r.Writes = Writes{PerSecond: l.perSecond, Within: l.recentWrites().bound()}
	}
	l.reportFollowers(now, state.Followers, r)
}

// recentWrites returns the merged latency histogram of the last few seconds.
func (l *leadership) recentWrites() *Latencies {
	var all Latencies
	for i := range l.periods {
		all.merge(&l.periods[i].writes)
	}
	return &all
}

// updateRate updates l.perSecond from the periods, which must all be complete.
func (l *leadership) updateRate(now raft.Time) {
	count, busy := l.recentWrites().count(), 0
	for i := range l.periods {
		if l.periods[i].writes.count() > 0 {
			busy++
		}
	}
	if busy < minBusyPeriods || (l.perSecond == 0 && count < minWrites) {
		l.perSecond = 0
		return
	}
	elapsed := int64(now - l.periods[0].start)
	l.perSecond = steady(l.perSecond, max((count*int64(raft.Second)+elapsed/2)/elapsed, 1))
}

// reportFollowers adds the followers that are behind to a report. A follower stays behind until it
// has the entries that were committed when the current period began.
func (l *leadership) reportFollowers(now raft.Time, followers []Follower, r *Report) {
	if len(l.periods) <= behindPeriods {
		return
	}
	current, earlier := &l.periods[len(l.periods)-1], &l.periods[len(l.periods)-1-behindPeriods]
	behindSince := map[raft.NodeID]raft.Time{}
	for _, f := range followers {
		since, wasBehind := l.behindSince[f.ID]
		switch {
		case wasBehind && f.Match < current.commit:
		case f.Match < earlier.commit:
			since = earlier.start
		default:
			continue
		}
		behindSince[f.ID] = since
		if link := r.Link(f.ID); link != nil {
			link.BehindFor = age(now, since)
		}
	}
	l.behindSince = behindSince
}
