package client

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"math/rand/v2"
	"net/http"
	"slices"
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
)

// WatchOptions select the changes that Watch returns. Without Key and Prefix it watches all keys.
type WatchOptions struct {
	Key    string // watch this key only
	Prefix string // watch the keys that start with this; must be empty if Key is set
	// From is the first log index whose changes are returned. With 0 they start after all writes
	// that were acknowledged before the call of Watch.
	From raft.Index
}

// Change is one change of a key.
type Change struct {
	Index raft.Index // of the log entry that made it
	Kind  machine.ChangeKind
	Key   string
	Value []byte // the new value, if Kind is machine.ChangePut
	// More is set if the next change has the same Index, because one entry changed several keys. A
	// program that saves its position should do so when More is false, and resume at Index+1.
	More bool
}

// CompactedError reports that no server retains the changes that a watch needs next. Read the keys
// again, and watch from the index after that read.
type CompactedError struct {
	From  raft.Index // the first index whose changes were not returned
	First raft.Index // the oldest index that a server still retains
}

// Error implements error.
func (e *CompactedError) Error() string {
	return fmt.Sprintf("client: the changes at index %d are no longer retained; the oldest "+
		"retained index is %d", e.From, e.First)
}

// Watch returns the changes of a key or prefix, each once and in the order of the log, and waits
// for new ones. If opt.From is 0, Watch asks the cluster for its current index before it returns,
// so the sequence has every write made after the call, however much later the loop starts.
//
// To read keys and then follow them without a gap, call List, and watch from its Place.Index+1. If
// the list has several pages, use the place of the first. A change may then repeat what the list
// has already shown, and applying all of them in order results in the current state.
//
// The first connection must succeed within Options.Give. After that, Watch moves to another server
// whenever one fails, freezes or is cut off, and waits for the cluster as long as ctx allows. The
// sequence ends with an error: that of ctx, a *CompactedError, or a *RefusedError, which may wrap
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
		if err := w.run(ctx); !errors.Is(err, errEnough) {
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
		if !errors.Is(err, errEnough) {
			yield(Change{}, err)
		}
	}
}

// watcher is the state of a watch that outlives its connections.
type watcher struct {
	client *Client
	opt    WatchOptions // From advances with each line that is received
	// yield is nil if the watcher only determines From, and stops at the first line.
	yield     func(Change, error) bool
	connected bool // a server has accepted the watch at least once

	// These fields describe the attempts since a server last accepted the watch.
	unable      map[string]bool // the servers that are too old or have discarded From
	compacted   *CompactedError // with the oldest index of those that have discarded it
	compactedAt time.Time       // when the first of them said so
}

// errOldServer is the error of a server that has no watch API.
var errOldServer = errors.New("the server has an older version, which cannot watch keys")

// run streams from one server after another. It returns errEnough if the caller has stopped it.
func (w *watcher) run(ctx context.Context) error {
	c := w.client
	ctx, cancel := c.bind(ctx)
	defer cancel()
	giveUp := time.Now().Add(c.opt.Give)
	c.metadata.await(ctx)
	last := "" // the server of the last stream that ended
	for pause := pauseFirst; ; pause = min(2*pause, pauseMost) {
		for _, addr := range c.metadata.watchOrder(last) {
			accepted, err := w.stream(ctx, addr, giveUp)
			if final := w.failed(ctx, addr, err); final != nil {
				return final
			}
			if accepted {
				last, pause = addr, pauseFirst
				break
			}
			if !w.connected && time.Now().After(giveUp) {
				return w.notConnected(err)
			}
		}
		if final := w.hopeless(); final != nil {
			return final
		}
		c.metadata.stir()
		if !sleep(ctx, pause) {
			return c.ended(ctx)
		}
	}
}

// failed records why a stream has ended. It returns an error if no other server would do better.
func (w *watcher) failed(ctx context.Context, addr string, err error) error {
	var compacted *CompactedError
	switch {
	case errors.Is(err, errEnough):
		return err
	case w.client.ended(ctx) != nil:
		return w.client.ended(ctx)
	case errors.As(err, &compacted):
		if w.compacted == nil {
			w.compacted, w.compactedAt = compacted, time.Now()
		}
		w.compacted.First = min(w.compacted.First, compacted.First)
	case errors.Is(err, errOldServer):
	case isFinal(err):
		return err
	default:
		return nil
	}
	if w.unable == nil {
		w.unable = map[string]bool{}
	}
	w.unable[addr] = true
	return nil
}

// hopeless returns an error if no server can continue the watch. Servers retain different amounts,
// so one that is unavailable gets Options.Attempt to come back before changes count as lost.
func (w *watcher) hopeless() error {
	undecided := slices.ContainsFunc(w.client.metadata.addresses(), func(addr string) bool {
		return !w.unable[addr]
	})
	switch {
	case w.compacted != nil && (!undecided || time.Since(w.compactedAt) > w.client.opt.Attempt):
		return w.compacted
	case !undecided:
		return &RefusedError{Status: http.StatusNotImplemented, Text: "all servers have an " +
			"older version, which cannot watch keys; upgrade them"}
	}
	return nil
}

// notConnected returns the error of a watch that no server has accepted in time.
func (w *watcher) notConnected(last error) error {
	var refused *RefusedError
	switch {
	case w.compacted != nil:
		return w.compacted
	case errors.As(last, &refused) && (refused.Status != 0 || len(w.unable) == 0):
		return last
	case len(w.unable) > 0:
		return &RefusedError{Status: http.StatusNotImplemented, Text: "the servers that respond " +
			"have an older version, which cannot watch keys; upgrade them"}
	}
	return &RefusedError{Text: "no server accepted the watch: " + last.Error()}
}

// watchOrder returns all addresses in the order in which a watch tries them. The leader is first,
// because it applies entries before its followers do. Servers that do not respond come late, and
// the one to avoid comes last.
func (m *metadata) watchOrder(avoid string) []string {
	m.mu.Lock()
	defer m.mu.Unlock()
	now := time.Now()
	rank := func(addr string) int {
		switch {
		case addr == avoid:
			return 3
		case m.servers[addr].overdue(now, otherTime):
			return 2
		case addr == m.leader:
			return 0
		}
		return 1
	}
	order := slices.Clone(m.known)
	rand.Shuffle(len(order), func(i, j int) { order[i], order[j] = order[j], order[i] })
	slices.SortStableFunc(order, func(a, b string) int { return rank(a) - rank(b) })
	return order
}
