package scene

import (
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/viz/theme"
)

// LogPosition is an index in one server's log. Index 0 is the start of the log. The server need not
// have an entry at the index.
type LogPosition = struct {
	Node  raft.NodeID
	Index raft.Index
}

// Comparison names two log positions that a check has compared. The stage outlines both, joins
// them with a line that is labelled with Text, and dims the other servers. If a server is 0 or is
// not on the stage, only the other position is outlined. The zero Comparison shows nothing.
type Comparison struct {
	A, B LogPosition
	Text string // such as "term 1 ≠ term 2"
}

func (c *Comparison) involves(id raft.NodeID) bool { return c.A.Node == id || c.B.Node == id }

// comparing reports whether a comparison is shown.
func (b *pen) comparing() bool {
	c, l := &b.v.Compared, &b.p.lay
	return c.A.Node|c.B.Node != 0 && l.shows.logs &&
		(l.find(c.A.Node) >= 0 || l.find(c.B.Node) >= 0)
}

// pinPositions keeps the given entries from being collapsed, and returns their highest index.
func (b *pen) pinPositions(positions ...LogPosition) (last raft.Index) {
	for _, at := range positions {
		place := b.p.lay.find(at.Node)
		if place >= 0 && at.Index > b.p.node(b.s, place).Log.Base.Index {
			b.p.pinned, last = append(b.p.pinned, at.Index), max(last, at.Index)
		}
	}
	return last
}

// outlinePosition outlines a position in the log of the server at a place, and returns the area of
// the outline. For a compacted entry, it outlines the snapshot.
func (b *pen) outlinePosition(place int, i raft.Index) rect {
	n, r := b.p.node(b.s, place), b.p.places[place].log
	switch {
	case !b.showsLogs(): // a circle has no columns, so its whole log is outlined
	case i == 0:
		r = rect{r.left() - 1.4, r.y, 1.4, r.hh + 3}
		b.fillRect(r, r.hw, b.t.Ink)
		b.reserve(r)
		return r
	case i <= n.Log.Base.Index:
		r = b.compactedArea(place)
	default:
		r = b.slot(place, i)
		if n.Known && i > n.Log.Last().Index && i != b.say.Harms[place].Lost.Index &&
			!(b.p.lay.disk.shown() && n.Log.Last().Index == 0) { // the disk says "empty"
			b.writeIn(r, theme.TextBody, b.t.Ink, "missing", "?")
		}
	}
	outline := r.grown(2.8)
	b.outlineRect(outline, b.corner(r)+2.8, 2.2, b.t.Ink)
	b.reserve(outline)
	return outline
}

// drawComparison draws View.Compared.
func (b *pen) drawComparison() {
	if !b.comparing() {
		return
	}

	c := &b.v.Compared
	one, other := c.A, c.B
	if b.p.lay.find(one.Node) < 0 {
		one = other
	} else if b.p.lay.find(other.Node) < 0 {
		other = one
	} else if one.Node > other.Node {
		one, other = other, one
	}

	i, j := b.p.lay.find(one.Node), b.p.lay.find(other.Node)
	from := b.outlinePosition(i, one.Index)
	to := from
	if other != one {
		to = b.outlinePosition(j, other.Index)
	}

	at := Point{(from.x + to.x) / 2, (from.y + to.y) / 2}
	if b.p.lay.style == lanes {
		at.Y = b.joinLanes(i, j, from, to)
	}

	label, size, ok := b.placeTag(at.X, at.Y, 8, c.Text) // prefer a small label on the line
	if !ok {
		label, size, ok = b.placeTag(at.X, at.Y, b.p.lay.h, c.Text)
	}
	if ok = ok && c.Text != ""; !ok {
		label = rect{x: at.X, y: at.Y}
	}

	if b.p.lay.style != lanes {
		b.joinCard(from, label)
		b.joinCard(to, label)
	}
	if ok {
		b.reserve(label)
		b.fillRect(label, 5, b.t.Card)
		b.outlineRect(label, 5, 1.4, b.t.Ink)
		b.bold(label.x, label.y, size, Centred, b.t.Ink, c.Text)
	}
}

// joinLanes draws a line from an area in lane i down to an area in lane j, and returns the height
// for its label. The line passes behind the lanes between them.
func (b *pen) joinLanes(i, j int, from, to rect) float32 {
	const width = 2
	places := b.p.places
	y := places[i].box.y + b.p.lay.dy/2
	if i == j {
		return y
	}
	b.stroke(from.x, from.bottom(), from.x, y, width, b.t.Ink)
	b.stroke(from.x, y, to.x, y, width, b.t.Ink)
	top := y
	for _, between := range places[i+1 : j] {
		b.line(to.x, top, to.x, between.box.top(), width, b.t.Ink)
		top = between.box.bottom()
	}
	b.line(to.x, top, to.x, to.top(), width, b.t.Ink)
	return y
}

// joinCard draws a line from an area on a card or a circle to a label. The line passes behind
// all servers, so that it crosses none of their texts.
func (b *pen) joinCard(from, label rect) {
	dx, dy, length := direction(from.x, from.y, label.x, label.y)
	const step = 2
	start := float32(-1)
	for d := float32(0); d < length+step; d += step {
		at := rect{x: from.x + dx*d, y: from.y + dy*d}
		hidden := d >= length
		for i := range b.p.places {
			hidden = hidden || b.p.places[i].box.touches(at)
		}
		if !hidden && start < 0 {
			start = max(d-step/2, 0)
		} else if hidden && start >= 0 {
			b.line(from.x+dx*start, from.y+dy*start, at.x, at.y, 2, b.t.Ink)
			start = -1
		}
	}
}
