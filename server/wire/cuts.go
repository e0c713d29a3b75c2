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

// ExpiringCutRequest is the body of POST /v1/admin/expiring-cut. A server cuts only traffic to or
// from itself, so the same request can be sent to all servers.
type ExpiringCutRequest struct {
	Cut  []Direction `json:"cut,omitempty"`
	Heal []Direction `json:"heal,omitempty"`
	// Renew resets the time to live of these cuts, unless they have expired or were healed.
	Renew []Direction `json:"renew,omitempty"`
	// Lease may be sent only to a server that reports a CutState. If Lease is set, Cut, Heal and
	// Renew apply only to ownerless cuts. If Lease is nil, Heal ends a cut for all its owners.
	Lease *CutLease `json:"lease,omitempty"`
}

// LinkChange is a cut or a heal of one direction, with its timestamp in Unix time.
type LinkChange struct {
	Direction
	AtMicros int64 `json:"atMicros"`
}

// CutLease replaces and renews all expiring cuts of one owner.
type CutLease struct {
	Owner    string       `json:"owner"`    // a random ID
	Sequence uint64       `json:"sequence"` // increases with each request of the owner
	Boot     string       `json:"boot"`     // from the CutState on which this request is based
	Cuts     []LinkChange `json:"cuts,omitempty"`
	Healed   []LinkChange `json:"healed,omitempty"` // ends the older cuts of all owners
}

// CutState is what a server knows about the owned cuts and the heals of all links in its group.
type CutState struct {
	Boot   string                  `json:"boot"` // changes when the server restarts
	Owners map[string][]LinkChange `json:"owners,omitempty"`
	Healed []LinkChange            `json:"healed,omitempty"`
}
