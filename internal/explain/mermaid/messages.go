package mermaid

// This file turns the arrows of one row into statements.

import (
	"slices"
	"strconv"
	"strings"

	"github.com/raftarium/raftarium/internal/explain/sequence"
	"github.com/raftarium/raftarium/internal/text/wordlist"
	"github.com/raftarium/raftarium/raft"
)

// step is the part of an arrow that is in one row: its tail, its head, or both.
type step struct {
	*sequence.Arrow
	request    int  // the number of the client's request, or 0
	tail, head bool // whether that end was seen, and is in the row
}

// crosses reports whether the ends of an arrow are in different rows.
func crosses(a *sequence.Arrow) bool { return a.Tail.Row != a.Head.Row }

// numberMessages numbers the rows in which crossing messages are sent. The number appears at both
// ends, because messages with the same label can overtake each other.
func (w *writer) numberMessages() {
	w.messageNumbers = make([]int, len(w.d.Rows))
	for i := range w.d.Arrows {
		if a := &w.d.Arrows[i]; crosses(a) {
			w.messageNumbers[a.Tail.Row] = 1
		}
	}
	count := 0
	for row, marked := range w.messageNumbers {
		count += marked
		w.messageNumbers[row] *= count
	}
}

// messages returns the statements for the ends of arrows in a row.
func (w *writer) messages(row int) (statements []statement) {
	for steps := w.steps(row); len(steps) > 0; {
		n := 1
		if steps[0].head {
			statements = append(statements, w.arrow(steps[0]))
		} else {
			for n < len(steps) && shareNote(steps[0], steps[n]) {
				n++
			}
			statements = append(statements, w.sendNote(steps[:n]))
		}
		steps = steps[n:]
	}
	return statements
}

// steps returns the steps of a row, in an order that is true for each lifeline. Sorting by one end
// is not enough: a broadcast is ordered by its tails, and equal replies by their heads.
func (w *writer) steps(row int) (ordered []step) {
	var steps []step
	for i := range w.d.Arrows {
		a := &w.d.Arrows[i]
		s := step{a, w.arrowRequests[i], a.Tail.Seen && a.Tail.Row == row,
			a.Head.Seen && a.Head.Row == row}
		if s.tail || s.head {
			steps = append(steps, s)
		}
	}
	for len(steps) > 0 {
		first := max(0, slices.IndexFunc(steps, func(s step) bool {
			return !slices.ContainsFunc(steps, s.follows)
		}))
		ordered = append(ordered, steps[first])
		steps = slices.Delete(steps, first, first+1)
	}
	return ordered
}

// follows reports whether s happened after other on a lifeline that they share.
func (s step) follows(other step) bool {
	arrive := s.head && other.head && s.Fate == "" && other.Fate == ""
	return s.tail && other.tail && shareOrder(s.From, other.From) &&
		s.Tail.Ordinal > other.Tail.Ordinal ||
		arrive && shareOrder(s.To, other.To) && s.Head.Ordinal > other.Head.Ordinal
}

// shareOrder reports whether the events of two lifelines must keep their order among each other.
func shareOrder(a, b raft.NodeID) bool {
	isClient := func(id raft.NodeID) bool { return id == sequence.You || id == sequence.Clients }
	return a == b || isClient(a) && isClient(b)
}

// shareNote reports whether one note can describe the tail first and the step next.
func shareNote(first, next step) bool {
	return !next.head && next.From == first.From && next.Head.Seen == first.Head.Seen &&
		next.Label == first.Label && next.request == first.request
}

// arrow returns the statement for a message that arrives or is lost.
func (w *writer) arrow(s step) statement {
	line, tip, remarks := "-", ">>", s.remarks()
	if s.Kind == sequence.Reply || s.Kind == sequence.Response {
		line = "--"
	}
	switch {
	case !s.Tail.Seen:
		remarks = append(remarks, "sending not shown")
	case crosses(s.Arrow):
		remarks = append(remarks, "sent above as "+w.messageName(s))
	}
	if s.Fate != "" {
		tip, remarks = "x", append(remarks, s.Fate)
	}
	ordinals := []uint64{s.Head.Ordinal}
	if s.tail {
		ordinals = append(ordinals, s.Tail.Ordinal)
	}
	start := w.participant(s.From) + line + tip + w.participant(s.To)
	return statement{start, s.phrases(remarks), labelWidth, ordinals}
}

// sendNote returns the note for messages of one sender whose heads are not in this row.
func (w *writer) sendNote(steps []step) statement {
	var receivers []string
	var ordinals []uint64
	repeats := 0
	for i, s := range steps {
		ordinals = append(ordinals, s.Tail.Ordinal)
		if repeats++; i+1 < len(steps) && steps[i+1].To == s.To {
			continue
		}
		name := w.name(s.To)
		if repeats > 1 {
			name += " ×" + strconv.Itoa(repeats)
		}
		receivers, repeats = append(receivers, name), 0
	}
	s := steps[0]
	verb, remarks := "sends", s.remarks()
	if s.Head.Seen {
		verb += " " + w.messageName(s)
	} else {
		remarks = append(remarks, "outcome not shown")
	}
	heading := verb + " to " + wordlist.Join(receivers) + ":"
	return w.note(s.From, ordinals, append([]string{heading}, s.phrases(remarks)...)...)
}

func (w *writer) messageName(s step) string {
	return "m" + strconv.Itoa(w.messageNumbers[s.Tail.Row])
}

// remarks returns the remarks that both ends of a message have.
func (s step) remarks() []string {
	if s.request == 0 {
		return nil
	}
	return []string{requestName(s.request)}
}

// phrases returns a message's label, followed by the remarks in parentheses.
func (s step) phrases(remarks []string) []string {
	if len(remarks) == 0 {
		return []string{s.Label.String()}
	}
	return []string{s.Label.String(), "(" + strings.Join(remarks, ", ") + ")"}
}
