// Package goal decides from a run's events whether a visitor has reached a goal of the course, and
// describes what came of the visitor's last moves. The page and the course's build use the same
// code. It is linked into the web UI's WebAssembly binary, so it must not import fmt.
//
// Goals are turn-based: simulated time passes only after a move, so no goal depends on how fast a
// visitor can click. For the same reason, the chapter on the one-vote rule also disables the log
// comparison (votes-unconditionally). Otherwise a second leader could win only in the 20 ms before
// the first leader's no-op arrives.
//
// Goals have their own condition language because the scenario language needs the simulator, while
// a goal is judged from events alone.
package goal

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/internal/explain/assessment"
	"github.com/raftarium/raftarium/internal/explain/receipts"
	"github.com/raftarium/raftarium/internal/traces/world"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/raft/trace"
)

// Judge follows one run from its first event, and checks a condition after each event.
type Judge struct {
	condition condition
	from      raft.Time // the condition is checked from this time on
	bodies    trace.Bodies
	next      uint64 // ordinal of the first event that has not been observed
	state     trace.State

	reached   bool
	broken    []string // names of the violated properties
	notes     []noted  // the kinds of decision made since j.from, each once per server
	commits   []commit // commits[i] is the first commit of index i+1
	winners   []winner // every election that was won
	erased    bool     // a server has overwritten a committed write
	undone    bool     // see observeRetry
	damage    finding  // the last safety violation that has a description
	conflict  conflict // the latest one; its index is 0 if there is none
	erasures  []erasure
	elections []election // the elections that started at or after j.from
	receipts  receipts.Log
	assessor  assessment.Assessor
}

type noted struct {
	kind raft.NoteKind
	node raft.NodeID
}

// winner is a server that has won a term, with the votes that it counted.
type winner struct {
	candidate raft.NodeID
	term      raft.Term
	ballots   []trace.Ballot
}

// commit records which server first committed an index, and the term of its entry there.
type commit struct {
	node raft.NodeID
	term raft.Term
}

// New parses a goal's condition (see parseCondition for the syntax), and returns its judge. The
// goal is reached once the condition holds after an event. Events before the given start time
// update the state, but cannot reach the goal.
func New(text string, from raft.Time) (*Judge, error) {
	c, err := parseCondition(text)
	if err != nil {
		return nil, err
	}
	return &Judge{condition: c, from: from}, nil
}

// Observe processes the run's next event.
func (j *Judge) Observe(ev *trace.Event) {
	j.observe(ev)
	world.Apply(&j.state, &j.bodies, ev)
	j.receipts.Observe(j.next, ev, &j.state)
	j.next++
	j.reached = j.reached || (ev.At >= j.from && j.condition.holds(j))
}

// Advance processes the remaining events of a timeline whose ordinal is less than end.
func (j *Judge) Advance(line *world.Timeline, end uint64) {
	for k := j.next; k < end; k++ {
		if ev, ok := line.Event(k); ok {
			j.Observe(&ev)
		}
	}
}

// SetTime records that no further event has occurred up to the given time.
func (j *Judge) SetTime(now raft.Time) { j.state.At = now }

// Clone returns an independent judge for a branch of the run.
func (j *Judge) Clone() *Judge {
	c := *j
	c.state, c.bodies = *j.state.Clone(), j.bodies.Without(nil)
	c.receipts, c.assessor = j.receipts.Branch(j.next), assessment.Assessor{}
	c.broken, c.notes = slices.Clone(j.broken), slices.Clone(j.notes)
	c.commits, c.winners = slices.Clone(j.commits), slices.Clone(j.winners)
	c.elections, c.erasures = slices.Clone(j.elections), slices.Clone(j.erasures)
	for i := range c.elections {
		c.elections[i].refusals = slices.Clone(c.elections[i].refusals)
	}
	return &c
}

// State returns the cluster's state after the last observed event. The caller must not change it.
func (j *Judge) State() *trace.State { return &j.state }

// Assess returns the assessment of the current position. It is valid until the next call.
func (j *Judge) Assess() *assessment.Assessment {
	return j.assessor.AssessSimulation(assessment.Input{State: &j.state, Receipts: j.requests()})
}

// Reached reports whether the condition has held at any time since the goal's start.
func (j *Judge) Reached() bool { return j.reached }

// Mentions reports whether the goal's condition includes the given predicate, such as "deposed".
func (j *Judge) Mentions(test string) bool { return j.condition.mentions(test) }

// Holds reports whether the condition holds after the last observed event.
func (j *Judge) Holds() bool { return j.condition.holds(j) }

