package player

import (
	"math"
	"slices"

	"github.com/raftarium/raftarium/raft"
)

// MinStepWall is the minimum wall time for playing from one caption to the next. A single slow
// frame can use up to one second of that time, which leaves each caption visible for at least two
// seconds.
const MinStepWall = 3 * raft.Second

// SetCaptions sets the times at which the captions of a lesson change; nil clears them. Playback
// between two of them is slowed down to last at least MinStepWall, and no frame skips one. This
// also applies to Retrace. It has no effect while a speed chosen with SetSpeed is in force.
func (p *Player) SetCaptions(times []raft.Time) {
	p.captions = slices.Compact(slices.Sorted(slices.Values(times)))
}

// paced reports whether captions limit the playback speed. They do unless the user has chosen a
// fixed speed.
func (p *Player) paced() bool {
	return len(p.captions) > 1 && (p.tempo.on || !p.tempo.chosen)
}

// nextCaption returns the index of the first caption after t, or len(p.captions) if there is none.
func (p *Player) nextCaption(t raft.Time) int {
	i, _ := slices.BinarySearch(p.captions, t+1)
	return i
}

// speedAt returns the playback speed at time t, reduced if necessary so that the current caption
// lasts MinStepWall.
func (p *Player) speedAt(t raft.Time) float64 {
	i := p.nextCaption(t)
	if !p.paced() || i == 0 || i == len(p.captions) {
		return p.speed
	}
	return min(p.speed, float64(p.captions[i]-p.captions[i-1])/float64(MinStepWall))
}

// shownSpeed returns the current playback speed. While playback is paused at a caption, it returns
// the speed of the step that has just ended. Visual effects fade according to the speed, so
// switching to the next step's speed would make them jump.
func (p *Player) shownSpeed() float64 {
	if p.playing {
		return p.speedAt(p.head)
	}
	return p.speedAt(p.head - 1)
}

// maxAdvance returns how far one frame may advance playback from t without skipping a caption.
func (p *Player) maxAdvance(t raft.Time) float64 {
	if i := p.nextCaption(t); p.paced() && i < len(p.captions) {
		return float64(p.captions[i] - t)
	}
	return math.Inf(1)
}

// atCaption reports whether a caption starts at t. The automatic playback speed is reset to slow
// there, even if the previous step ended at high speed.
func (p *Player) atCaption(t raft.Time) bool {
	_, found := slices.BinarySearch(p.captions, t)
	return found
}
