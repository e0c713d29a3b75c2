package history

// This file finds the outages, whatever their cause and whether or not an election ended them.
//
// The Blocked event of one server proves nothing, because that server may have been cut off. There
// are two kinds of proof:
//
//   - A majority of the voters were blocked at once. Every commit involves one of them.
//   - A leader was blocked, and no later leader had been elected.

import (
	"cmp"
	"slices"
	"sort"

	"github.com/raftarium/raftarium/internal/explain/assessment"
	"github.com/raftarium/raftarium/internal/explain/eventicon"
	"github.com/raftarium/raftarium/internal/explain/observation"
	"github.com/raftarium/raftarium/raft"
)

// samplingError is how much longer a blockage may have been, because servers take only samples.
const samplingError = 2 * observation.ReportInterval

// blockedPeriod is a period in which a voter was blocked.
type blockedPeriod struct {
	*Event
	from, to raft.Time
	// weight is the number of voters that it stands for. For a leader, that is a majority.
	weight int64
}

func (t *blockedPeriod) majority() int64 { return t.Voters/2 + 1 }

// blockedPeriods returns the periods of the Blocked events. A leader's event yields two: one as a
// voter, and one as the leader.
func (g *grouper) blockedPeriods(blocked []*Event) (all []blockedPeriod) {
	for _, e := range blocked {
		t := blockedPeriod{Event: e, from: e.At, to: min(e.Until, g.removedAt(e)), weight: 1}
		if e.Voters == 0 || t.to <= t.from {
			continue
		}
		all = append(all, t)

		if e.Term == 0 {
			continue
		}
		t.to, t.weight = min(t.to, g.endOfTerm(e)), t.majority()
		if t.to > t.from {
			all = append(all, t)
		}
	}
	return all
}

// removedAt returns when a blocked server was removed from the cluster, or the present. A removed
// server may never learn that, and may count itself as a voter for ever.
func (g *grouper) removedAt(e *Event) raft.Time {
	removed := g.Now
	for _, p := range g.changes {
		first := p.Events[0]
		switch {
		case first.Peer != e.Node:
		case first.Why != becomesVoter:
			removed = min(removed, p.At)
		case p.At <= e.At: // it has become a voter again
			removed = g.Now
		}
	}
	return removed
}

// endOfTerm returns until when a blocked leader is known to have had no successor. It returns 0 if
// only that server's own view is available.
func (g *grouper) endOfTerm(e *Event) raft.Time {
	after := sort.Search(len(g.elections), func(i int) bool { return g.elections[i].At > e.At })
	if after > 0 && g.elections[after-1].Term > e.Term {
		return 0
	}

	if after < len(g.elections) {
		next := g.elections[after]
		// A leader that was cut off learns of its successor only when it is connected again.
		if slices.ContainsFunc(next.Events, func(o *Event) bool { return o.Node != e.Node }) {
			return next.At
		}
		return 0
	}

	var inTerm int64
	for i := range g.State.Nodes {
		n := &g.State.Nodes[i]
		config := n.Configuration()
		if n.Known && !n.Silent && n.Term == e.Term && config.Voter(n.ID) {
			inTerm++
		}
	}
	if inTerm > e.Voters/2 {
		return g.Now
	}
	return 0
}

// provenPeriods returns the periods in which the blocked periods add up to a majority. The result
// has the blocked periods that were in force during each period.
func provenPeriods(all []blockedPeriod) (periods []provenPeriod) {
	var times []raft.Time
	for i := range all {
		times = append(times, all[i].from, all[i].to)
	}
	slices.Sort(times)
	times = slices.Compact(times)

	var active []blockedPeriod
	for i := 0; i+1 < len(times); i++ {
		from, to := times[i], times[i+1]
		active = slices.DeleteFunc(active, func(t blockedPeriod) bool { return t.to <= from })
		for len(all) > 0 && all[0].from <= from {
			active, all = append(active, all[0]), all[1:]
		}
		if !isMajority(active) {
			continue
		}

		if n := len(periods); n == 0 || !periods[n-1].isContinuedBy(from, active) {
			periods = append(periods, provenPeriod{from: from})
		}
		periods[len(periods)-1].extend(to, active)
	}
	return periods
}

// isMajority reports whether simultaneous blocked periods prove that nothing was committed.
func isMajority(active []blockedPeriod) bool {
	var servers []raft.NodeID
	var needed int64
	for i := range active {
		t := &active[i]
		if t.weight >= t.majority() {
			return true
		}
		servers = insertID(servers, t.Node)
		needed = max(needed, t.majority())
	}
	return needed > 0 && int64(len(servers)) >= needed
}

