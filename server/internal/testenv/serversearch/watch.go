package serversearch

// This file follows a group's changes during a run, and reads its final state.

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/raftarium/raftarium/internal/system/timeutil"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server/client"
)

// watch records the changes of all keys, or the ledger's entries, until ctx is cancelled.
func (w *workload) watch(ctx context.Context) {
	for from := raft.Index(1); timeutil.Sleep(ctx, 500*time.Millisecond); {
		w.untilOutage(ctx, func(ctx context.Context) { from = w.watchOnce(ctx, from) })
	}
}

// watchOnce runs one watch, and returns the index at which the next one must start.
func (w *workload) watchOnce(ctx context.Context, from raft.Index) raft.Index {
	err := w.stream(ctx, from, func(e entry) bool {
		w.mu.Lock()
		defer w.mu.Unlock()
		w.history.watched = append(w.history.watched, e)
		from = e.index + 1
		return true
	})
	w.cluster.logf("%s: the watch ended before index %d: %v", w.group, from, err)
	if compacted, ok := errors.AsType[*client.CompactedError](err); ok {
		from = compacted.First
		w.mu.Lock()
		w.history.gaps = append(w.history.gaps, *compacted)
		w.mu.Unlock()
	}
	return from
}

// stream passes the writes from an index on to yield, until yield returns false.
func (w *workload) stream(ctx context.Context, from raft.Index, yield func(entry) bool) error {
	c := w.client.Load()
	if w.machine == ledgerMachine {
		for e, err := range c.Follow(ctx, from) {
			if err != nil || !yield(entry{e.Index, unpadded(e.Body)}) {
				return err
			}
		}
		return nil
	}
	for e, err := range c.Watch(ctx, client.WatchOptions{Prefix: "k", From: from}) {
		if err != nil || !yield(entry{e.Index, unpadded(e.Value)}) {
			return err
		}
	}
	return nil
}

// verify makes a last write, reads the final state, and checks the history. The cluster must be
// healthy, and the requests must have stopped.
func (w *workload) verify() {
	c := w.cluster
	w.reconnect()
	defer w.close()

	last := w.begin(true)
	w.viaClient(last, recoveryTime)
	if last.outcome != done {
		c.failf(recovers, "group %s: a write fails in a healthy cluster: %v", w.group, last)
		return
	}

	ctx, cancel := context.WithTimeout(context.Background(), recoveryTime)
	defer cancel()
	final, err := w.readAll(ctx, last.index)
	if err != nil {
		c.failf(recovers, "group %s: a read fails in a healthy cluster: %v", w.group, err)
		return
	}

	if !w.idle && w.machine != customMachine && w.watcher.ctx.Err() == nil {
		w.awaitWatch(ctx, last.index)
		w.watcher.stop()
		err = w.history.checkWatch()
	}
	if w.machine == kvMachine {
		err = cmp.Or(w.history.checkKeys(), err)
	} else {
		err = cmp.Or(w.history.checkLog(final), err)
	}
	if err != nil {
		c.failf(safe, "group %s: %v", w.group, err)
	}
}

func (w *workload) awaitWatch(ctx context.Context, index raft.Index) {
	for reached := false; !reached && timeutil.Sleep(ctx, 100*time.Millisecond); {
		w.mu.Lock()
		reached = slices.ContainsFunc(w.history.watched, func(e entry) bool {
			return e.index >= index
		})
		w.mu.Unlock()
	}
}

// readAll returns the entries of a ledger up to the index last, or those of the custom machine. For
// the key-value machine, it adds a read of each key to the history instead.
func (w *workload) readAll(ctx context.Context, last raft.Index) (all []entry, err error) {
	switch w.machine {
	case ledgerMachine:
		err = w.stream(ctx, 1, func(e entry) bool {
			all = append(all, e)
			return e.index < last
		})
	case customMachine:
		var list []byte
		list, err = w.client.Load().Call(ctx, "read", nil)
		for i, item := range bytes.Fields(list) {
			all = append(all, entry{raft.Index(i + 1), unpadded(item)})
		}
	default:
		err = w.readKeys(ctx)
	}
	return all, err
}

func (w *workload) readKeys(ctx context.Context) error {
	start, values := w.cluster.now(), map[string]string{}
	for _, o := range w.history.operations {
		values[o.key] = ""
	}
	for pair, err := range w.client.Load().All(ctx, machine.List{Prefix: "k"}) {
		if err != nil {
			return err
		}
		values[pair.Key] = unpadded(pair.Value)
	}
	for key, value := range values {
		w.record("list", &operation{key: key, start: start, outcome: done, result: value})
	}
	return nil
}
