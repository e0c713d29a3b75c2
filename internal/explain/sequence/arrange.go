package sequence

// This file arranges steps in rows.
//
// The steps are visited in the order of their events. A drawn step is added to a cell
// (arrange_cell.go), and any other is counted (arrange_gap.go). Before each wait, fault and banner,
// and at the end, the cells that have been collected get their rows (arrange_row.go).

import (
	"slices"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// Options selects what a diagram shows. The zero value selects everything that was recorded.
type Options struct {
	// Until, if it is not 0, ends the diagram before the event with this ordinal. The result is the
	// same as if the recording had ended there.
	Until uint64
	// MaxEvents, if it is not 0, leaves out the oldest events, so that at most this many are drawn.
	// The start of the diagram moves in steps of a third of that number.
	MaxEvents int
	// Summary leaves out fsyncs, nextIndex, matchIndex and the messages that change nothing else;
	// see summary.go. It also uses plain words instead of the variables of Figure 2.
	Summary bool
	// Unfold lists ranges in which nothing is folded; see Fold.Opens.
	Unfold []Range

	isExcerpt bool
}

// arranger holds the state of one call of Recorder.Diagram.
type arranger struct {
	*Recorder
	Options
	d        *Diagram
	summary  *summary // nil unless Options.Summary is set
	position int      // the index of the current step

	// lastDecision is the position of the newest drawn note for which isLeadersDecision is true.
	lastDecision int

	lastCells map[raft.NodeID]*cell // see newest
	pending   []*cell               // the cells that have no row yet
	lines     map[lineKey]*line     // the lines of those cells
	// sources and targets have the cells that the drawn messages leave, and in which they end.
	sources, targets map[*message]*cell
	noteCells        map[*details]*cell // the cell of each drawn note and banner

	statuses   map[raft.NodeID]Status // after the current step
	changes    []statusChange         // those that have no span yet
	lastBanner int                    // the row of the newest banner, or -1
	lastRowAt  raft.Time              // of the last row's own event, which may precede its At

	bars map[*request]int // indexes into d.Bars
	// barRequests has the request of each bar in d.Bars.
	barRequests []*request
	gap         gap
	links       []*step // changes of links that have no row yet
	// isSampling is true inside a sampled stretch, and hasSampled after the start of the first.
	isSampling, hasSampled bool
}

// Diagram arranges the recorded events. It takes time linear in their number.
func (r *Recorder) Diagram(o Options) *Diagram { return r.arrange(o).d }

func (r *Recorder) arrange(o Options) *arranger {
	if o.Until == 0 || o.Until > r.events.To {
		o.Until = r.events.To
	}
	o.Until = max(o.Until, r.events.From)

	d := &Diagram{Events: Range{r.events.From, o.Until}, Start: r.startedAt, IsSummary: o.Summary}
	a := &arranger{Recorder: r, Options: o, d: d,
		lastCells: map[raft.NodeID]*cell{}, lines: map[lineKey]*line{},
		sources: map[*message]*cell{}, targets: map[*message]*cell{},
		noteCells: map[*details]*cell{}, statuses: map[raft.NodeID]Status{}, lastBanner: -1,
		bars: map[*request]int{}}

	earlier, steps := a.selectSteps()
	a.addLifelines(earlier, steps)
	a.gap.since, a.d.End = a.d.Start, a.d.Start
	if len(steps) > 0 {
		a.d.End = steps[len(steps)-1].at
	}

	for i := range steps {
		a.position = i + 1
		if s := &steps[i]; s.kind == stepSampled {
			a.placeSampled(s, steps[i+1:])
		} else {
			a.place(s)
		}
	}
	if len(steps) > 0 {
		a.finish(&steps[len(steps)-1])
	}

	a.d.Notices = a.notices()
	return a
}

// selectSteps returns the steps of the diagram, and those before its start.
func (a *arranger) selectSteps() (earlier, steps []step) {
	initial := a.initialSteps
	end, _ := slices.BinarySearchFunc(a.steps[initial:], a.Until, func(s step, until uint64) int {
		return int(bit(s.ordinal >= until))*2 - 1
	})
	start, end := initial, initial+end
	if a.Summary {
		a.summary = a.summarize(a.steps[start:end])
	}

	if a.MaxEvents > 0 {
		var drawn []int
		for i := start; i < end; i++ {
			if a.isDrawn(&a.steps[i]) {
				drawn = append(drawn, i)
			}
		}

		stride := a.MaxEvents/3 + 1
		if excess := len(drawn) - a.MaxEvents; excess > 0 {
			start = drawn[min((excess+stride-1)/stride*stride, len(drawn)-1)]
			a.d.Events.From, a.d.Start = a.steps[start].ordinal, a.steps[start].at
			// An event can have several steps. Move back to the first step of this event, so that
			// the diagram does not start in the middle of the event.
			for start > initial && a.steps[start-1].ordinal == a.d.Events.From {
				start--
			}
		}
	}

	return a.steps[:start], a.steps[start:end]
}

func (a *arranger) isUnfolded(ordinal uint64) bool {
	return ordinal < a.Until &&
		slices.ContainsFunc(a.Unfold, func(r Range) bool { return r.Contains(ordinal) })
}

// isDrawn reports whether a step appears in a row, and not only in the count of a fold.
func (a *arranger) isDrawn(s *step) bool {
	switch {
	case s.details == nil:
		return a.hasArrow(s.message)
	case s.kind == stepStatus || s.kind == stepSampled,
		s.kind == stepNote && !isLifeline(s.lifeline):
		return false
	case s.kind == stepNote && a.Summary:
		return a.showsNote(s)
	case s.drawnFrom < a.Until:
		return true
	case s.message != nil:
		return a.hasArrow(s.message)
	}
	return a.isUnfolded(s.ordinal)
}

// hasArrow reports whether a message is drawn.
func (a *arranger) hasArrow(m *message) bool {
	isSelected := a.matters(m) && (!a.Summary || a.summary.messages[m])
	isOpened := a.hasUnfoldedEnd(m)
	if q := m.request; q != nil {
		isOpened = a.hasUnfoldedEnd(q.call) || a.hasUnfoldedEnd(q.response)
	}
	return (isSelected || isOpened) && isLifeline(m.from) && isLifeline(m.to)
}

func (a *arranger) hasUnfoldedEnd(m *message) bool {
	return m != nil && (a.isUnfolded(m.tail) || a.isUnfolded(m.head))
}

// matters reports whether the detailed diagram draws a message while all folds are closed. A
// client's call and its response are drawn or folded together.
func (a *arranger) matters(m *message) bool {
	if q := m.request; q != nil {
		return (q.call != nil && q.call.drawnFrom < a.Until) ||
			(q.response != nil && q.response.drawnFrom < a.Until)
	}
	return m.drawnFrom < a.Until
}

// isLifeline reports whether an ID belongs to a server or a client. In a malformed recording, it
// may belong to neither.
func isLifeline(id raft.NodeID) bool { return isServer(id) || id == You || id == Clients }

func (a *arranger) place(s *step) {
	if s.kind == stepEnd && s.message.head != s.ordinal {
		return // a later event has corrected the message's fate
	}
	if !a.isDrawn(s) {
		a.fold(s)
		a.trackState(s)
		return
	}

	if len(a.links) > 0 && !a.continuesLinkAction(s) {
		a.addLinkBanners()
	}
	if s.kind == stepBanner && a.repeatsBanner(s) {
		return
	}
	if len(a.links) == 0 {
		a.closeGap(s)
	}

	switch s.kind {
	case stepSend:
		a.send(s)
	case stepEnd:
		a.end(s)
	case stepNote:
		a.addNote(s)
		a.trackState(s)
		if s.origin == fault {
			a.flush()
		}
	case stepLink:
		a.links = append(a.links, s)
	case stepBanner:
		a.addBannerRow(BannerRow, s, s.text)
	case stepViolation:
		a.addBannerRow(ViolationRow, s, s.text)
	case stepEpisode:
		a.addBannerRow(EpisodeRow, s, s.text)
		a.gap.since = s.endsAt
	}
}

// finish adds what is left after the last step.
func (a *arranger) finish(last *step) {
	a.addLinkBanners()
	a.flush()
	a.addGapRow(last)
	limitEmphasis(a.d.Rows)
	slices.SortStableFunc(a.d.Arrows, func(x, y Arrow) int {
		return int(int64(x.Ordinal() - y.Ordinal()))
	})
	a.finishBars()
}

// addRow appends a row for the event with the given ordinal and time, and returns its index.
func (a *arranger) addRow(kind RowKind, ordinal uint64, at raft.Time, label Label) int {
	a.lastRowAt = at
	if n := len(a.d.Rows); n > 0 {
		at = max(at, a.d.Rows[n-1].At)
	}
	a.d.Rows = append(a.d.Rows, Row{Kind: kind, Ordinal: ordinal, At: at, Label: label})
	return len(a.d.Rows) - 1
}

// notices returns the sentences about what the diagram cannot show.
func (a *arranger) notices() (notices []string) {
	switch {
	case a.isPolled():
		notices = append(notices, "This cluster is polled, so its messages are not visible. "+
			"Each note is a change between two polls.")
	case a.header.Caps&trace.Looked != 0:
		notices = append(notices,
			"The servers are polled, so a note may appear later than its cause.")
	case a.isLab():
		notices = append(notices, "The program's disk writes are not visible.")
	}

	if a.d.Start < a.setUpEnd {
		notices = append(notices, "The client's requests that set up the logs are not drawn.")
	}
	if a.hasSampled {
		notices = append(notices, "While events are sampled, messages and notes are missing.")
	}

	isInferred := func(r Row) bool {
		return slices.ContainsFunc(r.Notes, func(n Note) bool {
			return slices.ContainsFunc(n.Phrases, func(p Phrase) bool { return p.Inferred })
		})
	}
	if a.isLab() || slices.ContainsFunc(a.d.Rows, isInferred) {
		notices = append(notices, "Notes marked with ≈ are inferred from messages.")
	}
	return notices
}
