package wire

import "github.com/raftarium/raftarium/raft"

// Direction is one direction of the link between two servers.
type Direction struct {
	From raft.NodeID `json:"from"`
	To   raft.NodeID `json:"to"`
}

// CutLink is one direction of a link, in which fault injection drops all Raft messages.
type CutLink struct {
	Direction
	// ExpiresInMillis is the remaining lifetime of an expiring cut. It is 0 for any other cut.
	ExpiresInMillis int64 `json:"expiresInMillis,omitempty"`
}

// ExpiringCutRequest is the body of POST /v1/admin/expiring-cut. A server ignores the directions of
// which it is neither end, so the same request can be sent to all servers.
type ExpiringCutRequest struct {
	Cut  []Direction `json:"cut,omitempty"`
	Heal []Direction `json:"heal,omitempty"`
	// Renew resets the time to live of these cuts, unless they have expired or were healed.
	Renew []Direction `json:"renew,omitempty"`
}
