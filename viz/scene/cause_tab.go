package scene

import (
	"cmp"

	"github.com/raftarium/raftarium/viz/internal/narration"
	"github.com/raftarium/raftarium/viz/theme"
)

// maxCircleCaptions limits the number of servers that have a caption in a large cluster.
const maxCircleCaptions = 6

// drawCauses draws each server's cause: inside its lane if there is room, and otherwise on a tab
// under its card or lane.
func (b *pen) drawCauses() {
	if b.p.lay.round() {
		return
	}

	l := &b.p.lay
	for i := range b.p.places {
		n := b.p.node(b.s, i)
		view := &b.p.servers[i]
		first := len(b.p.drafts)

		c := b.causeOf(i)
		if width := 1.7 * b.p.places[i].box.hw; l.style == lanes && l.aside == l.traffic {
			if values := b.valuesText(n, width); values != "" && b.v.Spotlight.HasValues(n.ID) {
				c = narration.Caption{Text: b.say.Join(values, c.Brief), Brief: values,
					Tone: c.Tone & narration.Alarming}
			} else if c.Text == "" {
				c.Text = cmp.Or(b.factsText(n, width), values)
			}
		}
		if c.Text != "" {
			view.cause = c
		}

		if seats := &view.seats; seats.shown() && l.style == lanes &&
			!b.hasRoomBesideSeats(b.p.places[i].box, seats.area) {
			view.causeOpen = 0 // the seats have taken its line
			continue
		}
		open := b.toggle(&view.causeOpen, c.Text != "")
		if open > 0 {
			b.drawCause(i, view.cause)
		}
		b.fade(first, open)
	}
}

// drawCause draws a cause in the first place that has room for it.
func (b *pen) drawCause(i int, c narration.Caption) {
	inLanes, box := b.p.lay.style == lanes, b.p.places[i].box
	switch {
	case inLanes && b.causeInLane(i, c), b.causeOnTab(i, c):
	case inLanes:
		b.causeInLane(i, narration.Caption{Text: c.Brief, Tone: c.Tone})
	case c.Tone == narration.Observed: // a condition matters too much to be left out
		b.labelCondition(Point{box.x, box.bottom()}, c)
	}
}

// causeLines is a cause that has been fitted into an area.
type causeLines struct {
	narration.Caption
	size          float32
	width, height float32
}

// fitCause chooses the lines and the font size of a cause. The text is "" if nothing fits.
func (b *pen) fitCause(c narration.Caption, width, height, maxSize float32) causeLines {
	if height < causeLine-1 {
		return causeLines{}
	}
	if c.Tone == narration.Quiet || height < causeLine+3 {
		maxSize = theme.TextSmall
	}
	f := causeLines{Caption: c}
	f.Text, f.size = b.fit(width, maxSize, c.Tone != narration.Quiet, c.Text, c.Brief)
	f.width, f.height = b.width(f.Text, f.size, c.Tone != narration.Quiet), f.size+3
	second := b.width(c.Detail, f.size, false)
	if f.Text != c.Text || c.Detail == "" || second > width || 2*f.height > height {
		f.Detail = ""
		return f
	}
	f.width, f.height = max(f.width, second), 2*f.height
	return f
}

func (b *pen) writeCause(f *causeLines, x, y float32, align Align, ink theme.Color) {
	if f.Tone == narration.Quiet {
		ink = b.t.Ink2
	}
	if f.Detail != "" {
		b.text(x, y+f.height/4, f.size, align, ink, f.Detail)
		y -= f.height / 4
	}
	if f.Tone == narration.Quiet {
		b.text(x, y, f.size, align, ink, f.Text)
		return
	}
	b.bold(x, y, f.size, align, ink, f.Text)
}

// causeInLane writes a server's explanation after the last entry in its lane, and reports whether
// it fits there.
func (b *pen) causeInLane(i int, c narration.Caption) bool {
	pl, right, ink := &b.p.places[i], b.p.lay.aside, b.t.Ink
	c.Brief = ""
	if c.Tone == narration.Alarming {
		ink, right = b.t.Broken, pl.box.right()-6
	}
	left := pl.log.left() + b.p.window.width() + 14
	f := b.fitCause(c, right-left, 2*pl.box.hh-4, theme.TextBody)
	area := rect{left + f.width/2, pl.Y, f.width / 2, f.height / 2}
	tabShowsMore := f.Detail != c.Detail && b.tabHeight(i) >= 2*causeLine
	if f.Text == "" || tabShowsMore || !b.vacant(area) {
		return false
	}
	b.reserve(area.grown(2))
	b.writeCause(&f, left, pl.Y, FromLeft, ink)
	return true
}

