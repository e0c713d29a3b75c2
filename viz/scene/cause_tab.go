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
	for i := range b.p.Places {
		n, view, first := b.p.node(b.s, i), &b.p.servers[i], len(b.p.drafts)
		c := b.causeOf(i)
		if width := 1.7 * b.p.Places[i].box.hw; l.style == lanes && l.aside == l.traffic {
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
			!b.hasRoomBesideSeats(b.p.Places[i].box, seats.area) {
			view.causeOpen = 0 // the seats have taken its line
			continue
		}
		open := b.toggle(&view.causeOpen, c.Text != "")
		if open > 0 && (l.style != lanes || !b.causeInLane(i, view.cause)) &&
			!b.causeOnTab(i, view.cause) && l.style == lanes {
			b.causeInLane(i, narration.Caption{Text: view.cause.Brief, Tone: view.cause.Tone})
		}
		b.fade(first, open)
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
	if height < (causeLine-1)*b.k {
		return causeLines{}
	}
	if c.Tone == narration.Quiet || height < (causeLine+3)*b.k {
		maxSize = theme.TextSmall
	}
	f := causeLines{Caption: c}
	f.Text, f.size = b.fit(width, maxSize, c.Tone != narration.Quiet, c.Text, c.Brief)
	f.width, f.height = b.width(f.Text, f.size, c.Tone != narration.Quiet)*b.k, (f.size+3)*b.k
	second := b.width(c.Detail, f.size, false) * b.k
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
	pl, right, ink := &b.p.Places[i], b.p.lay.aside, b.t.Ink
	if c.Brief = ""; c.Tone == narration.Alarming {
		ink, right = b.t.Broken, pl.box.right()-6*b.k
	}
	left := pl.log.left() + b.p.servers[i].window.width() + 14*b.k
	f := b.fitCause(c, right-left, 2*pl.box.hh-4*b.k, theme.TextBody)
	area := rect{left + f.width/2, pl.Y, f.width / 2, f.height / 2}
	tabShowsMore := f.Detail != c.Detail && b.tabHeight(i) >= 2*causeLine*b.k
	if f.Text == "" || tabShowsMore || !b.vacant(area) {
		return false
	}
	b.reserve(area.grown(2 * b.k))
	b.writeCause(&f, left, pl.Y, FromLeft, ink)
	return true
}

// tabHeight returns the space for a tab under a server. It ends above the line of a partition.
func (b *pen) tabHeight(i int) float32 {
	if p := b.p; p.lay.style == lanes && p.dividedAbove(p.lay.row[i]+1) {
		return p.lineAbove(p.lay.row[i]+1) - p.Places[i].box.bottom() - 3*b.k
	}
	return b.p.lay.causeHeight
}

// causeOnTab writes a cause on a tab that hangs from the lower edge of a card or a lane. It reports
// whether the tab fits.
func (b *pen) causeOnTab(i int, c narration.Caption) bool {
	box, l, k := b.p.Places[i].box, &b.p.lay, b.k
	fill, ink := b.t.Fog, b.t.Ink
	if c.Tone == narration.Alarming {
		fill, ink = b.t.Broken, b.t.Card
	}
	if seats := b.p.servers[i].seats.area; l.style == cards && seats.y > box.y {
		box = seats
	}
	height := b.tabHeight(i)
	free := func(r rect) bool { return b.vacant(r) && !b.p.onPartition(r) }
	for _, c := range [...]narration.Caption{c, {Text: c.Text, Tone: c.Tone},
		{Text: c.Brief, Tone: c.Tone}} {
		f := b.fitCause(c, 2*box.hw-20*k, height, theme.TextPanel)
		tab := rectAt(box.left()+16*k, box.bottom()+0.01, f.width+12*k, min(f.height+5*k, height))
		if l.style == cards {
			tab.x = box.x
		}
		for !free(tab) && tab.right() < box.right()-14*k {
			tab.x += 8 * k
		}
		if f.Text != "" && free(tab) {
			b.reserve(tab)
			b.fillRect(rectAt(tab.left(), tab.top(), 2*tab.hw, 7*k), 0, fill)
			b.fillRect(tab, 7*k, fill)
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
	left, lineEnd := maxCircleCaptions, b.p.lay.inset.Left+6*b.k
	for _, leaders := range [...]bool{true, false} {
		for i := 0; i < len(b.p.Places) && left > 0; i++ {
			n, view := b.p.node(b.s, i), &b.p.servers[i]
			if b.say.Leads(n) != leaders {
				continue
			}
			if c := b.say.Summary(n, b.say.Harms[i].Caption, view.overflow); c.Text != "" {
				left--
				lineEnd = b.captionCircle(&b.p.Places[i], c, lineEnd)
			}
		}
	}
}

// captionCircle writes a cause beside a circle on the inside of the ring. Under a grid, the
// captions form a line that so far ends at lineEnd, and it returns the new end.
func (b *pen) captionCircle(pl *Place, c narration.Caption, lineEnd float32) float32 {
	l, k, ink := &b.p.lay, b.k, b.t.Ink
	height, shift := 40*k, 40*k
	if l.style == grid {
		c.Text, height, shift = b.say.Join(c.Text, c.Detail), 18*k, 0
	}
	f := b.fitCause(c, 0.55*l.w, height, 14)
	r := rect{lineEnd + f.width/2 + 14*k, l.h - l.inset.Bottom - 16*k, f.width/2 + 8*k,
		f.height/2 + 4*k}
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
	b.fillRect(r, 7*k, b.t.Card)
	b.outlineRect(r, 7*k, k, b.t.Link)
	b.writeCause(&f, r.x, r.y, Centred, ink)
	return r.right()
}
