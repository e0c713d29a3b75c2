package adapter

import (
	"hash/fnv"
	"strconv"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// FirstHashed is the lowest node ID that Number derives from a hash. 'raftarium attach' maps such
// IDs to 1, 2, 3 and so on for display.
const FirstHashed raft.NodeID = 1 << 31

// maxLiteralID is the exclusive upper bound for numeric names that Number uses as IDs directly.
const maxLiteralID = 1 << 16

// Number returns the node ID that events use for the named node. It is deterministic, so all
// members agree without coordination. A name that is a small positive integer maps to that integer,
// and any other name is hashed.
func Number(name string) raft.NodeID {
	if own, err := strconv.ParseUint(name, 10, 64); err == nil && own > 0 && own < maxLiteralID {
		return raft.NodeID(own)
	}
	h := fnv.New32a()
	_, _ = h.Write([]byte(name))
	return FirstHashed | raft.NodeID(h.Sum32()>>2)
}

// Sum returns a message ID for libraries that do not number their messages. The ID is a hash of the
// message's content. Sender and receiver must compute the same ID, so m must contain only data that
// both have.
func Sum(m raft.Message) uint64 {
	m.ID, m.FromBoot, m.ToBoot = 0, 0, 0
	h := fnv.New64a()
	_, _ = h.Write(trace.AppendMessage(nil, &m))
	return trace.Unnumbered | h.Sum64()>>1
}
