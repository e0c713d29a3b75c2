package player

import (
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

const (
	// prelude is how long before the first election time-out a simulation opens. Nothing happens
	// before that.
	prelude = 6 * raft.Millisecond
	// openingSpeed is that of the first election, and openingStep the least that a frame shows.
	openingSpeed = 1.0 / 8
	openingStep  = 4 * raft.Millisecond
	// openingMost is how long a simulation may take until somebody leads.
	openingMost = 500 * raft.Millisecond
	// labOpeningMost is the same for a user's program, whose timeouts may be seconds long.
	labOpeningMost = 6 * raft.Second
)

// opening takes the play-head of a fresh simulation, or of the recording of one, to where its first
// leader is elected: the election passes within a second, so that a visitor sees a cluster at work.
// At the usual speed it would take half a minute. What was passed over is there to go back to.
func (p *Player) opening(wall raft.Time) {
	switch {
	case p.opened || p.seek.on:
		return
	case p.header.Engine == trace.LabEngine && !p.back && p.playing:
		// The timeouts of a user's program are not known, so it runs in real time until then.
		if p.opened = led(p.line.Edge()) || p.reached > labOpeningMost; !p.opened {
			p.aim = max(p.aim, p.reached+wall)
		}
		return
	case p.header.Kind == trace.Live || p.back || !p.playing || p.reached > 0 && p.firstOut == 0:
		p.opened = true
		return
	}
	if p.firstOut == 0 {
		for _, n := range p.line.Edge().Nodes {
			if n.Deadline > 0 && (p.firstOut == 0 || n.Deadline < p.firstOut) {
				p.firstOut = n.Deadline
			}
		}
		if p.firstOut > prelude {
			_ = p.SeekTime(p.firstOut - prelude) // which is not beyond an hour
			p.seek.about = true
		}
		return
	}
	if p.opened = led(p.line.Edge()) || p.reached > p.firstOut+openingMost; !p.opened {
		p.aim = max(p.aim, p.reached+max(openingStep, raft.Time(float64(wall)*openingSpeed)))
	}
}
