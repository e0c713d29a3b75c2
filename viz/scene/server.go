package scene

import (
	"slices"

	"github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/internal/narration"
	"github.com/raftarium/raftarium/viz/theme"
)

// drawServers draws each server with its log.
func (b *pen) drawServers() {
	for i := range b.p.Places {
		n, pl, view := b.p.node(b.s, i), &b.p.Places[i], &b.p.servers[i]
		first, target := len(b.p.Shapes), Target{Kind: TargetNode, Node: n.ID}
		b.toggle(&view.down, b.say.IsDown(n))
		b.toggle(&view.crown, b.say.Leads(n))
		b.focused = b.v.Focus == target
		if b.p.lay.round() {
			b.shows(target, pl.X, pl.Y, pl.R+2*b.k)
			b.drawCircle(i, n, target)
		} else {
			b.showsArea(target, pl.box)
			b.drawCard(i, target)
			b.drawHeader(i, n)
		}
		b.done()
		b.drawDisk(i, n)
		b.drawLog(i, n)
		b.drawFooter(i, n)
		b.dim(first, b.toggle(&view.dim, view.focus == ignored), b.t.Stage)
		if b.p.lay.style != lanes {
			b.reserve(pl.box)
		}
	}
	b.focused = false
}

// drawCard draws the background and the outline of a card or a lane.
func (b *pen) drawCard(i int, target Target) {
	box, view := b.p.Places[i].box, &b.p.servers[i]
	corner := min(theme.RadiusLarge*b.k, 0.6*box.hh)
	b.fillRect(box, corner, b.t.Card.Mix(b.t.Down, view.down))
	edge, width := b.t.Link.Mix(b.t.Ink, view.crown), mix(1, 2, view.crown)
	if b.say.Harms[i].Caption.Tone == narration.Alarming {
		edge, width = b.t.Broken, 2
	}
	b.outlineRect(box, corner, width*b.k, edge)
	b.drawSelection(i, target, box, corner)
}

// drawSelection outlines a server that the user points at, has selected, or is asked to tap.
func (b *pen) drawSelection(i int, target Target, r rect, corner float32) {
	c := b.t.Accent
	switch {
	case b.v.Selected == target || b.v.Focus == target || b.caught(&b.p.Places[i]) ||
		slices.Contains(b.v.Spotlight.Taps, target.Node) || b.v.Annotation.hasFocus(target.Node):
	case b.v.Hover == target:
		c = c.Alpha(0.45)
	default:
		return
	}
	b.outlineRect(r.grown(3.5*b.k), corner+3.5*b.k, 2*b.k, c)
}

// drawBadge draws a server's name on the colour of its term, inside its timer.
func (b *pen) drawBadge(i int, n *trace.NodeState) {
	r, view := b.p.Places[i].badge, &b.p.servers[i]
	radius, name := r.hw-b.timerWidth(r)-0.5*b.k, b.say.Name(n.ID)
	fill, _ := b.termColors(n.Term)
	if !facts.Running(n) || b.p.lay.outer[i] || b.hides(HideTerms) {
		fill = b.t.Fog
	}

	if r.hw < 11*b.k && !b.p.lay.round() { // a thin lane has room only for the name
		b.bold(r.x, r.y, theme.TextSmall, Centred, b.t.Ink, name)
		return
	}
	if b.say.IsLearner(n) {
		b.drawLearnerBadge(r.grown(-0.14 * r.hw))
		b.mark(markLearner, r)
	} else {
		b.disc(r.x, r.y, mix(radius, r.hw-b.k, view.down), fill.Mix(b.t.Link, view.down))
		b.drawTimer(n, r)
	}
	if fill != b.t.Fog && n.Term > 1 {
		b.mark(markTerm, r.grown(-0.6*r.hw))
	}
	size := clamp(1.5*radius/b.k/b.width(name, 1, true), theme.TextSmall, 15)
	name, size = b.fit(2*r.hw-2*b.k, size, true, name, b.say.Number(narration.Plain, uint64(n.ID)))
	if r.hw >= 9*b.k {
		b.bold(r.x, r.y, size, Centred, b.t.Ink, name)
	}
}

// drawLearnerBadge draws the badge of a learner. It is square, because a learner has no election
// timer around it.
func (b *pen) drawLearnerBadge(r rect) {
	b.fillRect(r, 3*b.k, b.t.Card)
	b.outlineRect(r, 3*b.k, 1.4*b.k, b.t.Ink2)
}

