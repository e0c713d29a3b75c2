package hub

// Either end of a link can cut it, and reports only its own cuts. The supervisor of 'raftarium run'
// also reports cuts, which it restores whenever it restarts a server. This file combines these
// reports: a link is cut while at least one of them says so.

import (
	"maps"
	"slices"

	"github.com/raftarium/raftarium/internal/traces/world"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// cutReport states that one direction of a link is cut.
type cutReport struct {
	by       raft.NodeID // one of the two ends, or trace.Supervisor
	from, to raft.NodeID
}

// cutReports is the set of reports that still hold.
type cutReports map[cutReport]bool

// update records a report about a link, and returns whether the link is cut afterwards.
func (c cutReports) update(by raft.NodeID, l *trace.LinkSet) bool {
	if by != l.From && by != l.To {
		by = trace.Supervisor
	}
	if l.Link.Cut {
		c[cutReport{by, l.From, l.To}] = true
		return true
	}
	delete(c, cutReport{by, l.From, l.To})
	if by != l.To { // the supervisor cuts a link at its sender, so these two describe the same cut
		delete(c, cutReport{l.From, l.From, l.To})
		delete(c, cutReport{trace.Supervisor, l.From, l.To})
	}
	return c.isCut(l.From, l.To)
}

func (c cutReports) isCut(from, to raft.NodeID) bool {
	return c[cutReport{from, from, to}] || c[cutReport{to, from, to}] ||
		c[cutReport{trace.Supervisor, from, to}]
}

// forget drops the reports of a server. Its links are still shown as cut until the next report
// about them, because the server may only be unreachable.
func (c cutReports) forget(id raft.NodeID) {
	maps.DeleteFunc(c, func(r cutReport, _ bool) bool { return r.by == id })
}

// cutsLostAtStart returns the link changes that result from a server's restart, which clears its
// cuts.
func (h *Hub) cutsLostAtStart(id raft.NodeID) (healed []trace.LinkSet) {
	h.cuts.forget(id)
	for _, l := range h.state.Links {
		if l.Link.Cut && (l.From == id || l.To == id) && !h.cuts.isCut(l.From, l.To) {
			healed = append(healed, trace.LinkSet{From: l.From, To: l.To})
		}
	}
	return healed
}

// takeCuts updates which network links are cut from a server's key frame. It publishes no events,
// because the times of these changes are unknown.
func (h *Hub) takeCuts(id raft.NodeID, links []trace.LinkState, restarted bool) {
	var changes []trace.LinkSet
	if restarted {
		changes = h.cutsLostAtStart(id)
	}
	for _, l := range links {
		set := trace.LinkSet(l)
		set.Link.Cut = h.cuts.update(id, &set)
		changes = append(changes, set)
	}
	scratch := trace.State{Links: slices.Clone(h.state.Links)} // Apply also counts the events
	for _, set := range changes {
		ev := trace.Event{ID: trace.EventID{Node: trace.FirstHub}, Body: set}
		world.Apply(&scratch, nil, &ev)
	}
	h.state.Links = scratch.Links
}
