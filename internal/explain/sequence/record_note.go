package sequence

// This file records the notes on lifelines, and decides which of them are folded.

import (
	"fmt"
	"slices"

	"github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/internal/text/downcause"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// origin says what has led to a note, which decides where it may be placed.
type origin uint8

const (
	// reaction is a note that follows from its lifeline's previous step, and may share its row.
	reaction origin = iota
	// spontaneous is a note that a timer or a poll has caused. Beside an arrow, it would look like
	// the effect of that arrow.
	spontaneous
	// fault is a spontaneous note about a server that starts, stops or pauses.
	fault
)

// note is the content of a step that is no message. The zero note shows nothing.
type note struct {
	text    string
	summary string // replaces text in a summary, unless it is empty
	// prelude and reason are optional lines above and below the text, such as "times out" and
	// "3 of 5 votes".
	prelude, reason string
	// context is extra text with which a summary explains log repair, such as "log ends at 5".
	// The diagrams that Excerpt builds omit this text, because their captions explain the repair.
	context      string
	authors      string // a last line, if entries are the writes of background clients
	tone         Tone
	emphasis     Emphasis
	entries, log []Entry // see Phrase

	decision raft.NoteKind // 0 if the event is not a decision
	peer     raft.NodeID   // the other server that the decision concerns, or 0
	round    uint64        // of the heartbeats that a read waits for
	hasCause bool          // the decision names a cause, which need not be a message
	inferred bool
	origin   origin
	quorum   []*message // the replies that the decision has counted
	// routine is true if the note is drawn only together with the message that caused it.
	routine bool
	minor   bool // a summary leaves it out
	// impliesTerm is true if a summary needs no separate line for the term that the server has just
	// entered, because this note or the label of its cause has it.
	impliesTerm bool
	isProgress  bool // it reports a follower's matchIndex or nextIndex
	isFsync     bool
	took        raft.Time  // from the oldest drawn change that an fsync covers until its end
	from        raft.Index // the first entry that a commit covers
	upTo        raft.Index // the last entry that an fsync or a commit covers
	// persistent is true if the note reports a change to the server's term, vote, log or snapshot.
	// The fsync that follows such a note is drawn too.
	persistent bool
}

// isLeadersDecision reports whether the note is a won election or a leader's commit. An fsync that
// ends after such a note cannot have counted for it, and must not be drawn above it.
func (n *note) isLeadersDecision() bool {
	return n.decision == raft.NoteBecameLeader ||
		(n.decision == raft.NoteCommitAdvanced && !n.minor)
}

// addNote records a note on a lifeline, and draws the message that caused it.
func (r *Recorder) addNote(ev *trace.Event, lifeline raft.NodeID, n note) *details {
	cause := r.arrivals[ev.Cause]
	if cause != nil && cause.to != lifeline {
		cause = nil
	}
	n.hasCause = n.decision != 0 && !ev.Cause.None()
	d := &details{note: n, lifeline: lifeline, drawnFrom: never}
	if !n.routine {
		d.drawnFrom = r.events.To
		r.draw(cause)
		for _, reply := range n.quorum {
			r.draw(reply)
		}
	}
	r.add(stepNote, ev, cause, d)
	return d
}

func (r *Recorder) decided(ev *trace.Event, n *raft.Note) {
	id := ev.ID.Node
	before := facts.Node(r.state, id)
	if before == nil || !isServer(id) {
		return
	}

	s, cause := r.server(id), r.arrivals[ev.Cause]
	switch {
	case n.Kind == raft.NoteCreated:
		r.trackEntries(id, n)
	case n.Kind == raft.NoteBecameFollower && n.Peer != 0 &&
		r.link(n.Peer, id).previous[trace.ClassAppend].term != n.Term:
		r.draw(cause) // a new leader that has no entries to send announces itself with a heartbeat
	}

	d := decision{Recorder: r, Note: n, before: before, cause: cause, how: ev.How,
		isCurrent: ev.How == trace.Exact && before.Known && !s.sampled}
	content := d.describe()
	if n.Kind == raft.NoteReadBegun || n.Kind == raft.NoteReadConfirmed {
		isBackground := !r.trackRead(s, n)
		content.routine, content.minor = isBackground, isBackground
	}
	if content.text == "" {
		r.trackEffect(ev)
		return
	}

	content.decision, content.peer, content.inferred = n.Kind, n.Peer, ev.How == trace.Inferred
	changesRole := content.tone == Strong && content.emphasis == 0
	if cause == nil && (changesRole || n.Kind == raft.NoteTermAdvanced) {
		content.origin = spontaneous
	}

	hasDrawnCause := cause != nil && cause.isDrawn()
	if content.persistent && (!content.routine || hasDrawnCause) {
		if !s.unsynced {
			s.unsyncedAt = ev.At
		}
		s.unsynced, s.unsyncedIndex = true, max(s.unsyncedIndex, n.To)
	}

	if n.Kind == raft.NoteVoteRefused && cause != nil {
		cause.hasRefusalNote = true
	}
	r.trackTrigger(r.addNote(ev, id, content))
}

// reportsFsync reports whether a server's Saved events mark the end of an fsync. That holds for our
// own file store and for the simulator's disks, except in the lab, which invents these events.
func (r *Recorder) reportsFsync(n *trace.NodeState) bool {
	hasReliableEvents := !r.isLab() && (r.isOurCore() || r.isSimulated())
	return hasReliableEvents && n.Store != "memory" && r.header.Store != "memory"
}

// completeFsync is the text of an fsync that leaves no change unsaved.
const completeFsync = "fsync"

func (r *Recorder) saved(ev *trace.Event, b *trace.Saved) {
	r.trackEffect(ev)
	n := facts.Node(r.state, ev.ID.Node)
	if n == nil || ev.How != trace.Exact || !r.reportsFsync(n) {
		return
	}

	s, last := r.server(n.ID), n.Log.Last()
	content := note{text: completeFsync, isFsync: true, routine: !s.unsynced, minor: true}
	if s.unsynced {
		content.took = ev.At - s.unsyncedAt
		content.summary = "disk write ends"
	}

	if term, held := n.Log.TermAt(b.Last.Index); held && term == b.Last.Term {
		content.upTo = b.Last.Index
	}
	if s.unsynced && n.Known && !s.sampled {
		content.entries = newlySaved(n, content.upTo)
	}
	if len(content.entries) > 0 {
		content.summary = fmt.Sprintf("saves %s", rangeOf(content.entries))
	}

	// The server may have changed more while the disk was busy.
	switch {
	case !n.Known || s.sampled:
	case b.Term != n.Term || b.Vote != n.Vote,
		b.Last.Index != last.Index && b.Last.Index == n.SavedLast.Index:
		content.text = "fsync of an earlier write"
	case b.Last.Index != last.Index || b.Last.Term != last.Term:
		content.text = fmt.Sprintf("fsync up to entry %d", b.Last.Index)
	}

	if b.Term == n.Term && b.Vote == n.Vote && b.Last.Index >= min(s.unsyncedIndex, last.Index) {
		s.unsynced, s.unsyncedIndex = false, 0
	}
	r.addNote(ev, n.ID, content)
}

// lifecycleChanged records that a server has started, stopped, paused or become unreachable.
func (r *Recorder) lifecycleChanged(ev *trace.Event) {
	id := subjectOf(ev)
	if !isServer(id) {
		return
	}

	n := note{tone: Strong, origin: fault}
	switch b := ev.Body.(type) {
	case trace.Started:
		r.server(id).unsynced, r.server(id).unsyncedIndex = false, 0
		if b.Restart {
			n.summary = "restarts"
			n.text, n.context = r.restoredTexts(&b)
		} else {
			// A summary shows only the servers that start after the first election has begun.
			hasTerm := func(other trace.NodeState) bool { return other.Term > 0 }
			n.text, n.tone, n.minor = "starts", Plain, !slices.ContainsFunc(r.state.Nodes, hasTerm)
		}
	case trace.Crashed:
		n.text = crashText(&b)
	case trace.Stopped:
		n.text = "shuts down"
	case trace.Paused:
		n.text = "paused"
	case trace.Resumed:
		n.text = "resumed"
	case trace.Silent:
		n.text = "not responding"
	case trace.SaveFailed:
		n.text = "disk write failed"
	}

	r.addNote(ev, id, n)
}

// restoredTexts describes the persistent state with which a server restarts, if that is known. It
// returns note.text and note.context.
func (r *Recorder) restoredTexts(b *trace.Started) (text, context string) {
	if r.isLab() || r.isPolled() {
		return "restarts", ""
	}
	log := trace.Log{Base: b.Base, Runs: b.Runs}
	vote := "null"
	if b.Vote != 0 {
		vote = r.name(b.Vote)
	}
	last := log.Last().Index
	text = fmt.Sprintf("restarts with currentTerm %d, votedFor %s, last entry %d",
		b.Term, vote, last)
	return text, fmt.Sprintf("log ends at %d", last)
}

func crashText(b *trace.Crashed) string {
	switch b.Why {
	case downcause.Killed, downcause.Removed, downcause.PowerLost, downcause.DiskError,
		downcause.DamagedLog:
		return b.Why
	case downcause.Wiped, downcause.DataLost:
		return "loses its data"
	}
	return "crashes"
}
