package loop

import (
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/internal/transport/peers"
	"github.com/raftarium/raftarium/server/wire"
)

// What other goroutines may ask of a node, besides requests of clients.

// Status returns the state of the node after its last turn.
func (n *Node) Status() raft.Status { return *n.status.Load() }

// Failed returns a channel that is closed when the node has stopped by itself.
func (n *Node) Failed() <-chan struct{} { return n.failed }

// Err returns why the node has stopped by itself; nil if it has not.
func (n *Node) Err() error {
	select {
	case <-n.failed:
		return n.err
	default:
		return nil
	}
}

// Fail ends the node's service because of an error elsewhere.
func (n *Node) Fail(err error) { n.Post(func(raft.Time) { n.fail(err) }) }

// Do runs something on the loop and waits for its end; false when the loop is over or done is
// closed first.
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

// Post runs something on the loop, soon; false when the loop is over.
func (n *Node) Post(f func(now raft.Time)) bool { return n.mail.put(letter{kind: letterDo, do: f}) }

// Look returns what find finds in the core, on the loop; ok is false if the loop is too busy until
// ctx ends.
func Look[T any](ctx context.Context, n *Node, find func(*raft.Node) T) (found T, ok bool) {
	got := make(chan T, 1) // for it may come when nobody waits any more
	if !n.Do(ctx.Done(), func(raft.Time) { got <- find(n.host.Node()) }) {
		return found, false
	}
	return <-got, true
}

// lagTime bounds how long the metrics wait for the node loop.
const lagTime = 500 * time.Millisecond

// Lag returns how many entries each follower is behind this node; nil if the loop is too busy.
func (n *Node) Lag() map[raft.NodeID]raft.Index {
	ctx, cancel := context.WithTimeout(context.Background(), lagTime)
	defer cancel()
	behind, _ := Look(ctx, n, func(core *raft.Node) map[raft.NodeID]raft.Index {
		all, last := map[raft.NodeID]raft.Index{}, core.Status().Last.Index
		core.Followers(func(id raft.NodeID, match raft.Index) { all[id] = last - match })
		return all
	}) // without an answer the metric is left out this time
	return behind
}

// Campaign has the node stand for election at once; false if the loop was too busy until done was
// closed, or has ended.
func (n *Node) Campaign(done <-chan struct{}) bool {
	return n.Do(done, func(raft.Time) { n.host.Campaign(0) })
}

// SetCut replaces the cut that is in force; false if the loop was too busy until done was closed,
// or has ended.
func (n *Node) SetCut(done <-chan struct{}, c *wire.Cut) bool {
	return n.Do(done, func(now raft.Time) { n.setCut(now, c) })
}

// setCut cuts and heals, and tells each direction that changed. A link that is opened later is cut
// from the start on.
func (n *Node) setCut(now raft.Time, c *wire.Cut) {
	change := func(cut map[raft.NodeID]bool, want []raft.NodeID, tell func(id raft.NodeID)) {
		for _, id := range sortedIDs(cut, want) {
			if is := slices.Contains(want, id); is != cut[id] {
				cut[id] = is
				tell(id)
			}
		}
	}
	change(n.Peers.Cut, c.To, func(id raft.NodeID) {
		n.host.Tell(now, trace.EventID{}, trace.LinkSet{From: n.id, To: id,
			Link: trace.Link{Cut: n.Peers.Cut[id]}})
	})
	change(n.cutFrom, c.From, func(id raft.NodeID) {
		n.host.Tell(now, trace.EventID{}, trace.LinkSet{From: id, To: n.id,
			Link: trace.Link{Cut: n.cutFrom[id]}})
	})
}

// sortedIDs gives all who stand in a map or in a list.
func sortedIDs(m map[raft.NodeID]bool, list []raft.NodeID) []raft.NodeID {
	ids := slices.AppendSeq(slices.Clone(list), maps.Keys(m))
	slices.Sort(ids)
	return slices.Compact(ids)
}

// cutOff puts the cuts in force that hold from the start on. They are not told: nobody listens yet.
func (n *Node) cutOff(c *wire.Cut) {
	for _, id := range c.To {
		n.Peers.Cut[id] = true
	}
	for _, id := range c.From {
		n.cutFrom[id] = true
	}
}

// reign is the time for which this server holds a member for the leader. That nobody is known to
// lead for a while does not end it; that another one does, does.
type reign struct {
	leader raft.NodeID
	over   context.Context
	end    context.CancelCauseFunc // with ErrDeposed or peers.ErrSilent
}

func newReign(leader raft.NodeID) *reign {
	ctx, end := context.WithCancelCause(context.Background())
	return &reign{leader, ctx, end}
}

// Reign returns a context that ends when the node no longer takes a server for the leader; nil if
// it does not do so now. The cause is ErrDeposed when another one leads, and peers.ErrSilent when
// the connections to the server have died: waiting for an answer would be in vain.
func (n *Node) Reign(leader raft.NodeID) context.Context {
	if n.Quiescent() {
		n.Post(n.unquiesce) // so that it notices if the leader does not answer
	}
	if r := n.reign.Load(); r.leader == leader {
		return r.over
	}
	return nil
}

// unheard gives up the requests that wait for an answer of a server whose connections have died.
// If it still leads, the next request reaches it by a new connection.
func (n *Node) unheard(id raft.NodeID) {
	n.Post(func(raft.Time) {
		if old := n.reign.Load(); old.leader == id {
			n.reign.Store(newReign(id))
			old.end(peers.ErrSilent)
		}
	})
}

// ErrDeposed says that another member leads than the one that was asked.
var ErrDeposed = errors.New("another server has become the leader")
