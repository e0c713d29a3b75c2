package assessment

import (
	"slices"
	"sort"

	"github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/internal/explain/observation"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// maxOccurrences limits the occurrences of one kind and server, and the outages. A History
// forgets older ones.
const maxOccurrences = 1024

// never is an ordinal that no event has.
const never = ^uint64(0)

// History records the occurrences of a run, so that any position in it can be assessed. Call Before
// and After for each event. The zero History is empty and ready to use.
type History struct {
	servers []serverHistory
	cluster [numOccurrenceKinds]timeline
	outages []Period
	unseen  []uint64 // the ordinals at which a new leader appeared without an observed outage
	gaps    gaps
	since   raft.Time
	begun   bool

	assessor Assessor
	// These describe the cluster after the last event.
	service Service
	nodes   int        // the number of servers in the state
	leader  Leadership // the current or the last one
	// leaderlessAt is when a running server was first seen without a leader, or 0.
	leaderlessAt raft.Time
	servedK      uint64 // the last ordinal after which leader was available
}

// timeline holds the occurrences of one kind in the order of their events.
type timeline []Occurrence

// noOccurrence stands for an occurrence that has not happened. It is never written.
var noOccurrence Occurrence

func (t timeline) count(k uint64) int {
	if len(t) == 0 || t[len(t)-1].ordinal < k {
		return len(t)
	}
	return sort.Search(len(t), func(i int) bool { return t[i].ordinal >= k })
}

// before returns the last occurrence among the first k events, or &noOccurrence.
func (t timeline) before(k uint64) *Occurrence {
	if n := t.count(k); n > 0 {
		return &t[n-1]
	}
	return &noOccurrence
}

func (t timeline) latest() *Occurrence { return t.before(never) }

// appendBounded appends an item, and forgets the oldest quarter of a list that is full.
func appendBounded[S ~[]T, T any](list S, item T) S {
	if len(list) >= maxOccurrences {
		list = slices.Delete(list, 0, maxOccurrences/4)
	}
	return append(list, item)
}

// add records an occurrence of the k-th event.
func (h *History) add(k uint64, at raft.Time, e Occurrence) {
	e.ordinal, e.At = k, at
	list := &h.cluster[e.Kind]
	if e.Kind < Election {
		list = &h.server(e.Server).occurrences[e.Kind]
	}
	*list = appendBounded(*list, e)
}

// Before processes the event with ordinal k. s is the state of the cluster before that event.
func (h *History) Before(k uint64, ev *trace.Event, s *trace.State) {
	if !h.begun {
		h.begun, h.since = true, ev.At
	}

	if previous := h.gaps.lastAt; h.gaps.observeTime(ev.At, s) {
		h.interrupt(k, previous)
	}

	h.recordInterference(k, ev, s)
	switch body := ev.Body.(type) {
	case trace.Delivered:
		h.delivered(k, ev, &body, s)
	case trace.Sent:
		h.sent(k, ev, &body.Message, facts.Node(s, ev.ID.Node))
	case trace.Decided:
		if n := facts.Node(s, ev.ID.Node); n != nil {
			h.decided(k, ev, &body.Note, n, s)
		}
	case trace.Crashed:
		if n := facts.Node(s, body.Node); n != nil && n.Alive {
			h.server(n.ID).remember(n)
			h.incident(k, ev.At, Crash, n)
			if n.Role == raft.Leader {
				h.add(k, ev.At, Occurrence{Kind: LeaderCrash, Server: n.ID, Term: n.Term})
			}
		}
	case trace.Stopped:
		h.incident(k, ev.At, Crash, facts.Node(s, ev.ID.Node))
	case trace.Started:
		h.started(k, ev, s)
	case trace.Paused:
		h.incident(k, ev.At, PauseOrResume, facts.Node(s, body.Node))
	case trace.Resumed:
		h.incident(k, ev.At, PauseOrResume, facts.Node(s, body.Node))
	case trace.SettingChanged:
		h.incident(k, ev.At, SettingChange, nil)
	case trace.LinkSet:
		if facts.Blocked(body.Link) == facts.Delivers(s, body.From, body.To) {
			h.incident(k, ev.At, NetworkChange, nil)
		}
	case trace.Violation:
		if body.Check == "broken" && len(body.Nodes) == 1 {
			if n := facts.Node(s, body.Nodes[0]); n != nil && !n.Alive {
				h.add(k, ev.At, Occurrence{Kind: FailedStart, Server: n.ID})
			}
		}
	}
}

// interrupt ends the current outage at the start of a gap, during which it may have ended. k is the
// ordinal of the first event after the gap.
func (h *History) interrupt(k uint64, at raft.Time) {
	if n := len(h.outages); n > 0 && h.outages[n-1].To < 0 {
		open := &h.outages[n-1]
		open.To, open.end, open.ByFault = at, k-1, false
	}
	h.service = ServiceUnknown
}

// postponeOutage moves the start of a live cluster's new outage to a commit that disproves it. For
// example, followers whose disks are nearly full may still save some entries.
func (h *History) postponeOutage(at raft.Time) {
	n := len(h.outages)
	if n > 0 && h.outages[n-1].To < 0 && at-h.outages[n-1].From < observation.MinOutage {
		h.outages[n-1].From = at
	}
}

// started records a restart, or a new server. The founders start before any leader is known.
func (h *History) started(k uint64, ev *trace.Event, s *trace.State) {
	n := facts.Node(s, ev.ID.Node)
	isKnown := n != nil && n.Known
	isAfterStartup := h.leader.Server != 0 && ev.At > h.since+StartupTime
	switch {
	case isKnown && n.Down != "":
		h.server(n.ID).remember(n)
		h.incident(k, ev.At, Restart, n)
		l := facts.Node(s, h.leader.Server)
		h.cluster[Incident].latest().NeededSnapshot = l != nil && l.Role == raft.Leader &&
			n.Log.Last().Index < l.Log.Base.Index
	case isAfterStartup && !isKnown && ev.ID.Boot <= 1:
		h.incident(k, ev.At, Join, &trace.NodeState{ID: ev.ID.Node})
	}
}

// appeared records a new server whose start was not observed: an observer connects to a live server
// only after it has started. The founders also appear one by one, but before any incident.
func (h *History) appeared(k uint64, ev *trace.Event, s *trace.State) {
	if last := h.cluster[Incident].latest(); len(s.Nodes) > h.nodes && last != &noOccurrence {
		if id := s.Nodes[len(s.Nodes)-1].ID; last.Server != id {
			h.incident(k, ev.At, Join, &trace.NodeState{ID: id})
		}
	}
	h.nodes = len(s.Nodes)
}

// StartupTime is how long an observer may need to learn the state of a cluster.
const StartupTime = 100 * raft.Millisecond

// incident records a fault or a repair of a server, which is nil for the network or a setting.
func (h *History) incident(k uint64, at raft.Time, kind IncidentKind, n *trace.NodeState) {
	e := Occurrence{Kind: Incident, Incident: kind}
	if h.service == Available {
		e.Peer, e.Term = h.leader.Server, h.leader.Term
	}
	if n != nil {
		e.Server, e.Last = n.ID, n.Log.Last().Index
	}
	// A partition sets many links at once.
	if last := h.cluster[Incident].latest(); kind != NetworkChange || last.Incident != kind ||
		last.At != at {
		h.add(k, at, e)
	}
}

// After processes the event with ordinal k again. s is the state that the event has led to.
func (h *History) After(k uint64, ev *trace.Event, s *trace.State) {
	h.appeared(k, ev, s)
	switch body := ev.Body.(type) {
	case trace.Sent, trace.Delivered, trace.Dropped, trace.Duplicated, trace.Rescheduled,
		trace.Flow, trace.Invoked, trace.Requested, trace.Answered, trace.Returned, trace.Saved,
		trace.Applied, trace.Accepted, trace.Refused, trace.Caption, trace.Printed:
		return // these cannot change the availability
	case trace.Decided:
		switch body.Note.Kind {
		case raft.NoteCommitAdvanced:
			if h.gaps.watched && body.Note.Why == raft.WhyQuorumSaved {
				h.postponeOutage(ev.At)
			}
			return
		case raft.NoteDeadlineSet, raft.NoteProgress, raft.NoteLeaseHeld, raft.NoteAppended,
			raft.NoteCreated, raft.NoteReadBegun, raft.NoteReadConfirmed:
			return
		case raft.NoteTermAdvanced:
			if facts.Leads(facts.Node(s, ev.ID.Node)) {
				return // it does not lead the new term: its next event makes it a follower
			}
		}
	case trace.Crashed:
		h.findLoss(k, ev.At, facts.Node(s, body.Node), false)
	case trace.Started:
		h.findLoss(k, ev.At, facts.Node(s, ev.ID.Node), true)
		h.recordCommitLoss(k, ev.At, facts.Node(s, ev.ID.Node))
		// An empty one ends an earlier step-down, which does not explain a restarted follower.
		h.add(k, ev.At, Occurrence{Kind: StepDown, Server: ev.ID.Node})
	}
	if ev.Body.Kind() == trace.KindNewHistory || termWasLost(s, h.leader.Term) {
		h.leader = Leadership{} // terms and indexes start again
		h.add(k, ev.At, Occurrence{Kind: Election})
	}
	h.observeService(k, ev, s)
}

// termWasLost reports whether every server is known to be in a lower term than that of an earlier
// leader. This happens only if all servers have lost their data, for example with the memory store.
func termWasLost(s *trace.State, term raft.Term) bool {
	for i := range s.Nodes {
		if n := &s.Nodes[i]; !n.Known || n.Term >= term {
			return false
		}
	}
	return len(s.Nodes) > 0
}

// observeService records the start and the end of outages, and new leaders.
func (h *History) observeService(k uint64, ev *trace.Event, s *trace.State) {
	a := h.assessor.assessService(&Input{State: s})
	if l := a.Leader; l != nil && l.Term > h.leader.Term && !stepsDown(ev, l) {
		h.elected(k, ev, l)
	} else if l == nil && h.leaderlessAt == 0 && a.Find((*Server).Runs) != nil && hasEntries(s) {
		h.leaderlessAt = max(ev.At, 1)
	}
	var open *Period
	if n := len(h.outages); n > 0 && h.outages[n-1].To < 0 {
		open = &h.outages[n-1]
	}
	switch out := a.Service.Out(); {
	case out && open == nil:
		h.outages = appendBounded(h.outages, Period{From: ev.At, To: -1, start: k,
			end: never, Initial: h.leader.Server == 0 || ev.At <= h.since+StartupTime,
			Founding: h.leader.Server == 0 && !hasEntries(s),
			ByFault:  h.cluster[Incident].latest().At == ev.At && h.service == Available})
	case !out && open != nil:
		open.To, open.end = ev.At, k
	}
	h.gaps.observe(ev.At, a)
	h.service = a.Service
	if h.service == Available {
		h.servedK = k
	}
}

// stepsDown reports whether a server seems to lead a new term only because it has not finished the
// step in which it learned of that term.
func stepsDown(ev *trace.Event, l *Server) bool {
	d, ok := ev.Body.(trace.Decided)
	return ok && ev.ID.Node == l.ID && d.Note.Kind != raft.NoteBecameLeader
}

func hasEntries(s *trace.State) bool {
	return slices.ContainsFunc(s.Nodes,
		func(n trace.NodeState) bool { return n.Log.Last().Index > 0 })
}

// elected records the leader of a new term.
func (h *History) elected(k uint64, ev *trace.Event, l *Server) {
	e := Occurrence{Kind: Election, Server: l.ID, Term: l.Term}
	var outage Period
	if n := len(h.outages); n > 0 {
		outage = h.outages[n-1]
	}
	if start := h.server(l.ID).campaignStart(l.Term); start > 0 && ev.How == trace.Exact {
		// The hub clamps the timestamps of late events, so start and win can be equal.
		e.Took = max(ev.At-start, 1)
		if outage.To < 0 && outage.ByFault {
			e.Failover = ev.At - outage.From
		}
	}
	awaited := h.leader.Server != 0 || (h.leaderlessAt > 0 && ev.At > h.leaderlessAt+StartupTime)
	if awaited && outage.end <= h.servedK {
		h.unseen = appendBounded(h.unseen, k)
	}
	h.leader = Leadership{l.ID, l.Term}
	h.add(k, ev.At, e)
}

// LastElection returns the last election up to a time whose campaign was observed, and the ordinal
// of the event that decided it. Its Server is 0 if there is none. A term of 0 matches any term.
func (h *History) LastElection(until raft.Time, term raft.Term) (Occurrence, uint64) {
	for _, e := range slices.Backward(h.cluster[Election]) {
		if e.At <= until && e.Took > 0 && (term == 0 || e.Term == term) {
			return e, e.ordinal
		}
	}
	return Occurrence{}, 0
}

// Outages returns the outages of the whole run, oldest first. The caller must not modify them.
func (h *History) Outages() []Period { return h.outages }

func (h *History) outagesBefore(k uint64) int {
	return sort.Search(len(h.outages), func(i int) bool { return h.outages[i].start >= k })
}

// Branch returns an independent History of the first k events, which led to the state s.
func (h *History) Branch(k uint64, s *trace.State) History {
	b := History{since: h.since, leaderlessAt: h.leaderlessAt, begun: h.begun,
		servedK: min(h.servedK, k), nodes: len(s.Nodes),
		outages: slices.Clone(h.outages[:h.outagesBefore(k)])}
	if n := len(b.outages); n > 0 && b.outages[n-1].end >= k {
		p := &b.outages[n-1]
		p.To, p.end, b.servedK = -1, never, min(b.servedK, p.start)
	}
	for kind, t := range h.cluster {
		b.cluster[kind] = slices.Clone(t[:t.count(k)])
	}
	for i := range h.servers {
		own := b.server(h.servers[i].id)
		for kind, t := range h.servers[i].occurrences {
			own.occurrences[kind] = slices.Clone(t[:t.count(k)])
		}
	}
	b.unseen = slices.DeleteFunc(slices.Clone(h.unseen), func(o uint64) bool { return o >= k })
	last := b.cluster[Election].latest()
	b.leader, b.service = Leadership{last.Server, last.Term}, Of(s).Service
	return b
}
