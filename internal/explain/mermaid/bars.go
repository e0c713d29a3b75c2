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
	w.barNumbers, w.arrowRequests = make([]int, len(w.d.Bars)), make([]int, len(w.d.Arrows))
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
		for _, row := range [...]int{bar.From, bar.To} {
			for k := range w.d.Arrows {
				if w.arrowRequests[k] == 0 && touches(&w.d.Arrows[k], bar.Lifeline, row) {
					w.arrowRequests[k] = count
					break
				}
			}
		}
	}
}

// touches reports whether an arrow leaves or reaches a lifeline in a row.
func touches(a *sequence.Arrow, id raft.NodeID, row int) bool {
	return a.From == id && a.Tail.Seen && a.Tail.Row == row ||
		a.To == id && a.Head.Seen && a.Head.Row == row && a.Fate == ""
}

// requestsWithoutArrows describes the numbered bars that start or end in a row without an arrow,
// as when a client gives up.
func (w *writer) requestsWithoutArrows(id raft.NodeID, row int) (texts []string) {
	for i, bar := range w.d.Bars {
		number := w.barNumbers[i]
		if number == 0 || bar.Lifeline != id || bar.From != row && bar.To != row {
			continue
		}
		hasArrow := false
		for k, request := range w.arrowRequests {
			hasArrow = hasArrow || request == number && touches(&w.d.Arrows[k], id, row)
		}
		switch {
		case hasArrow:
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
		for _, span := range l.Spans {
			if span.Row <= row {
				depth = 0
				if span.Role == raft.Leader {
					depth = 1
				}
			}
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
