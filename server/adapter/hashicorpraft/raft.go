// Package hashicorpraft shows the nodes of a program that uses github.com/hashicorp/raft in
// Raftarium's web UI:
//
//	node, err := hashicorpraft.NewRaft(conf, fsm, logs, stable, snaps, trans)
//	...
//	http.Handle(adapter.Path, hashicorpraft.Handler(node))
//
// NewRaft replaces raft.NewRaft, and the node behaves as before. Run 'raftarium attach' with the
// program's HTTP address.
package hashicorpraft

import (
	"github.com/hashicorp/raft"

	"github.com/raftarium/raftarium/server/adapter"
)

// Node is a raft.Raft whose activity is recorded.
type Node struct {
	*raft.Raft
	observer *observer
}

// NewRaft is like raft.NewRaft, but wraps the stores and the transport to record the node's
// activity.
func NewRaft(conf *raft.Config, fsm raft.FSM, logs raft.LogStore, stable raft.StableStore,
	snaps raft.SnapshotStore, trans raft.Transport) (*Node, error) {
	w := newObserver(conf.LocalID, trans.EncodePeer(conf.LocalID, trans.LocalAddr()))
	r, err := raft.NewRaft(conf, fsm, w.logStore(logs), &stableStore{stable, w},
		&snapshotStore{snaps, w}, w.transport(trans))
	if err != nil {
		w.stop()
		return nil, err
	}
	// Record in the observer's filter instead of reading its channel, because the library calls the
	// filter synchronously, which keeps the events in order.
	r.RegisterObserver(raft.NewObserver(nil, false, func(o *raft.Observation) bool {
		w.observe(o.Data)
		return false
	}))
	w.start(r, logs, stable, snaps)
	go w.pollLoop()
	return &Node{r, w}, nil
}

// Show makes entry payloads visible in the UI, formatted by f. By default, payloads never leave the
// program.
func (n *Node) Show(f func(data []byte) string) { n.observer.Show(f) }

// Handler returns an HTTP handler that serves the events of the given nodes.
func Handler(nodes ...*Node) *adapter.Handler {
	h := adapter.NewHandler()
	for _, n := range nodes {
		h.Add(n.observer.Node)
	}
	return h
}
