package scene

// This file writes the indexes of entries: in a line above the log of each card, or in one ruler
// above all lanes.

import (
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/viz/theme"
)

// indexLine is the height of the line above the log of a card, in units.
const indexLine = 16

// indexArea returns the part of a card's index line that is above the column r.
func (b *pen) indexArea(r rect) rect {
	return rect{r.x, r.top() - (indexLine/2 - 0.5), r.hw, 6}
}

// labelEntry writes the index above the entry r of a card. If there is room, it adds a tick for a
// committed entry, and a person icon for an entry that the visitor wrote.
func (b *pen) labelEntry(r rect, c cell) {
	line := b.indexArea(r)
	text, size := b.fit(2*r.hw-1, theme.TextSmall, false, b.say.ShortSpan(c.index, c.index))
	if !b.say.Annotated && !c.matters {
		text = ""
	}
	b.text(line.x, line.y, size, Centred, b.t.Ink2, text)
	var offset float32 // of the marks on both sides of the index
	if text != "" {
		offset = b.width(text, size, false)/2 + 7
	}
	hasRoom := offset+5 <= r.hw
	// The tick of the last entry can extend beyond its column. Without it, the entry before would
	// look like the last committed one.
	mayExtend := c.index > 1 && c.index == c.holder.Log.Last().Index
	if (hasRoom || mayExtend) && c.committed > 0.6 && !b.hides(HideCommit) {
		b.tick(line.x+offset, line.y, 5.5, 1.6, b.t.Ink2)
	}
	if hasRoom && b.isVisitorsWrite(c) {
		b.mark(markYours, rect{line.x - offset, line.y, 6, 6})
		b.person(line.x-offset, line.y, 0.55)
	}
}

// labelFold writes the index range of a fold above it, such as "4–11", and reports whether it fits.
func (b *pen) labelFold(r rect, from, to raft.Index) bool {
	line := b.indexArea(r)
	text, size := b.fit(2*r.hw-1, theme.TextSmall, false, b.say.ShortSpan(from, to))
	if text == "" || r.hw < thinFold {
		return false
	}
	b.text(line.x, line.y, size, Centred, b.t.Ink2, text)
	return true
}

// drawRuler writes the log indexes above the first lane, starting with the wide columns.
func (b *pen) drawRuler() {
	if b.p.lay.style != lanes || !b.showsLogs() || b.p.lay.disk.shown() {
		return
	}

	w, y := &b.p.window, b.p.places[0].box.top()-9
	padding := float32(2)
	if w.narrowGaps {
		padding = 0.5
	}

	for _, wide := range [...]bool{true, false} {
		for c := range w.n {
			r := b.columnRect(0, c)
			from, to := w.indexes(c)
			text, size := b.fit(2*r.hw+8, theme.TextSmall, false, b.say.ShortSpan(from, to))
			areaOf := func(text string) rect {
				return rect{r.x, y, b.width(text, size, false)/2 + padding, 6}
			}
			if long := b.say.Entries(from, to); !b.v.Annotation.terms &&
				b.width(long, size, false) < 2*r.hw-8 && b.vacant(areaOf(long)) {
				text = long
			}

			area := areaOf(text)
			if wide == (2*r.hw > sliverWidth) && text != "" && b.vacant(area) {
				b.reserve(area)
				b.text(r.x, y, size, Centred, b.t.Ink2, text)
			}
		}
	}
}
