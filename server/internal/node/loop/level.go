package loop

import (
	"slices"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/host"
	"github.com/raftarium/raftarium/server/internal/protocol/levels"
	"github.com/raftarium/raftarium/store"
)

// The host enforces feature levels (raft/host/level.go). The loop supplies the levels that peers
// have announced, publishes the group's level, and logs members that are too old.

// levelInterval is the minimum time between two reviews of the members' levels, unless the group's
// level has changed.
const levelInterval = 100 * raft.Millisecond

// levelState is the part of the node loop's state that concerns feature levels.
type levelState struct {
	bodies     store.Bodies
	nextReview raft.Time
	tooOld     []raft.NodeID // the members that were too old at the last review
}

var _ host.LevelEnv = env{}

// Announced implements host.LevelEnv. Any goroutine may call it.
func (n *Node) Announced(id raft.NodeID) (a host.Announcement) {
	a.Level, a.Known, a.Current = n.Peers.LevelOf(id)
	if !a.Known {
		a.Level = levels.Min
	}
	return a
}

// Body implements host.LevelEnv.
func (e env) Body(entry raft.Entry) ([]byte, error) {
	entry, err := e.levels.bodies.Whole(entry)
	return entry.Data, err
}

// Level returns the group's feature level as of the last iteration of the loop.
func (n *Node) Level() uint32 { return n.level.Load() }

// Members returns the members of the group's current configuration.
func (n *Node) Members() []raft.NodeID {
	conf, _ := n.status.Load().Config.Unpack() // cannot fail: the core has validated it
	return conf.Members()
}

// publishLevel makes the group's level visible to other goroutines.
func (n *Node) publishLevel() {
	if level := n.host.Level(); level != n.level.Load() {
		n.level.Store(level)
		n.Peers.RequireLevel(level)
		n.levels.nextReview = 0
	}
}

// reviewLevels logs an error on the leader for each member that has become too old for the group.
func (n *Node) reviewLevels() {
	if n.now < n.levels.nextReview {
		return
	}
	n.levels.nextReview = n.now + levelInterval

	var tooOld []raft.NodeID
	leads := n.status.Load().Role == raft.Leader
	for _, id := range n.Members() {
		a := n.Announced(id)
		isTooOld := a.Known && a.Level < n.Level()
		if !leads || !isTooOld {
			continue
		}

		tooOld = append(tooOld, id)
		if !slices.Contains(n.levels.tooOld, id) {
			n.Log.Error("a member cannot catch up", "node", n.id.String(), "member", id.String(),
				"why", levels.TooOld)
		}
	}
	n.levels.tooOld = tooOld
}

// PeerLevels returns the feature level of each other member that has announced one.
func (n *Node) PeerLevels() map[raft.NodeID]uint32 {
	all := map[raft.NodeID]uint32{}
	for _, id := range n.Members() {
		if a := n.Announced(id); a.Known && id != n.id {
			all[id] = a.Level
		}
	}
	return all
}
