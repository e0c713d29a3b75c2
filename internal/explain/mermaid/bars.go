package mermaid

// This file draws leaders and clients' requests as Mermaid's activation bars.
//
// Activations always nest, but requests can overlap without nesting. The bars therefore show only
// how many requests are open, and numbers say which response belongs to which call.

import (
	"slices"
	"strconv"

	"github.com/raftarium/raftarium/internal/explain/sequence"
	"github.com/raftarium/raftarium/raft"
)

// numberRequests numbers the bars that overlap another on their lifeline, and their arrows.
func (w *writer) numberRequests() {
	w.barNumbers, w.arrowRequests = make([]int, len(w.d.Bars)), map[*sequence.Arrow]int{}
	count := 0
	for i, bar := range w.d.Bars {
		if !slices.ContainsFunc(w.d.Bars, func(b sequence.Bar) bool {
			return b.Lifeline == bar.Lifeline && b.Lane != bar.Lane && b.From < bar.To &&
				bar.From < b.To
		}) {
			continue
		}
		count++
		w.barNumbers[i] = count
		for k := range w.d.Arrows {
			if a := &w.d.Arrows[k]; bounds(a, bar) {
				w.arrowRequests[a] = count
			}
		}
	}
}

// bounds reports whether an arrow is the call that starts a bar, or the response that ends it.
func bounds(a *sequence.Arrow, bar sequence.Bar) bool {
	startsBar := a.From == bar.Lifeline && a.Tail.Seen && a.Tail.Row == bar.From
	endsBar := a.To == bar.Lifeline && a.Head.Row == bar.To && a.Fate == ""
	return startsBar || endsBar
}

// requestsWithoutArrows describes the numbered bars that start or end in a row without an arrow,
// as when a request times out, or its call arrives in a later row.
func (w *writer) requestsWithoutArrows(id raft.NodeID, row int) (texts []string) {
	for i, bar := range w.d.Bars {
		number := w.barNumbers[i]
		if number == 0 || bar.Lifeline != id || (bar.From != row && bar.To != row) {
			continue
		}
		isOwn := func(a *sequence.Arrow) bool { return w.arrowRequests[a] == number }
		switch {
		case slices.ContainsFunc(w.arrows[row], isOwn):
		case bar.To == row:
			texts = append(texts, requestName(number)+" ends")
		default:
			texts = append(texts, requestName(number)+" starts")
		}
	}
	return texts
}

func requestName(number int) string { return "request " + strconv.Itoa(number) }

// setBars starts and ends bars, so that they show the state after a row.
func (w *writer) setBars(row int) {
	for i, l := range w.d.Lifelines {
		depth := 0
		if l.StatusAt(row).Role == raft.Leader {
			depth = 1
		}
		for _, bar := range w.d.Bars {
			if bar.Lifeline == l.ID && bar.From <= row && row < bar.To {
				depth++
			}
		}
		w.setDepth(i, depth)
	}
}

func (w *writer) setDepth(lifeline, depth int) {
	id := w.participant(w.d.Lifelines[lifeline].ID)
	for ; w.depths[lifeline] < depth; w.depths[lifeline]++ {
		w.line("activate " + id)
	}
	for ; w.depths[lifeline] > depth; w.depths[lifeline]-- {
		w.line("deactivate " + id)
	}
}
