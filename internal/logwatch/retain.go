package logwatch

// A ledger's data is only in its log, so its backup needs the older segments too. A deleted file
// survives only if the process refers to it. A descriptor for each segment would use up those that
// the server has budgeted for its connections. The segments are therefore mapped, which takes no
// descriptor, and no memory until they are read. They are read that way only after a deletion.

import (
	"io"
	"runtime/debug"
	"sync/atomic"
)

// maxMappings limits the mapped segments of the process to a quarter of the mappings that Linux
// allows by default. That is 256 GiB of log.
const maxMappings = 16 << 10

var mappings atomic.Int64

// Retain keeps a segment that is no longer written readable after a deletion, if Start has asked
// for that and the system allows it. The caller may close the file afterwards.
func (w *Watch) Retain(path string, file io.ReaderAt) {
	if !w.retains.Load() || mappings.Load() >= maxMappings {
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

// Release undoes Retain. The store must call it for each segment that it removes, or the segment's
// disk space is not freed.
func (w *Watch) Release(path string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if data := w.retained[path]; data != nil {
		release(data)
		delete(w.retained, path)
	}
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
