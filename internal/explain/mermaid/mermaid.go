// Package mermaid writes a sequence diagram in the language of Mermaid, which GitHub renders.
//
// Mermaid has only horizontal arrows, and one statement in each row. A message appears where it
// arrives, and says when it was sent if its sender has done something else since then. A message
// whose arrival is not in the diagram is a note. A bar on a server's lifeline means that it leads.
//
// The package is linked into the web UI's WebAssembly binary, so it must not import regexp.
package mermaid

import (
	"errors"
	"slices"
	"strconv"
	"strings"

	"github.com/raftarium/raftarium/internal/explain/labels"
	"github.com/raftarium/raftarium/internal/explain/sequence"
	"github.com/raftarium/raftarium/raft"
)

// MaxBytes is the size of the longest text that Write returns. Mermaid does not render more
// characters than this, unless a site raises its setting maxTextSize. A text never has more
// characters than bytes.
const MaxBytes = 50_000

// The errors of Write.
var (
	ErrEmpty   = errors.New("the diagram has no rows")
	ErrTooLong = errors.New("the diagram has more text than the " + strconv.Itoa(MaxBytes) +
		" characters that Mermaid renders")
)

// Write returns a diagram as Mermaid text, in English and without a Markdown fence.
func Write(d *sequence.Diagram) (string, error) { return WriteWithLabels(d, labels.Labels{}) }

// WriteWithLabels is like Write, but replaces server names, indexes and terms with those in own.
func WriteWithLabels(d *sequence.Diagram, own labels.Labels) (string, error) {
	if len(d.Rows) == 0 || len(d.Lifelines) == 0 {
		return "", ErrEmpty
	}
	text := textOf(d, own, false)
	if len(text) > MaxBytes {
		text = textOf(d, own, true)
	}
	if len(text) > MaxBytes {
		return "", ErrTooLong
	}
	return text, nil
}

// textOf returns the text of a diagram. It stops once that is longer than MaxBytes.
func textOf(d *sequence.Diagram, own labels.Labels, isCompact bool) string {
	w := writer{d: d, own: own, arrows: arrowsByRow(d), depths: make([]int, len(d.Lifelines)),
		shownTime: sequence.Moment(d.Start), latest: map[raft.NodeID]uint64{}, isCompact: isCompact}
	w.numberRequests()
	w.header()
	for row := 0; row < len(d.Rows) && w.out.Len() <= MaxBytes; row++ {
		w.row(row)
	}
	for i := range d.Lifelines {
		w.setDepth(i, 0) // Mermaid does not draw a bar that never ends
	}
	return w.out.String()
}

// writer holds the state of one call of textOf.
type writer struct {
	d         *sequence.Diagram
	own       labels.Labels
	arrows    [][]*sequence.Arrow // by the row of their heads
	out       strings.Builder
	depths    []int  // by lifeline, the number of bars that are open
	shownTime string // the latest time that has been written
	// latest has, by lifeline, the ordinal of the newest end of an arrow that has been written.
	latest map[raft.NodeID]uint64

	// A compact text does not repeat the text of the previous statement, and does not wrap phrases.
	isCompact bool
	previous  string

	barNumbers    []int                   // by bar, or 0 if it overlaps no other
	arrowRequests map[*sequence.Arrow]int // the number of the bar that an arrow starts or ends
}

// statement is an arrow or a note, before its text is escaped.
type statement struct {
	start    string   // the part before the colon, such as "S1->>S2"
	phrases  []string // each starts on a new line
	width    int      // the number of characters after which a line is broken
	ordinals []uint64 // the events that it shows
}

// The widths of lines, in characters. Mermaid moves lifelines apart for an arrow's label or a note
// on one lifeline, but not for a note across all of them.
const (
	labelWidth    = 44
	noteWidth     = 32
	lifelineWidth = 24
)

// header writes the lifelines, the notices, and the servers' states before the first row.
func (w *writer) header() {
	w.out.WriteString("sequenceDiagram\n")
	for _, l := range w.d.Lifelines {
		id, name := w.participant(l.ID), w.own.Relabel(l.Name)
		if id == name {
			w.line("participant " + id)
		} else {
			w.line("participant " + id + " as " + escape(name, noteWidth))
		}
	}
	for _, notice := range w.d.Notices {
		w.write(w.banner(notice))
	}
	legend := []string{"Not to scale. A server has a bar while it leads."}
	if slices.ContainsFunc(w.barNumbers, func(number int) bool { return number > 0 }) {
		legend = append(legend, "A client has one bar for each open request.",
			"Requests that overlap are numbered.")
	}
	w.write(w.banner(legend...))
	w.write(w.banner(append([]string{"At " + w.shownTime}, w.initialStates()...)...))
	w.setBars(-1)
}

// initialStates returns a phrase such as "S1, S3: Follower, term 1" for each known state.
func (w *writer) initialStates() (states []string) {
	names := map[string][]string{}
	for _, l := range w.d.Lifelines {
		status := l.StatusAt(-1)
		state := status.String()
		if status.Health != sequence.Unknown && names[state] == nil {
			states = append(states, state)
		}
		names[state] = append(names[state], l.Name)
	}
	for i, state := range states {
		states[i] = strings.Join(names[state], ", ") + ": " + state
	}
	return states
}

