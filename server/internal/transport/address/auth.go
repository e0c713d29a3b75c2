package address

import "github.com/raftarium/raftarium/raft"

// LearnAuthMethod records how a peer authenticated when it connected. usedHMAC is false if the peer
// sent the cluster secret as a bearer token, as older versions do.
func (b *Book) LearnAuthMethod(id raft.NodeID, usedHMAC bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.legacyAuth[id] != usedHMAC || (!usedHMAC && len(b.legacyAuth) >= MaxServers) {
		return
	}
	if usedHMAC {
		delete(b.legacyAuth, id)
	} else {
		b.legacyAuth[id] = true
	}
	b.dirty = true
}

// NeedsSecret reports whether the peer at addr must be sent the cluster secret itself, as a bearer
// token. That is the case only if the peer last authenticated itself with a bearer token, as older
// versions do. The secret is never sent to any other peer, since an impostor could be listening at
// its address.
func (b *Book) NeedsSecret(addr string) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	for id := range b.legacyAuth {
		if c := b.contacts[id]; c != nil && c.address() == addr {
			return true
		}
	}
	return false
}
