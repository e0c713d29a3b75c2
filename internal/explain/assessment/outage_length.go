package assessment

// An observer learns of a live cluster's outage only when a server reacts, which is after an
// election timeout. This file corrects the observed outages with what the servers have measured.

import (
	"slices"

	"github.com/raftarium/raftarium/internal/explain/observation"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// Length is a duration that is known only within bounds. A bound of 0 is not known.
type Length struct {
	AtLeast, AtMost raft.Time
	// About is within a fifth of the duration, or within two heartbeats. It is 0 if the bounds are
	// too far apart.
	About raft.Time
}

// Estimate returns the value to show, rounded to two digits, and the words before it: "about ",
// "at least " or "at most ". The value is 0 if nothing is known.
func (l Length) Estimate() (qualifier string, value raft.Time) {
	switch {
	case l.About > 0:
		unit := roundingUnit(l.About)
		return "about ", (l.About + unit/2) / unit * unit
	case l.AtLeast > 0:
		return "at least ", l.AtLeast - l.AtLeast%roundingUnit(l.AtLeast)
	}
	unit := roundingUnit(l.AtMost)
	return "at most ", (l.AtMost + unit - 1) / unit * unit
}

// roundingUnit returns the unit of the last digit that is shown of a duration.
func roundingUnit(t raft.Time) raft.Time {
	if t >= 120*raft.Second {
		return 60 * raft.Second
	}
	unit := raft.Time(1)
	for t/unit >= 100 {
		unit *= 10
	}
	return unit
}

// Failover is a change of leader, or another outage, in the event history of a live cluster.
type Failover struct {
	From, To raft.Time // the start and the end of the outage, as far as they are known
	Previous raft.Time // when the old leader was elected
	Length   Length    // of the time without a working leader
	Planned  bool      // the old leader transferred its leadership, and not because of a fault
	Absorbed bool      // it is a part of a longer outage, which is listed too
}

// Record is what the servers' event histories show about outages.
type Record struct {
	Failovers []Failover
	// CompleteSince has, for each server with events, the time from which they have no gap.
	CompleteSince map[raft.NodeID]raft.Time
}

// MeasureOutages sets Outages.Lengths, and extends the period that they cover into the past. A
// planned transfer is no outage, unless it is known to have taken a second. Call it once for a live
// cluster; Assess does not, so that programs that only simulate are smaller.
func (a *Assessment) MeasureOutages(state *trace.State, record *Record) {
	o := &a.Outages
	isWatched := o.CompleteSince == o.Since
	firstOutage := a.mergeFailovers(record.Failovers)

	if since, ok := a.recordedSince(state, record, isWatched); ok {
		o.CompleteSince = min(o.CompleteSince, since)
	}
	if firstOutage >= o.CompleteSince && o.Unseen == 0 {
		o.Since = o.CompleteSince
	}
}

// HasAllOutages reports whether Outages.Lengths has every outage from Outages.Since until now.
func (a *Assessment) HasAllOutages() bool {
	return a.Outages.CompleteSince <= a.Outages.Since && a.Service != ServiceUnknown
}

// recordedSince returns the time from which the histories of all voters have every outage. ok is
// false if a voter does not record outages, or its history may be out of date. isWatched is set if
// the observer has had no gap, so that it has seen what happened after a server fell silent.
func (a *Assessment) recordedSince(state *trace.State, record *Record,
	isWatched bool) (since raft.Time, ok bool) {
	for i := range a.Servers {
		s := &a.Servers[i]
		if s.Suffrage != Voter {
			continue
		}

		from, hasEvents := record.CompleteSince[s.ID]
		records := observation.HasSymptoms(state.Nodes[i].Fact(observation.FactName))
		if !hasEvents || !records || !(s.Runs() || isWatched) {
			return 0, false
		}
		if !ok || from > since {
			since, ok = from, true
		}
	}
	return since, ok
}

// mergeFailovers sets Outages.Lengths from the failovers and the observed outages, and moves
// Outages.Since back to the first old leader's election. It returns the end of the earliest outage.
func (a *Assessment) mergeFailovers(failovers []Failover) (first raft.Time) {
	first = a.Now
	o := &a.Outages
	observed, start := o.observed(), o.Since
	var measured []Failover
	replaced := make([]bool, len(observed))
	for k, f := range failovers {
		ignored := f.Absorbed || (f.Planned && f.Length.AtLeast < raft.Second) ||
			isPartOfNext(failovers, k)
		known := ignored || f.Length != Length{}
		seen := false

		for i, p := range observed {
			if p.To >= 0 && p.From <= f.To+StartupTime && p.To >= f.From-StartupTime {
				seen, replaced[i] = true, replaced[i] || (known && p.From >= f.From-raft.Second)
			}
		}
		switch {
		case !seen && known && f.To >= start:
			o.Unseen = max(o.Unseen-1, 0)
		case !seen && !known && f.To < start:
			o.Unseen++
			first = min(first, f.To)
		}

		if known && !ignored {
			measured = append(measured, f)
			first = min(first, f.To)
		}
		if !ignored {
			o.Since = min(o.Since, f.Previous)
		}
	}

	hasMeasured := len(measured) > 0
	for i, p := range observed {
		if replaced[i] {
			continue
		}
		if p.To >= 0 {
			first = min(first, p.To)
		}

		// It began much earlier than the measured outages in it, or has not ended, so it includes
		// them.
		o.Lengths = append(o.Lengths, a.observedLength(p))
		measured = slices.DeleteFunc(measured, func(f Failover) bool {
			return f.To > p.From+StartupTime && (p.To < 0 || f.From < p.To-StartupTime)
		})
	}
	for _, f := range measured {
		o.Lengths = append(o.Lengths, f.Length)
	}

	if hasMeasured && o.Longest().AtLeast > 0 { // one unknown length must not hide the known ones
		o.Lengths, o.Unseen = append(o.Lengths, make([]Length, o.Unseen)...), 0
	}
	return first
}

// isPartOfNext reports whether the leader that a failover has elected never committed. Its outage
// is then a part of a later one. The failovers are ordered by time.
func isPartOfNext(failovers []Failover, k int) bool {
	for _, later := range failovers[k+1:] {
		if later.Length != (Length{}) && !later.Absorbed {
			return later.From < failovers[k].To && failovers[k].To < later.To
		}
	}
	return false
}

// observed returns the periods that count as outages. It excludes the wait for the cluster's first
// leader, and the time before the observer first saw a leader.
func (o *Outages) observed() []Period {
	all := o.Periods
	if len(all) == 0 {
		return all
	}

	endedDuringStartup := all[0].To >= 0 && all[0].To <= o.Since+StartupTime
	if all[0].Founding || endedDuringStartup {
		return all[1:]
	}
	return all
}

func (a *Assessment) observedLength(p Period) Length {
	length := max(p.To-p.From, 1)
	if p.To < 0 && a.Source.Disconnected { // it may have ended since
		length = max(a.Source.BlindSince-p.From, 1)
	} else if p.To < 0 {
		length = max(a.Now-p.From, a.NoCommitFor, 1)
	} else if p.ByFault && !p.Initial && !a.Source.Polled {
		return Length{AtLeast: length, AtMost: length, About: length}
	}
	return Length{AtLeast: length}
}

// Longest returns the length of the longest outage.
func (o *Outages) Longest() (longest Length) {
	for _, l := range o.Lengths {
		if l.AtMost > longest.AtMost {
			longest.AtMost, longest.About = l.AtMost, l.About
		}
		longest.AtLeast = max(longest.AtLeast, l.AtLeast)
	}
	if slices.ContainsFunc(o.Lengths, func(l Length) bool { return l.AtMost == 0 }) {
		return Length{AtLeast: longest.AtLeast}
	}
	return longest
}
