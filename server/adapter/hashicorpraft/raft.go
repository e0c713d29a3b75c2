// Package hashicorpraft shows the nodes of a program that uses github.com/hashicorp/raft in
// Raftarium's page:
//
//	node, err := hashicorpraft.NewRaft(conf, fsm, logs, stable, snaps, trans)
//	...
//	http.Handle(adapter.Path, hashicorpraft.Handler(node))
//
// NewRaft takes the place of that of the library, and the node works as before. 'raftarium attach'
// finds the program at its HTTP address.
package hashicorpraft

import (
	"github.com/hashicorp/raft"

	"github.com/raftarium/raftarium/server/adapter"
)

// Node is a node of the library that is watched.
type Node struct {
	*raft.Raft
	watch *watch
}

// NewRaft does what raft.NewRaft does, and watches the node.
func NewRaft(conf *raft.Config, fsm raft.FSM, logs raft.LogStore, stable raft.StableStore,
	snaps raft.SnapshotStore, trans raft.Transport) (*Node, error) {
	w := newWatch(conf.LocalID, trans.EncodePeer(conf.LocalID, trans.LocalAddr()))
	r, err := raft.NewRaft(conf, fsm, w.logStore(logs), &stableStore{stable, w},
		&snapshotStore{snaps, w}, w.transport(trans))
	if err != nil {
		w.stop()
		return nil, err
	}
	// The filter is called where things happen, before the node goes on.
	r.RegisterObserver(raft.NewObserver(nil, false, func(o *raft.Observation) bool {
		w.observe(o.Data)
		return false
	}))
	w.begin(r, logs, stable, snaps)
	go w.lookOn()
	return &Node{r, w}, nil
}

// Show lets viewers see what is in the entries of the log: what f returns for it. Without it
// nothing of that leaves the program.
func (n *Node) Show(f func(data []byte) string) { n.watch.Show(f) }

// Handler serves the events of some nodes.
func Handler(nodes ...*Node) *adapter.Handler {
	h := adapter.NewHandler()
	for _, n := range nodes {
		h.Add(n.watch.Node)
	}
	return h
}
