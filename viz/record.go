package viz

import (
	"errors"
	"io"

	"github.com/raftarium/raftarium/raft/trace"
)

// Record writes what is watched as a recording: the branch that is shown, from its first event that
// is kept to the edge. address may name a link to the run, which then stands in the recording. The
// error is that of w, or says that there is nothing.
func (g *Game) Record(w io.Writer, address string) error {
	if !g.showing() {
		return errors.New(noSource)
	}
	if g.player.Line().First() > 0 { // the timeline may have dropped a part of the event history
		for _, e := range g.book().History() {
			g.player.AddHistory(e.Measured())
		}
	}
	return g.player.Record(w, address)
}

// AddHistory takes one event of the history that a live cluster has sent beside the stream of src.
// Its facts are the fields of a history.Event.
func (g *Game) AddHistory(src trace.Source, facts []trace.Fact) {
	for _, x := range [...]*exhibit{g.exhibited, g.next} {
		if x != nil && x.src == src {
			x.player.AddHistory(trace.Measured{Facts: facts})
		}
	}
}
