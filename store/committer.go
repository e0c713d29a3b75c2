package store

import (
	"errors"
	"runtime"
	"sync"
	"time"

	"github.com/raftarium/raftarium/internal/logstore"
	"github.com/raftarium/raftarium/raft"
)

// Limits of the committer.
const (
	// MaxWaiting is how many writes may wait for the disk. A node's own limits keep it far below;
	// more means that something is wrong, and the node is stopped before memory runs out.
	MaxWaiting = 1 << 16

	batchEntries = 1 << 14
	batchBytes   = 4 << 20
)

// ErrTooMany is returned for a write when MaxWaiting others are waiting.
var ErrTooMany = errors.New("store: too many writes wait for the disk")

// Observer is called after each batch with the number of its entries, the bytes of their bodies,
// and how long the store worked and synced. A store that cannot tell these apart reports both in
// sync.
type Observer func(entries, bytes int, work, sync time.Duration)

// Committer writes to a store in its own goroutine. While one batch is being synced, the next one
// gathers, so one sync serves all writes that arrived meanwhile. There is no timer.
type Committer struct {
	store Store
	done  func(id raft.WriteID, err error)

	mu       sync.Mutex
	more     sync.Cond
	waiting  []raft.Write
	together int // how many writes the last batch had
	closed   bool
	failed   error
	observer Observer
	ended    chan struct{}
}

// NewCommitter returns a committer for a store. It calls done from its goroutine, in order: with
// the last ID of a batch when all writes up to it are durable, or with the first one that failed
// and its error. After a failure it does not call done again. done must not wait for the caller of
// Submit.
func NewCommitter(s Store, done func(id raft.WriteID, err error)) *Committer {
	c := &Committer{store: s, done: done, ended: make(chan struct{})}
	c.more.L = &c.mu
	go c.run()
	return c
}

// Observe sets the function that is called after each batch; nil for none. It is called from the
// committer's goroutine, before done.
func (c *Committer) Observe(o Observer) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.observer = o
}

// Submit takes a write and returns at once. The slices in the write must not change afterwards.
// Writes become durable in the order of the calls. A write after a failure or after Close is
// dropped.
func (c *Committer) Submit(w raft.Write) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.closed || c.failed != nil {
		return
	}
	if len(c.waiting) == MaxWaiting {
		c.failed = ErrTooMany
		return
	}
	c.waiting = append(c.waiting, w)
	c.more.Signal()
}

// Waiting returns how many writes are waiting, without those that are being written.
func (c *Committer) Waiting() int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return len(c.waiting)
}

// Close returns when everything that was submitted is durable or has failed, and done was called
// for it. The store stays open.
func (c *Committer) Close() {
	c.mu.Lock()
	c.closed = true
	c.more.Signal()
	c.mu.Unlock()
	<-c.ended
}

// run writes what waits until the committer is closed or the store has failed.
func (c *Committer) run() {
	defer close(c.ended)
	for {
		ws, observer, err := c.next()
		if len(ws) == 0 {
			return
		}
		if err == nil {
			err = c.write(ws, observer)
		}
		if err != nil {
			c.fail(err)
			c.done(ws[0].ID, err)
			return
		}
		c.done(ws[len(ws)-1].ID, nil)
	}
}

// next waits for writes and takes as many as make a good batch; none when all is done.
func (c *Committer) next() ([]raft.Write, Observer, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for len(c.waiting) == 0 && !c.closed {
		c.more.Wait()
	}
	c.gather()
	if c.failed != nil {
		return c.waiting[:1], nil, c.failed
	}
	n, entries, bytes := 0, 0, 0
	for n < len(c.waiting) && (n == 0 || entries < batchEntries && bytes < batchBytes) {
		e, b := logstore.SizeOf(&c.waiting[n])
		n, entries, bytes = n+1, entries+e, bytes+b
	}
	ws := c.waiting[:n:n]
	c.waiting, c.together = c.waiting[n:], n
	if len(c.waiting) == 0 {
		c.waiting = nil
	}
	return ws, c.observer, nil
}

// gather lets those run who were told of the last batch, as long as more writes come: if it had
// several, their writers are about to submit the next ones, and the first of these would else have
// a sync of its own. The caller holds the lock.
func (c *Committer) gather() {
	for before := 0; c.together > 1 && before < len(c.waiting); {
		before = len(c.waiting)
		c.mu.Unlock()
		runtime.Gosched()
		c.mu.Lock()
	}
}

// write makes a batch durable and tells the observer.
func (c *Committer) write(ws []raft.Write, observer Observer) error {
	start := time.Now()
	if err := c.store.Write(ws); err != nil {
		return err
	}
	if observer == nil {
		return nil
	}
	elapsed := time.Since(start)
	work, sync := time.Duration(0), elapsed
	if t, ok := c.store.(interface {
		Took() (work, sync time.Duration)
	}); ok {
		// The store's own times omit its wait for a lock, and the time in a wrapper around it.
		work, sync = t.Took()
		work = max(work, elapsed-sync)
	}
	entries, bytes := 0, 0
	for i := range ws {
		e, b := logstore.SizeOf(&ws[i])
		entries, bytes = entries+e, bytes+b
	}
	observer(entries, bytes, work, sync)
	return nil
}

// fail drops what waits and all that will come.
func (c *Committer) fail(err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.failed, c.waiting = err, nil
}
