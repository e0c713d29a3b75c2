package viz

import (
	"bytes"
	"strconv"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/viz/panel"
	"github.com/raftarium/raftarium/viz/scene"
)

const (
	publishEvery = 66 * raft.Millisecond // at most 15 views a second
	viewLimit    = 1 << 20               // bytes that the page takes
)

// panelState makes the panels' view, and hands it out when it has changed, not too often.
type panelState struct {
	restartButtons bool // the page shows a button on each server that is down

	view   panel.View
	in     panel.Input
	places []panel.Place
	sides  []panel.Side
	last   []byte // the last view, without its serial
	next   []byte
	out    []byte
	serial uint64
	at     raft.Time
	once   bool
	due    bool // there may be something new, and it is too early to look
}

// early reports that it is too early for another view. Frames come for a reason; whatever it was,
// look again when it is time.
func (g *Game) early() bool {
	b := &g.board
	b.due = b.once && g.now-b.at < publishEvery
	return b.due
}

// publish hands out a view if one is due.
func (g *Game) publish() {
	b := &g.board
	if g.out.Publish == nil || g.early() {
		return
	}
	g.fill(&b.in)
	panel.Build(&b.view, &b.in)
	if b.in.Assessment != nil {
		b.view.Story.Answer = g.story.update(b.view.Story.Answer, &b.in, g.now)
	}
	b.next = b.view.Append(b.next[:0])
	b.next = append(b.next[:len(b.next)-1], `,"layout":"`...) // in place of the closing brace
	b.next = append(append(b.next, g.picture.Layout().String()...), `","sequence":`...)
	b.next = append(g.appendButtons(strconv.AppendBool(b.next, g.sequence.chosen)), '}')
	if b.once && bytes.Equal(b.next, b.last) {
		return
	}
	b.once, b.at = true, g.now
	b.serial++
	b.out = append(b.out[:0], `{"serial":`...)
	b.out = strconv.AppendUint(b.out, b.serial, 10)
	b.out = append(append(b.out, ','), b.next[1:]...)
	if len(b.out) > viewLimit {
		b.shorten(g.sequence.chosen)
	}
	b.last, b.next = b.next, b.last
	b.in.Answers = b.in.Answers[:0]
	g.out.Publish(b.out)
}

// appendButtons appends the areas that the picture leaves free for Restart buttons, each as the
// server's ID, left, top, width and height in CSS pixels.
func (g *Game) appendButtons(dst []byte) []byte {
	dst = append(dst, `,"buttons":[`...)
	for _, s := range g.picture.Spots {
		if s.Target.Kind != scene.Nothing {
			continue
		}
		dst = strconv.AppendUint(append(dst, '['), uint64(s.Target.Node), 10)
		for _, length := range [...]float32{s.X - s.HW, s.Y - s.HH, 2 * s.HW, 2 * s.HH} {
			dst = strconv.AppendInt(append(dst, ','), int64(length/g.view.Scale+0.5), 10)
		}
		dst = append(dst, "],"...)
	}
	return append(bytes.TrimSuffix(dst, []byte(",")), ']')
}

// shorten leaves out what can grow, so that the answers and the nodes still reach the page.
func (b *panelState) shorten(sequence bool) {
	b.view.Lanes, b.view.Log, b.view.Links = panel.Lanes{}, panel.Logs{}, nil
	b.view.Notice = "the view is too large for the page: logs, links and timeline are left out"
	b.out = append(b.out[:0], `{"serial":`...)
	b.out = strconv.AppendUint(b.out, b.serial, 10)
	n := len(b.out)
	b.out = b.view.Append(b.out)
	b.out[n] = ','
	b.out = append(b.out[:len(b.out)-1], `,"sequence":`...)
	b.out = append(strconv.AppendBool(b.out, sequence), '}')
}

// fill gathers what the view is made of.
func (g *Game) fill(in *panel.Input) {
	answers := in.Answers
	for _, a := range g.desk.Fetch(nil) {
		answers = append(answers, panel.Answer(a))
	}
	*in = panel.Input{Connected: g.connected, Retrying: g.retrying, Error: g.failed,
		Labels: g.labels(),
		Book:   g.book(), Answers: answers, Branches: g.listBranches(in.Branches[:0]),
		Selected: g.selected, Event: g.event, Chosen: g.chosen, LogFrom: g.logFrom,
		Hidden: uint32(g.view.Hidden &^ scene.HideParts), Scale: g.view.Scale}
	g.board.places, g.board.sides = g.board.places[:0], g.board.sides[:0]
	for _, p := range g.picture.Places {
		g.board.places = append(g.board.places, panel.Place{ID: p.ID, X: p.X, Y: p.Y, R: p.R,
			Box: p.Bounds()})
	}
	for _, s := range g.picture.Sides {
		g.board.sides = append(g.board.sides, panel.Side{Nodes: s.Nodes, Up: s.Up, Of: s.Of,
			Can: s.Can, Text: s.Text, Verdict: s.Verdict})
	}
	in.Places, in.Sides = g.board.places, g.board.sides
	in.Header.URI = g.uri
	p := g.player
	if p == nil {
		return
	}
	c := p.Clock()
	in.Clock = panel.Clock{At: c.At, Edge: c.Edge, Start: c.Start, Live: c.Live,
		Playing: c.Playing, Speed: c.Speed, Auto: c.Auto, Lag: c.Lag, Goal: c.Goal,
		Seeking: c.Seeking, Until: c.Until, Frozen: c.Frozen, Folded: c.Folded,
		Election: panel.Election{Winner: c.Election.Winner, At: c.Election.At,
			Took: c.Election.Took, Failover: c.Election.Failover, Replaying: c.Replaying}}
	if !p.Ready() {
		return
	}
	in.Replacement = g.exhibited.replacement
	in.Clock.Replay = replayView(p)
	in.CanReplay = func(term raft.Term) bool { _, ok := p.ElectionOf(term); return ok }
	in.Header = p.Header()
	in.Header.URI = g.uri
	in.State, in.Bodies, in.Ordinal = p.State(), p.Bodies(), p.Ordinal()
	g.assess()
	in.Assessment, in.Outages = g.view.Assessment, p.History().Outages()
	in.Silent, in.Undecided = p.History().Gaps()
	in.CutOff = g.isCutOff()
	in.Headline, in.Stepped = g.headline.update(in.Assessment, &c, g.now), g.stepped()
	in.Message, in.Inspect = g.message(), g.report
	in.Acts, g.exhibited.news = g.exhibited.news, nil
}
