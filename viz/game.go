package viz

import (
	"fmt"
	"runtime/debug"

	"github.com/hajimehoshi/ebiten/v2"

	"github.com/raftarium/raftarium/internal/explain/assessment"
	"github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/draw"
	"github.com/raftarium/raftarium/viz/draw/screen"
	"github.com/raftarium/raftarium/viz/input"
	"github.com/raftarium/raftarium/viz/internal/inspect"
	"github.com/raftarium/raftarium/viz/panel"
	"github.com/raftarium/raftarium/viz/player"
	"github.com/raftarium/raftarium/viz/scene"
	"github.com/raftarium/raftarium/viz/theme"
)

// Item is something that a shelf offers to watch.
type Item struct{ Title, URI string }

// Shelf opens what can be watched.
type Shelf interface {
	// List gives what is offered.
	List() []Item
	// Open gives the source of a URI. It does not wait: a source that is still pending says so by
	// a method Ready() bool.
	Open(uri string) (trace.Source, error)
}

// Outside is what the game needs of whoever runs it.
type Outside struct {
	Shelf   Shelf
	Labels  draw.Labels
	Now     func() raft.Time    // the wall clock; only differences count
	More    func(frames int)    // asks for animation frames
	Later   func()              // has AfterFrame called soon, between two frames; may be nil
	Cursor  func(name string)   // shows a CSS cursor; may be nil
	Publish func(view []byte)   // takes a view as JSON, and copies it; may be nil
	Died    func(report string) // is told of a panic, before it goes on; may be nil
	Tickets uint64              // tickets begin behind this number

	// Translate and TextWidth serve the sequence diagram, and may be nil. See sequencesvg.View.
	Translate func(english string) string
	TextWidth func(text string, bold bool) float32
}

// Game is the stage, an ebiten.Game. Its methods are to be called from one goroutine at a time, as
// browsers and Ebitengine do.
type Game struct {
	out    Outside
	desk   *player.Desk
	reader *input.Reader

	exhibited *exhibit       // what is watched; nil for nothing
	judged    *exhibit       // whose clients were asked for last
	judgedRun uint64         // how often that has changed
	family    []*exhibit     // the run that is watched, or was branched from, and its branches
	player    *player.Player // its player, or nil
	next      *exhibit       // what was asked for and has not said yet what it is
	suspended suspendedRun
	uri       string
	connected bool
	retrying  bool   // it is being looked for
	failed    string // why there is no source, or no longer one

	replacements uint64 // how many clusters watchReplacement has opened

	heard []heard // since the last frame
	todo  []input.Intent
	undos []uint64 // tickets of what waits for a branch that is being opened

	view      scene.View
	picture   scene.Picture
	past      scene.Past
	assessor  assessment.Assessor
	headline  headline
	story     story
	batch     *draw.Batch
	painter   *screen.Painter
	selected  raft.NodeID
	chosen    bool
	event     uint64       // the ordinal of the event that was chosen
	sent      scene.Target // the message that was chosen
	entry     facts.Entry  // the entry that is selected
	inspector inspect.Inspector
	report    *inspect.Report // about the selection, as of the latest view; nil for none
	closer    closer
	grip      grip
	focus     raft.NodeID
	logFrom   raft.Index

	now     raft.Time
	started bool
	frames  uint64
	steps   uint64 // frames, drawn or not
	meter   meter
	later   bool      // AfterFrame will be called
	cleared raft.Time // when the atlas was last thrown away
	cursor  string
	board   panelState
	film    *film // that is being drawn; nil for none

	sequence sequenceState

	slowMotion  bool // see input.SlowMotion
	fromControl bool // see input.Control
}

// New gives a game that watches nothing yet.
func New(out Outside) *Game {
	g := &Game{out: out, desk: player.NewDesk(out.Tickets), reader: input.New(),
		batch: draw.NewBatch(out.Labels)}
	g.view.Scale, g.view.Width, g.view.Height = 1, 800, 600
	g.view.Theme, g.view.Measure = theme.Light(), g.batch.Atlas.Measure()
	return g
}

// heard is what the page passed on. There is one queue, so that a tool that was taken before a
// stroke is in the hand when the stroke begins, even if both come within one frame.
type heard struct {
	pointer bool
	record  input.Record
	intent  input.Intent
}

const (
	pointerLimit = 4096                // of what is heard between two frames
	intentLimit  = pointerLimit + 1024 // a pointer that trembles leaves room for these
)

// Pointer takes what a pointer did; it is read with the next frame.
func (g *Game) Pointer(r input.Record) {
	if len(g.heard) < pointerLimit {
		g.heard = append(g.heard, heard{pointer: true, record: r})
	}
}

