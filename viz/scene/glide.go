package scene

import (
	"slices"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/viz/theme"
)

// glide lets the places move calmly to where they belong when the layout changes.
type glide struct {
	was, goal []Place // was is empty while nothing moves
	since     raft.Time
}

// leave remembers the places that are about to change: a node comes or goes, a card takes a part of
// the stage, or other contents are shown. They jump when the stage is resized or shows
// another run.
func (p *Picture) leave(v *View, shows contents) {
	l, g := &p.lay, &p.glide
	moving := len(g.was) > 0
	g.was = g.was[:0]
	if (v.Playing || moving || shows != l.shows) && v.Wall != 0 && !v.ReducedMotion &&
		l.canvas == canvasOf(v) && p.bodies == v.Bodies {
		g.was, g.since = append(g.was, p.places...), v.Wall
	}
}

// settleGlide cancels a transition in which nothing would move.
func (p *Picture) settleGlide() {
	if g := &p.glide; slices.Equal(g.was, g.goal) {
		g.was = g.was[:0]
	}
}

// move puts the places where they are at this moment; it reports whether they moved.
func (p *Picture) move(v *View) bool {
	g := &p.glide
	if len(g.was) == 0 {
		return false
	}
	t := float32(v.Wall-g.since) / float32(theme.GlideTime)
	if t < 0 || t >= 1 || v.ReducedMotion {
		g.was = g.was[:0]
		copy(p.places, g.goal)
		return true
	}
	t = t * t * (3 - 2*t)
	for i, q := range g.goal {
		if old := placeOf(g.was, q.ID); old != nil {
			q.X, q.Y, q.R = mix(old.X, q.X, t), mix(old.Y, q.Y, t), mix(old.R, q.R, t)
			q.header = old.header.mix(q.header, t)
			q.box, q.badge, q.log = old.box.mix(q.box, t), old.badge.mix(q.badge, t),
				old.log.mix(q.log, t)
		}
		p.places[i] = q
	}
	return true
}

func placeOf(places []Place, id raft.NodeID) *Place {
	for i := range places {
		if places[i].ID == id {
			return &places[i]
		}
	}
	return nil
}

func mix(a, b, t float32) float32 { return a + (b-a)*t }
