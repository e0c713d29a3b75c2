package watch

import (
	"slices"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
)

// Filter selects one key, or all keys that start with a prefix.
type Filter struct {
	Key    string
	Prefix bool // Key is a prefix, and may be empty
}

func (f Filter) matches(key []byte) bool {
	if f.Prefix && len(key) > len(f.Key) {
		key = key[:len(f.Key)]
	}
	return string(key) == f.Key
}

// Watcher is a position in a Feed. Its methods must be called by one goroutine at a time.
type Watcher struct {
	feed   *Feed
	filter Filter
	ready  chan struct{}

	// The feed's mutex guards these fields. While pending is false, no change between the watcher's
	// cursor and the feed's cursor matches the filter. The watcher can then skip to the feed's
	// cursor, so it does not fall behind while it is idle.
	cursor  machine.Cursor
	pending bool
}

// Ready returns a channel that is signalled when Read may have changes, or an error, to return.
func (w *Watcher) Ready() <-chan struct{} { return w.ready }

// Read calls visit for the watcher's next changes, in order, and does not wait for new ones. After
// visit has returned false, Read completes the current index and stops. It returns the index up to
// which the watcher has now seen all changes. The error is machine.ErrCompacted if the changes
// after that index are no longer retained.
//
// Visit must not block or keep a change, because that would keep discarded history in memory.
func (w *Watcher) Read(visit func(machine.Change) bool) (raft.Index, error) {
	f := w.feed
	f.mu.Lock()
	if !w.pending {
		w.skipTo(f.cursor)
	}
	w.pending = true // stops the dispatcher from moving the cursor during the read
	cursor := w.cursor
	f.mu.Unlock()

	h := f.history.Load()
	err := h.Read(&cursor, func(c machine.Change) bool {
		return !w.filter.matches(c.Key) || visit(c)
	})

	f.mu.Lock()
	defer f.mu.Unlock()
	w.cursor = cursor
	w.pending = cursor.Next < f.cursor.Next
	if w.pending {
		signal(w.ready)
	}
	return cursor.Next - 1, err
}

// skipTo advances the cursor over changes that are known not to match.
func (w *Watcher) skipTo(c machine.Cursor) {
	if c.Next > w.cursor.Next {
		w.cursor = c
	}
}

// Close removes the watcher from its feed. It must be called once.
func (w *Watcher) Close() {
	f := w.feed
	f.mu.Lock()
	defer f.mu.Unlock()
	f.setWatchers(w.filter, slices.DeleteFunc(f.table(w.filter)[w.filter.Key],
		func(other *Watcher) bool { return other == w }))
	f.watchers.Add(-1)
}