// tabHeight returns the space for a tab under a server. It ends above the line of a partition.
func (b *pen) tabHeight(i int) float32 {
	if p := b.p; p.lay.style == lanes && p.dividedAbove(p.lay.row[i]+1) {
		return p.lineAbove(p.lay.row[i]+1) - p.places[i].box.bottom() - 3
	}
	return b.p.lay.causeHeight
}

// causeOnTab writes a cause on a tab that hangs from the lower edge of a card or a lane. It reports
// whether the tab fits.
func (b *pen) causeOnTab(i int, c narration.Caption) bool {
	box, l := b.p.places[i].box, &b.p.lay
	fill, ink := b.t.Fog, b.t.Ink
	if c.Tone == narration.Alarming {
		fill, ink = b.t.Broken, b.t.Card
	} else if c.Tone == narration.Observed {
		fill, ink = b.t.Ink, b.t.Card
	}

	if seats := b.p.servers[i].seats.area; l.style == cards && seats.y > box.y {
		box = seats
	}

	height := b.tabHeight(i)
	free := func(r rect) bool { return b.vacant(r) && !b.p.onPartition(r) }
	for _, c := range [...]narration.Caption{c, {Text: c.Text, Tone: c.Tone},
		{Text: c.Brief, Tone: c.Tone}} {
		f := b.fitCause(c, 2*box.hw-20, height, theme.TextPanel)
		tab := rectAt(box.left()+16, box.bottom()+0.01, f.width+12, min(f.height+5, height))
		if l.style == cards {
			tab.x = box.x
		}
		for !free(tab) && tab.right() < box.right()-14 {
			tab.x += 8
		}

		if f.Text != "" && free(tab) {
			b.reserve(tab)
			b.fillRect(rectAt(tab.left(), tab.top(), 2*tab.hw, 7), 0, fill)
			b.fillRect(tab, 7, fill)
			b.writeCause(&f, tab.x, tab.y, Centred, ink)
			return true
		}
	}
	return false
}

// captionCircles names the leaders of a large cluster, and then other servers that are not plain
// followers.
func (b *pen) captionCircles() {
	if !b.p.lay.round() || b.hides(HideLabels|HideRoles) {
		return
	}
	left, lineEnd := maxCircleCaptions, b.p.lay.inset.Left+6
	for _, leaders := range [...]bool{true, false} {
		for i := 0; i < len(b.p.places) && left > 0; i++ {
			n, view := b.p.node(b.s, i), &b.p.servers[i]
			if b.say.Leads(n) != leaders {
				continue
			}
			if c := b.say.Summary(n, b.say.Harms[i].Caption, view.overflow); c.Text != "" {
				left--
				lineEnd = b.captionCircle(&b.p.places[i], c, lineEnd)
			}
		}
	}
}

// captionCircle writes a cause beside a circle on the inside of the ring. Under a grid, the
// captions form a line that so far ends at lineEnd, and it returns the new end.
func (b *pen) captionCircle(pl *Place, c narration.Caption, lineEnd float32) float32 {
	l, ink := &b.p.lay, b.t.Ink
	var height, shift float32 = 40, 40
	if l.style == grid {
		c.Text, height, shift = b.say.Join(c.Text, c.Detail), 18, 0
	}
	f := b.fitCause(c, 0.55*l.w, height, 14)
	r := rect{lineEnd + f.width/2 + 14, l.h - l.inset.Bottom - 16, f.width/2 + 8, f.height/2 + 4}
	if l.style == circles {
		dx, dy, _ := direction(pl.X, pl.Y, l.cx, l.cy)
		reach := r.grown(1.5*pl.R).toEdge(dx, dy)
		r.x, r.y = pl.X+dx*reach, pl.Y+dy*reach
	}
	r, ok := b.placeLabel(r, shift, func(r rect) bool { return b.p.clearFor(r) })
	if !ok || f.Text == "" {
		return lineEnd
	}
	if c.Tone == narration.Alarming {
		ink = b.t.Broken
	}
	b.reserve(r)
	b.fillRect(r, 7, b.t.Card)
	b.outlineRect(r, 7, 1, b.t.Link)
	b.writeCause(&f, r.x, r.y, Centred, ink)
	return r.right()
}
