package logstore

import (
	"bytes"
	"errors"
	"fmt"
	"hash/crc32"
	"io"

	"github.com/raftarium/raftarium/internal/logstore/logwatch"
	"github.com/raftarium/raftarium/raft"
)

// SaveSnapshot implements Store.
func (f *File) SaveSnapshot(ref raft.SnapshotRef, data []byte) error {
	if err := f.usable(); err != nil {
		return err
	}
	if err := checkSnapshot(ref, data); err != nil {
		return fmt.Errorf("store: saving: %w", err)
	}
	if err := f.checkSnapshotMark(ref.Mark); err != nil {
		return err
	}
	if held, err := f.snaps.holds(ref); err != nil || held {
		return err
	}
	_, err := f.WriteSnapshot(ref.Mark, ref.Config, func(to io.Writer) error {
		_, err := to.Write(data)
		return err
	})
	return err
}

// WriteSnapshot implements Streamer.
func (f *File) WriteSnapshot(at raft.Mark, config raft.Packed,
	write func(to io.Writer) error) (ref raft.SnapshotRef, err error) {
	ref.Mark = at
	if err := f.usable(); err != nil {
		return ref, err
	}
	if err := f.checkSnapshotMark(at); err != nil {
		return ref, err
	}
	ref, err = f.snaps.saveLocal(at, config, write, f.reserved)
	if errors.Is(err, ErrMisuse) {
		return ref, err
	}
	if errors.Is(err, ErrFull) {
		return ref, fmt.Errorf("store: %w", err)
	}
	if gone(err) && f.watch.AwaitDeletion() {
		return ref, fmt.Errorf("store: %w: %w", logwatch.ErrDeleted, err)
	}
	if err != nil {
		return ref, f.poison(fmt.Errorf("store: %w", err))
	}
	return ref, f.usable()
}

// checkSnapshotMark returns an error if at is not a valid log position for a snapshot of this
// node's state machine.
func (f *File) checkSnapshotMark(at raft.Mark) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.log.checkOwn(at)
}

// Snapshot implements Store.
func (f *File) Snapshot(ref raft.SnapshotRef) ([]byte, error) {
	if err := f.usable(); err != nil {
		return nil, err
	}
	b, err := f.snaps.read(ref, 0, ref.Size)
	if err != nil {
		return nil, fmt.Errorf("store: snapshot %d: %w", ref.Index, err)
	}
	return b, nil
}

// OpenSnapshot implements Streamer. The first call after OpenFile skips the checksum pass if
// OpenFile has verified that snapshot as the newest. The reader reports any later damage when it
// reaches the end.
func (f *File) OpenSnapshot(ref raft.SnapshotRef) (io.ReadCloser, error) {
	if err := f.usable(); err != nil {
		return nil, err
	}
	r, err := f.snaps.openReader(ref)
	if err != nil {
		return nil, fmt.Errorf("store: snapshot %d: %w", ref.Index, err)
	}
	return r, nil
}

// sourceError returns the error for a snapshot that the state machine failed to write.
func sourceError(at raft.Mark, err error) error {
	return fmt.Errorf("%w: the machine did not complete snapshot %d: %w", ErrMisuse, at.Index, err)
}

// WriteSnapshot implements Streamer. The store holds the snapshot in memory.
func (m *Memory) WriteSnapshot(at raft.Mark, config raft.Packed,
	write func(to io.Writer) error) (ref raft.SnapshotRef, err error) {
	ref.Mark = at
	var b bytes.Buffer
	if err := write(&b); err != nil {
		return ref, sourceError(at, err)
	}
	ref = raft.SnapshotRef{Mark: at, Size: uint64(b.Len()),
		CRC: crc32.Checksum(b.Bytes(), castagnoli), Config: config}
	return ref, m.SaveSnapshot(ref, b.Bytes())
}

// OpenSnapshot implements Streamer.
func (m *Memory) OpenSnapshot(ref raft.SnapshotRef) (io.ReadCloser, error) {
	b, err := m.Snapshot(ref)
	if err != nil {
		return nil, err
	}
	return io.NopCloser(bytes.NewReader(b)), nil
}
