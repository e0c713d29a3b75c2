package mermaid

// This file turns the arrows of one row into statements.

import (
	"slices"
	"strconv"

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
	arrive := s.head && other.head && s.Lost == "" && other.Lost == ""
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
		next.request == first.request
}

// arrow returns the statement for a message that arrives or is lost.
func (w *writer) arrow(s step) statement {
	line, tip, text := "-", ">>", s.text()
	if s.Kind == sequence.Reply || s.Kind == sequence.Response {
		line = "--"
	}
	switch {
	case !s.Tail.Seen:
		text += " (sending not shown)"
	case crosses(s.Arrow):
		text += " (" + w.messageName(s) + ", sent above)"
	}
	if s.Lost != "" {
		tip, text = "x", text+" ("+s.Lost+")"
	}
	ordinals := []uint64{s.Head.Ordinal}
	if s.tail {
		ordinals = append(ordinals, s.Tail.Ordinal)
	}
	start := w.participant(s.From) + line + tip + w.participant(s.To)
	return statement{start, text, labelWidth, ordinals}
}

// sendNote returns the note for messages of one sender whose heads are not in this row.
func (w *writer) sendNote(steps []step) statement {
	var receivers []string
	var ordinals []uint64
	for _, s := range steps {
		receivers, ordinals = append(receivers, w.name(s.To)), append(ordinals, s.Tail.Ordinal)
	}
	s, to := steps[0], wordlist.Join(receivers)
	if !s.Head.Seen {
		return w.note(s.From, "sends to "+to+": "+s.text()+" (outcome not shown)", ordinals)
	}
	return w.note(s.From, "sends "+w.messageName(s)+" to "+to+": "+s.text(), ordinals)
}

func (w *writer) messageName(s step) string {
	return "m" + strconv.Itoa(w.messageNumbers[s.Tail.Row])
}

func (s step) text() string {
	if s.request > 0 {
		return s.Label.String() + " (" + requestName(s.request) + ")"
	}
	return s.Label.String()
}
