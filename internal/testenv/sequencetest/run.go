package sequencetest

// This file indexes the events of a run.

import (
	"slices"

	"github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/internal/explain/sequence"
	"github.com/raftarium/raftarium/internal/traces/world"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// none is the ordinal of an event that did not happen, or was not reported.
const none = -1

// Run holds the events of a run, and what follows from them. An event's ordinal is its index.
type Run struct {
	Header trace.Header
	Events []trace.Event

	state    trace.State
	effects  []effect // one for each event
	ordinals map[trace.EventID]int
	statuses map[raft.NodeID][]statusChange
	logs     map[raft.NodeID][]trace.Log // each log that a server has had
	traffic
}

// effect is what an event did to the server that it is about.
type effect struct {
	server        raft.NodeID
	before, after variables
	// foreground is set if it appends or commits an entry that is no background client's.
	foreground bool
	// cutsOrHeals is set if it cuts or heals a link.
	cutsOrHeals bool
	// termAtIndex is the term of the server's entry at the index that a decision names.
	termAtIndex raft.Term
	// cutOff has the servers to which the link of a leader that creates entries is cut.
	cutOff []raft.NodeID
}

// variables is the part of a server's state that a note can mention.
type variables struct {
	known           bool
	term            raft.Term
	role            raft.Role
	vote, leader    raft.NodeID
	log             trace.Log
	saved           raft.Mark // the end of the log on its disk
	commit, applied raft.Index
	last            raft.Index
	match, next     raft.Index // for the peer that the event names
	votes           int        // granted to it as a candidate or pre-candidate
	config          raft.Configuration
}

type statusChange struct {
	ordinal int
	sequence.Status
}

// NewRun returns a Run of the given events, which must start at the run's beginning.
func NewRun(h trace.Header, events ...trace.Event) *Run {
	r := &Run{Header: h, ordinals: map[trace.EventID]int{},
		statuses: map[raft.NodeID][]statusChange{}, logs: map[raft.NodeID][]trace.Log{},
		traffic: newTraffic()}
	for i := range events {
		r.add(&events[i])
	}
	return r
}

// Recorder returns a recorder that has skipped the events before from, and has observed the
// following ones before to.
func (r *Run) Recorder(from, to int) *sequence.Recorder {
	recorder := sequence.NewRecorder(&r.Header, nil, 0)
	for k := range from {
		recorder.Skip(&r.Events[k])
	}
	for k := from; k < to; k++ {
		recorder.Observe(&r.Events[k])
	}
	return recorder
}

func (r *Run) add(ev *trace.Event) {
	k := len(r.Events)
	r.Events, r.ordinals[ev.ID] = append(r.Events, *ev), k

	s := effect{server: subject(ev)}
	var peer raft.NodeID
	if note := noteOf(ev); note != nil {
		peer = note.Peer
	}
	s.before = r.variablesOf(r.state.Node(s.server), peer)
	if b, ok := ev.Body.(trace.LinkSet); ok {
		s.cutsOrHeals = b.Link.Cut != r.state.Link(b.From, b.To).Cut
	}

	world.Apply(&r.state, nil, ev)
	s.after = r.variablesOf(r.state.Node(s.server), peer)

	r.follow(k)
	if note := noteOf(ev); note != nil && isServer(s.server) {
		s.foreground = r.concernsForeground(note, &s)
		s.termAtIndex, _ = r.state.Node(s.server).Log.TermAt(note.Index)
		for i := range r.state.Nodes {
			id := r.state.Nodes[i].ID
			if note.Kind == raft.NoteCreated && r.state.Link(s.server, id).Cut {
				s.cutOff = append(s.cutOff, id)
			}
		}
	}
	r.effects = append(r.effects, s)

	for i := range r.state.Nodes {
		n := &r.state.Nodes[i]
		if status := r.statusOf(n); status != r.statusAfter(n.ID, k) {
			r.statuses[n.ID] = append(r.statuses[n.ID], statusChange{k, status})
		}
	}
}

// concernsForeground reports whether the newest decision appends or commits an entry that is no
// background client's.
func (r *Run) concernsForeground(note *raft.Note, s *effect) bool {
	from, to := note.From, note.To
	if note.Kind == raft.NoteCommitAdvanced {
		from, to = s.before.commit+1, s.after.commit
	} else if note.Kind != raft.NoteCreated && note.Kind != raft.NoteAppended {
		return false
	}
	for index := from; index <= to; index++ {
		term, held := r.state.Node(s.server).Log.TermAt(index)
		if background, created := r.background[entryID{index, term}]; held && created &&
			!background {
			return true
		}
	}
	return false
}

// statusAfter returns the status of a server after the event with ordinal k.
func (r *Run) statusAfter(id raft.NodeID, k int) sequence.Status {
	for _, c := range slices.Backward(r.statuses[id]) {
		if c.ordinal <= k {
			return c.Status
		}
	}
	return sequence.Status{}
}

// cause returns the ordinal of the event from which the one with ordinal k follows.
func (r *Run) cause(k int) int {
	if cause, ok := r.ordinals[r.Events[k].Cause]; ok && !r.Events[k].Cause.None() {
		return cause
	}
	return none
}

func (r *Run) statusOf(n *trace.NodeState) sequence.Status {
	switch {
	case !n.Alive && n.Down != "":
		return sequence.Status{Health: sequence.Down}
	case !n.Known || n.Silent || n.Fact(trace.FactNotVisible) != "":
		return sequence.Status{}
	case !n.Alive:
		return sequence.Status{Health: sequence.Down}
	case n.Paused:
		return sequence.Status{Health: sequence.Paused, Role: n.Role, Term: n.Term}
	}
	status := sequence.Status{Health: sequence.Up, Role: n.Role, Term: n.Term}
	if n.Role == raft.Learner {
		config := facts.ConfigFor(&r.state, nil)
		status.Outsider = !config.Member(n.ID)
	}
	return status
}

// logOf returns a copy of a server's log, and adds it to r.logs if it has changed.
func (r *Run) logOf(n *trace.NodeState) trace.Log {
	logs := r.logs[n.ID]
	if last := len(logs) - 1; last >= 0 && logs[last].Base == n.Log.Base &&
		slices.Equal(logs[last].Runs, n.Log.Runs) {
		return logs[last]
	}
	log := trace.Log{Base: n.Log.Base, Runs: slices.Clone(n.Log.Runs)}
	r.logs[n.ID] = append(logs, log)
	return log
}

func (r *Run) variablesOf(n *trace.NodeState, peer raft.NodeID) variables {
	if n == nil {
		return variables{}
	}
	v := variables{known: n.Known, term: n.Term, role: n.Role, vote: n.Vote, commit: n.Commit,
		applied: n.Applied, last: n.Log.Last().Index, config: n.Configuration(), leader: n.Leader,
		log: r.logOf(n), saved: n.SavedLast}
	for _, p := range n.Progress {
		if p.Peer == peer {
			v.match, v.next = p.Match, p.Next
		}
	}
	for _, b := range n.Tally {
		if b.Granted && v.config.Voter(b.Peer) {
			v.votes++
		}
	}
	return v
}

// subject returns the server that an event is about, or else the event's reporter.
func subject(ev *trace.Event) raft.NodeID {
	switch b := ev.Body.(type) {
	case trace.Crashed:
		return b.Node
	case trace.Paused:
		return b.Node
	case trace.Resumed:
		return b.Node
	case trace.Silent:
		return b.Node
	case trace.DiskSet:
		return b.Node
	case trace.ClockSet:
		return b.Node
	case trace.Measured:
		return b.Node
	}
	return ev.ID.Node
}

// noteOf returns the decision in an event, or nil.
func noteOf(ev *trace.Event) *raft.Note {
	if b, ok := ev.Body.(trace.Decided); ok {
		return &b.Note
	}
	return nil
}

func isServer(id raft.NodeID) bool { return id != 0 && id < raft.FirstOutsider }
