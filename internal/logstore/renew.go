package logstore

import (
	"errors"
	"fmt"
	"path/filepath"

	"github.com/google/uuid"
)

// Renew moves the contents of a data directory into a new folder in it, whose path it returns, and
// creates an empty store there for another server. The old server can never start on it, because it
// has lost its vote. The new identity is durable before anything is moved. So a Renew that was
// interrupted leaves a directory that no server accepts, and can be repeated.
func Renew(dir string, id Identity, fsys FS) (aside string, err error) {
	lock, err := fsys.Lock(filepath.Join(dir, "LOCK"))
	if err != nil {
		return "", fmt.Errorf("store: locking %s: %w", dir, err)
	}
	defer func() { err = errors.Join(err, lock.Close()) }()
	m, _, err := openMeta(fsys, dir, &Report{})
	var damage *DamageError
	if err != nil && !errors.As(err, &damage) {
		return "", err
	}
	if aside, err = newAside(dir, fsys); err != nil {
		return "", err
	}
	for _, name := range metaNames() {
		if err := copyFile(fsys, filepath.Join(dir, name), filepath.Join(aside, name)); err != nil {
			return "", fmt.Errorf("store: keeping the old data of %s: %w", name, err)
		}
	}
	if err := fsys.SyncDir(aside); err != nil {
		return "", fmt.Errorf("store: syncing directory %s: %w", aside, err)
	}
	if id.Data, err = uuid.NewRandom(); err != nil {
		return "", fmt.Errorf("store: creating an ID for %s: %w", dir, err)
	}
	m.id, m.boot = id, 0
	if err := m.write(fsys, dir); err != nil {
		return "", fmt.Errorf("store: %w", err)
	}
	for _, part := range []string{"log", "snap"} {
		if err := moveAll(fsys, filepath.Join(dir, part), filepath.Join(aside, part)); err != nil {
			return "", fmt.Errorf("store: %w", err)
		}
	}
	return aside, nil
}

// newAside makes a folder for what is put aside, of a name that is not taken.
func newAside(dir string, fsys FS) (string, error) {
	for n := 1; ; n++ {
		aside := filepath.Join(dir, fmt.Sprintf("aside-%d", n))
		if names, err := fsys.List(aside); err == nil && len(names) > 0 {
			continue
		}
		for _, part := range []string{"log", "snap"} {
			if err := fsys.MkdirAll(filepath.Join(aside, part)); err != nil {
				return "", fmt.Errorf("store: making directory %s: %w", aside, err)
			}
		}
		return aside, nil
	}
}

// copyFile copies a small file, if it is there.
func copyFile(fsys FS, from, to string) error {
	b, err := readFile(fsys, from, maxFile, nil)
	if gone(err) {
		return nil
	}
	if err != nil {
		return err
	}
	return writeMeta(fsys, to, b)
}

// moveAll moves the files of a directory into another one.
func moveAll(fsys FS, from, to string) error {
	names, err := fsys.List(from)
	if gone(err) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("listing %s: %w", from, err)
	}
	for _, name := range names {
		path := filepath.Join(from, name)
		if err := fsys.Rename(path, filepath.Join(to, name)); err != nil {
			return fmt.Errorf("moving %s to %s: %w", path, to, err)
		}
	}
	for _, dir := range []string{to, from} {
		if err := fsys.SyncDir(dir); err != nil {
			return fmt.Errorf("syncing directory %s: %w", dir, err)
		}
	}
	return nil
}
