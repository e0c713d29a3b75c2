package backup

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/raftarium/raftarium/internal/inuse"
	"github.com/raftarium/raftarium/server/internal/node/catalog"
	"github.com/raftarium/raftarium/store"
)

// folder records the state of a target directory before a restore, so that it can be rolled back.
type folder struct {
	dir     string
	info    os.FileInfo
	created []string        // the directory and its parents, if they did not exist; deepest first
	names   map[string]bool // entries before the restore; if nil, rollback deletes nothing
}

// prepare creates the target directories and checks that they are distinct and hold no data. It
// returns the directories to roll back even if it fails.
func prepare(dirs []string) (all []folder, err error) {
	for _, dir := range dirs {
		all = append(all, folder{dir: dir})
		f := &all[len(all)-1]
		_, f.created = existingAncestor(dir)
		if err := store.OS().MkdirAll(dir); err != nil {
			return all, fmt.Errorf("creating %s: %w", dir, err)
		}
		if f.info, err = os.Stat(dir); err != nil {
			return all, err
		}
		for _, other := range all[:len(all)-1] {
			if os.SameFile(f.info, other.info) || within(dir, other.dir) || within(other.dir, dir) {
				return all, fmt.Errorf("%s and %s overlap: each server needs a directory of its "+
					"own", other.dir, dir)
			}
		}
		if err := f.recordEntries(); err != nil {
			return all, err
		}
	}
	return all, nil
}

// within reports whether dir is parent or lies below it.
func within(dir, parent string) bool {
	dir, err1 := filepath.Abs(dir)
	parent, err2 := filepath.Abs(parent)
	path, err3 := filepath.Rel(parent, dir)
	return errors.Join(err1, err2, err3) == nil && filepath.IsLocal(path)
}

// recordEntries records the entries of the directory, or returns an error if it holds a server's
// data.
func (f *folder) recordEntries() error {
	holds, err := store.Holds(f.dir, store.ReadOnly())
	if err != nil {
		return err
	}
	entries, err := os.ReadDir(f.dir)
	if err != nil {
		return err
	}
	names := map[string]bool{}
	for _, e := range entries {
		names[e.Name()] = true
	}
	if holds || names[catalog.Folder] {
		return fmt.Errorf("%s holds data already", f.dir)
	}
	f.names = names
	return nil
}

// rollBack removes what a restore has created.
func rollBack(folders []folder) (err error) {
	for _, f := range slices.Backward(folders) {
		if f.names != nil {
			err = errors.Join(err, f.clear())
		}
		for _, dir := range f.created {
			_ = os.Remove(dir) // fails, as intended, if the directory is not empty
		}
	}
	return err
}

// clear removes the entries that were added to the directory.
func (f *folder) clear() error {
	entries, err := os.ReadDir(f.dir)
	for _, e := range entries {
		if !f.names[e.Name()] {
			err = errors.Join(err, inuse.RemoveAll(filepath.Join(f.dir, e.Name())))
		}
	}
	return err
}
