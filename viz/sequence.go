package viz

// This file connects the page's Sequence layout to the run that is watched. The page shows the
// diagram in a panel over the stage, and asks for its pictures.

import (
	"strconv"
	"strings"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/internal/sequencepanel"
	"github.com/raftarium/raftarium/viz/scene"
)

// sequenceLayout is the name of the layout in addresses, scripts and the page's API.
const sequenceLayout = "sequence"

// sequenceState is the state of the Sequence layout.
type sequenceState struct {
	// chosen is true if Sequence is the selected layout. Game.view.Layout then keeps the previous
	// one, for films and for drawing a cut.
	chosen bool
	covers bool // its panel is over the stage, which is then not painted
	panel  sequencepanel.Panel

	// The last selected message that was looked up, because a search of the timeline is slow.
	message        trace.EventID
	messageOrdinal uint64
	messageFound   bool
}

// setLayout carries out input.Layout, and returns why it could not.
func (g *Game) setLayout(name string) string {
	if name == sequenceLayout {
		g.sequence.chosen = true
		return ""
	}
	layout, err := scene.ParseLayout(name)
	if err != nil {
		return err.Error()
	}
	g.view.Layout, g.sequence.chosen = layout, false
	return ""
}

// cover carries out input.Cover.
func (g *Game) cover(covers bool) {
	g.sequence.covers = covers
	if !covers {
		g.sequence.panel.Release()
	}
}

// drawSequence answers askSequence and askSequenceDetails.
func (g *Game) drawSequence(width, height int, until uint64, options string, details bool) []byte {
	unfolded, setUp, _ := strings.Cut(options, ";")
	setUpEnd, _ := strconv.ParseInt(setUp, 10, 64) // 0 if it is missing
	p := g.player
	r := sequencepanel.Request{Line: p.Line(), Receipts: p.ReceiptLog(), Position: p.Ordinal(),
		Until: until, Width: width, Height: height, Unfolded: unfolded, Details: details,
		SetUpEnd: raft.Time(setUpEnd), Labels: g.view.Annotation.Labels}
	r.Selected, r.HasSelection = g.selectedEvent()
	return g.sequence.panel.Draw(r)
}

// selectedEvent returns the ordinal of the selected event, or of the selected message's Sent event.
func (g *Game) selectedEvent() (uint64, bool) {
	s := &g.sequence
	if g.chosen || g.sent.Kind != scene.TargetFlight {
		s.message = trace.EventID{} // another run may have a message with the same ID
		return g.event, g.chosen
	}
	if s.message != g.sent.Event {
		s.message = g.sent.Event
		s.messageOrdinal, s.messageFound = g.player.Find(s.message)
	}
	return s.messageOrdinal, s.messageFound
}
