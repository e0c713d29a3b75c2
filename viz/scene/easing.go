package scene

import (
	"math"
	"slices"

	"github.com/raftarium/raftarium/internal/explain/status"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/viz/internal/narration"
	"github.com/raftarium/raftarium/viz/theme"
)

// The cluster state has no history, so changes are animated by moving what the last frame showed
// towards what the state says. These transitions run on wall time (View.Wall), so they finish even
// while playback is paused.

// serverView is what a picture remembers about one server between frames.
type serverView struct {
	id raft.NodeID
	logView
	focus focus
	seats seatsView

	lag status.Statement // see measureLoad

	// Eased values, from 0 to 1. colour is how far the header is filled as a leader's.
	dim, down, crown, colour, candidate, causeOpen, unsavedVote float32

	headerTerm raft.Term // the term in which it last led or campaigned, which colours its header

	cause    narration.Caption // the last one, which stays while it fades out
	overflow string            // a status that did not fit into the header in this frame
	// linkLabel is the label of a condition of one of its links that found no space in this frame.
	linkLabel narration.Caption
}

// Animating reports whether the next frame will differ from this one even if the state and the
// playback position stay the same.
func (p *Picture) Animating() bool {
	return p.easing || len(p.glide.was) > 0 || len(p.exits) > 0 || p.say.Pending()
}

// startFrame determines whether this frame continues the previous one, and how far transitions
// advance. Nothing is animated in the first frame after a seek or a switch to another run.
func (b *pen) startFrame() {
	p, v := b.p, b.v
	same := slices.EqualFunc(p.servers, p.places,
		func(s serverView, pl Place) bool { return s.id == pl.ID })
	if p.bodies != v.Bodies {
		p.bodies, p.load, same = v.Bodies, loadMeter{}, false
	}
	follows := same && b.s.Events >= p.events && v.Now >= p.now && v.Now-p.now <= raft.Second
	if !follows {
		p.servers = resize(p.servers, len(p.places))
		for i := range p.servers {
			p.servers[i].id = p.places[i].ID
		}
	}
	b.elapsed = max(v.Wall-p.wall, 0)
	b.continues = follows && v.Wall != 0 && !v.ReducedMotion
	b.step = 1
	if b.continues {
		elapsed := b.elapsed
		if !p.easing { // the stage may have been idle, and a new transition must still be seen
			elapsed = min(elapsed, 30*raft.Millisecond)
		}
		b.step = 1 - float32(math.Exp(-float64(elapsed)/float64(theme.EaseTime)))
	}
	p.events, p.now, p.wall, p.easing = b.s.Events, v.Now, v.Wall, false
}

// approach returns a value that is one frame closer to goal. Within tolerance, it returns goal.
func (b *pen) approach(value, goal, tolerance float32) float32 {
	value = mix(value, goal, b.step)
	if abs(goal-value) <= tolerance || !b.continues {
		return goal
	}
	b.p.easing = true
	return value
}

// toggle eases a value towards 1 if on is true, and otherwise towards 0. It returns the new value.
func (b *pen) toggle(value *float32, on bool) float32 {
	goal := float32(0)
	if on {
		goal = 1
	}
	*value = b.approach(*value, goal, 0.02)
	return *value
}

// fade multiplies the opacity of all shapes from index first on by alpha.
func (b *pen) fade(first int, alpha float32) {
	for i := first; i < len(b.p.drafts) && alpha < 1; i++ {
		s := &b.p.drafts[i]
		s.Color = s.Color.Alpha(alpha)
	}
}
