package loop

// This file injects network faults. A cut drops the Raft messages in one direction of a link, and
// leaves the connection open. There are two independent sets of cuts: permanent ones, which last
// until they are replaced, and expiring ones, which end unless a client renews them. Neither
// survives a restart.

import (
	"cmp"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/internal/node/cutlease"
	"github.com/raftarium/raftarium/server/wire"
)

// cutSets holds both sets of cuts. It is safe for concurrent use.
type cutSets struct {
	mu        sync.Mutex
	permanent wire.Cut
	deadlines map[wire.Direction]time.Time // of the expiring cuts without an owner
	leases    cutlease.Table
}

// update applies the part of a request that concerns the server self.
func (c *cutSets) update(self raft.NodeID, r *wire.ExpiringCutRequest, now time.Time) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if err := c.leases.Update(r, now); err != nil {
		return err
	}
	if c.deadlines == nil {
		c.deadlines = map[wire.Direction]time.Time{}
	}
	maps.DeleteFunc(c.deadlines, func(d wire.Direction, deadline time.Time) bool {
		return !now.Before(deadline) || slices.Contains(r.Heal, d)
	})
	deadlines := c.expiring(self)
	for _, d := range r.Renew {
		if now.Before(deadlines[d]) {
			c.deadlines[d] = now.Add(cutlease.Lifetime)
		}
	}
	for _, d := range r.Cut {
		if d.From == self || d.To == self {
			c.deadlines[d] = now.Add(cutlease.Lifetime)
		}
	}
	return nil
}

// expiring returns the deadlines of the cuts of the server self, with or without an owner. Some may
// have passed. The caller must hold c.mu.
func (c *cutSets) expiring(self raft.NodeID) map[wire.Direction]time.Time {
	deadlines := map[wire.Direction]time.Time{}
	maps.Copy(deadlines, c.deadlines)
	for d, deadline := range c.leases.Deadlines() {
		if (d.From == self || d.To == self) && deadline.After(deadlines[d]) {
			deadlines[d] = deadline
		}
	}
	return deadlines
}

// active returns the cuts of the server self, sorted. A direction that is in both sets appears
// twice.
func (c *cutSets) active(self raft.NodeID, now time.Time) (cuts []wire.CutLink) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, id := range c.permanent.To {
		cuts = append(cuts, wire.CutLink{From: self, To: id})
	}
	for _, id := range c.permanent.From {
		cuts = append(cuts, wire.CutLink{From: id, To: self})
	}
	for d, deadline := range c.expiring(self) {
		if left := deadline.Sub(now); left > 0 {
			cuts = append(cuts, wire.CutLink{Direction: d,
				ExpiresInMillis: (left + time.Millisecond - 1).Milliseconds()})
		}
	}
	slices.SortFunc(cuts, func(a, b wire.CutLink) int {
		return cmp.Or(cmp.Compare(a.From, b.From), cmp.Compare(a.To, b.To),
			cmp.Compare(a.ExpiresInMillis, b.ExpiresInMillis))
	})
	return slices.Compact(cuts)
}

// Cuts returns the permanent and the expiring cuts of this node.
func (n *Node) Cuts() []wire.CutLink { return n.cuts.active(n.id, time.Now()) }

// CutState returns the owners of the expiring cuts, and the latest heals.
func (n *Node) CutState() *wire.CutState {
	n.cuts.mu.Lock()
	defer n.cuts.mu.Unlock()
	return n.cuts.leases.State(time.Now())
}

// SetCut replaces the permanent cuts. It returns false if the event loop stops, or done is closed,
// before the change is applied.
func (n *Node) SetCut(done <-chan struct{}, c *wire.Cut) bool {
	return n.Do(done, func(now raft.Time) {
		n.cuts.mu.Lock()
		n.cuts.permanent = *c
		n.cuts.mu.Unlock()
		n.applyCuts(now)
	})
}

// UpdateExpiringCuts adds, removes and renews expiring cuts. ran is false if the event loop stops,
// or done is closed, before the transport is updated. err reports a rejected lease.
func (n *Node) UpdateExpiringCuts(done <-chan struct{},
	r *wire.ExpiringCutRequest) (ran bool, err error) {
	err = n.cuts.update(n.id, r, time.Now())
	return n.Do(done, n.applyCuts), err
}

// applyCuts makes the transport drop messages according to the active cuts, records an event for
// each direction that has changed, and schedules itself for the next expiry.
func (n *Node) applyCuts(now raft.Time) {
	to, from, next := map[raft.NodeID]bool{}, map[raft.NodeID]bool{}, time.Duration(0)
	for _, c := range n.Cuts() {
		if c.From == n.id {
			to[c.To] = true
		} else {
			from[c.From] = true
		}
		if left := time.Duration(c.ExpiresInMillis) * time.Millisecond; left > 0 {
			next = min(cmp.Or(next, left), left)
		}
	}

	for _, id := range changedIDs(n.Peers.Cut, to) {
		n.Peers.Cut[id] = to[id]
		n.recordCut(now, n.id, id, to[id])
	}
	for _, id := range changedIDs(n.cutFrom, from) {
		n.cutFrom[id] = from[id]
		n.recordCut(now, id, n.id, from[id])
	}

	if n.cutTimer != nil {
		n.cutTimer.Stop()
	}
	if next > 0 {
		n.cutTimer = time.AfterFunc(next, func() { n.Post(n.applyCuts) })
	}
}

func (n *Node) recordCut(now raft.Time, from, to raft.NodeID, cut bool) {
	n.host.Tell(now, trace.EventID{}, trace.LinkSet{From: from, To: to, Link: trace.Link{Cut: cut}})
}

// changedIDs returns the IDs whose values differ between two maps, sorted.
func changedIDs(was, is map[raft.NodeID]bool) []raft.NodeID {
	ids := slices.AppendSeq(slices.Collect(maps.Keys(was)), maps.Keys(is))
	slices.Sort(ids)
	return slices.DeleteFunc(slices.Compact(ids), func(id raft.NodeID) bool {
		return was[id] == is[id]
	})
}

// applyInitialCut applies Config.Cut before the node sends its first message. It records no events,
// because the first event must be the node's start.
func (n *Node) applyInitialCut() {
	n.cuts.permanent = n.Cut
	for _, id := range n.Cut.To {
		n.Peers.Cut[id] = true
	}
	for _, id := range n.Cut.From {
		n.cutFrom[id] = true
	}
}

// recordInitialCut records the events that applyInitialCut has left out.
func (n *Node) recordInitialCut() {
	for _, c := range n.Cuts() {
		n.recordCut(n.now, c.From, c.To, true)
	}
}
