package address

import "github.com/raftarium/raftarium/raft"

// LearnLevel records the feature level that a peer has announced. The level determines which
// commands the peer can apply; see peers.Level.
func (b *Book) LearnLevel(id raft.NodeID, level uint32) {
	b.mu.Lock()
	defer b.mu.Unlock()
	was, known := b.levels[id]
	if (known && was == level) || (!known && len(b.levels) >= MaxServers) {
		return
	}
	b.levels[id] = level
	b.dirty = true
}

// Level returns the feature level that a peer last announced, possibly before this server
// restarted. The second result is false if the peer has never announced a level.
func (b *Book) Level(id raft.NodeID) (level uint32, known bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	level, known = b.levels[id]
	return level, known
}
