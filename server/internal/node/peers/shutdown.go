package peers

// A server that has stopped cannot tell a viewer why. It therefore announces a clean shutdown to
// its peers, whose reports then distinguish it from a crash.

import (
	"sync"
	"sync/atomic"

	"github.com/raftarium/raftarium/raft"
)

// shutdowns holds the shutdowns that have been announced. It is safe for concurrent use.
type shutdowns struct {
	own atomic.Bool // this server is shutting down

	mu    sync.Mutex
	boots map[raft.NodeID]uint32 // the boot numbers of the peers that have announced theirs
}

// AnnounceShutdown notifies the connected peers that this server is shutting down. It does not
// wait.
func (p *Peers) AnnounceShutdown() {
	p.shutdowns.own.Store(true)
	p.ResendHello()
}

// learn records a peer's shutdown, or forgets it when the peer's next process connects.
func (s *shutdowns) learn(h *Hello) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.boots[h.From] != h.Boot {
		delete(s.boots, h.From)
	}
	if !h.Stopping {
		return
	}

	if s.boots == nil {
		s.boots = map[raft.NodeID]uint32{}
	}
	s.boots[h.From] = h.Boot
}

// bootOf returns the value of observation.LinkState.StoppedBoot for a peer.
func (s *shutdowns) bootOf(id raft.NodeID) uint32 {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.boots[id]
}
