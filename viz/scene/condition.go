package scene

// This file draws the conditions of a live cluster's links. A condition of a server is that
// server's caption; see cause_tab.go.

import (
	"github.com/raftarium/raftarium/internal/explain/assessment"
	"github.com/raftarium/raftarium/internal/explain/condition"
	"github.com/raftarium/raftarium/viz/internal/narration"
	"github.com/raftarium/raftarium/viz/theme"
)

// drawLinkConditions puts a cross on each link that is down and a wave on each slow one, and labels
// each condition once. A label that finds no space becomes the caption of one of its servers.
func (b *pen) drawLinkConditions() {
	for i := range b.p.servers {
		b.p.servers[i].linkLabel = narration.Caption{}
	}
	all := b.v.Assessment.Conditions
	for i := 0; i < len(all) && !b.hides(HideLabels); i++ {
		c := &all[i]
		if !c.OfLinks() {
			continue
		}
		label := b.say.ConditionCaption(c)
		at, marked := b.markLinks(c)
		if !marked || b.p.lay.style == lanes || !b.labelCondition(at, label) {
			b.labelEnd(c, label)
		}
	}
	b.drawDistances()
}

// drawDistances writes the round-trip time on each link that is slow but harmless, if there is
// space. The figure is not an alarm, so it has no symbol and a quiet colour.
func (b *pen) drawDistances() {
	const maxShift = 40
	if b.hides(HideLabels) || len(b.p.places) > maxDetailed || b.p.lay.style == grid {
		return
	}

	all := b.v.Assessment.Distances
	for i := range all {
		from, to := b.p.lay.find(all[i].Peers.IDs()[0]), b.p.lay.find(all[i].Servers.IDs()[0])
		if from < 0 || to < 0 || b.p.lay.style == lanes {
			continue
		}

		path := b.course(from, to)
		x, y := path.at(path.length / 2)
		f := b.fitCause(b.say.DistanceCaption(&all[i]), b.p.lay.w-16, causeLine+8, theme.TextPanel)
		r, ok := b.placeLabel(rect{x, y, f.width/2 + 4, f.height/2 + 1}, maxShift,
			func(r rect) bool { return b.p.clearFor(r) })
		if ok && f.Text != "" {
			b.reserve(r)
			b.fillRect(r, 7, b.t.Page)
			b.writeCause(&f, r.x, r.y, Centred, b.t.Ink2)
		}
	}
}

// labelEnd assigns the label of a condition to the first end of its links that has no label. It
// prefers the end that all of those links share.
func (b *pen) labelEnd(c *assessment.Condition, label narration.Caption) {
	ends := [...]*assessment.List{&c.Servers, &c.Peers}
	if c.Peers.Len < c.Servers.Len {
		ends[0], ends[1] = ends[1], ends[0]
	}

	chosen := -1
	for _, list := range ends {
		for _, id := range list.IDs() {
			place := b.p.lay.find(id)
			if place < 0 || b.p.servers[place].linkLabel.Text != "" {
				continue
			}
			if !b.hasCondition(place) {
				b.p.servers[place].linkLabel = label
				return
			}

			// The worst condition is in the headline, so it may hide one of the server itself.
			if chosen < 0 && c == &b.v.Assessment.Conditions[0] {
				chosen = place
			}
		}
	}
	if chosen >= 0 {
		b.p.servers[chosen].linkLabel = label
	}
}

// hasCondition reports whether the server at a place has a condition of its own.
func (b *pen) hasCondition(place int) bool {
	a := b.v.Assessment
	return a.ConditionOf(a.Server(b.p.places[place].ID)) != nil
}

// clearOfConditions reports whether an area leaves room for the conditions under the servers.
func (b *pen) clearOfConditions(r rect) bool {
	for i := range b.p.places {
		box := b.p.places[i].box
		tab := rectAt(box.left(), box.bottom(), 2*box.hw, b.tabHeight(i))
		if b.hasCondition(i) && r.touches(tab) {
			return false
		}
	}
	return true
}

// markLinks draws the symbol of a condition on each of its links, and returns the position of the
// first one. It returns false if it has drawn none.
func (b *pen) markLinks(c *assessment.Condition) (first Point, marked bool) {
	if len(b.p.places) > maxDetailed || b.p.lay.style == grid {
		return first, false
	}
	for _, peer := range c.Peers.IDs() {
		for _, server := range c.Servers.IDs() {
			from, to := b.p.lay.find(peer), b.p.lay.find(server)
			if from < 0 || to < 0 {
				continue
			}
			var at Point
			if c.Kind == condition.LinkDown {
				at = b.crossOut(from, to)
			} else {
				at = b.drawWave(from, to)
			}
			if !marked {
				first, marked = at, true
			}
		}
	}
	return first, marked
}

// crossOut draws a cross on the link between two places, and returns its position.
func (b *pen) crossOut(from, to int) Point {
	const radius = 9
	path := b.course(from, to)
	gaps := 0
	if b.p.lay.style == lanes {
		gaps = b.p.lay.gapsBetween(from, to)
	}
	along, ok := b.placeCut(&path, 0.5, gaps, false)
	if !ok {
		along = 0.5
	}
	x, y := path.at(along * path.length)
	area := rect{x: x, y: y}.grown(radius)
	b.reserve(area)
	b.mark(markNoConnection, area)
	b.drawMark(markNoConnection, x, y, radius, b.t.Ink)
	return Point{x, y}
}

// labelCondition writes the label of a condition near a point, and reports whether there is space.
func (b *pen) labelCondition(at Point, label narration.Caption) bool {
	const maxShift = 130
	for _, c := range [...]narration.Caption{label, {Text: label.Text}} {
		f := b.fitCause(c, b.p.lay.w-16, 2*causeLine+8, theme.TextPanel)
		r, ok := b.placeLabel(rect{at.X, at.Y, f.width/2 + 6, f.height/2 + 3}, maxShift,
			func(r rect) bool { return b.p.clearFor(r) && b.clearOfConditions(r) })
		if ok && f.Text != "" {
			b.reserve(r)
			b.fillRect(r, 7, b.t.Ink)
			b.writeCause(&f, r.x, r.y, Centred, b.t.Card)
			return true
		}
	}
	return false
}
