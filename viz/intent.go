package viz

import (
	"math"
	"strconv"
	"strings"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/input"
	"github.com/raftarium/raftarium/viz/player"
	"github.com/raftarium/raftarium/viz/scene"
)

const (
	textLimit = 4096    // bytes of an intent's text
	uriLimit  = 1 << 14 // and of an address, which may be a link

	noSource = "nothing is open yet"
)

// carryOut does what somebody wants and answers, or hands it on to the source, which answers.
func (g *Game) carryOut(in input.Intent) {
	if in.Command != nil {
		g.command(in.Command, in.Ticket)
		g.fromControl = false
		return
	}
	if why := tooLong(&in); why != "" {
		g.desk.Settle(in.Ticket, false, why)
		return
	}
	switch in.Type {
	case input.Open:
		g.open(in.Text, in.Ticket)
		return
	case input.Reopen:
		g.desk.Settle(in.Ticket, g.resume(in.Text), "")
		return
	case input.Restore:
		g.restore(in)
		return
	case input.Undo:
		g.undo(in.Ticket)
		return
	case input.Share:
		g.share(in)
		return
	case input.RunUntil:
		g.runUntil(in)
		return
	}
	why, known := g.show(in)
	if !known {
		if g.player == nil {
			why = noSource
		} else {
			why = g.play(in)
		}
	}
	g.desk.Settle(in.Ticket, why == "", why)
}

// runUntil is answered when the play-head stands there.
func (g *Game) runUntil(in input.Intent) {
	why := noSource
	if g.player != nil {
		why = reason(g.player.RunUntil(player.Until{What: in.Text, Node: raft.NodeID(whole(in.A)),
			Value: uint64(whole(in.B)), Back: in.C != 0}, in.Ticket))
		g.timeMoved()
	}
	if why != "" {
		g.desk.Settle(in.Ticket, false, why)
	}
}

// tooLong says which text of an intent is over its limit; nothing if none is.
func tooLong(in *input.Intent) string {
	isURI := in.Type == input.Open || in.Type == input.Reopen
	switch {
	case in.Type == input.Restore: // the engine limits the length of each link
	case isURI && len(in.Text) > uriLimit:
		return "an address has at most " + strconv.Itoa(uriLimit) + " bytes"
	case !isURI && max(len(in.Text), len(in.Text2)) > textLimit:
		return in.Type + ": a text has at most " + strconv.Itoa(textLimit) + " bytes"
	}
	return ""
}

// show does what changes the picture alone.
func (g *Game) show(in input.Intent) (why string, known bool) {
	switch in.Type {
	case input.Select:
		g.selected, g.chosen = raft.NodeID(whole(in.A)), false
		g.letGoOfMessage()
		g.bring(g.selected)
	case input.Zoom:
		g.zoom(float32(min(max(in.A, 0), scene.MostZoom)), float32(in.B), float32(in.C))
	case input.Pan:
		g.view.Lens = g.view.Lens.Pan(float32(in.A), float32(in.B), g.view.Width, g.view.Height)
	case input.Walk:
		return g.walk(int(max(min(in.A, 1), -1))), true
	case input.Card:
		return g.showCard(in.A != 0), true
	case input.Event:
		return g.choose(uint64(whole(in.A))), true
	case input.Sender:
		return g.chooseSent(in), true
	case input.Inspect:
		return g.selectKey(in.Text), true
	case input.UseTool:
		t, ok := input.ToolNamed(in.Text)
		if !ok {
			return "there is no tool " + strconv.Quote(in.Text), true
		}
		g.reader.Use(t)
	case input.Filter:
		g.view.Hidden = scene.ParseHidden(in.Text)
	case "restartButtons":
		g.board.restartButtons = in.A != 0
	case input.Layout:
		return g.setLayout(in.Text), true
	case input.Cover:
		g.cover(in.A != 0)
	case input.Spotlight:
		spotlight, err := scene.ParseSpotlight(in.Text)
		if err != nil {
			return err.Error(), true
		}
		g.view.Spotlight = spotlight
	case input.Annotate:
		annotation, err := scene.ParseAnnotation(in.Text)
		if err != nil {
			return err.Error(), true
		}
		g.view.Annotation = annotation
	case input.Branch:
		return g.chooseBranch(whole(in.A)), true
	case input.SlowMotion:
		g.slowMotion = in.A != 0
	case input.Control:
		g.fromControl = true
	case input.Focus:
		g.focus = raft.NodeID(whole(in.A))
	case input.FixLog:
		g.logFrom = raft.Index(whole(in.A))
	case input.Escape:
		g.reader.Give()
		g.reader.HideTooltip()
		g.selected, g.chosen = 0, false
		g.letGoOfMessage()
	default:
		return "", false
	}
	return "", true
}

