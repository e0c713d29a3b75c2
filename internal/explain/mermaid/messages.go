package mermaid

// This file turns the line of one row into statements.

import (
	"cmp"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/internal/explain/sequence"
	"github.com/raftarium/raftarium/raft"
)

// arrowsByRow returns the arrows that end in each row. A broadcast is in the order of its sender,
// and equal replies are in the order of their receiver.
func arrowsByRow(d *sequence.Diagram) [][]*sequence.Arrow {
	rows := make([][]*sequence.Arrow, len(d.Rows))
	for i := range d.Arrows {
		a := &d.Arrows[i]
		rows[a.Head.Row] = append(rows[a.Head.Row], a)
	}
	for _, arrows := range rows {
		if len(arrows) > 0 && arrows[0].IsReply() {
			slices.SortStableFunc(arrows, func(a, b *sequence.Arrow) int {
				return cmp.Compare(a.Head.Ordinal, b.Head.Ordinal)
			})
		}
	}
	return rows
}

// messages returns the statements for the arrows that end in a row. Messages without a seen end
// become notes, because any arrow would appear to arrive.
func (w *writer) messages(row int) (statements []statement) {
	var receivers []string // of the last statement, if that is a note
	for _, a := range w.arrows[row] {
		phrases := []string{a.Label.String()}
		if remarks := w.remarks(a); len(remarks) > 0 {
			phrases = append(phrases, "("+strings.Join(remarks, ", ")+")")
		}
		w.advance(a.From, a.Tail.Ordinal)
		if a.Head.Seen {
			statements, receivers = append(statements, w.arrow(a, phrases)), nil
			continue
		}
		note := w.note(a.From, []uint64{a.Tail.Ordinal}, append([]string{""}, phrases...)...)
		last := len(statements) - 1
		if receivers == nil || statements[last].start != note.start ||
			!slices.Equal(statements[last].phrases[1:], phrases) {
			statements, receivers = append(statements, note), nil
		}
		receivers = append(receivers, w.name(a.To))
		statements[len(statements)-1].phrases[0] = "to " + strings.Join(receivers, ", ") + ":"
	}
	return statements
}

// arrow returns the statement for a message that arrives or is lost.
func (w *writer) arrow(a *sequence.Arrow, phrases []string) statement {
	line, tip := "-", "x"
	if a.IsReply() {
		line = "--"
	}
	if !a.IsLost() {
		tip = ">>"
		w.advance(a.To, a.Head.Ordinal)
	}
	start := w.participant(a.From) + line + tip + w.participant(a.To)
	return statement{start, phrases, labelWidth, []uint64{a.Ordinal(), a.Head.Ordinal}}
}

// remarks returns what a horizontal arrow cannot show of a message.
func (w *writer) remarks(a *sequence.Arrow) (remarks []string) {
	if number := w.arrowRequests[a]; number != 0 {
		remarks = append(remarks, requestName(number))
	}
	isOvertaken := a.Tail.Ordinal < w.latest[orderOf(a.From)]
	if !a.Tail.Seen || isOvertaken || w.d.IsDelayed(a) {
		remarks = append(remarks, a.Departure())
	}
	if a.Fate != "" {
		remarks = append(remarks, a.Fate)
	}
	return remarks
}

// advance records that an end of an arrow has been written on a lifeline.
func (w *writer) advance(id raft.NodeID, ordinal uint64) {
	w.latest[orderOf(id)] = max(w.latest[orderOf(id)], ordinal)
}

// orderOf returns a lifeline's key in writer.latest. All clients share one order.
func orderOf(id raft.NodeID) raft.NodeID {
	if id == sequence.You {
		return sequence.Clients
	}
	return id
}
