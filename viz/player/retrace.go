package player

import (
	"math"

	"github.com/raftarium/raftarium/raft"
)

// Moment is the playback position and speed of one frame.
type Moment struct {
	At    raft.Time
	Speed float64
	// Ordinal is the number of events shown during a majority hold. It is 0 in other frames, which
	// show all events up to At.
	Ordinal uint64
}

// Retrace computes the frames for playing the run between the times from and to at the current
// speed setting, without moving the playback position. frame is the wall time per frame, and the
// last frame shows the time to. Retrace returns nil if more than maxFrames frames would be needed.
func (p *Player) Retrace(from, to, frame raft.Time, maxFrames int) []Moment {
	if !p.started || frame <= 0 {
		return nil
	}

	to = min(to, p.edge())
	at := float64(max(from, p.line.Start()))
	q := &Player{header: p.header, line: p.line, cursor: p.line.Cursor(), started: true,
		playing: true, speed: p.speed, captions: p.captions, yours: p.yours}
	q.tempo.chosen = p.tempo.chosen
	q.tempo.on = p.tempo.on
	if q.tempo.on {
		q.speed = SimulationSpeed
		q.cursor.SeekTime(raft.Time(at))
		q.tempo.seen = q.cursor.Ordinal()
	}

	var all []Moment
	for at < float64(to) || q.hold.left > 0 {
		// The +1 accounts for the final frame, which is appended after the loop.
		if len(all)+1 >= maxFrames {
			return nil
		}

		if !q.hold.elapse(frame) {
			q.head, q.place, q.exact = raft.Time(at), 0, false
		}
		if q.tempo.on {
			q.holdAtDecision()
			q.show()
			q.pace(frame)
		}
		if q.exact {
			at = float64(q.head)
		}

		speed := q.speedAt(q.head)
		all = append(all, Moment{q.head, speed, q.place})
		at = min(at+float64(frame)*speed, float64(q.head)+q.maxAdvance(q.head))
	}
	return append(all, Moment{At: to, Speed: q.speedAt(to - 1)})
}

// RetraceLast is like Retrace, but returns the frames of a playback that ends at the time to, and
// whose duration in wall time is the argument wall.
func (p *Player) RetraceLast(to, wall, frame raft.Time) []Moment {
	fastest, slowest := p.speed, p.speed
	if p.tempo.on {
		fastest, slowest = readableSpeed, slowestVote
	}
	if frame <= 0 {
		return nil
	}
	n := int(wall / frame)
	from := to - raft.Time(math.Ceil(float64(wall)*fastest))
	// slowed is the maximum number of frames that slowing down for captions can add.
	slowed := len(p.captions) * int(MinStepWall/frame+1)
	all := p.Retrace(from, to, frame, int(float64(n)*fastest/slowest)+slowed+8)
	return all[max(len(all)-n, 0):]
}
