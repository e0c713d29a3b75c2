package scene

import (
	"slices"

	"github.com/raftarium/raftarium/viz/theme"
)

// tooltip describes what the pointer is over.
type tooltip struct {
	mark  mark
	title string
	at    rect
}

// drawTooltip names the mark under the pointer, or all marks of the server that has the focus.
func (b *pen) drawTooltip() {
	tip, marks := b.p.tip, markSet(1)<<b.p.tip.mark
	if i := b.p.lay.find(b.v.Focus.Node); tip.mark == noMark && i >= 0 {
		marks, tip.at = b.focusedMarks, b.p.places[i].box
	}

	type line struct {
		icon mark
		text string
	}
	lines := append(make([]line, 0, markCount+2), line{text: tip.title})
	for m := markLost; m < markCount; m++ {
		if marks.has(m) {
			lines = append(lines, line{m, markNames[m].name})
		}
	}
	lines = append(lines, line{text: markNames[tip.mark].meaning})
	lines = slices.DeleteFunc(lines, func(l line) bool { return l.text == "" })
	if len(lines) == 0 || len(b.v.Drag) > 0 {
		return
	}

	const pitch = 19
	r := rect{x: tip.at.x, hh: pitch*float32(len(lines))/2 + 5}
	for _, l := range lines {
		r.hw = max(r.hw, b.width(l.text, theme.TextSmall, l.icon != noMark)/2+21)
	}
	r.y = tip.at.bottom() + r.hh + 12
	if r.bottom() > b.p.lay.bounds().bottom() {
		r.y = tip.at.top() - r.hh - 8
	}
	r = r.inside(b.p.lay.bounds())

	b.fillRect(r, 8, b.t.Card)
	b.outlineRect(r, 8, 1, b.t.Ink3)
	for i, l := range lines {
		y := r.top() + 5 + pitch*(float32(i)+0.5)
		if l.icon == noMark {
			b.text(r.left()+32, y, theme.TextSmall, FromLeft, b.t.Ink2, l.text)
			continue
		}
		b.drawSample(l.icon, r.left()+17, y)
		b.bold(r.left()+32, y, theme.TextSmall, FromLeft, b.t.Ink, l.text)
	}
}
