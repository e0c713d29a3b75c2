// Package watch delivers the changes of a key-value machine to watchers.
//
// The node loop publishes the machine's History, which is immutable, and never waits for a watcher.
// A dispatcher goroutine matches each new change once against the watched keys and prefixes, and
// notifies only the matching watchers. Each watcher then reads the History at its own pace. There
// are no queues: a watcher is just a position in the History. A watcher that is too slow gets an
// error, because the changes at its position have been discarded.
package watch

import (
	"errors"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
)

// ErrTooMany is returned by Feed.Watch when the feed has its maximum number of watchers.
var ErrTooMany = errors.New("too many watchers")

// Feed connects one machine with its watchers. It is safe for concurrent use.
type Feed struct {
	maxWatchers int
	history     atomic.Pointer[machine.History]
	watchers    atomic.Int64  // changed only while mu is held
	published   chan struct{} // wakes the dispatcher

	mu       sync.Mutex
	cursor   machine.Cursor // the first index that the dispatcher has not matched yet
	keys     map[string][]*Watcher
	prefixes map[string][]*Watcher
	lengths  []int // distinct lengths of the watched prefixes, ascending
}

// NewFeed returns a feed that starts with the given history. Its owner must call Run.
func NewFeed(h machine.History, maxWatchers int) *Feed {
	f := &Feed{maxWatchers: maxWatchers, published: make(chan struct{}, 1),
		keys: map[string][]*Watcher{}, prefixes: map[string][]*Watcher{}}
	f.history.Store(&h)
	return f
}

// Publish makes the machine's newest changes visible to watchers. It never blocks, and must be
// called by the goroutine that owns the machine.
func (f *Feed) Publish(kv *machine.KV) {
	h := kv.History()
	if old := f.history.Load(); h.First == old.First && h.Last == old.Last {
		return
	}
	changed := h // a copy, so that nothing is allocated if there is no change
	f.history.Store(&changed)
	if f.watchers.Load() > 0 {
		signal(f.published)
	}
}

// First returns the oldest index from which a watcher can start.
func (f *Feed) First() raft.Index { return f.history.Load().First }

// Last returns the index of the last applied entry that has been published.
func (f *Feed) Last() raft.Index { return f.history.Load().Last }

// Run is the dispatcher. It returns when quit is closed.
func (f *Feed) Run(quit <-chan struct{}) {
	for {
		select {
		case <-f.published:
			f.dispatch()
		case <-quit:
			return
		}
	}
}

// dispatch notifies the watchers of the changes that were published since its last call.
func (f *Feed) dispatch() {
	f.mu.Lock()
	defer f.mu.Unlock()

	h, start := f.history.Load(), f.cursor
	notify := func(watchers []*Watcher) {
		for _, w := range watchers {
			if !w.pending {
				w.skipTo(start)
				w.pending = true
				signal(w.ready)
			}
		}
	}

	err := h.Read(&f.cursor, func(c machine.Change) bool {
		notify(f.keys[string(c.Key)])
		for _, n := range f.lengths {
			if n > len(c.Key) {
				break
			}
			notify(f.prefixes[string(c.Key[:n])])
		}
		return true
	})
	if err == nil {
		return
	}

	// Changes were discarded before they were dispatched, for example because a snapshot was
	// installed. Any watcher may have missed a change, so wake all watchers to let them detect the
	// gap.
	f.cursor = machine.Cursor{Next: h.Last + 1}
	for _, table := range []map[string][]*Watcher{f.keys, f.prefixes} {
		for _, watchers := range table {
			notify(watchers)
		}
	}
}

// Watch returns a watcher that starts at index from, which may be in the future. The caller must
// close the watcher.
func (f *Feed) Watch(filter Filter, from raft.Index) (*Watcher, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.watchers.Load() >= int64(f.maxWatchers) {
		return nil, ErrTooMany
	}
	// The dispatcher does not run while there are no watchers, so the first watcher must bring the
	// feed's cursor up to date.
	if f.watchers.Add(1) == 1 {
		f.cursor = machine.Cursor{Next: f.history.Load().Last + 1}
	}
	w := &Watcher{feed: f, filter: filter, ready: make(chan struct{}, 1),
		cursor: machine.Cursor{Next: from}, pending: true}
	signal(w.ready)
	f.setWatchers(filter, append(f.table(filter)[filter.Key], w))
	return w, nil
}

// table returns the map that holds the watchers for filter: f.prefixes or f.keys.
func (f *Feed) table(filter Filter) map[string][]*Watcher {
	if filter.Prefix {
		return f.prefixes
	}
	return f.keys
}

// setWatchers replaces the list of watchers for filter, and keeps f.lengths up to date.
func (f *Feed) setWatchers(filter Filter, watchers []*Watcher) {
	table, prefixes := f.table(filter), len(f.prefixes)
	table[filter.Key] = watchers
	if len(watchers) == 0 {
		delete(table, filter.Key)
	}
	if len(f.prefixes) == prefixes {
		return
	}
	f.lengths = f.lengths[:0]
	for prefix := range f.prefixes {
		if i, found := slices.BinarySearch(f.lengths, len(prefix)); !found {
			f.lengths = slices.Insert(f.lengths, i, len(prefix))
		}
	}
}

// signal notifies the receiver of a channel with a buffer of one, without blocking.
func signal(c chan<- struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}
