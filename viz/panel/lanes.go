package panel

import (
	"slices"
	"sort"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

const (
	spanLimit  = 4096 // spans that are kept for a node
	spanShown  = 200  // and that are shown
	flagLimit  = 256
	liveWindow = 120 * raft.Second
)

// The names of faults. What one of them was, and where, is seen on the stage.
const (
	cutFault   = "cut"
	linkFault  = "link fault"
	diskFault  = "disk fault"
	clockFault = "clock fault"
)

// lanes keeps the history of the nodes, a span at a time.
type lanes struct {
	nodes   []Lane
	faults  []Fault
	flags   []Flag
	heardAt map[raft.NodeID]raft.Time // the time of each server's latest event; nil in a simulation
}

// observe looks at the state behind an event. Most kinds of event cannot change a lane.
func (l *lanes) observe(ev *trace.Event, s *trace.State) {
	if l.heardAt != nil && ev.How == trace.Exact {
		l.heardAt[ev.ID.Node] = ev.At
	}

	switch b := ev.Body.(type) {
	case trace.Silent:
		if n := s.Node(b.Node); n != nil {
			l.span(l.silentSince(n.ID, ev.At), n)
		}
	case trace.Sent, trace.Delivered, trace.Dropped, trace.Duplicated, trace.Rescheduled,
		trace.Flow, trace.Invoked, trace.Requested, trace.Answered, trace.Returned, trace.Saved,
		trace.Applied, trace.Accepted, trace.Refused, trace.Caption, trace.Printed:
		return
	case trace.LinkSet, trace.DiskSet, trace.ClockSet:
		l.wrong(ev.At, s)
		return
	case trace.Violation:
		if len(l.flags) < flagLimit {
			l.flags = append(l.flags, Flag{ev.At, "violation"})
		}
		return
	case trace.NewHistory: // the new cluster may have fewer servers
		for i := range l.nodes {
			l.span(ev.At, &trace.NodeState{ID: l.nodes[i].ID})
		}
		return
	case trace.KeyFrame:
		l.wrong(ev.At, s)
	case trace.Decided:
		switch b.Note.Kind {
		case raft.NoteDeadlineSet, raft.NoteProgress, raft.NoteLeaseHeld,
			raft.NoteCommitAdvanced:
			return
		}
	}
	for i := range s.Nodes {
		l.span(ev.At, &s.Nodes[i])
	}
}

func (l *lanes) span(at raft.Time, n *trace.NodeState) {
	lane := l.lane(n.ID)
	kind, term := kindOf(n), n.Term
	if k := len(lane.Spans); k > 0 {
		last := &lane.Spans[k-1]
		if last.Kind == kind && last.Term == term {
			return
		}
		if last.From == at { // it was so for no time at all
			last.Kind, last.Term = kind, term
			if k > 1 && lane.Spans[k-2].Kind == kind && lane.Spans[k-2].Term == term {
				lane.Spans[k-2].To = -1
				lane.Spans = lane.Spans[:k-1]
			}
			return
		}
		last.To = at
	}
	if len(lane.Spans) >= spanLimit {
		lane.Spans = append(lane.Spans[:0], lane.Spans[spanLimit/4:]...)
	}
	lane.Spans = append(lane.Spans, Span{at, -1, term, kind})
}

func (l *lanes) lane(id raft.NodeID) *Lane {
	i := sort.Search(len(l.nodes), func(i int) bool { return l.nodes[i].ID >= id })
	if i == len(l.nodes) || l.nodes[i].ID != id {
		l.nodes = append(l.nodes, Lane{})
		copy(l.nodes[i+1:], l.nodes[i:])
		l.nodes[i] = Lane{ID: id}
	}
	return &l.nodes[i]
}

func kindOf(n *trace.NodeState) SpanKind {
	switch {
	case n.Silent || (!n.Known && n.Alive):
		return SpanUnknown
	case !n.Alive && n.Boot == 0:
		return SpanUnknown
	case !n.Alive:
		return SpanDown
	case n.Paused:
		return SpanPaused
	case n.Role == raft.Leader:
		return SpanLeader
	case n.Role == raft.Candidate || n.Role == raft.PreCandidate:
		return SpanCandidate
	}
	return SpanFollower
}

// wrong looks at what is broken on purpose.
func (l *lanes) wrong(at raft.Time, s *trace.State) {
	cut, link, disk, clock := false, false, false, false
	for i := range s.Links {
		f := s.Links[i].Link.Fault()
		cut = cut || f == cutFault
		link = link || f != "" && f != cutFault
	}
	for i := range s.Nodes {
		disk = disk || s.Nodes[i].Disk != (trace.Disk{})
		clock = clock || s.Nodes[i].Clock != (trace.NodeClock{})
	}
	l.fault(at, cutFault, cut)
	l.fault(at, linkFault, link)
	l.fault(at, diskFault, disk)
	l.fault(at, clockFault, clock)
}

// fault opens or closes the time of one.
func (l *lanes) fault(at raft.Time, name string, on bool) {
	open := slices.IndexFunc(l.faults, func(f Fault) bool { return f.Name == name && f.To < 0 })
	switch {
	case on && open < 0:
		if len(l.faults) >= flagLimit {
			l.faults = append(l.faults[:0], l.faults[flagLimit/4:]...)
		}
		l.faults = append(l.faults, Fault{at, -1, name})
	case !on && open >= 0:
		l.faults[open].To = at
	}
}

// build cuts the part out that the page shows: all of a simulation, the last minutes of a live
// cluster.
func (v *Lanes) build(in *Input) {
	v.From, v.To = in.Clock.Start, upTo(max(in.Clock.Edge, in.Clock.Goal)-in.Clock.Start)
	if v.To += in.Clock.Start; in.Header.Kind == trace.Live {
		v.To = in.Clock.Edge
		v.From = max(v.From, v.To-liveWindow)
	}
	v.Faults, v.Marks, v.Outages = v.Faults[:0], v.Marks[:0], v.Outages[:0]
	v.Unknown = v.Unknown[:0]
	nodes := v.Nodes[:0]
	if in.Book == nil {
		v.Nodes = nodes
		return
	}
	l := &in.Book.lanes
	for i := range l.nodes {
		if len(nodes) < cap(nodes) {
			nodes = nodes[:len(nodes)+1]
		} else {
			nodes = append(nodes, Lane{})
		}
		nodes[i].ID = l.nodes[i].ID
		nodes[i].Spans = clip(nodes[i].Spans[:0], l.nodes[i].Spans, v.From, in.Clock.Edge)
	}
	v.Nodes = nodes
	v.addGaps(in)
	for _, f := range l.faults {
		if f.To < 0 {
			f.To = in.Clock.Edge
		}
		if f.To >= v.From {
			f.From = max(f.From, v.From)
			v.Faults = append(v.Faults, f)
		}
	}
	for _, m := range l.flags {
		if m.At >= v.From {
			v.Marks = append(v.Marks, m)
		}
	}
	for _, o := range in.Outages[max(0, len(in.Outages)-spanShown):] {
		if o.To < 0 {
			o.To = in.Clock.Edge
		}
		if o.To >= v.From {
			v.Outages = append(v.Outages, Stint{max(o.From, v.From), o.To})
		}
	}
}

// clip copies the last spans that reach into from to edge.
func clip(dst, all []Span, from, edge raft.Time) []Span {
	first := sort.Search(len(all), func(i int) bool { return all[i].To < 0 || all[i].To > from })
	for _, s := range all[max(first, len(all)-spanShown):] {
		if s.To < 0 {
			s.To = max(edge, s.From)
		}
		s.From = max(s.From, from)
		dst = append(dst, s)
	}
	return dst
}

// upTo gives the end of a scale with round numbers, a little beyond t.
func upTo(t raft.Time) raft.Time {
	unit := raft.Time(raft.Second)
	for {
		for _, m := range [...]raft.Time{1, 2, 3, 4, 5, 6, 8} {
			if m*unit > t {
				return m * unit
			}
		}
		unit *= 10
	}
}
