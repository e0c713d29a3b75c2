package inspect

import (
	"fmt"
	"slices"

	"github.com/raftarium/raftarium/internal/explain/eventtext"
	"github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/internal/text/verbatim"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// maxOutcomes is how many recorded decisions about one message are listed.
const maxOutcomes = 4

// maxReplyDelay is how long after a request the report still expects a reply.
const maxReplyDelay = 250 * raft.Millisecond

// purposes explains the messages that have no recorded cause, such as those sent on a timer.
var purposes = map[trace.Class]string{
	trace.ClassHeartbeat: "The leader sends these regularly. Without them, a server starts an " +
		"election",
	trace.ClassAppend: "A leader sends each server the entries that it lacks",
	trace.ClassAppendReply: "The leader counts the answers. An entry of its term is committed " +
		"once a majority has saved it",
	trace.ClassVote: "A candidate becomes the leader once a majority has voted for it",
}

func messageReport(in *Input, d *delivery) Report {
	d.search(in.Line)
	m := &d.message
	name, fields := describe(m)
	if !in.ownCore() {
		fields = withoutDefaults(m, fields)
	}

	r := Report{Kind: "message", Title: verbatim.Mark(name), At: d.sent.At,
		Subtitle: fmt.Sprintf("from %v to %v", m.From, m.To),
		Groups:   []Group{{Fields: fields}}, Code: codeOf(m, nil),
		Message: Selection{Event: d.sent.ID, Copy: d.copy}}
	if extension := extensionOf(m); extension != "" {
		r.Notices = append(r.Notices, extension)
	}

	d.addCause(in, &r)
	if status := d.status(in, &r); status != "" {
		r.Notices = append(r.Notices, status)
		return r
	}

	if d.checked == nil {
		d.checked = handle(in, d)
	}
	h := d.checked
	r.Checks, r.Outcome = h.checks, h.outcome
	r.Notices = append(r.Notices, h.notices...)
	if len(r.Checks) > 0 {
		r.Heading = fmt.Sprintf("What %v checked (Figure %d of the paper)", m.To, h.figure)
	}

	if h.decision != nil {
		r.Code = codeOf(m, noteOf(h.decision))
		if len(r.Outcome) == 0 {
			r.Outcome = []Line{unlinked(in.line(h.decision.ordinal))}
		}
	}

	if h.stillShown(in.State) {
		r.Compared = h.compared
	} else if h.compared.Text != "" && in.State.At > d.handledTime() {
		r.linkArrival(d.handledTime()) // the logs have changed since
	}

	if d.reply.found() {
		r.Links = append(r.Links, Link{"reply", Selection{Event: d.reply.ID}.Key(), d.reply.At})
	} else if h.awaitsReply(in) {
		r.Links = append(r.Links, Link{Rel: "reply"})
	}
	return r
}

// awaitsReply reports whether the reply to a request may still be waiting for the receiver's disk,
// in a part of the simulation that has not been computed yet.
func (h *handling) awaitsReply(in *Input) bool {
	return in.Line.Header().Kind == trace.Simulation && h.resultsKnown && !h.complete() &&
		isRequest(h.message.Body) && h.message.Body.Kind() != raft.KindTimeoutNow &&
		!h.noted(raft.NoteMessageIgnored) && in.Line.Edge().At < h.end.At+maxReplyDelay
}

func extensionOf(m *raft.Message) string {
	switch trace.ClassOf(m) {
	case trace.ClassPreVote, trace.ClassPreVoteReply:
		return "Pre-vote is an extension: it changes neither the term nor the vote."
	case trace.ClassTransfer, trace.ClassRead, trace.ClassReadReply:
		return "This message is an extension from Ongaro’s thesis."
	}
	return ""
}

// addCause adds why the message was sent, and a link to the message or event that caused it.
func (d *delivery) addCause(in *Input, r *Report) {
	if d.causes == nil {
		d.causes = []Line{{Text: purposes[trace.ClassOf(&d.message)]}}
		copy(d.causes, in.causes(d.sent.ordinal, 1))
		if arrival, ok := find(in.Line, d.sent.Cause).Body.(trace.Delivered); ok {
			d.causes[0].Key = Selection{Event: arrival.Msg, Copy: arrival.Copy}.Key()
		}
	}
	cause := d.causes[0]
	if cause.Key != "" {
		r.Links = append(r.Links, Link{Rel: "cause", Key: cause.Key})
	}
	if cause.Text != "" {
		r.Causes = []Line{{Name: cause.Name, Text: cause.Text}}
	}
}

// status says why the message has no outcome at the playback position. It returns "" if the
// receiver has handled the message.
func (d *delivery) status(in *Input, r *Report) string {
	past := func(l *located) bool { return l.found() && l.ordinal < in.Ordinal }
	if _, dropped := d.end.Body.(trace.Dropped); dropped && past(&d.end) {
		r.Outcome = []Line{unlinked(in.line(d.end.ordinal))}
		return "It was lost, so it has no outcome."
	}
	if past(&d.end) {
		if len(d.notes) > 0 && !past(&d.notes[0]) && d.notes[0].At > d.end.At {
			r.linkArrival(d.handledTime())
			return "It has arrived, but has not been handled yet."
		}
		return ""
	}

	i := slices.IndexFunc(in.State.Flights, func(f trace.Flight) bool {
		return f.Msg == d.sent.ID && f.Copy == d.copy && f.Fate == trace.Flying
	})
	switch {
	case d.end.found():
		r.linkArrival(d.handledTime())
	case i >= 0 && in.State.Flights[i].Due > in.State.At:
		r.linkArrival(in.State.Flights[i].Due)
	}

	switch {
	case !past(&d.sent):
		return "It has not been sent yet."
	case d.end.found() || (i >= 0 && in.Line.Header().Kind == trace.Simulation):
		return "It has not arrived, so it has no outcome yet."
	}
	return "No arrival has been reported, so its outcome is unknown."
}

func (r *Report) linkArrival(at raft.Time) {
	r.Links = append(r.Links, Link{"arrival", r.Message.Key(), at})
}

func unlinked(l Line) Line { return Line{Name: l.Name, Text: l.Text} }

// handle derives the receiver's checks for a message that has arrived.
func handle(in *Input, d *delivery) *handling {
	h := &handling{delivery: d, figure: 2, ownCore: in.ownCore(),
		bug: in.Assessment.Guarantees.Rule}
	at := d.handledAt(in.Line)
	h.state = in.stateBefore(at)
	h.receiver = facts.Node(h.state, d.message.To)
	h.valuesKnown = h.receiver != nil && h.receiver.Known && in.observed() &&
		at >= in.Line.First() && reportedAll(in.Line, d.message.To, at)
	if h.receiver == nil {
		h.receiver = &trace.NodeState{ID: d.message.To}
	}

	// A request always leads to a note or a reply, unless the receiver stops first.
	silent := isRequest(d.message.Body) && len(d.notes) == 0 && !d.reply.found()
	h.resultsKnown = in.ownCore() && !d.gap && !silent

	switch b := d.message.Body.(type) {
	case *raft.RequestVote:
		h.requestVote(b)
	case *raft.RequestVoteReply:
		h.requestVoteReply(b)
	case *raft.AppendEntries:
		h.appendEntries(b)
	case *raft.AppendEntriesReply:
		h.appendEntriesReply(b)
	case *raft.InstallSnapshot:
		h.installSnapshot(b)
	case *raft.InstallSnapshotReply:
		h.installSnapshotReply(b)
	}
	h.finish()

	for _, kind := range verdictKinds {
		if h.decision == nil {
			h.decision = h.event(kind)
		}
	}

	if len(h.checks) == 0 || !h.resultsKnown {
		h.listOutcome(in)
	}
	if !h.valuesKnown && len(h.checks) > 0 {
		h.notices = append(h.notices, "The receiver’s state at that moment is unknown.")
	}
	return h
}

// listOutcome lists what the source has recorded about the delivery.
func (h *handling) listOutcome(in *Input) {
	for i := range h.notes {
		n := &h.notes[i]
		if noteOf(n).Kind != raft.NoteDeadlineSet && len(h.outcome) < maxOutcomes {
			h.outcome = append(h.outcome, unlinked(in.line(n.ordinal)))
		}
	}
	if h.reply.found() {
		text, _ := eventtext.Sentence(&h.reply.Event, nil, eventtext.Voice{})
		h.outcome = append(h.outcome, Line{Name: h.message.To.String(), Text: text})
	}
	switch {
	case !in.ownCore():
		h.notices = append(h.notices, "This engine does not report its checks.")
	case h.gap:
		h.notices = append(h.notices, "The server did not report all events of this delivery.")
	case len(h.outcome) == 0:
		h.notices = append(h.notices, "No decision about it has been recorded.")
	}
}
