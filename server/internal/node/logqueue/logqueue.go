// Package logqueue protects a server from the reader of its output. A write to a full pipe or to a
// stopped terminal blocks, and with it every goroutine that logs, including the Raft loop.
//
// A Writer queues the lines for a goroutine of its own. If the queue overflows, it drops the oldest
// lines, so that the reason for an exit is kept. It counts the lines that it drops or cannot write,
// and reports their number before the next line that it writes.
//
// At its exit, a process calls Flush, which waits a limited time for the remaining lines to be
// read. Go's crash report bypasses the queue.
package logqueue

import (
	"bytes"
	"errors"
	"io"
	"log/slog"
	"os"
	"sync"
	"sync/atomic"
	"syscall"
	"time"
)

const (
	// maxQueuedBytes is the capacity of the queue. It holds several thousand lines.
	maxQueuedBytes = 1 << 20
	// maxWait is how long all calls of Write together may wait in each waitPeriod. It is less than
	// the pause that a server reports as a stall.
	maxWait    = 10 * time.Millisecond
	waitPeriod = time.Second

	// blockedAfter is how long Flush waits for a reader that accepts nothing.
	blockedAfter = time.Second
	// flushTimeout is how long Flush waits for a slow reader, before it skips to the last lines.
	flushTimeout = 3 * time.Second
	// lastLinesBytes is how much of the queue Flush then keeps.
	lastLinesBytes = 2 << 10
)

var droppedTotal atomic.Uint64

// Dropped returns how many lines all Writers of this process have dropped.
func Dropped() uint64 { return droppedTotal.Load() }

// Writer forwards lines to an output that may block or fail. It is safe for concurrent use.
type Writer struct {
	out io.Writer

	mu          sync.Mutex
	queue       [][]byte // one element for each Write, oldest first
	queuedBytes int
	unreported  uint64 // lines that were dropped since the last report
	// drained is closed when the goroutine that writes has emptied the queue and exits. It is nil
	// while there is no such goroutine.
	drained     chan struct{}
	periodStart time.Time
	waited      time.Duration // since periodStart

	writes atomic.Uint64 // completed writes to out
	torn   bool          // a write has failed within a line; only drain uses it
}

// New returns a Writer for out. Call Flush before the process exits.
func New(out io.Writer) *Writer { return &Writer{out: out} }

// Write queues p, which should consist of whole lines. It never fails.
//
// It also waits briefly until p is written. With a reader that keeps up, a line is therefore not
// lost if a panic or SIGKILL follows, and stays in order with other output to the same file.
func (w *Writer) Write(p []byte) (int, error) {
	if len(p) == 0 {
		return 0, nil
	}
	drained, limit := w.enqueue(bytes.Clone(p))
	if limit <= 0 {
		return len(p), nil
	}

	begun := time.Now()
	await(drained, limit)

	w.mu.Lock()
	defer w.mu.Unlock()
	w.waited += time.Since(begun)
	return len(p), nil
}

// enqueue appends text to the queue, and returns how long the caller may wait for it to drain.
func (w *Writer) enqueue(text []byte) (drained <-chan struct{}, limit time.Duration) {
	w.mu.Lock()
	defer w.mu.Unlock()

	w.queue = append(w.queue, text)
	w.queuedBytes += len(text)
	if w.queuedBytes > maxQueuedBytes {
		// Dropping half at once gives a slow reader a few long gaps instead of one at every line.
		w.dropOldest(maxQueuedBytes / 2)
	}

	if w.drained == nil {
		w.drained = make(chan struct{})
		go w.drain()
	}

	if time.Since(w.periodStart) >= waitPeriod {
		w.periodStart, w.waited = time.Now(), 0
	}
	return w.drained, maxWait - w.waited
}

// dropOldest shortens the queue to keepBytes, but always keeps its newest element. The caller must
// hold w.mu.
func (w *Writer) dropOldest(keepBytes int) {
	for w.queuedBytes > keepBytes && len(w.queue) > 1 {
		w.countDropped(w.pop())
	}
}

// pop removes the oldest element from the queue. The caller must hold w.mu.
func (w *Writer) pop() []byte {
	text := w.queue[0]
	w.queue[0] = nil
	w.queue = w.queue[1:]
	w.queuedBytes -= len(text)
	return text
}

// countDropped counts the lines in text as dropped. The caller must hold w.mu.
func (w *Writer) countDropped(text []byte) {
	lines := uint64(max(bytes.Count(text, []byte("\n")), 1))
	w.unreported += lines
	droppedTotal.Add(lines)
}

// drain writes until the queue is empty. It still tries every line after a failure, because a full
// disk may get space again, and a named pipe may get a new reader.
func (w *Writer) drain() {
	w.mu.Lock()
	defer w.mu.Unlock()

	for len(w.queue) > 0 {
		text, dropped := w.pop(), w.unreported
		w.mu.Unlock()
		reported := dropped > 0 && w.write(report(dropped))
		written := w.write(text)
		w.mu.Lock()

		if reported {
			w.unreported -= dropped
		}
		if !written {
			w.countDropped(text)
		}
	}

	close(w.drained)
	w.drained = nil
}

// write writes text with one call, so that it is not mixed with the lines of other processes that
// share a pipe. It reports whether all of it was written.
func (w *Writer) write(text []byte) bool {
	if w.torn {
		text = append([]byte("\n"), text...)
	}
	n, err := w.out.Write(text)
	if n > 0 {
		w.torn = err != nil
	}
	w.writes.Add(1)
	return err == nil
}

// report returns the log line that takes the place of dropped lines.
func report(lines uint64) []byte {
	var line bytes.Buffer
	slog.New(slog.NewTextHandler(&line, nil)).Warn("dropped log lines because the output was "+
		"blocked or could not be written", "lines", lines, "pid", os.Getpid())
	return line.Bytes()
}

// Flush waits until the queue is empty. It gives up on an output that is blocked. If the output is
// only slow, it drops all but the last lines after flushTimeout.
//
// A blocked write cannot be canceled, so its goroutine ends only with the process.
func (w *Writer) Flush() {
	w.mu.Lock()
	drained := w.drained
	w.mu.Unlock()
	if drained == nil {
		return
	}

	for range flushTimeout / blockedAfter {
		before := w.writes.Load()
		if await(drained, blockedAfter) || w.writes.Load() == before {
			return
		}
	}

	w.mu.Lock()
	w.dropOldest(lastLinesBytes)
	w.mu.Unlock()
	await(drained, blockedAfter)
}

// await reports whether done is closed within the limit.
func await(done <-chan struct{}, limit time.Duration) bool {
	select {
	case <-done:
		return true
	case <-time.After(limit):
		return false
	}
}

// SyscallConn returns the descriptor of the output, so that callers can detect a terminal.
func (w *Writer) SyscallConn() (syscall.RawConn, error) {
	file, ok := w.out.(syscall.Conn)
	if !ok {
		return nil, errors.ErrUnsupported
	}
	return file.SyscallConn()
}
