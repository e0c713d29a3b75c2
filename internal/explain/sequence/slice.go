package sequence

import "slices"

// Slice returns the diagram of the rows whose indexes are at least from and less than to. An arrow
// with one end outside these rows keeps only its other end. Lines that start in these rows and end
// after them get additional rows at the bottom.
func (d *Diagram) Slice(from, to int) *Diagram {
	to = min(max(to, 0), len(d.Rows))
	from = min(max(from, 0), to)
	part := *d
	part.Rows = append([]Row(nil), d.Rows[from:to]...)
	part.Lifelines, part.Arrows, part.Bars = nil, nil, nil
	if from < to && from > 0 {
		part.Start, part.Events.From = d.Rows[from].At, d.Rows[from].Ordinal
	}
	if to < len(d.Rows) {
		part.Events.To = max(d.Rows[to].Ordinal, part.Events.From)
		part.End = d.Rows[max(to-1, 0)].At + d.Rows[max(to-1, 0)].Wait
	}
	addedRows := map[int]int{} // by the row of d that each one replaces
	for _, l := range d.Lifelines {
		l.Spans = sliceSpans(l.Spans, from, to)
		part.Lifelines = append(part.Lifelines, l)
	}
	for _, arrow := range d.Arrows {
		hasTail := arrow.Tail.Row >= from && arrow.Tail.Row < to
		hasHead := arrow.Head.Row >= from && arrow.Head.Row < to
		switch {
		case !hasTail && !hasHead:
			continue
		case !hasTail:
			arrow.Tail = End{Row: arrow.Head.Row}
		case !hasHead:
			if _, ok := addedRows[arrow.Head.Row]; !ok {
				addedRows[arrow.Head.Row] = from + len(part.Rows)
				part.Rows = append(part.Rows,
					Row{Ordinal: arrow.Tail.Ordinal, At: d.Rows[to-1].At, Label: arrow.Label})
			}
			arrow.Head, arrow.Fate = End{Row: addedRows[arrow.Head.Row]}, "outcome not shown"
		}
		arrow.Tail.Row -= from
		arrow.Head.Row -= from
		part.Arrows = append(part.Arrows, arrow)
	}
	for _, bar := range d.Bars {
		if bar.From < to && bar.To >= from {
			if bar.To >= to {
				bar.To = from + len(part.Rows)
			}
			bar.From, bar.To = max(bar.From-from, -1), bar.To-from
			part.Bars = append(part.Bars, bar)
		}
	}
	part.Lifelines = slices.DeleteFunc(part.Lifelines, part.isIdleClient)
	return &part
}

// isIdleClient reports whether a lifeline is that of a client with nothing on it.
func (d *Diagram) isIdleClient(l Lifeline) bool {
	hasArrow := func(a Arrow) bool { return a.From == l.ID || a.To == l.ID }
	hasBar := func(b Bar) bool { return b.Lifeline == l.ID }
	hasNote := func(r Row) bool { return r.Note(l.ID) != nil }
	return !isServer(l.ID) && !slices.ContainsFunc(d.Arrows, hasArrow) &&
		!slices.ContainsFunc(d.Bars, hasBar) && !slices.ContainsFunc(d.Rows, hasNote)
}

func sliceSpans(spans []Span, from, to int) (part []Span) {
	for _, span := range spans {
		if span.Row < from {
			part = []Span{{-1, span.Status}}
		} else if span.Row < to {
			part = append(part, Span{span.Row - from, span.Status})
		}
	}
	return part
}

// EpisodeStart returns the first row of the exchange of messages that a row belongs to. It returns
// the row itself if that exchange starts much earlier.
func (d *Diagram) EpisodeStart(row int) int {
	const maxRows = 12
	if d.Rows[row].Kind != EventRow {
		return row
	}
	for start := row; start >= row-maxRows; start-- {
		if start == 0 || d.Rows[start-1].Kind == GapRow {
			return start
		}
	}
	return row
}
