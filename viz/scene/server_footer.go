package scene

import (
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/internal/narration"
	"github.com/raftarium/raftarium/viz/theme"
)

// The footer of a card shows the server's applied values, and the process, address and store of a
// live server. A wide lane shows them after its log, and a narrow lane in place of a cause.

// valuesText returns a text such as "values: x = 5" that fits into a width, or "".
func (b *pen) valuesText(n *trace.NodeState, width float32) string {
	v := b.say.ValuesOf(n)
	if v == nil || !b.p.lay.shows.logs || b.p.lay.disk.shown() {
		return ""
	}
	if v.Keys == 0 && b.p.lay.gutter > 0 {
		return ""
	}

	w := b.say
	list := b.listValues(v, theme.TextSmall, true, width-b.width("values", 14, true))
	text, _ := b.fit(width, theme.TextSmall, true, w.Pair("values", ": ", list), list)
	return text
}

// listValues joins as many values as fit into maxWidth, and adds an ellipsis if there are more.
func (b *pen) listValues(v *narration.Values, size float32, bold bool, maxWidth float32) string {
	if v.Keys == 0 {
		return "empty"
	}
	w, best, list := b.say, "", ""
	for i, text := range v.Texts {
		if i > 0 {
			text = w.Pair(list, ", ", text)
		}
		list = text
		if v.Keys > i+1 {
			text = w.Pair(list, ", ", "…")
		}
		if i == 0 || b.width(text, size, bold) <= maxWidth {
			best = text
		}
	}
	return best
}

func (b *pen) drawFooter(i int, n *trace.NodeState) {
	l, pl := &b.p.lay, &b.p.places[i]
	if l.round() || (l.style == lanes && l.shows.annotation.any()) {
		return
	}
	if l.disk.shown() {
		b.drawMemory(i, n)
		return
	}
	if !l.shows.logs {
		b.drawLargeValues(pl.log, b.say.ValuesOf(n))
	}

	x, y := pl.log.left(), pl.box.bottom()-11
	width := 2*pl.log.hw + 4
	if l.style == lanes {
		x, y = l.aside+10, pl.Y
		width = l.traffic - l.aside - 10
	}

	facts, values := b.factsText(n, width), b.valuesText(n, width)
	if l.style == lanes && width > 0 {
		b.reserve(rectAt(x, pl.log.top(), width, 2*pl.log.hh))
		if pl.box.hh < footerLine && facts != "" {
			values = ""
		} else if facts != "" && values != "" {
			y += footerLine / 2
		}
	}

	if facts != "" {
		b.text(x, y, theme.TextSmall, FromLeft, b.t.Ink2, facts)
		y -= footerLine
	}
	if b.v.Spotlight.HasValues(n.ID) {
		_, size := b.fit(width, min(0.8*pl.log.hh, 18), true, values)
		b.bold(x, y, size, FromLeft, b.t.Ink, values)
	} else {
		b.text(x, y, theme.TextSmall, FromLeft, b.t.Ink2, values)
	}
}

// drawLargeValues writes a server's values in place of its hidden log. v may be nil.
func (b *pen) drawLargeValues(r rect, v *narration.Values) {
	if v == nil || 2*r.hh < minTextCell {
		return
	}
	b.reserve(r)
	b.fillRect(r, b.corner(r), b.t.Stage)
	if v.Keys == 0 {
		b.writeIn(r, theme.TextBody, b.t.Ink2, "empty")
		return
	}
	width := 2*r.hw - 8
	text, size := b.shrink(b.listValues(v, theme.TextSmall, true, width), 1.25*r.hh, width)
	b.bold(r.x, r.y, size, Centred, b.t.Ink, text)
}

// factsText returns as many facts about a live server as fit into a width.
func (b *pen) factsText(n *trace.NodeState, width float32) string {
	texts := b.say.ProcessTexts(n)
	text, _ := b.fit(width, theme.TextSmall, false, texts[:]...)
	return text
}
