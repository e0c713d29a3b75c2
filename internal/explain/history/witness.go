package history

import (
	"cmp"
	"slices"

	"github.com/raftarium/raftarium/internal/explain/condition"
	"github.com/raftarium/raftarium/internal/explain/observation"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// seriesGap is the longest time between two occurrences that are merged into one event or episode.
const seriesGap = 60 * raft.Second

// Witness adds a server's own measurements to its Ring. It must see all of the server's events,
// which a hub does not. It is not safe for concurrent use.
type Witness struct {
	Ring *Ring
	// polls is set if the findings are the inferences of an observer; see ReportInferred.
	polls bool

	term        raft.Term // the server's current term
	workingTerm raft.Term // the last term in which it has seen an entry of that term commit
	// commitAt is when it last saw a commit, and contactAt when it last knew that the leader of
	// workingTerm was working.
	commitAt, contactAt raft.Time
	idleLeader          bool // it leads workingTerm, and has no uncommitted entries

	blockage   tracked    // the latest one that was recorded
	conditions []*tracked // the latest one of each kind and peer
}

// Observe measures failovers. Call it with each of the server's events, after Ring.Observe. self is
// the server's state after the event.
//
// A leader counts as working while it commits, or has nothing to commit. Heartbeats alone are not
// enough, because a leader that receives no responses keeps sending them until it steps down.
func (w *Witness) Observe(ev *trace.Event, note *raft.Note, self *trace.NodeState) {
	w.term = self.Term
	idle := self.Term == w.workingTerm && self.Commit == self.Log.Last().Index
	switch {
	case note.Kind == raft.NoteCommitAdvanced && note.LogTerm == self.Term:
		if self.Term != w.workingTerm {
			w.recordFailover(ev.At, self)
		}
		w.workingTerm, w.commitAt, w.contactAt = self.Term, ev.At, ev.At
		idle = self.Commit == self.Log.Last().Index
	case w.idleLeader,
		idle && note.Kind == raft.NoteDeadlineSet && note.Why == raft.WhyHeardLeader,
		idle && note.Kind == raft.NoteUnquiesced: // a quiescent group has no heartbeats
		w.contactAt = ev.At
	}
	w.idleLeader = idle && self.Role == raft.Leader
}

// recordFailover adds the measurements to the event in which the server learned of its leader.
func (w *Witness) recordFailover(now raft.Time, self *trace.NodeState) {
	defer w.Ring.lock()()
	last := w.Ring.lastElection(self.ID)
	if last == nil || last.Term != self.Term || last.ID[1] != uint64(self.Boot) {
		return
	}
	e := *last
	e.Revision, e.Until = e.Revision+1, now
	if w.workingTerm != 0 {
		e.SinceContact, e.SinceCommit = now-w.contactAt, now-w.commitAt
	}
	e.Voters = observation.Voters(self.Configuration(), self.ID)
	w.Ring.add(&e)
}

// tracked is the event for a finding. It also covers earlier occurrences in the same term, so
// that a condition that flaps does not fill the ring.
type tracked struct {
	Event
	term      raft.Term // in which the first occurrence began
	writtenAt raft.Time
	// These describe the earlier occurrences.
	earlierTimes int64
	earlierTook  raft.Time
}

// Report records the findings of a report, and closes the conditions that it no longer has. id is
// that of the server's newest event.
func (w *Witness) Report(now raft.Time, id trace.EventID, findings []observation.Finding,
	settling bool) {
	for i := range findings {
		f := &findings[i]
		k := slices.IndexFunc(w.conditions, func(c *tracked) bool { return c.matches(f) })
		if k < 0 {
			k, w.conditions = len(w.conditions), append(w.conditions, &tracked{})
		}
		c := w.conditions[k]
		c.Kind, c.Peer = KindOf(f.Kind), f.Peer

		switch {
		case c.Open:
		case settling && f.Peer != 0:
			continue // the peer may not be at fault
		case c.isRepeatedBy(f, now) && c.term == w.term:
			c.earlierTimes, c.earlierTook, c.writtenAt = max(c.Times, 1), c.Took, 0
		default:
			*c = tracked{term: w.term, ID: IDOf(id), Node: id.Node, Kind: c.Kind,
				Peer: c.Peer, Polled: w.polls}
		}

		// An observer does not save its events, so it can afford to keep their figures current.
		took := c.Took
		c.update(now, f)
		if c.isDue(now) || (w.polls && c.Took != took) {
			w.write(c, now)
		}
	}

	for _, c := range w.conditions {
		if c.Open && !slices.ContainsFunc(findings, func(f observation.Finding) bool {
			return c.matches(&f)
		}) {
			c.Open = false
			w.write(c, now)
		}
	}
}

// ReportInferred records findings like Report, and marks their events as polled. It is for an
// observer that polls the server, and therefore never calls Observe. term is the server's current
// term.
func (w *Witness) ReportInferred(now raft.Time, id trace.EventID, term raft.Term,
	findings []observation.Finding) {
	w.polls, w.term = true, term
	w.Report(now, id, findings, false)
}

// isDue reports whether an open event should be written again. Each revision is saved and streamed,
// so the interval grows with the duration.
func (c *tracked) isDue(now raft.Time) bool {
	return now-c.writtenAt >= max(raft.Second, (now-c.At)/2)
}

// isRepeatedBy reports whether a finding is another occurrence of an event that has ended. A peer's
// shutdown is never merged with anything, because it is not a failure.
func (c *tracked) isRepeatedBy(f *observation.Finding, now raft.Time) bool {
	isShutdown := c.Why == observation.HasShutDown || f.Why == observation.HasShutDown
	// The event has room for only one reason, and requests can fail for unrelated ones.
	isOtherSymptom := c.isSymptom() && c.Why != f.Why
	return c.At != 0 && !isShutdown && !isOtherSymptom && now-f.Age-c.Until <= seriesGap
}

func (c *tracked) matches(f *observation.Finding) bool {
	return c.Kind == KindOf(f.Kind) && c.Peer == f.Peer
}

func (c *tracked) update(now raft.Time, f *observation.Finding) {
	// Keep the first start time. A stall's start can move, because findings drop minor stalls.
	if c.At == 0 || (c.is(condition.DidNotRun) && c.earlierTimes == 0) {
		c.At = now - f.Age
	}
	c.Open = true
	c.Until = now - f.Age + f.Length
	c.Took = max(c.earlierTook, f.Took)
	if c.is(condition.DidNotRun) {
		c.Took = c.earlierTook + f.Took
	}
	// A process that is killed first closes its connections, and then refuses them.
	if c.Why == "" || c.Why == observation.Closed {
		const maxWhy = 200
		c.Why = cmp.Or(f.Kind.Info().Row.Variant, f.Why[:min(len(f.Why), maxWhy)])
	}
	c.Times = c.earlierTimes + max(f.Count, 1)
	if c.Times == 1 {
		c.Times = 0
	}
}

func (w *Witness) write(c *tracked, now raft.Time) {
	row := c.row()
	c.Icon = row.Icon
	c.Text = c.fill(row.Event, c.Why)
	w.store(c, now)
}

// store adds a new revision of an event to the ring.
func (w *Witness) store(c *tracked, now raft.Time) {
	c.Revision++
	c.writtenAt = now
	defer w.Ring.lock()()
	w.Ring.add(&c.Event)
}