// drawHeader draws the badge, the role, and below the role the server's term and status.
func (b *pen) drawHeader(i int, n *trace.NodeState) {
	pl, view, k := &b.p.Places[i], &b.p.servers[i], b.k
	b.drawBadge(i, n)
	left, right := pl.badge.x+max(1.4*pl.badge.hw, 16*k), pl.log.right()
	left = max(left, pl.badge.x+(b.width(b.say.Name(n.ID), theme.TextSmall, true)/2+5)*k)
	if b.p.lay.style == lanes {
		right = pl.log.left() - clamp(pl.badge.hw-11*k, 2*k, 10*k)
		if d := &b.p.lay.disk; d.shown() {
			right += d.left - pl.log.left()
		}
		b.reserve(rectAt(pl.badge.left(), pl.badge.top(), right-pl.badge.left(), 2*pl.badge.hh))
	}
	if b.hasButton(n) {
		right = b.placeButton(pl, n, left, right)
	}
	term, detail := b.say.TermText(n), b.say.Status(n)
	lag, briefLag := b.lagText(i, n)
	// There is no space after the role.
	if b.p.lay.style == lanes && detail == "" && b.say.Annotated {
		detail = briefLag
	}
	both := b.say.Join(term, detail)
	status, statusSize := b.fit(right-left, theme.TextPanel, false, both, detail, term)
	if pl.box.hh < 14*k {
		status = ""
	}
	if view.overflow = ""; status != both && status != detail {
		view.overflow = b.say.Join(b.say.Condition(n), b.say.RateText(n))
	} else if detail == briefLag {
		lag, briefLag = "", ""
	}
	long, brief := b.say.RoleText(n)
	role, size := b.fit(right-left, clamp(0.82*pl.badge.hw/k, 0, 16), true, long, brief)
	y := pl.badge.y
	if status != "" {
		y -= (0.8*size - 3.6) * k
		below := 2*pl.badge.y - y + 0.5*k
		if below+(0.6*statusSize+2)*k > pl.box.bottom() { // stay clear of a thin lane's outline
			below, statusSize = min(below, pl.box.bottom()-9.5*k), theme.TextSmall
			y = min(y, below-11*k)
		}
		b.text(left, below, statusSize, FromLeft, b.t.Ink2, status)
	}
	b.bold(left, y, size, FromLeft, b.t.Ink.Mix(b.t.Ink2, view.down), role)
	left += (b.width(role, size, true) + 5) * k
	if scale := size / 18 * k; right-left >= 20*scale {
		b.drawCrown(i, n, left+11*scale, y-k, scale)
		left += 26 * scale * view.crown
	} else {
		b.drawCrown(i, n, pl.badge.x, min(pl.badge.top(), pl.badge.y-11*k), 0.6*k)
	}
	if b.v.Annotation.analyzes() {
		return
	}
	count := b.say.TallyOf(n)
	if b.p.lay.gutter == 0 { // otherwise the brackets count
		gap := clamp(right-left-25*k, 0, 5*k) // after the role
		b.drawTally(count, rectAt(left+gap, y-6*k, right-left-gap, 12*k),
			n.Role == raft.PreCandidate)
	}
	fitted, _ := b.fit(right-left, theme.TextSmall, false, lag, briefLag)
	if fitted != "" && count.Of == 0 {
		b.text(right, y, theme.TextSmall, ToRight, b.t.Ink, fitted)
	} else if b.say.Annotated && len(b.p.glide.was) == 0 { // a moving header is briefly too narrow
		view.overflow = b.say.Join(view.overflow, lag)
	}
}

// drawCrown draws a leader's crown. It descends on a new leader, and falls from a deposed one.
func (b *pen) drawCrown(i int, n *trace.NodeState, x, y, scale float32) {
	shown := b.p.servers[i].crown
	if shown == 0 {
		return
	}
	away, tilt := 1-shown, float32(0)
	if b.say.Leads(n) {
		y -= 18 * scale * away
		b.mark(markCrown, rect{x, y, 11 * scale, 8 * scale})
	} else {
		x, y, tilt = x+16*scale*away, y+34*scale*away*away*away, 1.3*away
	}
	b.crown(x, y, scale, tilt, b.t.Ink.Alpha(4*shown))
}

// drawCircle draws a server of a large cluster. Its role is named by captionCircles.
func (b *pen) drawCircle(i int, n *trace.NodeState, target Target) {
	r, view := b.p.Places[i].badge, &b.p.servers[i]
	b.drawBadge(i, n)
	switch width, count := b.timerWidth(r), b.say.TallyOf(n); {
	case b.say.Harms[i].Caption.Tone == narration.Alarming:
		b.ring(r.x, r.y, r.hw+b.k, width+2*b.k, b.t.Broken)
	case b.say.Leads(n):
		b.ring(r.x, r.y, r.hw, width, b.t.Ink)
	case count.Of > 0:
		tally := rect{r.x, r.top() - 5*b.k, r.hw, 4 * b.k}
		b.reserve(tally)
		b.drawTally(count, tally, n.Role == raft.PreCandidate)
	}
	scale := clamp(r.hw/24, 0.4*b.k, b.k)
	b.drawCrown(i, n, r.x, r.top()-8*scale, scale)
	if view.crown > 0 {
		b.reserve(rect{r.x, r.top() - 8*scale, 11 * scale, 8 * scale})
	}
	if b.hasButton(n) {
		b.reserveButton(n, rect{r.right(), r.top(), 10 * b.k, 10 * b.k})
	}
	if n.Paused {
		b.pauseSign(r.x+0.8*r.hw, r.y-0.8*r.hw)
	}
	b.drawSelection(i, target, r, r.hw)
	_, lag := b.lagText(i, n)
	view.overflow = b.say.Join(b.say.Condition(n), lag)
	if b.pointsAt(r) || b.focused {
		role, _ := b.say.RoleText(n)
		w := b.say
		b.p.tip.title = w.Join(w.Join(w.Name(n.ID), role), w.Join(b.say.TermText(n),
			b.say.Status(n)))
		b.p.tip.at = r
	}
}