// observe records an event. It is called before the event is applied to the state.
func (j *Judge) observe(ev *trace.Event) {
	switch body := ev.Body.(type) {
	case trace.Violation:
		j.broken = append(j.broken, body.Check)
		if body.Check == "broken" && len(body.Nodes) == 1 {
			if n := j.state.Node(body.Nodes[0]); n != nil && !n.Alive {
				j.damage = finding{text: []string{fmt.Sprintf("%v cannot start.", n.ID)},
					light: []string{n.ID.String()}}
			}
		}
	case trace.Decided:
		if n := j.state.Node(ev.ID.Node); n != nil {
			j.observeSafety(n, &body.Note)
			if ev.At >= j.from {
				j.observeElection(ev.At, n, &body.Note)
				j.notes = appendOnce(j.notes, noted{body.Note.Kind, n.ID})
			}
		}
	}
}

// observeSafety describes violations in the words of the course. The checker's own descriptions
// use terms that the course does not teach.
func (j *Judge) observeSafety(n *trace.NodeState, note *raft.Note) {
	switch note.Kind {
	case raft.NoteBecameLeader:
		for _, w := range j.winners {
			if w.term == note.Term && w.candidate != n.ID {
				j.damage = finding{
					text: []string{fmt.Sprintf("%v and %v both won term %d.", w.candidate, n.ID,
						w.term)},
					light: doubleVote(w, n)}
			}
		}
		j.winners = append(j.winners, winner{n.ID, note.Term, slices.Clone(n.Tally)})
	case raft.NoteCommitAdvanced:
		for index := n.Commit + 1; index <= note.Index; index++ {
			j.observeCommit(n, index)
		}
	case raft.NoteTruncated:
		for index := note.From; index <= min(note.To, raft.Index(len(j.commits))); index++ {
			term, _ := n.Log.TermAt(index)
			if j.commits[index-1].term != term {
				continue
			}
			j.erasures = append(j.erasures, erasure{n.ID, index})
			if write := j.writeAt(index, term); write != "" {
				j.erased = true
				j.damage = finding{
					text: []string{fmt.Sprintf("Leader %v overwrote %s, which was committed.",
						cmp.Or(note.Peer, n.Leader), write)},
					light: []string{fmt.Sprintf("e%d", index),
						"you:" + strings.ReplaceAll(write, " ", "")}}
			}
		}
	}
}

// doubleVote returns the spotlight for two winners of a term, with the votes of a server that voted
// for both.
func doubleVote(first winner, second *trace.NodeState) []string {
	light := []string{first.candidate.String(), second.ID.String()}
	for _, b := range second.Tally {
		if b.Granted && b.Peer != first.candidate && b.Peer != second.ID &&
			slices.Contains(first.ballots, b) {
			return append(light, b.Peer.String(),
				fmt.Sprintf("say:%v>%v:voteReply", b.Peer, first.candidate),
				fmt.Sprintf("say:%v>%v:voteReply", b.Peer, second.ID))
		}
	}
	return light
}

func (j *Judge) observeCommit(n *trace.NodeState, index raft.Index) {
	term, ok := n.Log.TermAt(index)
	if !ok || index > raft.Index(len(j.commits))+1 {
		return // the entry is in a snapshot
	}
	if index > raft.Index(len(j.commits)) {
		j.commits = append(j.commits, commit{n.ID, term})
		j.observeRetry(index, term)
		return
	}
	// Name the leader that decided, and not the followers that repeat its decision.
	decided := n.Role == raft.Leader || j.damage.text == nil
	if first := j.commits[index-1]; first.term != term && decided && !j.erased {
		j.conflict = conflict{index, commit{n.ID, term}}
		j.damage = finding{conflict: true, text: []string{j.conflictText()},
			light: []string{fmt.Sprintf("e%d", index)}}
	}
}

// observeRetry detects that a newly committed write repeats an earlier one and replaces a different
// value, which was written in between. Only a write without a serial number takes effect again.
func (j *Judge) observeRetry(index raft.Index, term raft.Term) {
	entry, _ := j.bodies.Get(index, term)
	c, err := machine.DecodeCommand(entry.Data)
	if err != nil || c.Seq != 0 {
		return
	}
	retried, newer := j.writeAt(index, term), ""
	for i := index - 1; i > 0; i-- {
		switch write := j.writeAt(i, j.commits[i-1].term); {
		case !strings.HasPrefix(write, c.Key+" = "):
		case newer == "" && write == retried:
			return // the value does not change
		case newer == "":
			newer = write
		case write == retried:
			j.undone = true
			j.damage = finding{
				text:  []string{fmt.Sprintf("The retry of %s undid %s.", retried, newer)},
				light: []string{fmt.Sprintf("e%d", i), fmt.Sprintf("e%d", index), "v"}}
			return
		}
	}
}

// writeAt returns the write in an entry, such as "x = 5", or "" if the entry is not a write.
func (j *Judge) writeAt(index raft.Index, term raft.Term) string {
	entry, _ := j.bodies.Get(index, term)
	c, err := machine.DecodeCommand(entry.Data)
	if err != nil || entry.Kind == raft.EntryConfig || c.Key == "" {
		return ""
	}
	return c.Key + " = " + c.Value
}

func appendOnce[T comparable](list []T, item T) []T {
	if slices.Contains(list, item) {
		return list
	}
	return append(list, item)
}
