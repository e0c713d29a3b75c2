package sequence

// This file builds excerpts, which are diagrams whose author chooses what they show. An excerpt is
// recorded like any other diagram. Its steps are then filtered (excerpt_filter.go), and arranged.

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// Cue is an instruction of an excerpt's author, which applies between two events.
type Cue struct {
	Kind    CueKind
	Ordinal uint64 // of the next event
	At      raft.Time
	Server  raft.NodeID
	Names   []string
	Text    string
}

// CueKind says what a cue does.
type CueKind uint8

// The kinds of cue.
const (
	CueStart      CueKind = iota // starts the diagram
	CueSection                   // ends a section; the last one ends the diagram
	CueArrows                    // from here on, draws the classes of message in Names
	CueNotes                     // from here on, draws the topics of note in Names
	CueFields                    // from here on, labels requests with the fields in Names
	CueClient                    // puts later requests on the lifeline of client Text, "A" or "B"
	CueNote                      // adds Text as a note at Server
	CueState                     // adds a note with the values of the variables in Names at Server
	CueFold                      // replaces everything up to CueEndFold with one row that says Text
	CueEndFold                   // ends the fold
	CueMeasure                   // labels the time up to CueEndMeasure with Text
	CueEndMeasure                // ends the measurement with the same Text
)

const (
	// excerptWait is the shortest time without a drawn event that gets a row in an excerpt.
	excerptWait = 150 * raft.Millisecond
	// sameMoment is the largest difference between two times that count as equal. Each caption in a
	// script advances simulated time by one microsecond.
	sameMoment = 10 * raft.Microsecond
)

// excerpt holds the state of one call of Excerpt.
type excerpt struct {
	*Recorder
	run  []trace.Event
	cues []placedCue
}

// placedCue is a cue with what the excerpt has derived for it.
type placedCue struct {
	Cue
	filter   filter // in effect after the cue
	added    []step // the notes or the row that the cue adds
	position int    // the number of filtered steps before it
}

// Excerpt returns the diagram that the cues select from the events of a run. The cues must be in
// order, include one CueStart, and end with a CueSection.
func Excerpt(h *trace.Header, events []trace.Event, cues []Cue) (*Diagram, error) {
	x := &excerpt{Recorder: NewRecorder(h, nil, 0), run: events}
	if err := x.record(cues); err != nil {
		return nil, err
	}
	hasTwoClients := x.assignClients()
	omitted := x.selectMessages()
	x.selectSteps()
	a := x.arrange(Options{isExcerpt: true})
	for i := range a.d.Lifelines {
		if l := &a.d.Lifelines[i]; hasTwoClients && l.ID == You {
			l.Name = "Client A"
		} else if hasTwoClients && l.ID == Clients {
			l.Name = "Client B"
		}
	}
	if omitted > 0 {
		a.d.Notices = append(a.d.Notices,
			counted(omitted, "1 message is not drawn.", "messages are not drawn."))
	}
	return a.d, cmp.Or(x.addSections(a), x.addMeasurements(a))
}

// record replays the events, recording those from CueStart on, and evaluates each cue against the
// cluster's state at that cue.
func (x *excerpt) record(cues []Cue) (err error) {
	next := x.Skip
	f := defaultFilter()
	start := raft.Time(0)

	for i, cue := range cues {
		for x.events.To < cue.Ordinal {
			next(&x.run[x.events.To])
		}
		if f, err = f.after(&cue); err != nil {
			return err
		}

		placed := placedCue{Cue: cue, filter: f}
		switch cue.Kind {
		case CueStart:
			next, start = x.Observe, cue.At
		case CueNote, CueState:
			placed.added, err = x.notesOf(&cue)
		case CueFold:
			end := slices.IndexFunc(cues[i:], func(c Cue) bool { return c.Kind == CueEndFold })
			if end < 0 {
				return fmt.Errorf("the fold %q has no end", cue.Text)
			}
			placed.added = []step{{kind: stepEpisode, ordinal: max(cue.Ordinal, 1) - 1, at: cue.At,
				details: &details{text: cue.Text, endsAt: cues[i+end].At}}}
		}
		if err != nil {
			return err
		}
		x.cues = append(x.cues, placed)
	}

	x.startedAt = start // a note at the start may be much earlier than the first event
	return nil
}

