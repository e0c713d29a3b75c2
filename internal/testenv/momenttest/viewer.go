package momenttest

import (
	"testing"

	"github.com/raftarium/raftarium/internal/explain/assessment"
	"github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/panel"
	"github.com/raftarium/raftarium/viz/player"
	"github.com/raftarium/raftarium/viz/scene"
	"github.com/raftarium/raftarium/viz/theme"
)

// Viewer is a paused player with the history that a picture needs.
type Viewer struct {
	Player *player.Player

	t        testing.TB
	book     *panel.Book
	past     scene.Past
	assessor assessment.Assessor
}

func newViewer(t testing.TB, src trace.Source) *Viewer {
	v := &Viewer{t: t, Player: player.New(src, player.NewDesk(0)),
		book: panel.NewBook(src.Header())}
	v.Player.OnEvent(v.book.Write, func(_ uint64, ev *trace.Event, after *trace.State) {
		v.book.Observe(ev, after)
	})
	v.Player.Hold()
	return v
}

// Seek moves the playback position to the given time.
func (v *Viewer) Seek(at raft.Time) {
	if err := v.Player.SeekTime(at); err != nil {
		v.t.Fatal(err)
	}
	for v.Player.Tick(0); v.Player.Clock().Seeking; {
		v.Player.Tick(0)
	}
	if err := v.Player.Err(); err != nil {
		v.t.Fatal(err)
	}
}

// Do issues a command of the visitor. The simulator may refuse it.
func (v *Viewer) Do(c trace.Command) {
	v.Player.Do(c)
	v.Player.Tick(0)
}

// Scene returns the arguments of scene.Build for a stage of the given size, with playback paused.
func (v *Viewer) Scene(width, height float32) (*trace.State, scene.View) {
	p := v.Player
	v.past.Follow(p.Line(), p.Ordinal())
	in := p.Input(nil)
	in.Lost = assessment.Entry(v.book.Lost(in.Ordinal, in.State, p.Bodies()))
	return in.State, scene.View{Width: width, Height: height, Scale: 1, Theme: theme.Light(),
		Bodies: p.Bodies(), Past: &v.past, Now: p.At(), Speed: player.SimulationSpeed,
		Receipts: in.Receipts, Assessment: v.assessor.Assess(in), ExpectsRequests: true,
		Progress: facts.ProgressReportsOf(in.Header)}
}
