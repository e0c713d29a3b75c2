package outfile

import (
	"cmp"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"syscall"

	"github.com/raftarium/raftarium/internal/system/inuse"
)

// The modes of an output file, before the umask.
const (
	Shared  fs.FileMode = 0o666
	Private fs.FileMode = 0o600 // for the data of a live cluster
)

// File is an output that is being written. The target keeps its old contents until Commit.
type File struct {
	target *Target
	file   *os.File

	// final is the path that the temporary file is renamed to. It is empty if file is a device, a
	// pipe or a descriptor, which is written directly.
	final string
}

// Create starts to write the target. A new file gets the given mode. A file that is replaced keeps
// its own, except for the permissions that the given mode lacks. The caller must call Discard, and
// before that Commit or Publish if it succeeds.
func (t *Target) Create(mode fs.FileMode) (*File, error) {
	f := &File{target: t}
	old, err := os.Stat(t.Path)
	if err == nil && !old.Mode().IsRegular() {
		return f, f.openDirectly(mode)
	}

	final, isDescriptor, err := followLinks(t.Path)
	if err != nil {
		return nil, f.failed(err)
	}
	if isDescriptor {
		if err := t.Check(); err != nil {
			return nil, err
		}
		return f, f.openDirectly(mode)
	}

	f.final = final
	if old != nil {
		mode &= old.Mode().Perm()
		if err := checkWritable(final); err != nil {
			return nil, f.failed(err)
		}
	}

	// The target's name may already be as long as the file system allows.
	temp := filepath.Join(filepath.Dir(final), fmt.Sprintf("raftarium-%d.part", rand.Uint32()))
	f.file, err = inuse.OpenFile(temp, os.O_WRONLY|os.O_CREATE|os.O_EXCL, mode)
	if err != nil {
		return nil, f.failed(err)
	}
	if old != nil {
		_ = f.file.Chmod(mode) // undoes the umask; some file systems have no modes
	}
	return f, nil
}

// openDirectly opens a device, a pipe or a descriptor. It appends, in case the descriptor is that
// of a regular file, as in '-o /dev/stdout >> log'.
func (f *File) openDirectly(mode fs.FileMode) (err error) {
	f.file, err = os.OpenFile(f.target.Path, os.O_WRONLY|os.O_APPEND, 0)
	if err != nil {
		return f.failed(err)
	}

	info, err := f.file.Stat()
	if err != nil || !info.Mode().IsRegular() || info.Mode().Perm()&0o077&^mode == 0 {
		return nil
	}
	if err := f.file.Chmod(info.Mode().Perm() & mode); err != nil {
		f.Discard()
		return fmt.Errorf("making %s private: %w; name a new file", f.target.Path, err)
	}
	return nil
}

// checkWritable returns an error if a file is read-only. A rename would replace it regardless.
func checkWritable(path string) error {
	f, err := inuse.OpenFile(path, os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	return f.Close()
}

// Write implements io.Writer.
func (f *File) Write(b []byte) (int, error) {
	n, err := f.file.Write(b)
	return n, f.failed(err)
}

// SyscallConn implements syscall.Conn, so that callers can find out if the file is a terminal.
func (f *File) SyscallConn() (syscall.RawConn, error) { return f.file.SyscallConn() }

// Unchanged reports whether the target is a regular file that already has exactly the bytes that
// were written.
func (f *File) Unchanged() bool {
	if f.final == "" {
		return false
	}
	old, oldErr := digest(f.final)
	written, writtenErr := digest(f.file.Name())
	return oldErr == nil && writtenErr == nil && old == written
}

func digest(path string) (string, error) {
	f, err := os.Open(path)
	if err != nil {
		return "", err
	}
	defer f.Close() //nolint:errcheck // it was only read

	sum := sha256.New()
	_, err = io.Copy(sum, f)
	return string(sum.Sum(nil)), err
}

// Commit closes the file and puts it in the target's place. It returns a *ProtectedError if the
// file that is there now must not be replaced.
func (f *File) Commit() error {
	if f.final == "" {
		return f.failed(f.file.Close())
	}

	// Without the fsync, a power failure could leave neither the old nor the new contents.
	if err := cmp.Or(f.file.Sync(), f.file.Close()); err != nil {
		return f.failed(err)
	}
	if err := f.target.Check(); err != nil {
		return err
	}
	if err := inuse.Rename(f.file.Name(), f.final); err != nil {
		return f.failed(err)
	}

	f.target.written, _ = os.Stat(f.final) // if this fails, the file is protected like any other
	return nil
}

// Publish is like Commit, for a file that must be readable while it grows. It returns the file,
// open for appending. The caller must close it.
func (f *File) Publish() (*os.File, error) {
	if f.final == "" {
		open := f.file
		f.file = nil
		return open, nil
	}

	// Windows cannot rename an open file, so the file is opened again.
	if err := f.Commit(); err != nil {
		return nil, err
	}
	open, err := inuse.OpenFile(f.final, os.O_WRONLY|os.O_APPEND, 0)
	return open, f.failed(err)
}

// Discard removes the temporary file. It does nothing after a successful Commit or Publish. It may
// run concurrently with Write and Commit.
func (f *File) Discard() {
	_ = f.file.Close() // the contents are not needed
	if f.final != "" {
		_ = inuse.Remove(f.file.Name())
	}
}

// failed returns err with the target's name instead of the temporary file's, or nil if err is nil.
func (f *File) failed(err error) error {
	if err == nil {
		return nil
	}
	if e, ok := errors.AsType[*fs.PathError](err); ok {
		err = e.Err
	}
	if e, ok := errors.AsType[*os.LinkError](err); ok {
		err = e.Err
	}
	return fmt.Errorf("writing %s: %w", f.target.Path, err)
}