// rowOf returns the row in which a step of an excerpt is drawn, and false if it has none.
func (a *arranger) rowOf(s *step) (int, bool) {
	if s.details != nil {
		if c := a.noteCells[s.details]; c != nil {
			return c.row, true
		}
		return 0, false
	}
	for _, arrow := range a.d.Arrows {
		for _, end := range []End{arrow.Tail, arrow.Head} {
			if end.Seen && end.Ordinal == s.ordinal && !arrow.Head.Seen {
				return arrow.Head.Row, true
			} else if end.Seen && end.Ordinal == s.ordinal {
				return end.Row, true
			}
		}
	}
	return 0, false
}

// addSections finds the rows of each section. A message belongs to the section in which it arrives.
// A section without arrivals and notes gets the rows in which its messages are sent.
func (x *excerpt) addSections(a *arranger) error {
	from, next := 0, 0
	for _, cue := range x.cues {
		if cue.Kind != CueSection {
			continue
		}

		var rows, tails []int
		for ; from < cue.position; from++ {
			if row, ok := a.rowOf(&x.steps[from]); ok && x.steps[from].kind == stepSend {
				tails = append(tails, row)
			} else if ok {
				rows = append(rows, row)
			}
		}
		if len(rows) == 0 {
			rows = tails
		}

		section := RowRange{next, next - 1}
		if len(rows) > 0 {
			section = RowRange{min(next, slices.Min(rows)), slices.Max(rows)}
		}
		a.d.Sections, next = append(a.d.Sections, section), max(next, section.Last+1)
	}

	if len(a.d.Rows) == 0 {
		return fmt.Errorf("the diagram has no rows; start it earlier")
	}
	if last := &a.d.Sections[len(a.d.Sections)-1]; last.First <= last.Last {
		last.Last = len(a.d.Rows) - 1
	}
	return nil
}

func (x *excerpt) addMeasurements(a *arranger) error {
	for i, start := range x.cues {
		if start.Kind != CueMeasure {
			continue
		}

		k := slices.IndexFunc(x.cues[i:], func(c placedCue) bool {
			return c.Kind == CueEndMeasure && c.Text == start.Text
		})
		if k < 0 {
			return fmt.Errorf("the measurement %q has no end", start.Text)
		}
		end := x.cues[i+k]

		first := x.rowAt(a, start.At, x.steps[start.position:end.position], slices.Min)
		if first < 0 {
			first = x.rowAt(a, start.At, x.steps[:start.position], slices.Max)
		}
		last := x.rowAt(a, end.At, x.steps[start.position:end.position], slices.Max)
		if first < 0 || last < first {
			return fmt.Errorf("the measurement %q must start and end at drawn events, but it runs "+
				"from %s to %s; move it, or add a note there", start.Text, Moment(start.At),
				Moment(end.At))
		}

		a.d.Measurements = append(a.d.Measurements,
			Measurement{RowRange{first, last}, start.Text, end.At - start.At})
	}
	return nil
}

// rowAt returns the row that choose picks among the steps at the given time, or -1 if there is
// none. It uses the row of a server's outgoing message only if there is no other, because that row
// also stands for the message's later arrival.
func (x *excerpt) rowAt(a *arranger, at raft.Time, steps []step, choose func([]int) int) int {
	var rows, tails []int
	for i := range steps {
		s := &steps[i]
		switch row, ok := a.rowOf(s); {
		case !ok, !isSameMoment(s.at, at) && (s.kind != stepEpisode || !isSameMoment(s.endsAt, at)):
		case s.kind == stepSend && s.message.kind != Call:
			tails = append(tails, row)
		default:
			rows = append(rows, row)
		}
	}
	for _, candidates := range [][]int{rows, tails} {
		if len(candidates) > 0 {
			return choose(candidates)
		}
	}
	return -1
}

func isSameMoment(a, b raft.Time) bool { return max(a-b, b-a) <= sameMoment }