// provenPeriod is a period in which nothing was committed.
type provenPeriod struct {
	from, to raft.Time
	events   []*Event
}

// isContinuedBy reports whether the servers that are blocked at a time prove that the period has
// not ended. With slow disks, they can be blocked again right after each commit.
func (p *provenPeriod) isContinuedBy(at raft.Time, active []blockedPeriod) bool {
	hasSeenCommit := func(t blockedPeriod) bool {
		return t.Why != wasDown && t.At-t.Took > p.from+samplingError
	}
	stillBlocked := slices.DeleteFunc(slices.Clone(active), hasSeenCommit)
	return at-p.to <= samplingError && isMajority(stillBlocked)
}

func (p *provenPeriod) extend(to raft.Time, active []blockedPeriod) {
	p.to = to
	for i := range active {
		if !slices.Contains(p.events, active[i].Event) {
			p.events = append(p.events, active[i].Event)
		}
	}
}

// length returns the bounds of the outage that contains the period.
func (p *provenPeriod) length(now raft.Time) assessment.Length {
	// The outage can have begun only after the last commit seen by a server that was blocked at its
	// start.
	var earliest raft.Time
	for _, e := range p.events {
		if e.At <= p.from {
			earliest = max(earliest, e.At-e.Took)
		}
	}

	length := assessment.Length{AtLeast: p.to - p.from}
	isEndUnobserved := slices.ContainsFunc(p.events, func(e *Event) bool {
		return e.Open && e.Until == p.to
	})
	if isEndUnobserved || p.to >= now {
		return length
	}

	length.AtMost = p.to - earliest + samplingError
	if middle := (length.AtLeast + length.AtMost) / 2; length.AtMost-middle <= middle/6 {
		length.About = middle
	}
	return length
}

// wasAllDown reports whether no voter was running at the start of the period.
func (p *provenPeriod) wasAllDown() bool {
	var down []raft.NodeID
	for _, e := range p.events {
		if e.Why == wasDown {
			down = insertID(down, e.Node)
		}
	}
	return int64(len(down)) >= p.events[0].Voters
}

// findOutages adds an episode for each outage that no change of leader accounts for. It must run
// after explainElections.
func (g *grouper) findOutages(blocked []*Event) {
	for _, period := range provenPeriods(g.blockedPeriods(blocked)) {
		length := period.length(g.Now)
		// After a crash of the machines, only the upper bound shows that an outage may have been
		// long.
		mayBeLong := period.wasAllDown() && length.AtMost >= observation.MinOutage
		if length.AtLeast < observation.MinOutage-samplingError && !mayBeLong {
			continue
		}
		if !g.isMeasuredByElection(&period) {
			g.addOutage(&period, length)
		}
	}
}

// isMeasuredByElection reports whether the outage measured for a change of leader is at least 90 %
// as long as a period. If it is not, the outages of the changes of leader that overlap the period
// become parts of it.
func (g *grouper) isMeasuredByElection(period *provenPeriod) bool {
	var overlapping []*assessment.Failover
	for _, p := range g.elections {
		if p.Outage == nil || p.At < period.from || p.From > period.to {
			continue
		}
		stated := cmp.Or(p.Outage.Length.About, p.Outage.Length.AtLeast)
		if 10*stated >= 9*(period.to-period.from) && !p.Outage.Planned && !period.wasAllDown() {
			return true
		}
		if p.At <= period.to+margin {
			overlapping = append(overlapping, p.Outage)
		}
	}

	for _, f := range overlapping {
		f.Absorbed = true
	}
	return false
}

func (g *grouper) addOutage(period *provenPeriod, length assessment.Length) {
	p := &Episode{Kind: Outage, Icon: eventicon.Down, At: period.from, From: period.from,
		Until: period.to, Events: period.events}
	for _, e := range period.events {
		p.Servers = insertID(p.Servers, e.Node)
	}
	g.insert(p)

	if period.to >= g.Now {
		p.Title = "The cluster is not committing."
		p.Text = "This began " + about(g.Now-p.At) + " ago."
		return // the assessment counts the current outage
	}

	if period.wasAllDown() {
		p.Text = "All servers had stopped."
	}
	if period.wasAllDown() && length.About == 0 && length.AtMost > 0 {
		upper := assessment.Length{AtMost: length.AtMost}
		if length.AtLeast < observation.MinOutage { // such a lower bound would mislead
			length = upper
		} else {
			p.Text += " The outage lasted " + estimate(upper) + "."
		}
	}
	p.Title = "The cluster committed nothing for " + estimate(length) + "."
	p.Outage = &assessment.Failover{From: p.From, To: p.Until, Previous: p.From, Length: length}
}
