package viz

import (
	"github.com/raftarium/raftarium/internal/explain/assessment"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/input"
	"github.com/raftarium/raftarium/viz/internal/narration"
	"github.com/raftarium/raftarium/viz/panel"
	"github.com/raftarium/raftarium/viz/scene"
)

// step is one frame without its picture.
func (g *Game) step() {
	now := g.out.Now()
	wall := now - g.now
	if !g.started {
		wall, g.started = 0, true
	}
	g.now = now
	g.steps++
	for _, h := range g.heard {
		if h.pointer {
			g.gesture(g.reader.Read(now, h.record, &g.picture, g.todo[:0]))
		} else {
			g.carryOut(h.intent)
		}
	}
	g.heard = g.heard[:0]
	g.gesture(g.reader.Wait(now, g.todo[:0]))
	if p := g.player; p != nil {
		p.Freeze(g.still())
		p.NarrateWrites(g.view.Spotlight.You) // in the starting run, only the first screen sets it
		p.Tick(wall)
		g.await()
	}
	g.watchOpening()
	if g.next == nil && len(g.undos) > 0 {
		ticket := g.undos[0]
		g.undos = g.undos[1:]
		g.undo(ticket)
	}
	g.watchCarrier()
	g.watchReplacement()
	g.watchLinks()
	if c := g.reader.Cursor(); c != g.cursor && g.out.Cursor != nil {
		g.cursor = c
		g.out.Cursor(c)
	}
}

// gesture carries out what a gesture means.
func (g *Game) gesture(todo []input.Intent) {
	for _, in := range todo {
		in.Ticket = g.desk.Ticket() // by which what was done is known again
		g.fromControl = in.Command != nil
		g.carryOut(in)
	}
	g.todo = todo
}

// state gives what is shown; an empty state when there is nothing.
func (g *Game) state() *trace.State {
	if g.player != nil {
		if s := g.player.State(); s != nil {
			return s
		}
	}
	return &nothing
}

var nothing trace.State

// compose makes the picture.
func (g *Game) compose() {
	v := &g.view
	v.Wall, v.Bodies, v.Sampled = g.now, nil, g.board.view.Source.Sampled
	v.ExpectsRequests = false
	v.Past, v.SlowMotion = nil, nil
	g.assess()
	if p := g.player; p != nil {
		c := p.Clock()
		v.Past = &g.past
		v.Past.Follow(p.Line(), p.Ordinal())
		v.ExpectsRequests = g.exhibited.expectsRequests()
		v.Bodies = p.Bodies()
		v.Now, v.Speed = c.At, c.Speed
		v.Playing = c.Playing && !c.Frozen
		if r := p.Replaying(); r != nil {
			v.SlowMotion = r
		}
	}
	v.Selected, v.Hover, v.Focus = g.target(g.selected), g.reader.Hover(), g.target(g.focus)
	if g.sent.Kind != scene.Nothing {
		v.Selected = g.sent
	}
	g.updateReport()
	v.Tool, v.Drag, v.OneWay = tools[g.reader.Tool()], g.reader.Stroke(), g.reader.OneWay()
	if v.Drag != nil && v.Tool == scene.ToolPoint {
		v.Tool = scene.ToolKnife
	}
	v.Pointer = g.reader.Pointer()
	g.approach()
	shown := *v
	if g.showing() && !g.exhibited.settled && !g.player.Clock().Seeking {
		// A still picture ends the animations of the events before the moment of a link.
		shown.Wall, g.exhibited.settled = 0, true
	}
	if g.board.restartButtons { // films and thumbnails use g.view too, but have no buttons
		shown.Hidden |= narration.RestartButtons
	}
	g.buildPicture(&g.picture, g.state(), shown)
}

// assess updates the assessment and the receipts of the playback position. The stage, the panels
// and the answers to questions all use these.
func (g *Game) assess() {
	v, p := &g.view, g.player
	in := assessment.Input{State: &nothing, Receipts: v.Receipts[:0]}
	if p != nil && p.State() != nil {
		in = p.Input(in.Receipts)
		in.Sampled, in.Lost = v.Sampled, lostIn(g.book(), &in, p.Bodies())
		in.Disconnected = g.isCutOff() && p.Clock().Live
	}
	v.Receipts, v.Assessment = in.Receipts, g.assessor.Assess(in)
	if v.Assessment.Source.RealTime && g.book() != nil {
		record := g.book().UpdateEpisodes(in.Now, in.State, in.Disconnected)
		v.Assessment.MeasureOutages(in.State, record)
	}
}

// isCutOff reports whether the connection to a live cluster is lost, or has delivered nothing since
// it was restored.
func (g *Game) isCutOff() bool {
	p := g.player
	return p.Header().Kind == trace.Live && (g.failed != "" || p.AwaitsEvents())
}

// lostIn returns the value for in.Lost. book may be nil.
func lostIn(book *panel.Book, in *assessment.Input, bodies *trace.Bodies) assessment.Entry {
	if book == nil {
		return assessment.Entry{}
	}
	return assessment.Entry(book.Lost(in.Ordinal, in.State, bodies))
}

var tools = map[input.Tool]scene.Tool{input.PointTool: scene.ToolPoint,
	input.CutTool: scene.ToolKnife, input.LassoTool: scene.ToolLasso,
	input.WriteTool: scene.ToolWrite}

func (g *Game) target(id raft.NodeID) scene.Target {
	if id == 0 {
		return scene.Target{}
	}
	return scene.Target{Kind: scene.TargetNode, Node: id}
}

// moving reports whether the next frame will differ from this one by itself.
func (g *Game) moving() bool {
	if g.closer.goal > 0 || g.reader.Waiting(g.now) || g.board.due || len(g.heard) > 0 ||
		g.picture.Animating() {
		return true
	}
	return g.next != nil || g.player != nil && g.player.Moving()
}
