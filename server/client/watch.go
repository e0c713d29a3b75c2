package client

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"net/http"
	"slices"
	"time"

	"github.com/raftarium/raftarium/internal/system/timeutil"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server/internal/cluster/endpoint"
)

// WatchOptions selects the changes that Watch returns. If Key and Prefix are both empty, all keys
// are watched.
type WatchOptions struct {
	Key    string // watch this key only
	Prefix string // watch all keys with this prefix; must be empty if Key is set
	// From is the first log index whose changes are returned. If it is 0, the watch starts after
	// all writes that were acknowledged before Watch was called. If the cluster has not yet
	// committed the entry at From-1, the watch fails with a *RefusedError with status 409. An index
	// from before a restore fails with a *CompactedError, unless the restore has kept the old
	// indexes. Set Options.Cluster to detect that too.
	From raft.Index
}

// Change describes a put, delete or expiry of one key.
type Change struct {
	Index raft.Index // the index of the log entry that caused the change
	Kind  machine.ChangeKind
	Key   string
	Value []byte // the new value, if Kind is machine.ChangePut
	// More is set if the next change has the same Index, because one entry changed several keys. A
	// program that saves its position should do so when More is false, and resume at Index+1.
	More bool
}

// CompactedError reports that the changes that a watch needs next have been discarded by all
// servers. To recover, read the keys again and start a new watch at the index after that read.
type CompactedError struct {
	From  raft.Index // the first index whose changes were not returned
	First raft.Index // the oldest index that a server still retains
}

// Error implements error.
func (e *CompactedError) Error() string {
	return fmt.Sprintf("client: the changes at index %d are no longer retained; the oldest "+
		"retained index is %d", e.From, e.First)
}

// Watch iterates over the changes to a key or prefix, and waits for new ones. It delivers each
// change exactly once, in log order. If opt.From is 0, Watch fetches the cluster's current index
// before it returns, so the sequence includes every write made after the call, even if the caller
// starts iterating much later.
//
// To read keys and then watch them without missing a change, call List and watch from the returned
// Place.Index+1. If the list has several pages, use the Place of the first page. Some changes may
// then repeat what later pages have already shown, but applying all changes in order produces the
// current state.
//
// The first connection must succeed within Options.Give. After that, Watch fails over whenever a
// server crashes, hangs or is partitioned, and keeps trying until ctx is cancelled. The iteration
// always ends with an error: ctx.Err(), a *CompactedError, or a *RefusedError, which may wrap
// ErrClosed or a *ClusterError.
func (c *Client) Watch(ctx context.Context, opt WatchOptions) iter.Seq2[Change, error] {
	var failed error
	connected := false
	switch {
	case opt.Key != "" && opt.Prefix != "":
		failed = &RefusedError{Status: http.StatusBadRequest,
			Text: "a watch takes either a key or a prefix, not both"}
	case opt.From == 0:
		w := &watcher{client: c, opt: opt}
		if err := w.run(ctx); !errors.Is(err, errStopped) {
			failed = err
		}
		opt, connected = w.opt, true
	}
	return func(yield func(Change, error) bool) {
		err := failed
		if err == nil {
			w := &watcher{client: c, opt: opt, yield: yield, connected: connected}
			err = w.run(ctx)
		}
		if !errors.Is(err, errStopped) {
			yield(Change{}, err)
		}
	}
}

// watcher holds the state of a watch across reconnections.
type watcher struct {
	client *Client
	opt    WatchOptions // From advances with each line that is received
	// yield passes a change to the caller. It is nil if the watcher runs only to determine
	// opt.From, in which case the watcher stops after the first line of the response.
	yield     func(Change, error) bool
	connected bool // a server has accepted the watch at least once

	// These fields describe the attempts since a server last accepted the watch.
	discarded map[string]bool // the servers that have discarded index opt.From
	// set if any server has discarded index opt.From; its First is the lowest that was reported
	compacted   *CompactedError
	compactedAt time.Time // when a server first reported that it had discarded opt.From
}

// run streams changes, and fails over to another server whenever a stream ends. It returns
// errStopped if the caller has stopped the iteration.
func (w *watcher) run(ctx context.Context) error {
	c := w.client
	ctx, cancel := c.bind(ctx)
	defer cancel()

	deadline := time.Now().Add(c.opt.Give)
	c.pool.AwaitLeader(ctx)

	last := "" // the server that most recently accepted the watch
	var rejected rejections
	for pause := pauseFirst; ; pause = min(2*pause, pauseMost) {
		for _, addr := range c.pool.StreamOrder(last) {
			accepted, err := w.stream(ctx, addr, deadline)
			err = rejected.failOver(ctx, c, addr, err)
			if final := w.handleError(ctx, addr, err); final != nil {
				return final
			}

			if w.connected {
				endpoint.ObserverOf(ctx).Interrupted(addr, err)
			}
			if accepted {
				last, pause, rejected = addr, pauseFirst, rejections{}
				break
			}
			if !w.connected && time.Now().After(deadline) {
				return w.notConnected(err)
			}
		}

		if final := w.checkExhausted(); final != nil {
			return final
		}
		c.pool.Wake()
		if !timeutil.Sleep(ctx, pause) {
			return c.doneErr(ctx)
		}
	}
}

// handleError records why the stream from addr has ended. It returns nil if the watch should
// continue on another server, and otherwise the error that ends the watch.
func (w *watcher) handleError(ctx context.Context, addr string, err error) error {
	var compacted *CompactedError
	switch {
	case errors.Is(err, errStopped):
		return err
	case w.client.doneErr(ctx) != nil:
		return w.client.doneErr(ctx)
	case errors.As(err, &compacted):
		if w.compacted == nil {
			w.compacted, w.compactedAt = compacted, time.Now()
			w.discarded = map[string]bool{}
		}
		w.compacted.First = min(w.compacted.First, compacted.First)
		w.discarded[addr] = true
	case isFinal(err):
		return err
	}
	return nil
}

// checkExhausted returns an error if no server can continue the watch. One server may have
// discarded the next changes while another still retains them. After the first report of discarded
// changes, the watcher therefore waits up to Options.Attempt for the servers that have not
// responded.
func (w *watcher) checkExhausted() error {
	if w.compacted == nil {
		return nil
	}
	undecided := slices.ContainsFunc(w.client.pool.Addresses(), func(addr string) bool {
		return !w.discarded[addr]
	})
	if !undecided || time.Since(w.compactedAt) > w.client.opt.Attempt {
		return w.compacted
	}
	return nil
}

// notConnected returns the error for a watch that no server has accepted within Options.Give.
func (w *watcher) notConnected(last error) error {
	var refused *RefusedError
	switch {
	case w.compacted != nil:
		return w.compacted
	case errors.As(last, &refused):
		return last
	}
	return &RefusedError{Text: "no server accepted the watch: " + asReason(last).Error()}
}
