package player

import (
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// shortSteps are caption times 8 ms, 1 ms and 20 ms apart. At SimulationSpeed they would all pass
// within 1.2 s.
var shortSteps = []raft.Time{100 * ms, 108 * ms, 109 * ms, 129 * ms}

// captioned returns a player that is paused at the first of shortSteps.
func captioned(t *testing.T, prepare func(*Player)) *Player {
	t.Helper()
	p := New(newFake(trace.Driven, false), NewDesk(0))
	prepare(p)
	p.Hold()
	p.SetCaptions(shortSteps)
	p.Tick(0)
	if err := p.SeekTime(shortSteps[0]); err != nil {
		t.Fatal(err)
	}
	ticks(p, 10, frame)
	return p
}

// stepWalls plays through shortSteps and returns the wall time for which each caption was shown.
func stepWalls(t *testing.T, p *Player, frame raft.Time) (walls [3]raft.Time) {
	t.Helper()
	if err := p.PlayTo(shortSteps[3]); err != nil {
		t.Fatal(err)
	}
	for n := 0; p.Clock().Playing; n++ {
		if n > 10000 {
			t.Fatalf("still playing at %d us", p.At())
		}
		walls[p.nextCaption(p.At())-1] += frame
		p.Tick(frame)
	}
	return walls
}

func TestCaptionsSlowDownShortSteps(t *testing.T) {
	for _, calm := range []bool{false, true} {
		for _, frame := range []raft.Time{16 * ms, 700 * ms} {
			p := captioned(t, func(p *Player) { p.Calm(calm) })
			for _, pass := range []string{"first play", "replay"} {
				for i, wall := range stepWalls(t, p, frame) {
					if wall < MinStepWall-frame || wall > MinStepWall+2*frame {
						t.Errorf("reduced motion %v, frames of %d us, %s: step %d lasts %d us",
							calm, frame, pass, i+1, wall)
					}
				}
				p.SeekTime(shortSteps[0])
			}
		}
	}
}

func TestCaptionsDoNotChangeAChosenSpeed(t *testing.T) {
	p := captioned(t, func(p *Player) { p.SetSpeed(0.1) })
	walls := stepWalls(t, p, ms)
	if total := walls[0] + walls[1] + walls[2]; total < 289*ms || total > 292*ms {
		t.Errorf("29 ms at a tenth of real time last %d us", total)
	}
}
