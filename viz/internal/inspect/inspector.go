package inspect

import (
	"github.com/raftarium/raftarium/internal/explain/assessment"
	"github.com/raftarium/raftarium/internal/explain/eventtext"
	"github.com/raftarium/raftarium/internal/explain/status"
	"github.com/raftarium/raftarium/internal/traces/world"
	"github.com/raftarium/raftarium/raft/trace"
)

// ownEngine is the Header.Engine of sources that run package raft.
const ownEngine = "raftarium"

// maxCauses is how many causes of an event are listed.
const maxCauses = 2

// Input is a selection and the run in which it is inspected.
type Input struct {
	Selection Selection
	Line      *world.Timeline
	State     *trace.State  // at the playback position
	Ordinal   uint64        // the number of events before the playback position
	Bodies    *trace.Bodies // the contents of entries; it may be nil
	// Assessment is that of State.
	Assessment *assessment.Assessment
	// Tell returns the subject and the sentence of the event with an ordinal.
	Tell func(k uint64, ev *trace.Event) (name, text string)
}

func (in *Input) ownCore() bool { return in.Line.Header().Engine == ownEngine }

// observed reports whether the source supplies the servers' state, rather than the page inferring
// it from messages or polls.
func (in *Input) observed() bool {
	h := in.Line.Header()
	return h.Engine != trace.LabEngine && h.Caps&trace.Looked == 0
}

// line returns the event with ordinal k in words.
func (in *Input) line(k uint64) Line {
	ev, _ := in.Line.Event(k)
	name, text := in.Tell(k, &ev)
	return Line{Key: Selection{Event: ev.ID}.Key(), Name: name, Text: text}
}

func (in *Input) causes(k uint64, limit int) (lines []Line) {
	for _, cause := range in.Line.Reasons(k, limit, eventtext.HasIcon) {
		lines = append(lines, in.line(cause))
	}
	return lines
}

// stateBefore returns a copy of the state before the event with ordinal k.
func (in *Input) stateBefore(k uint64) *trace.State {
	cursor := in.Line.Cursor()
	cursor.SeekOrdinal(k)
	return cursor.State()
}

// Inspector builds reports. It searches the timeline once per selection, and rebuilds the report
// only after the playback position or the timeline's end has moved. The zero value is ready to use.
type Inspector struct {
	selection       Selection
	line            *world.Timeline
	ordinal, length uint64
	report          *Report

	delivery *delivery // of the selected message
	event    *Report   // about any other event; it does not depend on the playback position
	commit   *commit   // of the selected entry
}

// Report returns the report about in.Selection, or nil if nothing is selected. The caller must not
// modify it.
func (x *Inspector) Report(in *Input) *Report {
	if in.Selection != x.selection || in.Line != x.line {
		*x = Inspector{selection: in.Selection, line: in.Line}
	}
	if in.Selection == (Selection{}) {
		return nil
	}
	if x.report != nil && x.ordinal == in.Ordinal && x.length == in.Line.Len() {
		return x.report
	}

	var r Report
	switch {
	case in.Selection.Server != 0:
		r = serverReport(in)
	case in.Selection.Entry.Index != 0:
		r = x.entryReport(in)
	default:
		r = x.eventReport(in)
	}

	r.Key = in.Selection.Key()
	if off := status.RuleOff.About(in.Assessment, status.Subject{}); off.Kind != nil &&
		len(r.Checks) > 0 {
		r.Notices = append([]string{off.Short()}, r.Notices...)
	}
	if !in.ownCore() {
		r.Code = Code{}
	}

	x.report, x.ordinal, x.length = &r, in.Ordinal, in.Line.Len()
	return x.report
}

func (x *Inspector) eventReport(in *Input) Report {
	if x.delivery == nil && x.event == nil {
		k, ok := in.Line.Find(in.Selection.Event)
		if !ok {
			return Report{Notices: []string{"This event is no longer in the history."}}
		}
		ev, _ := in.Line.Event(k)
		x.delivery = deliveryOf(in.Line, &ev, in.Selection.Copy)
		if x.delivery == nil {
			x.event = plainEvent(in, k, &ev)
		}
	}
	if x.delivery != nil {
		return messageReport(in, x.delivery)
	}
	return *x.event
}

// plainEvent returns the report about an event that is not part of a message's delivery.
func plainEvent(in *Input, k uint64, ev *trace.Event) *Report {
	r := &Report{Kind: "event", Title: "Event", At: ev.At, Outcome: []Line{in.line(k)},
		Causes: in.causes(k, maxCauses)}
	r.Outcome[0].Key = ""
	decided, ok := ev.Body.(trace.Decided)
	if !ok {
		return r
	}
	r.Code = codeOf(nil, &decided.Note)
	if arrival, ok := find(in.Line, ev.Cause).Body.(trace.Delivered); ok {
		if sent, ok := find(in.Line, arrival.Msg).Body.(trace.Sent); ok {
			r.Code = codeOf(&sent.Message, &decided.Note)
		}
	}
	if isLeaderCommit(ev) {
		r.Heading, r.Checks = commitHeading, findCommit(in, k, ev).checks
	}
	return r
}
