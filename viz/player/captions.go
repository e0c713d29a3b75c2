package player

import (
	"math"
	"slices"

	"github.com/raftarium/raftarium/raft"
)

// MinStepWall is the minimum wall time that playing from one caption to the next takes. A single
// slow frame can account for up to a second of it, so at least two seconds are seen.
const MinStepWall = 3 * raft.Second

// SetCaptions sets the times at which the captions of a lesson change; nil clears them. Playback
// between two of them is slowed down to last at least MinStepWall, and no frame skips one. This
// also applies to Retrace. It has no effect while a speed chosen with SetSpeed is in force.
func (p *Player) SetCaptions(times []raft.Time) {
	p.captions = slices.Compact(slices.Sorted(slices.Values(times)))
}

// paced reports whether captions limit the speed. They do at the automatic tempo, and at the steady
// default speed that replaces it under reduced motion.
func (p *Player) paced() bool {
	return len(p.captions) > 1 && (p.tempo.on || !p.tempo.chosen)
}

// nextCaption returns the index of the first caption after t, or len(p.captions) if there is none.
func (p *Player) nextCaption(t raft.Time) int {
	i, _ := slices.BinarySearch(p.captions, t+1)
	return i
}

// speedAt returns the speed for playing on from t.
func (p *Player) speedAt(t raft.Time) float64 {
	i := p.nextCaption(t)
	if !p.paced() || i == 0 || i == len(p.captions) {
		return p.speed
	}
	return min(p.speed, float64(p.captions[i]-p.captions[i-1])/float64(MinStepWall))
}

// shownSpeed returns the speed in force. A player that holds at a caption reports the speed of the
// step that just ended: effects fade by the speed, and must not jump when the step ends.
func (p *Player) shownSpeed() float64 {
	if p.playing {
		return p.speedAt(p.head)
	}
	return p.speedAt(p.head - 1)
}

// maxAdvance returns how far a single frame may move the play-head from t.
func (p *Player) maxAdvance(t raft.Time) float64 {
	if i := p.nextCaption(t); p.paced() && i < len(p.captions) {
		return float64(p.captions[i] - t)
	}
	return math.Inf(1)
}

// atCaption reports whether a step begins at t. The automatic tempo starts each step slowly, even
// if the one before ended in a quiet, fast phase.
func (p *Player) atCaption(t raft.Time) bool {
	_, found := slices.BinarySearch(p.captions, t)
	return found
}
