// Package fileowner keeps a data directory usable for its server when root writes into it. A server
// usually runs as an unprivileged user, and cannot open a file that root has left there, for
// example with 'sudo raftarium doctor'. So what root creates gets the owner of its directory.
//
// For all other users, the functions behave like those of package os, except that OpenFile waits
// for a file that is in use (see package inuse).
package fileowner

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/raftarium/raftarium/internal/system/inuse"
)

// storeFile is a file that every store has. Its owner counts if the directory itself belongs to
// root, as a volume in Kubernetes does.
const storeFile = "meta.a"

// OpenFile is like os.OpenFile, and calls Inherit if it creates the file. It never changes the
// owner of an existing file, which could be a link to any file on the machine.
func OpenFile(name string, flag int, perm os.FileMode) (*os.File, error) {
	if flag&os.O_CREATE == 0 || os.Geteuid() != 0 {
		return inuse.OpenFile(name, flag, perm)
	}
	f, err := os.OpenFile(name, flag|os.O_EXCL, perm)
	if errors.Is(err, fs.ErrExist) {
		return inuse.OpenFile(name, flag, perm)
	}
	if err == nil {
		Inherit(f)
	}
	return f, err
}

// Mkdir is like os.Mkdir, and calls Inherit for the new directory.
func Mkdir(name string, perm os.FileMode) error {
	if err := os.Mkdir(name, perm); err != nil || os.Geteuid() != 0 {
		return err
	}
	if dir, err := os.Open(name); err == nil {
		Inherit(dir)
		_ = dir.Close() // nothing was written to it
	}
	return nil
}

// Inherit gives a file that root has just created the user and the group of its directory. It
// ignores errors, because a server that runs as root must also work where it cannot change owners,
// as on NFS or without CAP_CHOWN.
func Inherit(f *os.File) {
	if os.Geteuid() != 0 {
		return
	}
	path := filepath.Clean(f.Name())
	dir, err := os.OpenRoot(filepath.Dir(path))
	if err != nil {
		return
	}
	defer dir.Close() //nolint:errcheck // it was only read
	// The path may have been replaced by a link since the file was opened.
	opened, openedErr := f.Stat()
	listed, listedErr := dir.Lstat(filepath.Base(path))
	if openedErr != nil || listedErr != nil || !os.SameFile(opened, listed) {
		return
	}
	if user, group := serverUser(dir); user != 0 {
		_ = f.Chown(user, group)
	}
}

// serverUser returns the user and the group whose server uses dir, or 0 for root or if unknown.
func serverUser(dir *os.Root) (user, group int) {
	info, err := dir.Stat(".")
	if err != nil || info.Mode()&os.ModeSticky != 0 { // a shared directory, such as /tmp
		return 0, 0
	}
	user, group = owner(info)
	if user != 0 {
		return user, group
	}
	if info, err = dir.Lstat(storeFile); err != nil {
		return 0, 0
	}
	return owner(info)
}
