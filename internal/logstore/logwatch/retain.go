package logwatch

// A backup needs a leader whose followers can catch up, so a server must still be able to send its
// snapshot and its older entries. A ledger's backup is also read from the older segments. A deleted
// file survives only if the process refers to it. A descriptor for each file would use up those
// that the server has budgeted for its connections. The files are therefore mapped, which takes no
// descriptor, and no memory until they are read. They are read that way only after a deletion.

import (
	"io"
	"runtime/debug"
	"sync/atomic"
)

// maxMappings limits the mapped files of the process to a quarter of the mappings that Linux
// allows by default. That is 256 GiB of log.
const maxMappings = 16 << 10

var mappings atomic.Int64

// IsActive reports whether Start has activated the Watch.
func (w *Watch) IsActive() bool { return w.active.Load() }

// Retain keeps a file that is no longer written readable after a deletion, if the Watch is active
// and the system allows it. The caller may close the file afterwards.
func (w *Watch) Retain(path string, file io.ReaderAt) {
	w.Release(path) // a snapshot can replace a file with the same name
	if !w.IsActive() || mappings.Load() >= maxMappings {
		return
	}
	data := mapFile(file)
	if data == nil {
		return
	}
	mappings.Add(1)

	w.mu.Lock()
	defer w.mu.Unlock()
	if w.retained == nil {
		w.retained = map[string][]byte{}
	}
	w.retained[path] = data
}

// Release undoes Retain. The store must call it for each file that it removes, or the file's disk
// space is not freed.
func (w *Watch) Release(path string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if data := w.retained[path]; data != nil {
		release(data)
		delete(w.retained, path)
	}
}

// DeletedSize returns the size of a retained file of a deleted log. ok is false if ReadDeleted
// cannot read that file.
func (w *Watch) DeletedSize(path string) (size int64, ok bool) {
	w.mu.RLock()
	defer w.mu.RUnlock()
	data := w.retained[path]
	return int64(len(data)), data != nil && w.Deleted()
}

func release(data []byte) {
	unmap(data)
	mappings.Add(-1)
}

func (w *Watch) readRetained(path string, b []byte, at int64) (ok bool) {
	w.mu.RLock()
	defer w.mu.RUnlock()
	data := w.retained[path]
	if data == nil || at+int64(len(b)) > int64(len(data)) {
		return false
	}

	// A read error or a truncated file causes a fault, which must not end the process.
	previous := debug.SetPanicOnFault(true)
	defer func() {
		debug.SetPanicOnFault(previous)
		ok = recover() == nil
	}()
	copy(b, data[at:])
	return true
}
