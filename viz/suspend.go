package viz

// This file keeps a simulation and all its branches while the visitor watches a live cluster or a
// recording, so that they need not be replayed.

import "strings"

// suspendedRun is the last simulation, while another kind of source is shown.
type suspendedRun struct {
	family []*exhibit // empty if there is none
	shown  *exhibit
}

func (x *exhibit) simulated() bool { return strings.HasPrefix(x.uri, "sim:") }

// suspendFor must be called before next is presented. It sets the current simulation aside, unless
// next is a simulation too, which replaces the suspended one.
func (g *Game) suspendFor(next *exhibit) {
	switch {
	case next.simulated():
		g.close(g.suspended.family)
		g.suspended = suspendedRun{}
	case g.showing() && g.exhibited.simulated():
		g.suspended, g.family = suspendedRun{g.family, g.exhibited}, nil
	}
}

// resume shows the suspended simulation again if it has the given URI, and reports whether it did.
// If that source is still shown because its replacement has not arrived, resume cancels the
// replacement instead.
func (g *Game) resume(uri string) bool {
	if g.next != nil && g.showing() && g.next != g.exhibited && bare(g.uri) == uri {
		g.refuse(g.next, "something else was opened")
		return true
	}
	run := g.suspended
	if run.shown == nil || run.shown.uri != uri || run.shown.trouble() != "" {
		return false
	}
	if g.next != nil {
		g.refuse(g.next, "something else was opened")
	}
	g.letGo()
	g.suspended, g.family, g.uri = suspendedRun{}, run.family, uri
	g.exhibited, g.player = run.shown, run.shown.player
	return true
}
