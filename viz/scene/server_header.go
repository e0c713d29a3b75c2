package scene

// This file draws the header of a card or a lane: the server's role, term and status.

import (
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/theme"
)

// fillHeader fills a header. Its corners are square where it meets the rest of the card or lane.
func (b *pen) fillHeader(i int, c theme.Color) {
	r, corner := b.p.places[i].header, b.cardCorner(i)
	if b.p.lay.style == lanes {
		b.fillRect(rectAt(r.right()-corner, r.top(), corner, 2*r.hh), 0, c)
	} else if r != b.p.places[i].box {
		b.fillRect(rectAt(r.left(), r.bottom()-corner, 2*r.hw, corner), 0, c)
	}
	b.fillRect(r, corner, c)
}

// hasSolidHeader reports whether a server's header, or its circle, is filled as a leader's.
func (b *pen) hasSolidHeader(i int) bool { return b.p.servers[i].colour > 0.5 && b.coloursRoles() }

// headerInk returns the colour for a text or a mark in a header, given its usual colour.
func (b *pen) headerInk(i int, usual theme.Color) theme.Color {
	if b.hasSolidHeader(i) && !b.p.lay.round() {
		return b.t.OnSolid
	}
	return usual.Mix(b.t.Ink, b.p.servers[i].candidate)
}

// drawHeader draws the badge, the role, and below the role the server's term and status.
func (b *pen) drawHeader(i int, n *trace.NodeState) {
	pl, view := &b.p.places[i], &b.p.servers[i]
	b.drawBadge(i, n)

	left, right := pl.badge.x+max(1.4*pl.badge.hw, 16), pl.log.right()
	if stretch := b.p.badgeStretch(b.p.lay.style); stretch > 0 {
		left += stretch
	} else {
		left = max(left, pl.badge.x+b.width(b.say.Name(n.ID), theme.TextSmall, true)/2+5)
	}
	if b.p.lay.style == lanes {
		right = pl.header.right() - clamp(pl.badge.hw-14, 0, 7)
		b.reserve(rectAt(pl.badge.left(), pl.badge.top(), right-pl.badge.left(), 2*pl.badge.hh))
	}
	if b.hasButton(n) {
		right = b.placeButton(pl, n, left, right)
	}

	term, detail := b.say.TermText(n), b.say.Status(n, view.seats.shown())
	lag, briefLag := b.lagText(i, n)
	// There is no space after the role in a lane, or beside the tally of a candidate.
	campaigns := b.say.Live && b.say.TallyOf(n).Of > 0 && !view.seats.shown() && briefLag != ""
	if (b.p.lay.style == lanes && detail == "" && b.say.Annotated) || campaigns {
		detail = briefLag
	}

	both := b.say.Join(term, detail)
	status, statusSize := b.fit(right-left, theme.TextPanel, false, both, detail, term)
	if pl.box.hh < 14 {
		status = ""
	}

	view.overflow = ""
	if status != both && status != detail {
		view.overflow = b.say.Join(b.say.Condition(n), b.say.RateText(n))
	} else if detail == briefLag {
		lag, briefLag = "", ""
	}

	role := b.fitRole(n, right-left, clamp(0.84*pl.badge.hw, 0, 16))
	if role.text == "" && !b.hasButton(n) {
		long, _ := b.say.RoleText(n)
		view.overflow = b.say.Join(long, view.overflow)
	}

	size := role.size
	y := pl.badge.y
	if status != "" {
		y -= 0.8*size - 3.6
		below := 2*pl.badge.y - y + 0.5
		if below+0.6*statusSize+2 > pl.header.bottom() { // stay clear of a thin lane's outline
			below, statusSize = min(below, pl.header.bottom()-9.5), theme.TextSmall
			y = min(y, below-11)
		}
		b.text(left, below, statusSize, FromLeft, b.headerInk(i, b.t.Ink2), status)
	}

	if ink := b.headerInk(i, b.t.Ink.Mix(b.t.Ink2, view.down)); role.bold {
		b.bold(left, y, size, FromLeft, ink, role.text)
	} else {
		b.text(left, y, size, FromLeft, ink, role.text)
	}

	left += b.width(role.text, size, role.bold) + 5
	if scale := size / 18; right-left >= 20*scale {
		b.drawCrown(i, n, left+11*scale, y-1, scale, b.headerInk(i, b.t.Ink))
		left += 26 * scale * view.crown
	} else {
		b.drawCrown(i, n, pl.badge.x, min(pl.badge.top(), pl.badge.y-11), 0.6, b.t.Ink)
	}

	if !b.v.Annotation.analyzes() {
		b.drawHeaderEnd(i, n, rectAt(left, y-6, right-left, 12), lag, briefLag)
	}
}

// fitRole returns the text, size and weight with which a server's role fits into a width. The text
// is "" if it does not fit.
func (b *pen) fitRole(n *trace.NodeState, width, maxSize float32) entryLabel {
	long, brief := b.say.RoleText(n)
	if b.say.Leads(n) { // a smaller font leaves room for the crown
		_, maxSize = b.fit(width-23, maxSize, true, long)
	}
	if text, size := b.fit(width, maxSize, true, long, brief); text != "" {
		return entryLabel{text: text, size: size, bold: true}
	}
	text, size := b.fit(width, theme.TextSmall, false, long)
	return entryLabel{text: text, size: size}
}

// drawHeaderEnd draws a server's tally, or else its lag, in the area r after its role.
func (b *pen) drawHeaderEnd(i int, n *trace.NodeState, r rect, lag, briefLag string) {
	view, count := &b.p.servers[i], b.say.TallyOf(n)
	if b.p.lay.gutter == 0 && !view.seats.shown() { // otherwise the brackets or the seats count
		gap := clamp(2*r.hw-25, 0, 5) // after the role
		b.drawTally(count, rect{r.x + gap/2, r.y, r.hw - gap/2, r.hh}, n.Role == raft.PreCandidate,
			b.headerInk(i, b.t.Ink))
	}
	fitted, _ := b.fit(2*r.hw-5, theme.TextSmall, false, lag, briefLag)
	if fitted != "" && (count.Of == 0 || view.seats.shown()) {
		b.text(r.right(), r.y, theme.TextSmall, ToRight, b.headerInk(i, b.t.Ink), fitted)
	} else if b.say.Annotated && len(b.p.glide.was) == 0 { // a moving header is briefly too narrow
		view.overflow = b.say.Join(view.overflow, lag)
	}
}

// drawCrown draws a leader's crown. It descends on a new leader, and falls from a deposed one.
func (b *pen) drawCrown(i int, n *trace.NodeState, x, y, scale float32, ink theme.Color) {
	shown := b.p.servers[i].crown
	if shown == 0 {
		return
	}
	away, tilt := 1-shown, float32(0)
	if b.say.Leads(n) {
		y -= 18 * scale * away
		b.mark(markCrown, rect{x, y, 11 * scale, 8 * scale})
	} else {
		x += 16 * scale * away
		y += 34 * scale * away * away * away
		tilt = 1.3 * away
	}
	b.crown(x, y, scale, tilt, ink.Alpha(4*shown))
}
