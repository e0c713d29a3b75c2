package scene

import (
	"slices"
	"unicode/utf8"

	"github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/internal/narration"
	"github.com/raftarium/raftarium/viz/theme"
)

// drawServers draws each server with its log.
func (b *pen) drawServers() {
	for i := range b.p.places {
		n, pl, view := b.p.node(b.s, i), &b.p.places[i], &b.p.servers[i]
		first, target := len(b.p.drafts), Target{Kind: TargetNode, Node: n.ID}

		b.toggle(&view.down, b.say.IsDown(n))
		b.toggle(&view.crown, b.say.Leads(n))
		leader := b.v.Assessment.Leader
		replaced := n.Paused && leader != nil && leader.ID != n.ID
		b.toggle(&view.colour, b.say.Leads(n) && !replaced)
		candidate := facts.Running(n) && n.Role == raft.Candidate
		b.toggle(&view.candidate, candidate)
		if candidate || b.say.Leads(n) {
			view.headerTerm = n.Term
		}

		b.focused = b.v.Focus == target
		if b.p.lay.round() {
			b.shows(target, pl.X, pl.Y, pl.R+2)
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

func (b *pen) cardCorner(i int) float32 {
	return min(theme.RadiusLarge, 0.6*b.p.places[i].box.hh)
}

// coloursRoles reports whether leaders and candidates have the colour of their term. On the
// analysis board, only the logs do.
func (b *pen) coloursRoles() bool { return !b.hides(HideRoles) && !b.v.Annotation.analyzes() }

// drawCard draws the background and the outline of a card or a lane. The header of a leader is
// filled with the colour of its term, and that of a candidate with the pale form of that colour.
func (b *pen) drawCard(i int, target Target) {
	box, view, corner := b.p.places[i].box, &b.p.servers[i], b.cardCorner(i)
	fill := b.t.Card.Mix(b.t.Down, view.down)
	b.fillRect(box, corner, fill)
	edge, width := b.t.Link.Mix(b.t.Ink, view.colour), mix(1, 2, view.colour)
	if active := view.colour + view.candidate; active > 0 && b.coloursRoles() {
		pale, solid := b.termColors(view.headerTerm)
		b.fillHeader(i, fill.Mix(pale, active).Mix(solid, view.colour))
		edge = b.t.Link.Mix(solid, active)
	}
	if b.say.Harms[i].Caption.Tone == narration.Alarming {
		edge, width = b.t.Broken, 2
	}
	b.outlineRect(box, corner, width, edge)
	b.drawSelection(i, target, box, corner)
}

// drawSelection outlines a server that the user points at, has selected, or is asked to tap.
func (b *pen) drawSelection(i int, target Target, r rect, corner float32) {
	c := b.t.Accent
	switch {
	case b.v.Selected == target || b.v.Focus == target || b.caught(&b.p.places[i]) ||
		b.v.Annotation.hasFocus(target.Node):
	case slices.Contains(b.v.Spotlight.Taps, target.Node):
		c = b.t.Ink // the accent colour is too close to that of a leader in term 1
	case b.v.Hover == target:
		c = c.Alpha(0.45)
	default:
		return
	}
	b.outlineRect(r.grown(3.5), corner+3.5, 2, c)
}

// drawBadge draws a server's name on the colour of its term, inside its timer.
func (b *pen) drawBadge(i int, n *trace.NodeState) {
	r, view := b.p.places[i].badge, &b.p.servers[i]
	radius, name := r.hw-b.timerWidth(r)-0.5, b.say.Name(n.ID)
	fill, solid := b.termColors(n.Term)
	if !facts.Running(n) || b.p.lay.outer[i] || b.hides(HideTerms) {
		fill = b.t.Fog
	}

	ink := b.t.Ink
	switch {
	case b.hasSolidHeader(i) && b.p.lay.round():
		fill, ink = solid, b.t.OnSolid
		if !b.say.HasLease(n) { // there is no ring around it
			radius = r.hw
		}
	case b.coloursRoles():
		fill = fill.Mix(b.t.Card, view.colour+view.candidate)
	}

	if stretch := b.p.badgeStretch(b.p.lay.style); stretch > 0 { // the board has no timers
		r = rect{r.x + stretch/2, r.y, r.hw - 1 + stretch/2, max(radius, 8)}
		b.fillRect(r, r.hh, fill.Mix(b.t.Link, view.down))
		name, size := b.fitName(n.ID, 2*r.hw-6, 15)
		b.bold(r.x, r.y, size, Centred, ink, name)
		return
	}

	if r.hw < 11 && !b.p.lay.round() { // a thin lane has room only for the name
		b.bold(r.x, r.y, theme.TextSmall, Centred, b.headerInk(i, ink), name)
		return
	}

	if b.say.IsLearner(n) {
		b.mark(markLearner, r)
		r = r.grown(-0.14 * r.hw)
		b.drawLearnerBadge(r)
		r.hw-- // the name must not touch the outline
	} else {
		b.disc(r.x, r.y, mix(radius, r.hw-1, view.down), fill.Mix(b.t.Link, view.down))
		b.drawTimer(i, n, r)
	}
	if fill != b.t.Fog && n.Term > 1 {
		b.mark(markTerm, r.grown(-0.6*r.hw))
	}

	size := clamp(1.5*radius/b.width(name, 1, true), theme.TextSmall, 15)
	name, size = b.fitName(n.ID, 2*r.hw-2, size)
	if r.hw >= 9 {
		b.bold(r.x, r.y, size, Centred, ink, name)
	}
}

// drawLearnerBadge draws the badge of a learner. It is square, because a learner has no election
// timer around it.
func (b *pen) drawLearnerBadge(r rect) {
	b.fillRect(r, 3, b.t.Card)
	b.outlineRect(r, 3, 1.4, b.t.Ink2)
}

// drawCircle draws a server of a large cluster. Its role is named by captionCircles.
func (b *pen) drawCircle(i int, n *trace.NodeState, target Target) {
	r, view := b.p.places[i].badge, &b.p.servers[i]
	b.drawBadge(i, n)
	switch width, count := b.timerWidth(r), b.say.TallyOf(n); {
	case b.say.Harms[i].Caption.Tone == narration.Alarming:
		b.ring(r.x, r.y, r.hw+1, width+2, b.t.Broken)
	case count.Of > 0 && !b.say.Leads(n):
		tally := rect{r.x, r.top() - 5, r.hw, 4}
		b.reserve(tally)
		b.drawTally(count, tally, n.Role == raft.PreCandidate, b.t.Ink)
	}

	scale := clamp(r.hw/24, 0.4, 1)
	b.drawCrown(i, n, r.x, r.top()-8*scale, scale, b.t.Ink)
	if view.crown > 0 {
		b.reserve(rect{r.x, r.top() - 8*scale, 11 * scale, 8 * scale})
	}

	if b.hasButton(n) {
		b.reserveButton(n, rect{r.right(), r.top(), 10, 10})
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
			b.say.Status(n, false)))
		b.p.tip.at = r
	}
}

// badgeStretch returns by how much the badges extend to the right, to hold long names.
func (p *Picture) badgeStretch(style serverStyle) float32 {
	switch style {
	case lanes:
		return min(p.lay.shows.annotation.nameExcess, 0.2*p.lay.w/p.lay.spread)
	case cards:
		return min(p.lay.shows.annotation.nameExcess, 0.4*p.places[0].box.hw)
	}
	return 0
}

// fitName returns a server's name and its font size for a width. If the name is too long, it
// returns the server's number or, for a labelled name, its start and its end.
func (b *pen) fitName(id raft.NodeID, width, maxSize float32) (string, float32) {
	w := b.say
	if b.v.Labels == nil {
		return b.fit(width, maxSize, true, w.Name(id), w.Number(narration.Plain, uint64(id)))
	}
	text, size := b.fit(width, maxSize, true, w.Name(id))
	name := w.Unmarked(w.Relabel(w.Name(id)))
	for n := utf8.RuneCountInString(name) - 1; text == "" && n > 0; n-- {
		short := w.Pair(narration.Truncate(name, n/2), "…", narration.KeyTail(name, n-n/2))
		text, size = b.fit(width, theme.TextSmall, true, w.Data(short))
	}
	return text, size
}
