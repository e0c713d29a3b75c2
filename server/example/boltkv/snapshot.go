package boltkv

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"fmt"
	"io"

	"go.etcd.io/bbolt"
)

// A snapshot is not a copy of the file, because equal states must have equal bytes. It is a
// sequence of pairs, in which each key and each value follows its length as a uvarint:
//
//	snapshotFormat, ""
//	key, value                 for each key, in order
//	"", ""                     marks the end, so that truncation is detected
//
// It omits the position, which would be wrong in a cluster that is restored from a backup.
const snapshotFormat = "boltkv 1"

const bufferSize = 64 << 10

// StreamWithRelease implements machine.ReleasingStreamer. It starts the read transaction before it
// returns, so later batches do not change what write sees.
func (m *Machine) StreamWithRelease() (write func(io.Writer) error, release func()) {
	tx, err := m.db.Begin(false)
	if err != nil {
		return func(io.Writer) error { return err }, nil
	}
	return func(to io.Writer) error { return writeSnapshot(tx, to) }, func() { _ = tx.Rollback() }
}

// Stream implements machine.Streamer, because a server uses RestoreFrom only through that
// interface. To write a snapshot, a server calls StreamWithRelease instead.
func (m *Machine) Stream() func(io.Writer) error { return nil }

// Snapshot implements machine.StateMachine.
func (m *Machine) Snapshot() []byte {
	var snapshot bytes.Buffer
	err := m.db.View(func(tx *bbolt.Tx) error { return writeSnapshot(tx, &snapshot) })
	if err != nil {
		panic(fmt.Errorf("reading %s: %w", m.path, err))
	}
	return snapshot.Bytes()
}

func writeSnapshot(tx *bbolt.Tx, to io.Writer) error {
	w := bufio.NewWriterSize(to, bufferSize)
	writePair := func(key, value []byte) error {
		if err := writeField(w, key); err != nil {
			return err
		}
		return writeField(w, value)
	}
	if err := writePair([]byte(snapshotFormat), nil); err != nil {
		return err
	}
	if err := tx.Bucket(dataBucket).ForEach(writePair); err != nil {
		return err
	}
	if err := writePair(nil, nil); err != nil {
		return err
	}
	return w.Flush()
}

func writeField(w *bufio.Writer, field []byte) error {
	size := binary.AppendUvarint(w.AvailableBuffer(), uint64(len(field)))
	_, _ = w.Write(size) // the next Write returns the same error
	_, err := w.Write(field)
	return err
}

func readPair(r *bufio.Reader) (key, value []byte, err error) {
	key, err = readField(r, maxKeySize)
	if err == nil {
		value, err = readField(r, maxValueSize)
	}
	if err == io.EOF {
		err = io.ErrUnexpectedEOF
	}
	return key, value, err
}

func readField(r *bufio.Reader, maxSize uint64) ([]byte, error) {
	size, err := binary.ReadUvarint(r)
	if err != nil {
		return nil, err
	}
	if size > maxSize {
		return nil, fmt.Errorf("a field has %d bytes, but the limit is %d", size, maxSize)
	}
	field := make([]byte, size)
	_, err = io.ReadFull(r, field)
	return field, err
}
