package check

import (
	"strings"

	"github.com/raftarium/raftarium/raft"
)

// names formats server IDs as an English list, such as "S1, S2 and S5".
func names(ids []raft.NodeID) string {
	var all []string
	for _, id := range ids {
		all = append(all, id.String())
	}
	last := len(all) - 1
	if last < 1 {
		return strings.Join(all, "")
	}
	return strings.Join(all[:last], ", ") + " and " + all[last]
}

// only formats a clause such as "only S1 has saved it". done is the part after the verb "has".
func only(ids []raft.NodeID, done string) string {
	switch len(ids) {
	case 0:
		return "no server has " + done
	case 1:
		return "only " + names(ids) + " has " + done
	}
	return "only " + names(ids) + " have " + done
}
