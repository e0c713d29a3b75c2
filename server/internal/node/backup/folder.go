package backup

// This file checks and creates the directories of a restore. Package unfinished handles their
// contents.

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/raftarium/raftarium/internal/logstore"
	"github.com/raftarium/raftarium/internal/system/hints"
	"github.com/raftarium/raftarium/server/internal/node/unfinished"
	"github.com/raftarium/raftarium/store"
)

// CheckDir returns an error unless dir is missing, is empty, or has only the files of an unfinished
// restore.
func CheckDir(dir string) error {
	if _, is := unfinished.Find(logstore.ReadOnly(), dir); is {
		return hints.Folder(dir, unfinished.Owns)
	}
	if id, _, err := logstore.ReadIdentity(dir, logstore.ReadOnly()); err == nil {
		return fmt.Errorf("--data %s: the directory already holds the data of %v; use an empty "+
			"or a new one", dir, id)
	}
	return hints.Folder(dir, func(string) bool { return false })
}

// prepare creates the target directories, checks that they are distinct, and adds them to tx. It
// returns the directories that it has created, parents first, even if it fails.
//
// It locks each directory before it creates the next. Of two restores that start together, the one
// that fails therefore removes no directory that the other is about to use.
func prepare(tx *unfinished.Transaction, dirs []string) (created []string, err error) {
	for i, dir := range dirs {
		_, missing := existingAncestor(dir)
		slices.Reverse(missing)
		created = append(created, missing...)
		if err := store.OS().MkdirAll(dir); err != nil {
			return created, fmt.Errorf("creating %s: %w", dir, err)
		}

		for _, other := range dirs[:i] {
			if isSameDir(dir, other) || within(dir, other) || within(other, dir) {
				return created, fmt.Errorf("%s and %s overlap: each server needs a directory of "+
					"its own", other, dir)
			}
		}

		if err := CheckDir(dir); err != nil {
			return created, err
		}
		if err := tx.Add(dir); err != nil {
			return created, err
		}
	}
	return created, nil
}

func isSameDir(a, b string) bool {
	infoA, errA := os.Stat(a)
	infoB, errB := os.Stat(b)
	return errA == nil && errB == nil && os.SameFile(infoA, infoB)
}

// within reports whether dir is parent or lies below it.
func within(dir, parent string) bool {
	dir, err1 := filepath.Abs(dir)
	parent, err2 := filepath.Abs(parent)
	path, err3 := filepath.Rel(parent, dir)
	return errors.Join(err1, err2, err3) == nil && filepath.IsLocal(path)
}

// removeEmpty removes the directories that prepare has created.
func removeEmpty(created []string) {
	for _, dir := range slices.Backward(created) {
		_ = os.Remove(dir) // fails, as intended, if the directory is not empty
	}
}
