package scene

import (
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/internal/narration"
	"github.com/raftarium/raftarium/viz/theme"
)

// drawProgress marks a leader's matchIndex and nextIndex in its followers' lanes.
func (b *pen) drawProgress() {
	v := b.v
	place := b.p.lay.find(b.progressOwner())
	if place < 0 || b.p.lay.style != lanes || !b.showsLogs() || b.hides(HideLabels|HideRoles) {
		return
	}
	leader := b.p.node(b.s, place)
	if leader.Role != raft.Leader || !leader.Known || !leader.Alive || leader.Silent {
		return
	}
	for i := range leader.Progress {
		p, _ := v.Progress.Observed(leader.Progress[i])
		if lane := b.p.lay.find(p.Peer); lane >= 0 && lane != place && p.Next > 0 {
			b.drawIndexes(lane, leader.ID, &p)
		}
	}
}

// progressOwner returns the server whose indexes are marked if it leads, or 0. That is the selected
// server, unless a script asks for those of the current leader.
func (b *pen) progressOwner() raft.NodeID {
	leader := b.v.Assessment.Leader
	switch {
	case b.say.Subjects&narration.SubjectProgress != 0 && leader != nil:
		return leader.ID
	case b.v.Selected.Kind == TargetNode:
		return b.v.Selected.Node
	}
	return 0
}

// drawIndexes draws a hollow pointer at matchIndex with a label to its left, and a filled pointer
// at nextIndex with a label to its right.
func (b *pen) drawIndexes(place int, leader raft.NodeID, p *trace.Progress) {
	pl := &b.p.places[place]
	match := b.indexX(place, p.Match)
	next := max(b.indexX(place, p.Next), match+12) // both can be in one fold
	// The pointers hang below the cells, and the labels below the lane.
	top := max(pl.log.bottom()+1, pl.box.bottom()-9)
	y := max(top+4, pl.box.bottom()+min(9, b.p.lay.causeHeight/2+1))

	for _, isNext := range [...]bool{false, true} {
		x := match
		if isNext {
			x = next
		}
		first := b.begin()
		b.turned(x, top, 1, 0, Point{}, Point{5, 8}, Point{-5, 8})
		if isNext {
			b.end(first, Shape{Kind: Poly, X: x, Y: top + 5, Color: b.t.Ink})
		} else {
			b.at(x, top)
			b.end(first, Shape{Kind: Path, W: 1.4, Color: b.t.Ink, Round: true})
		}
		b.reserve(rect{x, top + 4, 5, 4})
	}

	long, brief := b.say.NextIndexText(leader, p.Next)
	label := b.say.MatchIndexText(p.Match)
	// At the right end of the lane, both labels are on the left.
	if b.labelIndex(next, y, 1, long, brief) {
		b.labelIndex(match, y, -1, label)
	} else {
		b.labelIndex(match, y, -1, b.say.Join(label, brief), label)
	}
}

// indexX returns the position of an index in a lane. The index may be 0, or after the last column.
func (b *pen) indexX(place int, i raft.Index) float32 {
	w, left := &b.p.window, b.p.places[place].log.left()
	switch {
	case i == 0:
		return left - 4
	case i > w.last():
		return left + w.width() + 12
	}
	return left + (w.edge(i-1)+w.edge(i)-columnGap)/2
}

// labelIndex writes the first of the texts that fits beside a pointer at x, and reports whether one
// does. side is -1 for its left and 1 for its right.
func (b *pen) labelIndex(x, y, side float32, texts ...string) bool {
	for _, text := range texts {
		half := b.width(text, theme.TextSmall, false)/2 + 2
		r := rect{x + side*(half+5.5), y, half, 6}
		// Stay clear of a cut's handle on the left, and of the messages on the right, whose icons
		// can be wider than their tracks.
		if r.right() < b.p.lay.traffic-4 && r.left() > b.p.places[0].X && b.vacant(r) {
			b.reserve(r)
			b.fillRect(r, 3, b.t.Stage)
			b.text(r.x, r.y, theme.TextSmall, Centred, b.t.Ink, text)
			return true
		}
	}
	return false
}
