package backup

import (
	"encoding/binary"
	"encoding/json"
	"hash/crc32"
	"io"

	"github.com/raftarium/raftarium/raft"
)

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// Writer is a Sink that writes a backup. End completes a group, and Fail aborts the backup.
type Writer struct {
	to io.Writer
	position
	buf []byte // the block that is being built
}

// position is the state of a Writer between two blocks.
type position struct {
	started bool // the magic has been written
	sum     uint32
}

var _ Sink = (*Writer)(nil)

// NewWriter returns a Writer that writes a backup to the given writer, with one Write call for each
// block.
func NewWriter(to io.Writer) *Writer { return &Writer{to: to} }

// Begin implements Sink.
func (w *Writer) Begin(h *Header) error { return w.writeJSON(magicOne, kindHeader, h) }

// writeContents starts a format 2 backup with its list of groups. If it is not called, Begin starts
// a format 1 backup.
func (w *Writer) writeContents(c *contents) error { return w.writeJSON(magicMany, kindContents, c) }

// writeJSON writes v as a JSON block. If this is the first block, it writes the magic string first.
func (w *Writer) writeJSON(magic string, kind byte, v any) error {
	text, err := json.Marshal(v)
	if err != nil {
		return err
	}
	if !w.started {
		w.position = position{started: true, sum: crc32.Checksum([]byte(magic), castagnoli)}
		if _, err := io.WriteString(w.to, magic); err != nil {
			return err
		}
	}
	return w.block(kind, text)
}

// State implements Sink.
func (w *Writer) State(piece []byte) error {
	for len(piece) > 0 {
		n := min(len(piece), BlockSize)
		if err := w.block(kindState, piece[:n]); err != nil {
			return err
		}
		piece = piece[n:]
	}
	return nil
}

// Write implements io.Writer by calling State, so that a state machine can write its snapshot
// directly.
func (w *Writer) Write(piece []byte) (int, error) {
	if err := w.State(piece); err != nil {
		return 0, err
	}
	return len(piece), nil
}

// Entries implements Sink.
func (w *Writer) Entries(es []raft.Entry) error {
	w.open(kindEntries)
	for i := range es {
		e := &es[i]
		w.buf = binary.AppendUvarint(w.buf, uint64(e.Term))
		w.buf = binary.AppendUvarint(w.buf, uint64(len(e.Data)))
		w.buf = append(append(w.buf, byte(e.Kind)), e.Data...)
		if len(w.buf) >= BlockSize || i == len(es)-1 {
			if err := w.close(); err != nil {
				return err
			}
			w.open(kindEntries)
		}
	}
	return nil
}

// End completes the current group.
func (w *Writer) End() error { return w.block(kindEnd, nil) }

// Fail writes a failure block with the reason why the backup cannot be completed.
func (w *Writer) Fail(why string) error { return w.block(kindFailure, []byte(why)) }

// headSize is the size of a block's header: one byte for the kind and four for the payload length.
const headSize = 1 + 4

func (w *Writer) block(kind byte, payload []byte) error {
	w.open(kind)
	w.buf = append(w.buf, payload...)
	return w.close()
}

// open begins a block in buf.
func (w *Writer) open(kind byte) { w.buf = append(w.buf[:0], kind, 0, 0, 0, 0) }

// close fills in the length and the checksum of the block in buf, and writes it.
func (w *Writer) close() error {
	binary.LittleEndian.PutUint32(w.buf[1:], uint32(len(w.buf)-headSize))
	w.sum = crc32.Update(w.sum, castagnoli, w.buf)
	w.buf = binary.LittleEndian.AppendUint32(w.buf, w.sum)
	_, err := w.to.Write(w.buf)
	return err
}
