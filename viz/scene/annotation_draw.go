package scene

import (
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/viz/internal/narration"
	"github.com/raftarium/raftarium/viz/theme"
)

// writeTerm writes the term of an entry as its only label. A committed entry has a tick in its
// corner if there is room.
func (b *pen) writeTerm(r rect, c cell, ink theme.Color) {
	text := b.say.Term(c.term)
	size := clamp(min(0.8*r.hh, 0.95*r.hw), theme.TextSmall, 20)
	if text, size := b.fit(2*r.hw+1, size, true, text); r.hh >= 6 {
		b.bold(r.x, r.y, size, Centred, ink, text)
	}
	if c.committed > 0.6 && !b.hides(HideCommit) && min(r.hw, r.hh) >= 13 {
		b.tick(r.right()-5.5, r.top()+5, 3.5, 1.3, ink)
	}
}

// drawAnnotation draws the marks, brackets and notes of View.Annotation.
func (b *pen) drawAnnotation() {
	a := &b.v.Annotation
	if !a.analyzes() || b.p.lay.style != lanes || !b.showsLogs() || len(b.p.places) == 0 {
		return
	}
	for _, m := range a.marks {
		if place := b.p.lay.find(m.Node); place >= 0 {
			b.outlinePosition(place, m.Index)
		}
	}
	if a.hasSafe {
		b.drawSafety(min(a.safe, b.p.last))
	}
	for i := range a.notes {
		b.drawNote(&a.notes[i])
	}
}

// drawSafety draws one bracket over the columns of the safe entries, and one over the others.
func (b *pen) drawSafety(safe raft.Index) {
	bounds := b.p.lay.bounds()
	y := b.p.places[0].box.top() - (rulerHeight + 6)
	ranges := [...][2]raft.Index{{1, safe}, {safe + 1, b.p.last}}
	texts := [...]string{narration.SafeText, narration.ErasableText}
	size := float32(theme.TextPanel)
	if b.width(texts[0], size, true)+b.width(texts[1], size, true) > bounds.hw {
		size = theme.TextSmall
	}

	var labels [2]rect
	for i, span := range ranges {
		if span[0] > span[1] {
			continue
		}
		r, first := b.columns(0, span[0], span[1]).grown(-1), b.begin()
		b.at(r.left(), y+5)
		b.at(r.left(), y)
		b.at(r.right(), y)
		b.at(r.right(), y+5)
		b.end(first, Shape{Kind: Path, W: 1.4, Color: b.t.Ink})
		half := b.width(texts[i], size, true)/2 + 5
		labels[i] = rect{r.x, y - 10, half, 7}.inside(bounds)
	}

	// A label can be wider than its bracket. It then extends away from the other bracket, as far as
	// the stage allows.
	if left, right := &labels[0], &labels[1]; left.hw > 0 && right.hw > 0 {
		border := b.slot(0, safe).right()
		right.x = max(right.x, border+right.hw)
		*right = right.inside(bounds)
		left.x = min(left.x, min(border+3, right.left())-left.hw)
		*left = left.inside(bounds)
		right.x = max(right.x, left.right()+right.hw)
	}

	for i, r := range labels {
		if r.hw > 0 && r.right() <= bounds.right()+5 {
			b.reserve(r)
			b.bold(r.x, r.y, size, Centred, b.t.Ink, texts[i])
		}
	}
}

// drawNote writes a note at the right end of its lane, if the layout has room for notes.
func (b *pen) drawNote(n *laneNote) {
	l := &b.p.lay
	place, left := l.find(n.node), l.aside+notePadding
	width := l.traffic - left - notePadding/2
	heading, size := b.fit(width, noteHeading, true, n.heading)
	if place < 0 || heading == "" {
		return
	}
	box := b.p.places[place].box
	area := rect{left + width/2, box.y, width / 2, min(box.hh, 16)}
	if !b.vacant(area) {
		return
	}
	b.reserve(area)
	y := box.y
	if width < l.shows.annotation.noteWidth {
		size = theme.TextSmall // all headings have the same size
	} else if n.detail != "" && box.hh >= 17 {
		y -= 8
		b.literalText(left, y+17, theme.TextSmall, FromLeft, b.t.Ink2, n.detail)
	}
	b.bold(left, y, size, FromLeft, b.t.Ink, heading)
}
