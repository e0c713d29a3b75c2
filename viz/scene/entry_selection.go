package scene

import "github.com/raftarium/raftarium/internal/explain/facts"

// entryArea is where an entry is drawn in a server's log. It is not a Spot, because Hit must keep
// returning the server there: most tools and modes have no use for an entry.
type entryArea struct {
	rect
	entry facts.Entry
}

// makeSelectable records the area of an entry for EntryAt, and outlines the selected entry.
func (b *pen) makeSelectable(r rect, c cell) {
	entry := facts.Entry{Index: c.index, Term: c.term}
	b.p.entries = append(b.p.entries, entryArea{r, entry})
	if entry == b.v.SelectedEntry {
		b.outlineRect(r.grown(3), b.corner(r)+3, 2, b.t.Accent)
	}
}

// EntryAt returns the log entry that is drawn at a position, in device pixels.
func (p *Picture) EntryAt(x, y float32) (entry facts.Entry, ok bool) {
	q := p.inUnits(Point{x, y})
	for _, area := range p.entries {
		if area.distance(q.X, q.Y) <= 0 {
			return area.entry, true
		}
	}
	return entry, false
}
