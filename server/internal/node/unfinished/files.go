package unfinished

// This file lists the files that a restore writes. A restore moves and removes only those.

import (
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"regexp"
	"slices"

	"github.com/raftarium/raftarium/internal/system/inuse"
	"github.com/raftarium/raftarium/server/internal/node/founders"
	"github.com/raftarium/raftarium/server/internal/protocol/catalog"
	"github.com/raftarium/raftarium/server/wire"
)

const (
	lockName        = "LOCK"
	identityName    = "meta.a"
	newIdentityName = "meta.a.new" // the real identity, until Transaction.Commit
	tempSuffix      = ".tmp"
)

var (
	// storeFiles are the files of a store, apart from its lock, meta.a and its folders.
	storeFiles = []string{"meta.b", "origin", "origin.tmp", "reserve", "probe.tmp"}
	// rootFiles are the files that only the data directory itself has, apart from the marks.
	rootFiles = []string{newIdentityName, identityName + tempSuffix, FileName + tempSuffix,
		founders.FileName, founders.FileName + tempSuffix}

	storeFolders = []string{"log", "snap"}
	// folderFile matches the names of the files in storeFolders.
	folderFile = regexp.MustCompile(`^(\d{20}-[0-9a-f-]+\.(seg|snap)|in-\d+\.tmp)$`)
)

// Owns reports whether a restore creates an entry of this name in a data directory.
func Owns(name string) bool {
	marks := []string{FileName, identityName, lockName, catalog.Folder}
	return slices.Contains(slices.Concat(marks, storeFiles, rootFiles, storeFolders), name)
}

// StoreDir returns where a restore writes the store of a group. The first group's store belongs in
// dir itself, but no store opens there until the restore has finished. It is therefore written to a
// subdirectory like the other groups, and Transaction.Commit moves it into dir.
func StoreDir(dir, group string) string { return filepath.Join(dir, catalog.Folder, group) }

func (d *directory) file(name string) string { return filepath.Join(d.path, name) }

// moveFirstStore moves the first group's store into the data directory, except that its meta.a gets
// a temporary name. A rename keeps the inode of the file origin, so the store is not seen as a
// copy.
func (d *directory) moveFirstStore() error {
	from := StoreDir(d.path, wire.FirstGroup)
	for _, folder := range storeFolders {
		if err := d.fs.MkdirAll(d.file(folder)); err != nil {
			return err
		}
		err := d.moveFiles(filepath.Join(from, folder), d.file(folder), folderFile.MatchString)
		if err != nil {
			return err
		}
	}

	if err := d.fs.Rename(filepath.Join(from, identityName), d.file(newIdentityName)); err != nil {
		return err
	}
	isStoreFile := func(name string) bool { return slices.Contains(storeFiles, name) }
	if err := d.moveFiles(from, d.path, isStoreFile); err != nil {
		return err
	}

	if err := d.removeGroup(wire.FirstGroup); err != nil {
		return err
	}
	if len(d.record.Groups) == 0 {
		return d.removeDurably(catalog.Folder)
	}
	return d.fs.SyncDir(d.file(catalog.Folder))
}

func (d *directory) moveFiles(from, to string, selects func(name string) bool) error {
	names, err := d.fs.List(from)
	if err != nil {
		return err
	}
	for _, name := range names {
		if !selects(name) {
			continue
		}
		if err := d.fs.Rename(filepath.Join(from, name), filepath.Join(to, name)); err != nil {
			return err
		}
	}
	return d.fs.SyncDir(to)
}

// removeData durably removes everything but the marks and the lock.
func (d *directory) removeData() error {
	for _, group := range append([]string{wire.FirstGroup}, d.record.Groups...) {
		if err := d.removeGroup(group); err != nil {
			return err
		}
	}
	if err := d.removeFolder(d.file(catalog.Folder), nil); err != nil {
		return err
	}

	if err := d.removeStoreFolders(d.path); err != nil {
		return err
	}
	return d.removeDurably(slices.Concat(storeFiles, rootFiles)...)
}

// removeGroup deletes the store directory of a Raft group, and the JSON file with its initial
// configuration.
func (d *directory) removeGroup(group string) error {
	dir := StoreDir(d.path, group)
	if err := d.removeStoreFolders(dir); err != nil {
		return err
	}
	err := d.removeFolder(dir, slices.Concat(storeFiles, []string{identityName, lockName}))
	if err != nil {
		return err
	}
	return d.remove(filepath.Dir(dir), group+".json", group+".json"+tempSuffix)
}

func (d *directory) removeStoreFolders(dir string) error {
	for _, folder := range storeFolders {
		path := filepath.Join(dir, folder)
		names, err := d.fs.List(path)
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		own := slices.DeleteFunc(names, func(name string) bool {
			return !folderFile.MatchString(name)
		})
		if err := d.removeFolder(path, own); err != nil {
			return err
		}
	}
	return nil
}

// removeFolder removes the named files from a folder, and then the folder.
func (d *directory) removeFolder(path string, names []string) error {
	if err := d.remove(path, names...); err != nil {
		return err
	}
	if err := d.fs.SyncDir(path); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}

	err := d.remove(filepath.Dir(path), filepath.Base(path))
	if errors.Is(err, fs.ErrExist) { // matches "directory not empty"
		return fmt.Errorf("%s has files that no restore has written: move them out of %s, and "+
			"repeat the restore", path, d.path)
	}
	return err
}

// removeDurably removes entries of the data directory itself.
func (d *directory) removeDurably(names ...string) error {
	if err := d.remove(d.path, names...); err != nil {
		return err
	}
	return d.fs.SyncDir(d.path)
}

// remove removes those of the named files and empty folders that exist in dir.
func (d *directory) remove(dir string, names ...string) error {
	for _, name := range names {
		err := inuse.Retry(func() error { return d.fs.Remove(filepath.Join(dir, name)) })
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	return nil
}
