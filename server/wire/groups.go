package wire

import (
	"strings"

	"github.com/raftarium/raftarium/raft"
)

// FirstGroup is the name of the Raft group that every server runs.
const FirstGroup = "first"

// MaxGroups is the maximum number of Raft groups on a server, including FirstGroup.
const MaxGroups = 256

// GroupPath returns the variant of an API path that addresses the given Raft group. For example,
// "/v1/kv/x" becomes "/v1/groups/NAME/kv/x". The path is returned unchanged if group is empty or
// the path does not start with "/v1/".
func GroupPath(group, path string) string {
	rest, ofGroup := strings.CutPrefix(path, "/v1/")
	if group == "" || !ofGroup {
		return path
	}
	return "/v1/groups/" + group + "/" + rest
}

// GroupRequest is the body of POST /v1/groups, which adds a Raft group.
type GroupRequest struct {
	Name    string `json:"name"`
	Machine string `json:"machine,omitempty"` // the state machine; defaults to the first group's
	// New confirms that no server has data of the group. It ends the wait of servers that cannot
	// tell whether the group is new, and has no effect on a group with data.
	New bool `json:"new,omitempty"`
}

// Groups is the response to GET /v1/groups.
type Groups struct {
	Groups []GroupStatus `json:"groups"`
}

// GroupStatus is one server's view of one Raft group.
type GroupStatus struct {
	Name          string        `json:"name"`
	Machine       string        `json:"machine"`
	Term          raft.Term     `json:"term"`
	Leader        *raft.NodeID  `json:"leader"` // null if no leader is known
	CommitIndex   raft.Index    `json:"commitIndex"`
	Configuration Configuration `json:"configuration"`
	Resting       bool          `json:"resting,omitempty"` // the group is quiescent
}
