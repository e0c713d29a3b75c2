package assessment

// An observer learns of a live cluster's outage only when a server reacts, which is after an
// election timeout. This file corrects the observed outages with what the servers have measured.

import (
	"slices"

	"github.com/raftarium/raftarium/raft"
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

// Failover is a change of leader in the event history of a live cluster.
type Failover struct {
	From, To raft.Time // the start and the end of the outage, as far as they are known
	Previous raft.Time // when the old leader was elected
	Length   Length    // of the time without a working leader
	Planned  bool      // the old leader transferred its leadership, and not because of a fault
}

// MeasureOutages sets Outages.Lengths, and moves Outages.Since back to the first old leader's
// election. A planned transfer is no outage, unless it is known to have taken a second. Call it
// once for a live cluster; Assess does not, so that programs that only simulate are smaller.
func (a *Assessment) MeasureOutages(failovers []Failover) {
	o := &a.Outages
	observed, start, measured := o.observed(), o.Since, false
	replaced := make([]bool, len(observed))
	for _, f := range failovers {
		// If a leader never committed, its outage is a part of the next one.
		ignored := (f.Planned && f.Length.AtLeast < raft.Second) ||
			slices.ContainsFunc(failovers, func(later Failover) bool {
				return later.Length != Length{} && later.From < f.To && f.To < later.To
			})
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
		}

		if known && !ignored {
			o.Lengths, measured = append(o.Lengths, f.Length), true
		}
		if !ignored {
			o.Since = min(o.Since, f.Previous)
		}
	}

	for i, p := range observed {
		if !replaced[i] {
			o.Lengths = append(o.Lengths, a.observedLength(p))
		}
	}

	if measured && o.Longest().AtLeast > 0 { // one unknown length must not hide the known ones
		o.Lengths, o.Unseen = append(o.Lengths, make([]Length, o.Unseen)...), 0
	}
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
	if p.To < 0 {
		length = max(a.Now-p.From, 1)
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
