package logstore

import (
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"

	"github.com/raftarium/raftarium/raft"
)

// ErrNoStore is returned for a directory without a store.
var ErrNoStore = errors.New("holds no store")

// Inspection is what a node would find in a data directory. Nothing is changed by it.
type Inspection struct {
	Identity  Identity // zero when no copy of it is good
	Boot      uint32   // the highest that was given out; 0 for a server that has never run
	InUse     bool     // a process has it: what is said was so a moment ago
	Term      raft.Term
	Vote      raft.NodeID
	Base      raft.Mark          // behind which the log begins
	Last      raft.Mark          // in which it ends
	Snapshots []raft.SnapshotRef // oldest first
	Config    raft.Packed        // the newest that is known; empty when it is in no file

	// Report has what a start would cut, ignore or remove.
	Report Report
	// Damage is why a node would not start; nil if it would.
	Damage *DamageError
}

// looks is how often a directory in use is looked at until nothing is half written.
const looks = 100

// Inspect reads a data directory as a starting node does, and changes nothing. It returns an error
// if nothing can be read: ErrNoStore, a FormatError, or that of the file system.
func Inspect(dir string, fsys FS) (*Inspection, error) {
	if _, err := fsys.List(dir); err != nil {
		return nil, fmt.Errorf("store: inspecting %s: %w", dir, err)
	}
	for n := 1; ; n++ {
		in := &Inspection{}
		lock, err := fsys.Lock(filepath.Join(dir, "LOCK"))
		if err == nil {
			err = lock.Close()
		}
		if in.InUse = errors.Is(err, ErrHeld); err != nil && !in.InUse && !gone(err) {
			return nil, fmt.Errorf("store: checking the lock of %s: %w", dir, err)
		}
		err = in.look(dir, fsys)
		settled := err == nil && in.Damage == nil && !in.Report.Doubtful
		if settled || !in.InUse || n == looks {
			return in, err
		}
	}
}

// look reads all there is.
func (in *Inspection) look(dir string, fsys FS) error {
	f := &File{dir: dir, fs: fsys, readers: make(chan struct{}, maxReaders)}
	m, found, err := f.owner(&in.Report)
	switch {
	case errors.As(err, &in.Damage):
		return nil
	case gone(err), err == nil && !found:
		return fmt.Errorf("store: %s %w", dir, ErrNoStore)
	case err != nil:
		return err
	}
	f.id, in.Identity, in.Boot = m.id, m.id, m.boot
	f.meta, f.snaps = m, &snapshots{fs: fsys, dir: f.snapDir(), id: m.id, watch: &f.watch}
	noted, _, err := f.detectCopy(&in.Report)
	if err != nil {
		return err
	}
	rec, refs, _, err := f.read(&in.Report)
	if err == nil {
		err = f.complete(rec, refs)
	}
	if errors.As(err, &in.Damage) {
		return nil
	}
	if err != nil {
		return err
	}
	in.Term, in.Vote, in.Report.Doubtful = rec.state.term, rec.state.vote, rec.state.doubtful
	in.Report.Copied = in.Report.Copied || noted.copied && in.Report.Doubtful
	in.Base, in.Last, in.Snapshots = rec.log.base, rec.log.last(), refs
	in.Report.Segments = len(rec.segs)
	if in.Config = rec.config; in.Config == "" && len(refs) > 0 {
		in.Config = refs[len(refs)-1].Config
	}
	return nil
}

// gone reports whether an error says that a file is not there.
func gone(err error) bool { return errors.Is(err, fs.ErrNotExist) }

// Holds reports whether there is a store in a directory, whole or damaged. There is none in an
// empty directory, nor where no directory is.
func Holds(dir string, fsys FS) (bool, error) {
	names, err := fsys.List(dir)
	if gone(err) {
		return false, nil
	}
	if err != nil {
		return false, fmt.Errorf("store: inspecting %s: %w", dir, err)
	}
	for _, name := range metaNames() {
		if slices.Contains(names, name) {
			return true, nil
		}
	}
	for _, part := range []string{"log", "snap"} {
		names, err := fsys.List(filepath.Join(dir, part))
		if len(names) > 0 || err != nil && !gone(err) {
			return true, err
		}
	}
	return false, nil
}
