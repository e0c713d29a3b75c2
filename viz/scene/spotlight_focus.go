package scene

import (
	"slices"

	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/theme"
)

// focus is how the spotlight affects one server.
type focus uint8

const (
	inView      focus = iota
	partlyNamed       // the spotlight names some of its entries, so its other entries are dimmed
	ignored           // the spotlight names something, but nothing on this server, so it is dimmed
)

// applySpotlight decides what is dimmed. Nothing is dimmed while the spotlight matches nothing, for
// example before the selected entry is created. Harm is never dimmed.
func (b *pen) applySpotlight() {
	p, sp, found, comparing := b.p, &b.v.Spotlight, false, b.comparing()
	for i := range p.servers {
		n, view := p.node(b.s, i), &p.servers[i]
		switch {
		case comparing && b.v.Compared.involves(n.ID):
			view.focus, found = inView, true
		case selectsServer(sp, n):
			view.focus, found = inView, true
		case n.Known && !b.hides(HideLogs) && holdsNamed(sp, n):
			view.focus, found = partlyNamed, true
		case slices.Contains(sp.Taps, n.ID) || sp.Says(n.ID) || b.say.Harms[i].Caption.Text != "":
			view.focus = inView
		default:
			view.focus = ignored
		}
	}

	for i := 0; i < len(p.servers) && !found; i++ {
		p.servers[i].focus = inView
	}
}

// selectsServer reports whether a spotlight selects the server n, a set of servers that contains n,
// the applied values of n, or the current term of n. The term counts only if the state of n is
// known and n is alive (running or paused).
func selectsServer(sp *Spotlight, n *trace.NodeState) bool {
	if slices.Contains(sp.Servers, n.ID) || sp.SetsWith(n.ID) > 0 || sp.HasValues(n.ID) {
		return true
	}
	return n.Known && n.Alive && slices.Contains(sp.Terms, n.Term)
}

// holdsNamed reports whether a server's log contains an entry that the spotlight selects.
func holdsNamed(sp *Spotlight, n *trace.NodeState) bool {
	for _, e := range sp.Entries {
		if t, ok := n.Log.TermAt(e.Index); ok && e.Matches(n.ID, e.Index, t) {
			return true
		}
	}
	for _, t := range sp.Terms {
		if slices.ContainsFunc(n.Log.Runs, func(r trace.Run) bool { return r.Term == t }) {
			return true
		}
	}
	return false
}

// dim blends all shapes from index first on into the background. amount ranges from 0 to 1. Text is
// blended less, so that it stays legible.
func (b *pen) dim(first int, amount float32, background theme.Color) {
	for i := first; i < len(b.p.drafts) && amount > 0; i++ {
		s, by := &b.p.drafts[i], 0.45*amount
		if s.Kind == Text {
			by = 0.36 * amount
		}
		background.A = s.Color.A
		s.Color = s.Color.Mix(background, by)
	}
}

// drawTaps labels the first of the servers that the user may tap; all of them are outlined. On a
// device with a mouse, the page shows "click" instead.
func (b *pen) drawTaps() {
	taps, text := b.v.Spotlight.Taps, "tap here"
	if len(taps) > 1 {
		taps, text = taps[:1], "tap one"
	}
	for _, id := range taps {
		if i := b.p.lay.find(id); i >= 0 {
			pl := &b.p.places[i]
			x, y := pl.X, pl.box.bottom()+13
			if b.p.lay.style == lanes {
				x, y = pl.log.left()+b.p.window.width()+56, pl.Y
			}
			if !b.tag(x, y, 20, b.t.Ink, b.t.Card, text) {
				b.tag(x, y, 120, b.t.Ink, b.t.Card, "tap")
			}
		}
	}
}

// drawCount writes how many voters have saved the entry that a "count:" token names. In lanes, the
// label is under the last copy, and a line joins the copies.
func (b *pen) drawCount() {
	p, e := b.p, b.v.Spotlight.Count
	if e.Index == 0 || len(p.places) == 0 {
		return
	}

	at := Point{p.lay.cx, p.lay.cy}
	for i := range p.places {
		n := p.node(b.s, i)
		if (len(p.Config.Voters) > 0 && !p.Config.Voter(n.ID)) || !b.say.HasSaved(n, e) {
			continue
		}
		if p.lay.style == lanes && b.showsLogs() {
			r := b.slot(i, e.Index)
			at = Point{r.x, r.y + p.lay.dy/2}
			end := at.Y
			if i+1 < len(p.places) && b.say.HasSaved(p.node(b.s, i+1), e) {
				end = r.top() + p.lay.dy
			}

			start := r.bottom()
			if seats := &p.servers[i].seats; seats.shown() && r.x > seats.area.left() {
				// The line passes behind the seats.
				b.line(r.x, start, r.x, seats.area.top(), 2, b.t.Ink)
				start = seats.area.bottom()
			}
			b.line(r.x, start, r.x, max(start, end), 2, b.t.Ink)
		}
	}

	b.tag(at.X, at.Y, 400, b.t.Ink, b.t.Card, b.say.SavedText(e))
}
