package store

import (
	"errors"
	"fmt"
	"io"
	"path/filepath"

	"github.com/raftarium/raftarium/raft"
)

// Saved is what a data directory holds while no server runs on it. It can only be read.
type Saved struct{ file *File }

// OpenSaved reads a data directory as a starting node does, and changes nothing. Until Close no
// server can start on it. It returns a DamageError if durable data cannot be read, ErrNoStore, or
// ErrHeld if a server runs there.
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
		_ = f.Close() // the first error is the one to tell
		return nil, err
	}
	return &Saved{f}, nil
}

// readSaved reads what open reads, and writes nothing.
func (f *File) readSaved() error {
	m, found, err := f.owner(&f.report)
	if err == nil && !found {
		err = fmt.Errorf("store: %s %w", f.dir, ErrNoStore)
	}
	if err != nil {
		return err
	}
	f.meta, f.id = m, m.id
	f.snaps = &snapshots{fs: f.fs, dir: f.snapDir(), id: f.id}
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

// Identity returns the identity of the directory.
func (s *Saved) Identity() Identity { return s.file.id }

// Image returns what is saved, as Store.Load does.
func (s *Saved) Image() (raft.Image, error) { return s.file.Load() }

// Entries is that of Store.
func (s *Saved) Entries(from, to raft.Index, size int) ([]raft.Entry, error) {
	return s.file.Entries(from, to, size)
}

// OpenSnapshot is that of Streamer.
func (s *Saved) OpenSnapshot(ref raft.SnapshotRef) (io.ReadCloser, error) {
	return s.file.OpenSnapshot(ref)
}

// Close lets servers start on the directory again.
func (s *Saved) Close() error { return s.file.Close() }
