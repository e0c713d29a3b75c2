// Package diagrams draws the steps of a lesson as sequence diagrams, for printing.
package diagrams

import (
	"github.com/raftarium/raftarium/internal/explain/receipts"
	"github.com/raftarium/raftarium/internal/explain/sequence"
	"github.com/raftarium/raftarium/internal/traces/world"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/sequencesvg"
)

const (
	diagramWidth = 760 // in CSS pixels
	rowsPerPage  = 12
	// maxPages limits the diagrams of one step. A longer step loses its oldest rows, and the title
	// of each diagram states the time that it covers.
	maxPages = 8
)

// Draw returns the SVG documents of each step of a run. Step i has the events after ends[i-1],
// up to and including ends[i]. It has no document if a diagram shows none of these events, and
// several if they do not fit on one page. translate may be nil.
func Draw(run trace.Source, ends []raft.Time, translate func(string) string) ([][]string, error) {
	header := run.Header()
	var state trace.State
	var requests receipts.Log
	var ordinal uint64
	steps := make([][]string, len(ends))
	buffer := make([]trace.Event, 0, 256)

	for step, end := range ends {
		recorder := sequence.NewRecorder(&header, &state, ordinal)
		recorder.UseReceipts(&requests)
		for done := false; !done; {
			events, reached, err := run.Next(end, buffer)
			if err != nil {
				return nil, err
			}

			for i := range events {
				world.Apply(&state, nil, &events[i])
				requests.Observe(ordinal, &events[i], &state)
				recorder.Observe(&events[i])
				ordinal++
			}
			done = len(events) == 0 && reached >= end
		}

		steps[step] = drawPages(recorder.Diagram(sequence.Options{Summary: true}), translate)
	}
	return steps, nil
}

// drawPages divides the rows evenly, so that the last page is not almost empty.
func drawPages(d *sequence.Diagram, translate func(string) string) (pages []string) {
	view := sequencesvg.View{Width: diagramWidth, Translate: translate}
	count := min(len(d.Rows), maxPages*rowsPerPage)
	first, total := len(d.Rows)-count, (count+rowsPerPage-1)/rowsPerPage
	for page := range total {
		rows := d.Slice(first+page*count/total, first+(page+1)*count/total)
		pages = append(pages, sequencesvg.Draw(rows, view).Document())
	}
	return pages
}
