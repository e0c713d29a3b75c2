package player

import (
	"math"

	"github.com/raftarium/raftarium/raft"
)

// Moment is where the play-head stands in one frame, and how fast it moves there.
type Moment struct {
	At    raft.Time
	Speed float64
}

// Retrace returns the moments that the frames would show if the run were played from one moment to
// another at the current speed, chosen or automatic. Each frame takes the given wall time; the last
// one shows the end. The play-head does not move. If there would be more frames than most, Retrace
// returns nil.
func (p *Player) Retrace(from, to, frame raft.Time, most int) []Moment {
	if !p.started || frame <= 0 {
		return nil
	}
	to = min(to, p.edge())
	at := float64(max(from, p.line.Start()))
	q := &Player{header: p.header, line: p.line, cursor: p.line.Cursor(), started: true,
		playing: true, speed: p.speed, captions: p.captions}
	q.tempo.chosen = p.tempo.chosen
	if q.tempo.on = p.tempo.on; q.tempo.on {
		q.speed = SimulationSpeed
		q.cursor.SeekTime(raft.Time(at))
		q.tempo.seen = q.cursor.Ordinal()
	}
	var all []Moment
	for at < float64(to) {
		if len(all)+1 >= most {
			return nil
		}
		q.head = raft.Time(at)
		if q.tempo.on {
			q.cursor.Forward(q.head)
			q.pace(frame)
		}
		speed := q.speedAt(q.head)
		all = append(all, Moment{q.head, speed})
		at = min(at+float64(frame)*speed, float64(q.head)+q.maxAdvance(q.head))
	}
	return append(all, Moment{to, q.speedAt(to - 1)})
}

// RetraceLast returns the moments of the frames in the given wall time before a moment.
func (p *Player) RetraceLast(to, wall, frame raft.Time) []Moment {
	fastest, slowest := p.speed, p.speed
	if p.tempo.on {
		fastest, slowest = QuietSpeed, SimulationSpeed
	}
	if frame <= 0 {
		return nil
	}
	n := int(wall / frame)
	from := to - raft.Time(math.Ceil(float64(wall)*fastest))
	slowed := len(p.captions) * int(MinStepWall/frame+1) // frames that captions can add
	all := p.Retrace(from, to, frame, int(float64(n)*fastest/slowest)+slowed+8)
	return all[max(len(all)-n, 0):]
}
