package boltkv

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"

	"go.etcd.io/bbolt"
)

// chunkSize limits the size of each transaction of a restore, because bbolt holds a transaction in
// memory.
const chunkSize = 1 << 20

// Restore implements machine.StateMachine.
func (m *Machine) Restore(snapshot []byte) error { return m.RestoreFrom(bytes.NewReader(snapshot)) }

// RestoreFrom implements machine.Streamer. It builds a new file and then switches to it, so neither
// a reader nor a crash sees half of a snapshot.
func (m *Machine) RestoreFrom(snapshot io.Reader) error {
	next, err := m.build(snapshot)
	if err != nil {
		return err
	}
	return m.replaceOrDiscard(next)
}

// PrepareWithRelease implements machine.ReleasingPreparer. It is RestoreFrom in two steps.
func (m *Machine) PrepareWithRelease(snapshot io.Reader) (restore, release func(), err error) {
	next, err := m.build(snapshot)
	if err != nil {
		return nil, nil, err
	}
	restored := false
	restore = func() {
		if err := m.replace(next); err != nil {
			panic(err)
		}
		restored = true
	}
	release = func() {
		if !restored {
			discard(next)
		}
	}
	return restore, release, nil
}

// build returns a temporary database with the data of a snapshot, and without a position.
func (m *Machine) build(snapshot io.Reader) (*bbolt.DB, error) {
	db, err := openFile(m.tempPath())
	if err != nil {
		return nil, err
	}
	// A crash discards the file, so one fsync at the end is enough.
	db.NoSync = true
	err = load(db, bufio.NewReaderSize(snapshot, bufferSize))
	db.NoSync = false
	if err == nil {
		err = db.Sync()
	}
	if err != nil {
		discard(db)
		return nil, fmt.Errorf("restoring %s from a snapshot: %w", m.path, err)
	}
	return db, nil
}

func load(db *bbolt.DB, r *bufio.Reader) error {
	format, _, err := readPair(r)
	if err != nil {
		return err
	}
	if string(format) != snapshotFormat {
		return fmt.Errorf("its format is %.20q instead of %q", format, snapshotFormat)
	}
	for done := false; !done; {
		err := db.Update(func(tx *bbolt.Tx) (err error) {
			done, err = loadChunk(tx.Bucket(dataBucket), r)
			return err
		})
		if err != nil {
			return err
		}
	}
	if _, err := r.ReadByte(); err != io.EOF {
		return errors.Join(errors.New("it does not end after its end marker"), err)
	}
	return nil
}

// loadChunk copies about chunkSize bytes, and reports whether it has reached the end marker.
func loadChunk(data *bbolt.Bucket, r *bufio.Reader) (done bool, err error) {
	data.FillPercent = 1 // the keys arrive in order
	for size := 0; size < chunkSize; {
		key, value, err := readPair(r)
		if err != nil {
			return false, err
		}
		if len(key) == 0 {
			return true, nil
		}
		if err := data.Put(key, value); err != nil {
			return false, err
		}
		size += len(key) + len(value)
	}
	return false, nil
}
