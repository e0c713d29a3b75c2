package viz

import (
	"strconv"

	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/internal/inspect"
	"github.com/raftarium/raftarium/viz/panel"
	"github.com/raftarium/raftarium/viz/scene"
)

// selection returns what the Inspect tab shows. Selecting an event also marks its server, so the
// event takes precedence. If nothing is selected, it is the event at which playback has stopped.
func (g *Game) selection() inspect.Selection {
	k, ok := g.event, g.chosen
	switch {
	case g.sent.Kind != scene.Nothing:
		return inspect.Selection{Event: g.sent.Event, Copy: g.sent.Copy}
	case ok:
	case g.entry.Index != 0:
		return inspect.Selection{Entry: g.entry}
	case g.selected != 0:
		return inspect.Selection{Server: g.selected}
	default:
		if k, ok = g.player.Stands(); !ok {
			return inspect.Selection{}
		}
	}
	ev, _ := g.player.Event(k)
	return inspect.Selection{Event: ev.ID}
}

// selectKey selects what a key names; see inspect.Selection.Key. It returns why it could not.
func (g *Game) selectKey(key string) string {
	s, ok := inspect.ParseKey(key)
	switch {
	case !ok:
		return "cannot inspect " + strconv.Quote(key) + ": expected a name like S2, e2@3 or m1.1.57"
	case g.player == nil || g.book() == nil:
		return noSource
	case s.Event.None():
		g.letGoOfMessage()
		g.selected, g.entry, g.chosen = s.Server, s.Entry, false
		return ""
	}
	k, ok := g.player.Find(s.Event)
	if !ok {
		return "This event is no longer in the history."
	}
	ev, _ := g.player.Event(k)
	g.selectEvent(k, &ev, s.Copy)
	return ""
}

// selectEvent selects the event with ordinal k, and marks its message or its server.
func (g *Game) selectEvent(k uint64, ev *trace.Event, duplicate uint32) {
	g.letGoOfMessage()
	g.chosen, g.event, g.selected = true, k, 0
	if _, sent := ev.Body.(trace.Sent); sent {
		g.sent = scene.Target{Kind: scene.TargetFlight, Event: ev.ID, Copy: duplicate}
	} else if row, ok := g.book().Row(k); ok {
		g.selected = row.Node
	}
}

// timeMoved is called when the visitor moves the playback position. A server, an entry or a message
// stays selected, so that the visitor can watch what becomes of it. Any other event does not.
func (g *Game) timeMoved() {
	if g.sent.Kind == scene.TargetRequest {
		g.sent = scene.Target{}
	}
	if r := g.report; g.chosen && r != nil && r.Kind == "message" && r.Key == g.selection().Key() {
		g.sent = scene.Target{Kind: scene.TargetFlight, Event: r.Message.Event,
			Copy: r.Message.Copy}
	}
	g.chosen, g.grip = false, grip{done: g.grip.done}
}

// updateReport brings the report and the stage's marks up to date, as often as a view is published.
func (g *Game) updateReport() {
	p, v := g.player, &g.view
	v.SelectedEntry = g.entry
	if p == nil || !p.Ready() || g.book() == nil {
		g.inspector, g.report, v.Compared = inspect.Inspector{}, nil, scene.Comparison{}
		return
	}
	if g.early() {
		return
	}

	g.report, v.Compared = nil, scene.Comparison{}
	selection := g.selection()
	if selection == (inspect.Selection{}) {
		g.inspector = inspect.Inspector{}
		return
	}

	g.report = g.inspector.Report(&inspect.Input{Selection: selection, Line: p.Line(),
		State: p.State(), Ordinal: p.Ordinal(), Bodies: p.Bodies(), Assessment: v.Assessment,
		Tell: func(k uint64, ev *trace.Event) (name, text string) {
			w := panel.Tell(g.book(), k, ev)
			return w.Name, w.Text
		}})
	if c := g.report.Compared; g.chosen || g.sent.Kind != scene.Nothing { // not after every step
		v.Compared = scene.Comparison{A: scene.LogPosition(c.A), B: scene.LogPosition(c.B),
			Text: c.Text}
	}
}

// entryAt answers askEntry.
func (g *Game) entryAt(x, y float32) []byte {
	entry, ok := g.picture.EntryAt(x, y)
	if !ok {
		return nil
	}
	return panel.AppendText(nil, inspect.Selection{Entry: entry}.Key())
}
