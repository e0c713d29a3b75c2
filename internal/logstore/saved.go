package logstore

import (
	"errors"
	"fmt"
	"io"
	"path/filepath"

	"github.com/raftarium/raftarium/raft"
)

// Saved provides read-only access to the data directory of a stopped server.
type Saved struct{ file *File }

// OpenSaved opens a data directory read-only, and validates it as a starting server would. It locks
// the directory, so no server can start on it until Close is called. It returns a DamageError if
// durable data is unreadable, ErrNoStore if dir contains no store, and ErrHeld if a server is
// running on it.
func OpenSaved(dir string, fsys FS) (*Saved, error) {
	f := &File{dir: dir, fs: fsys, readers: make(chan struct{}, maxReaders)}
	lock, err := fsys.Lock(filepath.Join(dir, "LOCK"))
	switch {
	case errors.Is(err, ErrHeld):
		return nil, fmt.Errorf("store: %s is in use: its LOCK is %w", dir, err)
	case err == nil:
		f.lock = lock
	case !gone(err):
		return nil, fmt.Errorf("store: locking %s: %w", dir, err)
	}
	if err := f.readSaved(); err != nil {
		_ = f.Close() // report the first error
		return nil, err
	}
	return &Saved{f}, nil
}

// readSaved loads the store as open does, but without repairing or writing anything.
func (f *File) readSaved() error {
	m, found, err := f.owner(&f.report)
	if err == nil && !found {
		err = fmt.Errorf("store: %s %w", f.dir, ErrNoStore)
	}
	if err != nil {
		return err
	}
	f.meta, f.id = m, m.id
	f.snaps = &snapshots{fs: f.fs, dir: f.snapDir(), id: f.id, watch: &f.watch}
	rec, refs, _, err := f.read(&f.report)
	if err == nil {
		err = f.complete(rec, refs)
	}
	if err != nil {
		return err
	}
	f.snaps.list = refs
	f.state, f.log, f.segs = rec.state, rec.log, rec.segs
	f.show()
	return nil
}

// Identity returns the cluster, node and data IDs that are stored in the directory.
func (s *Saved) Identity() Identity { return s.file.id }

// Image returns the persisted Raft state, like Store.Load.
func (s *Saved) Image() (raft.Image, error) { return s.file.Load() }

// Entries reads a range of log entries, like Store.Entries.
func (s *Saved) Entries(from, to raft.Index, size int) ([]raft.Entry, error) {
	return s.file.Entries(from, to, size)
}

// OpenSnapshot opens a snapshot for reading, like Streamer.OpenSnapshot.
func (s *Saved) OpenSnapshot(ref raft.SnapshotRef) (io.ReadCloser, error) {
	return s.file.OpenSnapshot(ref)
}

// Close releases the lock on the directory.
func (s *Saved) Close() error { return s.file.Close() }