// row writes the statements of one row.
func (w *writer) row(row int) {
	r := &w.d.Rows[row]
	var statements []statement
	if r.Kind != sequence.EventRow {
		statements = append(statements, w.banner(bannerPhrases(r)...))
	}
	statements = append(statements, w.messages(row)...)
	statements = append(statements, w.notes(row)...)

	// A row's time is that of one of its events, so it belongs to that event's statement.
	if at := sequence.Moment(r.At); at != w.shownTime && w.hasOwnTime(row) {
		i := slices.IndexFunc(statements, func(s statement) bool {
			return r.Kind != sequence.EventRow || slices.Contains(s.ordinals, r.Ordinal)
		})
		if i >= 0 {
			statements[i].phrases[0], w.shownTime = "["+at+"] "+statements[i].phrases[0], at
		}
	}

	for _, m := range w.d.Measurements {
		if m.Last == row {
			statements = append(statements, w.banner(m.Label+": "+sequence.Duration(m.Duration)))
		}
	}

	for _, s := range statements {
		w.write(s)
	}
	w.setBars(row)
}

// hasOwnTime reports whether a row's time is that of its event. Times never decrease, so a row that
// has the time of the events above it may have happened earlier.
func (w *writer) hasOwnTime(row int) bool {
	rows := w.d.Rows
	return rows[row].Kind != sequence.GapRow &&
		(row == 0 || rows[row-1].Kind == sequence.GapRow || rows[row].At > rows[row-1].At)
}

// bannerPhrases returns the text of a row that concerns all lifelines.
func bannerPhrases(r *sequence.Row) (phrases []string) {
	switch r.Kind {
	case sequence.ViolationRow:
		return []string{"Violation:", r.Label.String()}
	case sequence.BannerRow, sequence.EpisodeRow:
		return []string{r.Label.String()}
	}
	if r.Wait > 0 {
		phrases = append(phrases, "a wait of "+sequence.Duration(r.Wait))
	}
	if r.Fold.Messages() > 0 {
		phrases = append(phrases, "not drawn: "+strings.Join(r.Fold.Phrases(), ", "))
	}
	return phrases
}

// notes returns the notes of a row, in the order of their events.
func (w *writer) notes(row int) (notes []statement) {
	for i := range w.d.Lifelines {
		if note := w.changes(&w.d.Lifelines[i], row); len(note.phrases) > 0 {
			notes = append(notes, note)
		}
	}
	slices.SortStableFunc(notes, func(a, b statement) int {
		return slices.Compare(a.ordinals, b.ordinals)
	})
	return notes
}

// changes returns the note of a lifeline in a row. It has no phrases if nothing changed.
func (w *writer) changes(l *sequence.Lifeline, row int) statement {
	var texts []string
	var ordinals []uint64
	if note := w.d.Rows[row].Note(l.ID); note != nil {
		for _, p := range note.Phrases {
			if p.Inferred {
				p.Text = sequence.InferredMark + " " + p.Text
			}
			texts, ordinals = append(texts, p.Text), append(ordinals, p.Ordinals...)
		}
	}
	for _, span := range l.Spans {
		// The SVG shows a status as a colour. A new server's first status needs no note.
		isNew := span.Status == sequence.Status{Health: sequence.Up, Role: raft.Follower}
		if span.Row == row && len(texts) == 0 && !isNew {
			texts = append(texts, span.String())
		}
	}
	texts = append(texts, w.requestsWithoutArrows(l.ID, row)...)
	return w.note(l.ID, ordinals, texts...)
}

func (w *writer) note(id raft.NodeID, ordinals []uint64, phrases ...string) statement {
	return statement{"Note over " + w.participant(id), phrases, noteWidth, ordinals}
}

// banner returns a note across all lifelines.
func (w *writer) banner(phrases ...string) statement {
	all := w.d.Lifelines
	s := w.note(all[0].ID, nil, phrases...)
	if len(all) > 1 {
		s.start += "," + w.participant(all[len(all)-1].ID)
		s.width = lifelineWidth * (len(all) - 1)
	}
	return s
}

// participant returns the identifier of a lifeline. It never contains a user's text.
func (w *writer) participant(id raft.NodeID) string {
	switch {
	case id == sequence.You:
		return "You"
	case id == sequence.Clients:
		return "Clients"
	case w.name(id) == id.String():
		return id.String()
	}
	return "P" + strconv.Itoa(int(id)) // in the lab, S1 may be the name of another server
}

func (w *writer) name(id raft.NodeID) string { return w.d.Lifeline(id).Name }

func (w *writer) write(s statement) {
	if w.isCompact && !strings.Contains(s.start, ",") { // a banner does not grow with its text
		s.width = MaxBytes
	}
	lines := make([]string, len(s.phrases))
	for i, phrase := range s.phrases {
		lines[i] = escape(w.own.Relabel(phrase), s.width)
	}
	const ditto = "the same"
	text := strings.Join(lines, lineBreak)
	if w.isCompact && text == w.previous && len(text) > len(ditto) {
		w.line(s.start + ": " + ditto)
		return
	}
	w.line(s.start + ": " + text)
	w.previous = text
}

func (w *writer) line(text string) { w.out.WriteString(text + "\n") }
