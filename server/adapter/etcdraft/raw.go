package etcdraft

import (
	etcd "go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"

	"github.com/raftarium/raftarium/server/adapter"
)

// RawNode wraps a raft.RawNode and records its activity. Use it in place of the wrapped node.
type RawNode struct {
	*etcd.RawNode
	observer *observer
}

// WatchRaw wraps a RawNode that has just been created with the configuration c.
func WatchRaw(n *etcd.RawNode, c *etcd.Config) *RawNode {
	return &RawNode{n, newObserver(c, n.Status())}
}

// Show makes entry payloads visible in the UI. See Node.Show.
func (n *RawNode) Show(f func(data []byte) string) { n.observer.Show(f) }

// HandlerRaw returns an HTTP handler that serves the events of the given nodes.
func HandlerRaw(nodes ...*RawNode) *adapter.Handler {
	h := adapter.NewHandler()
	for _, n := range nodes {
		h.Add(n.observer.Node)
	}
	return h
}

// Ready calls raft.RawNode.Ready and records the result.
func (n *RawNode) Ready() etcd.Ready {
	rd := n.RawNode.Ready()
	n.observer.ready(&rd)
	return rd
}

// Advance records that the last Ready has been processed, and calls raft.RawNode.Advance.
func (n *RawNode) Advance(rd etcd.Ready) {
	n.observer.advance()
	n.RawNode.Advance(rd)
}

// Step records a received message and calls raft.RawNode.Step.
func (n *RawNode) Step(m *raftpb.Message) error {
	n.observer.step(m)
	return n.RawNode.Step(m)
}

// Campaign records that an election was requested, and calls raft.RawNode.Campaign.
func (n *RawNode) Campaign() error {
	n.observer.campaign()
	return n.RawNode.Campaign()
}

// ApplyConfChange calls raft.RawNode.ApplyConfChange and records the new configuration.
func (n *RawNode) ApplyConfChange(cc raftpb.ConfChangeI) *raftpb.ConfState {
	cs := n.RawNode.ApplyConfChange(cc)
	n.observer.configured(cc, cs)
	return cs
}

// ReportUnreachable records the last message to a member as dropped, and calls
// raft.RawNode.ReportUnreachable.
func (n *RawNode) ReportUnreachable(id uint64) {
	n.observer.unreachable(id)
	n.RawNode.ReportUnreachable(id)
}
