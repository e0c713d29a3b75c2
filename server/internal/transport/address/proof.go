package address

import "github.com/raftarium/raftarium/raft"

// LearnAuthMethod records how a peer authenticated when it connected. usedHMAC is false if the peer
// sent the cluster secret as a bearer token, as older versions do.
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

// NeedsSecret reports whether the peer at addr requires the cluster secret as a bearer token,
// because that is how it last authenticated itself. The secret is never sent to other peers, since
// an impostor could be listening at the address.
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
