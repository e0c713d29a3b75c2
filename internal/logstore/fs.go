package logstore

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"sort"

	"github.com/raftarium/raftarium/internal/system/fileowner"
	"github.com/raftarium/raftarium/internal/system/inuse"
)

// FS is what a file store needs of a file system. Names are paths. After a power loss only synced
// data is left: the bytes of a file after its Sync, and the names in a directory (created, renamed,
// removed) after SyncDir.
type FS interface {
	// MkdirAll creates a directory and its parents. It is no error if they exist.
	MkdirAll(dir string) error
	// Create creates an empty file for reading and writing, or truncates an existing one.
	Create(name string) (Handle, error)
	// Open opens a file for reading and writing. It returns fs.ErrNotExist if there is none.
	Open(name string) (Handle, error)
	// Rename renames a file atomically and replaces an existing one.
	Rename(from, to string) error
	// Remove removes a file.
	Remove(name string) error
	// List returns the names of the files in a directory, sorted.
	List(dir string) ([]string, error)
	// SyncDir makes the names in a directory durable.
	SyncDir(dir string) error
	// Lock locks a file for this process until it is closed. It returns ErrHeld if another process
	// has locked it.
	Lock(name string) (io.Closer, error)
}

// Handle is an open file.
type Handle interface {
	io.ReaderAt
	io.WriterAt
	io.Closer
	// Size returns the length of the file in bytes.
	Size() (int64, error)
	// Sync makes the written bytes and the length of the file durable.
	Sync() error
}

// OS returns the operating system's file system. On systems without file locks, Lock always
// succeeds. New files have the mode 0600 and new directories 0700; existing ones keep their modes.
// If the process runs as root, new files and directories get the owner of the directory that
// contains them, so that a server that runs as that user can still open its store.
func OS() FS { return osFS{} }

// A store contains the application's data, so only its owner has access, whatever the umask is.
const (
	fileMode = 0o600
	dirMode  = 0o700
)

type osFS struct{}

type osFile struct{ *os.File }

// MkdirAll makes each new directory durable in the one above it.
func (o osFS) MkdirAll(dir string) error {
	if info, err := os.Stat(dir); err == nil && info.IsDir() {
		return nil
	}
	above := filepath.Dir(dir)
	if above != dir {
		if err := o.MkdirAll(above); err != nil {
			return err
		}
	}
	if err := fileowner.Mkdir(dir, dirMode); err != nil {
		return os.MkdirAll(dir, dirMode) // somebody else has just made it, or it is a file
	}
	return o.SyncDir(above)
}

func (osFS) Create(name string) (Handle, error) {
	f, err := openFile(name, os.O_RDWR|os.O_CREATE|os.O_TRUNC, fileMode)
	return wrap(f, err)
}

func (osFS) Open(name string) (Handle, error) {
	f, err := openFile(name, os.O_RDWR, 0)
	return wrap(f, err)
}

// wrap keeps a nil file from becoming a Handle that is not nil.
func wrap(f *os.File, err error) (Handle, error) {
	if err != nil {
		return nil, err
	}
	return osFile{f}, nil
}

func (osFS) Rename(from, to string) error { return inuse.Rename(from, to) }

// Remove does not wait for a file that is in use, because most callers postpone the removal.
func (osFS) Remove(name string) error { return os.Remove(name) }

func (osFS) List(dir string) ([]string, error) {
	all, err := awaitDescriptor(func() ([]os.DirEntry, error) { return os.ReadDir(dir) })
	if err != nil {
		return nil, err
	}
	var names []string
	for _, e := range all {
		if e.Type().IsRegular() {
			names = append(names, e.Name())
		}
	}
	sort.Strings(names)
	return names, nil
}

func (osFS) SyncDir(dir string) error { return syncDir(dir) }

func (osFS) Lock(name string) (io.Closer, error) {
	f, err := openFile(name, os.O_RDWR|os.O_CREATE, fileMode)
	if err != nil {
		return nil, err
	}
	if err := flock(f); err != nil {
		_ = f.Close() // nothing was written to it
		return nil, err
	}
	return lockedFile{f}, nil
}

// lockedFile is a lock file whose Close releases the lock. Close is overridden on Unix.
type lockedFile struct{ *os.File }

func (f osFile) Size() (int64, error) {
	info, err := f.Stat()
	if err != nil {
		return 0, err
	}
	return info.Size(), nil
}

func (f osFile) Sync() error { return datasync(f.File) }

// ReadOnly returns the operating system's file system for reading only: nothing is created, changed
// or removed. Lock locks a file only if it exists, and a store can be opened while that lock is
// held for a moment.
func ReadOnly() FS { return readFS{} }

type readFS struct{ osFS }

var errReadOnly = errors.New("this file system is read-only")

func (readFS) Open(name string) (Handle, error) { return wrap(os.Open(name)) }

func (readFS) Lock(name string) (io.Closer, error) {
	f, err := os.Open(name)
	if err != nil {
		return nil, err
	}
	if err := flockShared(f); err != nil {
		_ = f.Close() // it was only read
		return nil, err
	}
	return lockedFile{f}, nil
}

// List finds nothing in a directory that is not there: a store would make it.
func (r readFS) List(dir string) ([]string, error) {
	names, err := r.osFS.List(dir)
	if gone(err) {
		return nil, nil
	}
	return names, err
}

func (readFS) MkdirAll(string) error { return errReadOnly }

func (readFS) Create(string) (Handle, error) { return nil, errReadOnly }

func (readFS) Rename(_, _ string) error { return errReadOnly }

func (readFS) Remove(string) error { return errReadOnly }

func (readFS) SyncDir(string) error { return errReadOnly }

// readFile reads a whole file that is not longer than a limit, into buf where that is long enough.
func readFile(fsys FS, path string, limit int64, buf []byte) ([]byte, error) {
	b, n, err := readPart(fsys, path, limit, buf)
	if err == nil && n > limit {
		return nil, &DamageError{File: path, Offset: limit,
			Found: fmt.Sprintf("the file has %d bytes; at most %d are expected", n, limit)}
	}
	return b, err
}

// readStart reads the beginning of a file.
func readStart(fsys FS, path string, size int64) ([]byte, error) {
	b, _, err := readPart(fsys, path, size, nil)
	return b, err
}

// readPart reads a file up to a limit, and gives how long it is.
func readPart(fsys FS, path string, limit int64, buf []byte) (b []byte, n int64, err error) {
	f, err := fsys.Open(path)
	if err != nil {
		return nil, 0, fmt.Errorf("opening %s: %w", path, err)
	}
	defer func() {
		if e := f.Close(); err == nil && e != nil {
			err = fmt.Errorf("closing %s: %w", path, e)
		}
	}()
	if n, err = f.Size(); err != nil {
		return nil, 0, fmt.Errorf("reading the size of %s: %w", path, err)
	}
	if b = buf[:0]; int64(cap(b)) < min(n, limit) {
		b = make([]byte, min(n, limit))
	}
	b = b[:min(n, limit)]
	if err := readFull(f, b, 0); err != nil {
		return nil, 0, fmt.Errorf("reading %s: %w", path, err)
	}
	return b, n, nil
}

// readFull reads as many bytes as b is long.
func readFull(f Handle, b []byte, at int64) error {
	n, err := f.ReadAt(b, at)
	if n == len(b) {
		return nil
	}
	if err == nil || errors.Is(err, io.EOF) {
		return fmt.Errorf("%d bytes at %d: %w", len(b), at, io.ErrUnexpectedEOF)
	}
	return fmt.Errorf("%d bytes at %d: %w", len(b), at, err)
}
