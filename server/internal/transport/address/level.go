package address

import "github.com/raftarium/raftarium/raft"

// LearnLevel takes the level that a server has announced. It says which commands the server can
// apply; peers.Level describes it.
func (b *Book) LearnLevel(id raft.NodeID, level uint32) {
	b.mu.Lock()
	defer b.mu.Unlock()
	was, heard := b.levels[id]
	if heard && was == level || !heard && len(b.levels) >= MostServers {
		return
	}
	b.levels[id] = level
	b.unsaved = true
}

// Level returns the level that a server announced last, perhaps before this one was restarted;
// heard is false if no server with that ID was heard yet.
func (b *Book) Level(id raft.NodeID) (level uint32, heard bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	level, heard = b.levels[id]
	return level, heard
}