// choose marks an event. Chosen twice it is let go.
func (g *Game) choose(k uint64) string {
	if g.player == nil || g.book() == nil {
		return noSource
	}
	if g.chosen && g.event == k {
		g.chosen = false
		g.letGoOfMessage()
		return ""
	}
	ev, ok := g.player.Event(k)
	if !ok {
		return "there is no event " + strconv.FormatUint(k, 10) + " in the history that is kept"
	}
	g.selectEvent(k, &ev, 0)
	return ""
}

// chooseSent marks a message.
func (g *Game) chooseSent(in input.Intent) string {
	if g.player == nil {
		return noSource
	}
	g.sent = g.reader.Hover()
	id := trace.EventID{Node: raft.NodeID(whole(in.A)), Boot: uint32(whole(in.B)),
		N: uint64(whole(in.C))}
	if g.sent.Event != id {
		number, _ := strconv.ParseUint(in.Text, 10, 32)
		g.sent = scene.Target{Kind: scene.TargetFlight, Event: id, Copy: uint32(number)}
	}
	g.grip = grip{open: true, rest: true}
	k, ok := g.player.Find(id)
	if !ok {
		return "that message is no longer in the history that is kept"
	}
	g.chosen, g.event = true, k
	return ""
}

// play moves the play-head.
func (g *Game) play(in input.Intent) (why string) {
	p := g.player
	g.grip.next = false // who moves time waits for nothing
	switch in.Type {
	case input.Play:
		p.Play()
	case input.Hold:
		p.Hold()
	case input.Toggle:
		if p.Clock().Playing && !g.resting() {
			p.Hold()
		} else {
			p.Play()
		}
	case input.Speed:
		why = pace(p, in)
	case input.Seek:
		why = reason(p.SeekTime(raft.Time(whole(in.A))))
	case input.PlayTo:
		why = reason(p.PlayTo(raft.Time(whole(in.A))))
	case input.Captions:
		p.SetCaptions(captionTimes(in.Text))
		return ""
	case input.Now:
		p.Now()
	case input.Replay:
		if in.A > 0 {
			why = reason(p.ReplayElection(raft.Term(whole(in.A))))
		} else {
			why = reason(p.Replay())
		}
	case input.Step:
		by, ok := player.ByNamed(in.Text)
		if !ok {
			return "a step goes by event, message or change, not by " + strconv.Quote(in.Text)
		}
		why = reason(p.Step(by, int(max(min(in.A, 1), -1))))
	default:
		return "there is no intent " + strconv.Quote(in.Type)
	}
	if why == "" {
		g.timeMoved()
	}
	return why
}

// captionTimes parses a comma-separated list of microseconds, and skips malformed items.
func captionTimes(text string) (times []raft.Time) {
	for item := range strings.SplitSeq(text, ",") {
		if t, err := strconv.ParseInt(item, 10, 64); err == nil {
			times = append(times, raft.Time(t))
		}
	}
	return times
}

// pace sets the speed, or leaves it to what happens.
func pace(p *player.Player, in input.Intent) string {
	if in.Text == "auto" {
		return reason(p.SetAuto())
	}
	if !(in.A >= player.SlowestSpeed && in.A <= player.FastestSpeed) {
		return "a speed is from 1/1000 to 10 times real time"
	}
	p.SetSpeed(in.A)
	return ""
}

// reason gives an error's words; nothing for none.
func reason(err error) string {
	if err == nil {
		return ""
	}
	return err.Error()
}

// whole turns a number of the page into a whole one that every id, index and time can hold.
func whole(f float64) int64 {
	if math.IsNaN(f) || f < 0 {
		return 0
	}
	return int64(min(f, 1<<53))
}
