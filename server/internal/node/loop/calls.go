package loop

import (
	"context"
	"errors"
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/node/peers"
)

// This file has the methods that other goroutines use to inspect and control a node. Client
// requests are in requests.go.

// Status returns the node's status as of the last iteration of the loop.
func (n *Node) Status() raft.Status { return *n.status.Load() }

// Failed returns a channel that is closed when the node stops because of a fatal error.
func (n *Node) Failed() <-chan struct{} { return n.failed }

// Err returns the fatal error that stopped the node, or nil.
func (n *Node) Err() error {
	select {
	case <-n.failed:
		return n.err
	default:
		return nil
	}
}

// Fail stops the node with a fatal error that was detected outside the loop.
func (n *Node) Fail(err error) { n.Post(func(raft.Time) { n.fail(err) }) }

// Do runs f on the node loop and waits for it to finish. It returns false if the loop has stopped
// or done is closed first, in which case f may still run later.
func (n *Node) Do(done <-chan struct{}, f func(now raft.Time)) bool {
	ran := make(chan struct{})
	if !n.mail.put(letter{kind: letterDo, do: func(now raft.Time) {
		f(now)
		close(ran)
	}}) {
		return false
	}
	select {
	case <-ran:
		return true
	case <-n.ended:
	case <-done:
	}
	return false
}

// Post schedules f to run on the node loop. It returns false if the loop has stopped.
func (n *Node) Post(f func(now raft.Time)) bool { return n.mail.put(letter{kind: letterDo, do: f}) }

// Inspect runs find on the node loop, where it may read the Raft core, and returns its result. ok
// is false if the loop stops or ctx is done first.
func Inspect[T any](ctx context.Context, n *Node, find func(*raft.Node) T) (found T, ok bool) {
	got := make(chan T, 1) // buffered, because the caller may have stopped waiting
	if !n.Do(ctx.Done(), func(raft.Time) { got <- find(n.host.Node()) }) {
		return found, false
	}
	return <-got, true
}

// lagTimeout limits how long a metrics scrape waits for the node loop.
const lagTimeout = 500 * time.Millisecond

// Lag returns how many entries each follower is behind this node. It returns nil if the loop does
// not respond within lagTimeout.
func (n *Node) Lag() map[raft.NodeID]raft.Index {
	ctx, cancel := context.WithTimeout(context.Background(), lagTimeout)
	defer cancel()
	behind, _ := Inspect(ctx, n, func(core *raft.Node) map[raft.NodeID]raft.Index {
		all, last := map[raft.NodeID]raft.Index{}, core.Status().Last.Index
		core.Followers(func(id raft.NodeID, match raft.Index) { all[id] = last - match })
		return all
	}) // on timeout, this scrape omits the metric
	return behind
}

// Campaign makes the node start an election immediately. It returns false if the loop stops or done
// is closed first.
func (n *Node) Campaign(done <-chan struct{}) bool {
	return n.Do(done, func(raft.Time) { n.host.Campaign(0) })
}

// Compact starts a snapshot and the compaction of the log; see host.Host.Compact. It returns false
// if the loop stops or done is closed first.
func (n *Node) Compact(done <-chan struct{}) (bool, error) {
	var err error
	if !n.Do(done, func(raft.Time) { err = n.host.Compact() }) {
		return false, nil
	}
	return true, err
}

// leadership is the period during which this server considers one member to be the leader. It ends
// when a different leader becomes known, but not when the leader is merely unknown for a while.
type leadership struct {
	leader raft.NodeID
	ctx    context.Context
	cancel context.CancelCauseFunc // the cause is ErrDeposed or peers.ErrPingTimeout
}

func newLeadership(leader raft.NodeID) *leadership {
	ctx, end := context.WithCancelCause(context.Background())
	return &leadership{leader, ctx, end}
}

// LeaderContext returns a context that is canceled when requests forwarded to the given leader
// should be abandoned. The cause is ErrDeposed if another server has become the leader, or
// peers.ErrPingTimeout if the leader has stopped responding. LeaderContext returns nil if the given
// server is not the last known leader.
func (n *Node) LeaderContext(leader raft.NodeID) context.Context {
	if n.Quiescent() {
		n.Post(n.unquiesce) // resume election timeouts, in case the leader is dead
	}
	if r := n.leadership.Load(); r.leader == leader {
		return r.ctx
	}
	return nil
}

// onPingTimeout cancels the requests forwarded to a leader that has stopped responding to pings. If
// that server is still the leader, later requests try a new connection.
func (n *Node) onPingTimeout(id raft.NodeID) {
	n.Post(func(raft.Time) {
		if old := n.leadership.Load(); old.leader == id {
			n.leadership.Store(newLeadership(id))
			old.cancel(peers.ErrPingTimeout)
		}
	})
}

// ErrDeposed means that the server to which a request was forwarded is no longer the leader.
var ErrDeposed = errors.New("another server has become the leader")
