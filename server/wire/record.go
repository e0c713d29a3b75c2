package wire

import "github.com/raftarium/raftarium/raft"

// Record holds a cluster's initial voters and its state machine, which servers compare when they
// connect.
type Record struct {
	// Voters are the voters with which the cluster started, sorted. If the list is empty, they are
	// unknown, and match any others.
	Voters []raft.NodeID `json:"voters,omitempty"`
	// Machine is kv, ledger or the name of a custom state machine.
	Machine string `json:"machine"`
	// Wraps is kv or ledger for a custom machine that can stand in for that built-in one.
	Wraps string `json:"wraps,omitempty"`
	// HasData is false until the server has a log entry or a snapshot.
	HasData bool `json:"hasData"`
	// Members are the servers that a server with data takes for the current members, sorted.
	Members []raft.NodeID `json:"members,omitempty"`

	// Waiting is true if the server does not campaign, because others may have data that it lacks.
	Waiting bool `json:"waiting,omitempty"`
	// Groups are the additional groups that are known to have had data, sorted. AllGroups is true
	// if no other group has had any. Only the record of the first group has these two fields.
	Groups    []string `json:"groups,omitempty"`
	AllGroups bool     `json:"allGroups,omitempty"`
	// Latecomer is true if the server started empty in an existing cluster, so that it may have
	// missed or lost a group. It is false once AllGroups is true.
	Latecomer bool `json:"latecomer,omitempty"`
	// New is true if an operator has confirmed that this empty group is new; see GroupRequest.
	New bool `json:"new,omitempty"`

	// Memory is true if the server uses the memory store, so that no volume can have its data.
	Memory bool `json:"memory,omitempty"`
	// Stranded is true for a learner with data that does not take over although no voter can lead.
	Stranded bool `json:"stranded,omitempty"`
}

// Mismatch describes a difference between the Record of a server and that of a peer.
type Mismatch struct {
	Peer raft.NodeID `json:"peer"` // 0 if Text explains why there is no leader
	// Refused is true if the two servers ignore each other's messages.
	Refused bool `json:"refused"`
	// Empty is true if one of the two has no data.
	Empty bool `json:"empty,omitempty"`
	// Text names both sides, and says how to resolve the difference.
	Text string `json:"text"`
}