// Intend takes an intent and gives the ticket under which the view will answer it; it is carried
// out with the next frame.
func (g *Game) Intend(in input.Intent) uint64 {
	in.Ticket = g.desk.Ticket()
	if len(g.heard) >= intentLimit {
		g.desk.Settle(in.Ticket, false, "too many intents are waiting")
		return in.Ticket
	}
	g.heard = append(g.heard, heard{intent: in})
	return in.Ticket
}

// Refuse answers something that cannot be read, and returns its ticket.
func (g *Game) Refuse(why string) uint64 {
	ticket := g.desk.Ticket()
	g.desk.Settle(ticket, false, why)
	return ticket
}

// Resize says how large the stage is in device pixels, and how many of them a CSS pixel has.
func (g *Game) Resize(width, height int, scale float64) {
	scale = min(max(scale, 0.25), 16)
	if float32(scale) != g.view.Scale {
		g.batch.Atlas.Clear()
	}
	g.view.Width, g.view.Height = float32(max(width, 1)), float32(max(height, 1))
	g.view.Scale = float32(scale)
}

// Inset says what of the stage something else covers at its edges, in device pixels.
func (g *Game) Inset(in scene.Inset) { g.view.Inset = in }

// Look says how the picture should look, and that its words may be in another language.
func (g *Game) Look(dark, reducedMotion, contrast bool) {
	g.batch.Atlas.Clear()
	g.view.Theme = theme.Light()
	if dark {
		g.view.Theme = theme.Dark()
	}
	g.view.ReducedMotion = reducedMotion
	g.sequence.panel.SetLook(dark, g.out.Translate, g.out.TextWidth)
}

// book tells what has happened in what is watched; nil before anything has.
func (g *Game) book() *panel.Book {
	if g.exhibited == nil {
		return nil
	}
	return g.exhibited.book
}

// Frames gives how many frames were drawn.
func (g *Game) Frames() uint64 { return g.frames }

// Layout implements ebiten.Game: one pixel of the picture is one of the device.
func (g *Game) Layout(outsideWidth, outsideHeight int) (int, int) {
	return outsideWidth, outsideHeight
}

// LayoutF implements ebiten.LayoutFer.
func (g *Game) LayoutF(outsideWidth, outsideHeight float64) (float64, float64) {
	return outsideWidth, outsideHeight
}

// Update implements ebiten.Game.
func (g *Game) Update() error {
	defer g.guard("update")
	begin := g.out.Now()
	g.step()
	g.meter.add(g.out.Now() - begin)
	return nil
}

// Draw implements ebiten.Game.
func (g *Game) Draw(dst *ebiten.Image) { g.Paint(dst) }

// Paint draws a frame on an image or directly on the screen.
func (g *Game) Paint(dst ebiten.FinalScreen) {
	defer g.guard("draw")
	if g.sequence.covers {
		g.skipFrame()
		return
	}
	if g.painter == nil {
		p, err := screen.NewPainter()
		if err != nil {
			panic(err)
		}
		g.painter = p
	}
	begin := g.out.Now()
	b := dst.Bounds()
	g.view.Width, g.view.Height = float32(b.Dx()), float32(b.Dy())
	g.compose()
	g.batch.Set(&g.picture)
	g.meter.add(g.out.Now() - begin)
	g.painter.Paint(dst, g.batch)
	begin = g.out.Now()
	if g.batch.Atlas.Full && g.now-g.cleared >= raft.Second {
		g.batch.Atlas.Clear() // what is still shown comes back with the next frame
		g.cleared = g.now
		g.out.More(1)
	}
	g.frames++
	g.endFrame(begin)
}

// skipFrame replaces Paint while the stage is covered. The panels still need the picture's places
// and the report about the selection, but only as often as a view is published.
func (g *Game) skipFrame() {
	begin := g.out.Now()
	if !g.early() {
		g.compose()
	}
	g.endFrame(begin)
}

// endFrame publishes a view if one is due, and requests the next frame if anything moves. The time
// since begin counts as a part of the frame's cost.
func (g *Game) endFrame(begin raft.Time) {
	switch {
	case g.out.Later == nil:
		g.publish()
	case !g.later && !g.early():
		g.later = true
		g.out.Later()
	}
	g.meter.add(g.out.Now() - begin)
	g.meter.end()
	if g.moving() {
		g.out.More(1)
	}
}

// AfterFrame does what need not hold a frame up: it hands out the view, if one is due. It comes of
// Outside.Later.
func (g *Game) AfterFrame() {
	defer g.guard("view")
	g.later = false
	g.publish()
}

// guard tells of a panic and lets it go on: a fault that was swallowed would leave a stage that
// lies.
func (g *Game) guard(where string) {
	if e := recover(); e != nil {
		if g.out.Died != nil {
			g.out.Died(fmt.Sprintf("%s: %v\n%s", where, e, debug.Stack()))
		}
		panic(e)
	}
}
