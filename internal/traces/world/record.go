package world

import (
	"io"

	"github.com/raftarium/raftarium/raft/trace"
)

// bodiesMost bounds the bodies of entries in a key frame, in bytes.
const bodiesMost = 1 << 20

// Record writes what is kept as a recording with a header: all events from the first to the edge,
// as they stand here encoded. Where history starts later it begins with a key frame. The error is
// that of w.
func (t *Timeline) Record(w io.Writer, h trace.Header) error {
	rec, err := trace.NewWriter(w, h)
	if err != nil {
		return err
	}
	if t.First() > 0 {
		s, err := trace.DecodeState(t.segments[0].frame)
		if err != nil {
			return err
		}
		_ = rec.KeyFrame(s, t.bodies.Newest(bodiesMost)) // an error stays in the writer
	}
	for _, g := range t.segments {
		_ = rec.Chunk(g.data, int(g.count), g.firstAt, g.run)
	}
	return rec.Close()
}
