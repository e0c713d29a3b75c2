package sequence

import "slices"

// Slice returns the diagram of the rows whose indexes are at least from and less than to. It has
// exactly those rows, and all servers.
func (d *Diagram) Slice(from, to int) *Diagram {
	to = min(max(to, 0), len(d.Rows))
	from = min(max(from, 0), to)

	part := *d
	part.Rows = append([]Row(nil), d.Rows[from:to]...)
	part.Lifelines, part.Bars = nil, nil
	if from < to && from > 0 {
		part.Start, part.Events.From = d.Rows[from].At, d.Rows[from].Ordinal
	}
	if to < len(d.Rows) {
		part.Events.To = max(d.Rows[to].Ordinal, part.Events.From)
		part.End = d.Rows[max(to-1, 0)].At + d.Rows[max(to-1, 0)].Wait
	}

	for _, l := range d.Lifelines {
		l.Spans = sliceSpans(l.Spans, from, to)
		part.Lifelines = append(part.Lifelines, l)
	}

	arrows, isComplete := d.sliceArrows(from, to)
	part.Arrows, part.Notices = arrows, slices.Clone(d.Notices)
	if !isComplete {
		part.Notices = append(part.Notices, "Some messages end after these rows, and are omitted.")
	}
	countsEarlier := func(r Row) bool { return r.Fold.Since != 0 && r.Fold.Since <= part.End }
	if slices.ContainsFunc(d.Rows[to:], countsEarlier) {
		part.Notices = append(part.Notices, "Routine messages and replies are omitted.")
	}

	for _, bar := range d.Bars {
		if bar.From < to && bar.To >= from {
			bar.From, bar.To = max(bar.From-from, -1), min(bar.To, to)-from
			part.Bars = append(part.Bars, bar)
		}
	}

	part.Lifelines = slices.DeleteFunc(part.Lifelines, part.isIdleClient)
	return &part
}

// sliceArrows returns the arrows of Slice, and reports whether they include all that leave its
// rows. If a part of a broadcast ends in the rows, the rest is drawn there with open ends, so
// that the sender does not seem to have skipped a server.
func (d *Diagram) sliceArrows(from, to int) (arrows []Arrow, isComplete bool) {
	isComplete = true
	for _, arrow := range d.Arrows {
		if arrow.Head.Row < from || arrow.Tail.Row >= to {
			continue
		}
		if arrow.Tail.Row < from {
			if arrow.Head.Row >= to {
				continue
			}
			arrow.Tail = End{Row: arrow.Head.Row}
		}
		if arrow.Head.Row >= to {
			row := d.rowOfBroadcast(&arrow, to)
			if row < 0 {
				isComplete = false
				continue
			}
			arrow.Head, arrow.Fate = End{Row: row}, "outcome not shown"
		}
		arrow.Tail.Row -= from
		arrow.Head.Row -= from
		arrows = append(arrows, arrow)
	}
	return arrows, isComplete
}

// rowOfBroadcast returns the last row above limit in which the broadcast of a request has another
// arrow. It returns -1 if there is none, or if the request was duplicated.
func (d *Diagram) rowOfBroadcast(a *Arrow, limit int) int {
	row := -1
	for _, other := range d.Arrows {
		if a.Kind != Request || other.From != a.From || other.Tail.Row != a.Tail.Row ||
			other.Label != a.Label || other == *a {
			continue
		}
		if other.To == a.To {
			return -1
		}
		if other.Head.Row < limit {
			row = max(row, other.Head.Row)
		}
	}
	return row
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

// LastEpisode returns the index of the last idle row that is followed by new activity. If there is
// none, it returns the last row at which no earlier message or request is in flight, or 0. The
// final row is not considered.
func (d *Diagram) LastEpisode() int {
	for row := len(d.Rows) - 2; row >= 0; row-- {
		if d.Rows[row].StartsEpisode {
			return row
		}
	}
	for row := len(d.Rows) - 2; row > 0; row-- {
		hasArrow := func(a Arrow) bool { return a.Tail.Row < row && row <= a.Head.Row }
		hasBar := func(b Bar) bool { return b.From < row && row <= b.To }
		if !slices.ContainsFunc(d.Arrows, hasArrow) && !slices.ContainsFunc(d.Bars, hasBar) {
			return row
		}
	}
	return 0
}
