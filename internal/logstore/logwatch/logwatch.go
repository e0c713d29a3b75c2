// Package logwatch lets a server notice that the log files of its file store were deleted, and
// keeps their contents readable for as long as the process runs.
//
// On Unix, a deleted file exists until it is closed. Writes and fsyncs continue to succeed, but the
// data is lost when the process exits. The only sign is that the file's link count is 0.
//
// Each store.File owns a Watch, and notifies it of its segments. The Watch is inactive until a
// server calls File.WatchDeletion, so a store that a program has opened itself is not affected.
//
// A deletion is detected if the link count of the segment that is being written was above 0 when it
// was opened, and is now 0. A file system can hide a deletion, as NFS does by renaming open files.
// docs/failure-model.md#deleted-log-files lists the cases that are not detected, and what a server
// can still do after a deletion.
package logwatch

import (
	"errors"
	"io"
	"io/fs"
	"sync"
	"sync/atomic"
	"time"
)

// ErrDeleted is wrapped by the error of an operation that failed because the store's files were
// deleted, and that has left the store usable.
var ErrDeleted = errors.New("the log files were deleted")

// Watch watches the log of one store. It is safe for concurrent use.
type Watch struct {
	active, deleted atomic.Bool
	tail            atomic.Pointer[tail] // nil if the segment cannot be watched

	mu       sync.RWMutex
	retained map[string][]byte // the mapped files, by path
}

// tail is the segment that is being written.
type tail struct {
	path string
	file statFile
}

// statFile is a file of the operating system.
type statFile interface {
	io.ReaderAt
	Stat() (fs.FileInfo, error)
}

// Activate starts to watch.
func (w *Watch) Activate() { w.active.Store(true) }

// SetTail records that the store now writes to a segment that it has just opened. The store must
// call it before it removes the previous segment.
func (w *Watch) SetTail(path string, file io.ReaderAt) {
	var watched *tail
	if f, ok := file.(statFile); ok {
		// Some file systems report 0 links for every file.
		if links, known := linkCount(f); known && links > 0 {
			watched = &tail{path, f}
		}
	}
	w.tail.Store(watched)
}

// Deleted reports whether the segment that is being written had a link when it was opened, and has
// lost it. It asks the operating system, until it has returned true once.
func (w *Watch) Deleted() bool {
	if w.deleted.Load() {
		return true
	}
	t := w.tail.Load()
	if t == nil || !w.active.Load() || isSurelyLinked(t.file) {
		return false
	}

	links, known := linkCount(t.file)
	// During the fstat, the store may have started another segment and removed this one.
	if known && links == 0 && w.tail.Load() == t {
		w.deleted.Store(true)
	}
	return w.deleted.Load()
}

// AwaitDeletion is like Deleted, but waits briefly for a deletion that may be in progress. 'rm -r'
// can reach the snapshots before the log.
func (w *Watch) AwaitDeletion() bool {
	const attempts, interval = 100, 20 * time.Millisecond
	for range attempts {
		if w.Deleted() || w.tail.Load() == nil || !w.active.Load() {
			break
		}
		time.Sleep(interval)
	}
	return w.Deleted()
}

// ReadDeleted fills b from a file of a deleted log, and reports whether it could.
func (w *Watch) ReadDeleted(path string, b []byte, at int64) bool {
	if !w.Deleted() {
		return false
	}
	if t := w.tail.Load(); t != nil && t.path == path {
		n, _ := t.file.ReadAt(b, at) // a short read shows the error
		return n == len(b)
	}
	return w.readRetained(path, b, at)
}

// Close forgets all files.
func (w *Watch) Close() {
	w.tail.Store(nil)

	w.mu.Lock()
	defer w.mu.Unlock()
	for _, data := range w.retained {
		release(data)
	}
	w.retained = nil
}
