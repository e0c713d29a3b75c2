package unfinished

// This file marks the directories of a restore, and commits or rolls back all of them.

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path/filepath"
	"slices"

	"github.com/google/uuid"

	"github.com/raftarium/raftarium/internal/logstore"
	"github.com/raftarium/raftarium/server/internal/metafile"
	"github.com/raftarium/raftarium/store"
)

// Transaction is a running restore. Call Add for each directory, and then Begin. Write the stores
// to the paths that StoreDir returns, and call Commit. After any error, call RollBack.
type Transaction struct {
	FS store.FS
	// Disown removes what a restore of the given cluster has written outside dir. It is called
	// before that restore's data is removed from dir.
	Disown func(dir string, cluster uuid.UUID) error

	dirs []*directory
}

// directory is a data directory that a Transaction has locked.
type directory struct {
	fs     store.FS
	path   string
	lock   io.Closer
	record Record // of the restore whose data the directory may hold
}

// Add locks an existing directory. It fails if that holds a store, unless the store belongs to an
// unfinished restore that is no longer running.
func (t *Transaction) Add(dir string) error {
	d := &directory{fs: t.FS, path: dir}
	if err := d.checkUnused(); err != nil {
		return err
	}

	// The record comes first, so that whatever else is left can be recognized.
	err := d.createRecord()
	if err == nil {
		d.lock, err = t.FS.Lock(d.file(lockName))
	}
	if errors.Is(err, store.ErrHeld) {
		return fmt.Errorf("%s is in use by another restore or by a server: wait until that has "+
			"ended, or use another directory", dir)
	}
	if err != nil {
		return fmt.Errorf("locking %s: %w", dir, err)
	}

	// Another process may have filled the directory before it was locked.
	if err := d.checkUnused(); err != nil {
		return errors.Join(err, d.lock.Close())
	}
	t.dirs = append(t.dirs, d)
	return nil
}

// createRecord creates an empty record, unless there is one, which may be that of a running
// restore.
func (d *directory) createRecord() error {
	f, err := d.fs.Open(d.file(FileName))
	if errors.Is(err, fs.ErrNotExist) {
		f, err = d.fs.Create(d.file(FileName))
	}
	if err != nil {
		return err
	}
	return errors.Join(f.Close(), d.fs.SyncDir(d.path))
}

// checkUnused returns an error if the directory has a store that must be kept. It sets d.record.
func (d *directory) checkUnused() error {
	_, _, err := logstore.ReadIdentity(d.path, d.fs)
	record, isUnfinished := Find(d.fs, d.path)
	d.record = record

	switch {
	case isUnfinished, errors.Is(err, logstore.ErrNoStore):
		return nil
	case err != nil:
		return fmt.Errorf("checking that %s is empty: %w", d.path, err)
	}
	return fmt.Errorf("%s holds data already", d.path)
}

// Begin removes the data of earlier attempts, and marks the directories as those of a new cluster.
// groups are the names of all its groups except the first.
func (t *Transaction) Begin(cluster uuid.UUID, groups []string) error {
	first, err := filepath.Abs(t.dirs[0].path)
	if err != nil {
		return err
	}

	for i, d := range t.dirs {
		if err := d.mark(); err != nil {
			return err
		}
		if err := t.removeData(d); err != nil {
			return err
		}

		d.record = Record{Cluster: cluster, Groups: groups}
		if i > 0 {
			d.record.First = first
		}
		text, _ := json.Marshal(d.record) // never fails
		if err := metafile.Replace(t.FS, d.file(FileName), append(text, '\n')); err != nil {
			return fmt.Errorf("writing %s: %w", d.file(FileName), err)
		}
	}
	return nil
}

// mark durably replaces the directory's identity with that of an unfinished restore. If the
// directory is already marked, it needs no free disk space.
func (d *directory) mark() (err error) {
	if _, _, err = logstore.ReadIdentity(d.path, d.fs); errors.Is(err, logstore.ErrUnfinished) {
		err = d.fs.SyncDir(d.path) // the process that wrote it may have been killed before this
	} else {
		err = metafile.Replace(d.fs, d.file(identityName), logstore.UnfinishedIdentity())
	}
	if err != nil {
		return fmt.Errorf("writing %s: %w", d.file(identityName), err)
	}
	return nil
}

func (t *Transaction) removeData(d *directory) error {
	if d.record.Cluster != uuid.Nil {
		if err := t.Disown(d.path, d.record.Cluster); err != nil {
			return err
		}
	}
	return d.removeData()
}

// LeftoverError reports that a restore has finished, but could not remove one of its records.
type LeftoverError struct{ Err error }

// Error implements error.
func (e *LeftoverError) Error() string {
	return fmt.Sprintf("%v; the restore has finished, but delete the file %s from each "+
		"directory before you move any of them", e.Err, FileName)
}

// Commit finishes the restore, and unlocks the directories. The stores must be closed. After a
// *LeftoverError, the restore has finished too.
func (t *Transaction) Commit() error {
	for _, d := range t.dirs {
		if err := d.moveFirstStore(); err != nil {
			return fmt.Errorf("finishing %s: %w", d.path, err)
		}
	}

	for _, d := range slices.Backward(t.dirs) {
		err := t.FS.Rename(d.file(newIdentityName), d.file(identityName))
		if err == nil {
			err = t.FS.SyncDir(d.path)
		}
		if err != nil {
			return fmt.Errorf("finishing %s: %w", d.path, err)
		}
	}

	var leftover error
	for _, d := range t.dirs {
		leftover = errors.Join(leftover, d.removeDurably(FileName))
	}
	t.unlock()
	if leftover != nil {
		return &LeftoverError{Err: leftover}
	}
	return nil
}

// RollBack removes what the restore and its earlier attempts have written, and unlocks the
// directories. A directory that it cannot empty stays marked.
func (t *Transaction) RollBack() (err error) {
	defer t.unlock()

	// Commit may have replaced some of the marks. They must be back before any data is removed.
	for _, d := range t.dirs {
		if _, _, err := logstore.ReadIdentity(d.path, t.FS); errors.Is(err, logstore.ErrNoStore) {
			continue // there is no data, and the disk may be too full for a mark
		}
		if err := d.mark(); err != nil {
			return err
		}
	}

	for _, d := range t.dirs {
		err = errors.Join(err, t.empty(d))
	}
	return err
}

func (t *Transaction) empty(d *directory) error {
	if err := t.removeData(d); err != nil {
		return err
	}
	if err := d.removeDurably(identityName); err != nil {
		return err
	}

	_ = d.lock.Close() // Windows cannot remove an open file
	if err := d.removeDurably(lockName); err != nil {
		return err
	}
	return d.removeDurably(FileName)
}

func (t *Transaction) unlock() {
	for _, d := range t.dirs {
		_ = d.lock.Close() // nothing was written to it
	}
	t.dirs = nil
}
