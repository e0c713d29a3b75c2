package machine

import (
	"encoding/binary"
	"io"
	"slices"
)

// Streamer is a StateMachine whose snapshots can be written and read as streams. The server then
// never holds a whole snapshot in memory, and can write one while it continues to apply entries.
type Streamer interface {
	// Stream returns a function that writes a snapshot of the current state, with the same bytes
	// that Snapshot would return. The function is called at most once, possibly later and from
	// another goroutine, while the machine continues to apply entries. Stream returns nil if the
	// machine cannot stream its state.
	Stream() (write func(to io.Writer) error)
	// RestoreFrom is like Restore, but reads the snapshot from a stream.
	RestoreFrom(snapshot io.Reader) error
}

// Preparer is a StateMachine that can parse a snapshot first and switch to it later. A server that
// receives a snapshot then has to read it only once.
type Preparer interface {
	// Prepare parses a snapshot without changing the machine, and returns a function that replaces
	// the machine's state with the snapshot's. That function is called at most once, possibly after
	// further entries have been applied. If the machine cannot prepare the snapshot, Prepare must
	// return a nil function without having read from snapshot.
	Prepare(snapshot io.Reader) (restore func(), err error)
}

// pieceSize is the approximate size in bytes of the buffer for writing or reading a snapshot.
const pieceSize = 64 << 10

// snapshotWriter buffers the bytes of a snapshot, and writes them out in blocks of about pieceSize.
type snapshotWriter struct {
	to  io.Writer // nil to keep all bytes in buf
	buf []byte
	err error
}

func (p *snapshotWriter) number(v uint64) { p.buf = binary.AppendUvarint(p.buf, v) }

// flushIfFull writes the buffer out if it has reached pieceSize. It returns false if any write has
// failed.
func (p *snapshotWriter) flushIfFull() bool {
	switch n := len(p.buf); {
	case n < pieceSize:
	case p.to != nil:
		p.flush()
	case cap(p.buf)-n < pieceSize:
		// Double the buffer, because append grows large slices in smaller steps.
		p.buf = slices.Grow(p.buf, n)
	}
	return p.err == nil
}

func (p *snapshotWriter) flush() {
	if p.err == nil {
		_, p.err = p.to.Write(p.buf)
		p.buf = p.buf[:0]
	}
}
