package player

import (
	"io"

	"github.com/raftarium/raftarium/raft/trace"
)

// Edge gives the place behind all events that have come.
func (p *Player) Edge() trace.Position {
	if !p.started {
		return trace.Position{}
	}
	s := p.line.Edge()
	return trace.Position{Events: s.Events, At: s.At}
}

// Record writes all events that are kept, up to the edge, as a recording. An address, if it is not
// empty, takes the place of the one in the header: it may say what was done in the run. The error
// is that of w, or says that there is no source yet.
func (p *Player) Record(w io.Writer, address string) error {
	if !p.started {
		return errNotReady
	}
	h := p.header
	if address != "" {
		h.URI = address
	}
	p.appendHistory()
	line := p.line
	if p.hold.trailing { // the source has run ahead of what the visitor has seen
		line = line.Branch(p.Ordinal())
	}
	return line.Record(w, h)
}
