package address

import "github.com/raftarium/raftarium/raft"

// LearnProof takes note of how a server has shown that it knows the secret of the cluster, when it
// connected: with a proof, or by sending the secret, as older versions do.
func (b *Book) LearnProof(id raft.NodeID, proof bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.bare[id] != proof || !proof && len(b.bare) >= MostServers {
		return
	}
	if proof {
		delete(b.bare, id)
	} else {
		b.bare[id] = true
	}
	b.unsaved = true
}

// NeedsSecret reports whether the server at an address must be sent the secret itself: it has done
// the same when it connected last. Others do not get it, because anybody may answer at an address.
func (b *Book) NeedsSecret(addr string) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	for id := range b.bare {
		if c := b.pages[id]; c != nil && c.address() == addr {
			return true
		}
	}
	return false
}
