// Package etcdraft shows the nodes of a program that uses go.etcd.io/raft/v3 in Raftarium's web UI:
//
//	node := etcdraft.Watch(raft.StartNode(config, peers), config)
//	http.Handle(adapter.Path, etcdraft.Handler(node))
//
// The wrapped node behaves as before. Run 'raftarium attach' with the program's HTTP address.
package etcdraft

import (
	"context"
	"sync"

	etcd "go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"

	"github.com/raftarium/raftarium/server/adapter"
)

// Node wraps a raft.Node and records its activity. Use it in place of the wrapped node.
type Node struct {
	etcd.Node
	observer *observer
	ready    chan etcd.Ready
	stop     sync.Once
	done     chan struct{}
}

var _ etcd.Node = (*Node)(nil)

// Watch wraps a node that has just been started with the configuration c.
func Watch(n etcd.Node, c *etcd.Config) *Node {
	w := &Node{Node: n, observer: newObserver(c, n.Status()), ready: make(chan etcd.Ready),
		done: make(chan struct{})}
	if w.observer.Why == "" {
		go w.forwardReady()
	}
	return w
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

// forwardReady records each Ready of the wrapped node and forwards it to the program.
func (n *Node) forwardReady() {
	for {
		select {
		case rd := <-n.Node.Ready():
			n.observer.ready(&rd)
			select {
			case n.ready <- rd:
			case <-n.done:
				return
			}
		case <-n.done:
			return
		}
	}
}

// Ready implements raft.Node.
func (n *Node) Ready() <-chan etcd.Ready {
	if n.observer.Why != "" {
		return n.Node.Ready()
	}
	return n.ready
}

// Advance implements raft.Node.
func (n *Node) Advance() {
	n.observer.advance()
	n.Node.Advance()
}

// Step implements raft.Node.
func (n *Node) Step(ctx context.Context, m *raftpb.Message) error {
	n.observer.step(m)
	return n.Node.Step(ctx, m)
}

// Campaign implements raft.Node.
func (n *Node) Campaign(ctx context.Context) error {
	n.observer.campaign()
	return n.Node.Campaign(ctx)
}

// ApplyConfChange implements raft.Node.
func (n *Node) ApplyConfChange(cc raftpb.ConfChangeI) *raftpb.ConfState {
	cs := n.Node.ApplyConfChange(cc)
	n.observer.configured(cc, cs)
	return cs
}

// ReportUnreachable implements raft.Node.
func (n *Node) ReportUnreachable(id uint64) {
	n.observer.unreachable(id)
	n.Node.ReportUnreachable(id)
}

// Stop implements raft.Node.
func (n *Node) Stop() {
	n.Node.Stop()
	n.stop.Do(func() {
		close(n.done)
		n.observer.stopped()
	})
}
