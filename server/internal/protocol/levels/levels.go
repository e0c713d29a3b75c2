// Package levels explains feature levels to operators. Package host decides which writes are
// refused and which members receive no data (raft/host/level.go). This package formats the causes
// and remedies, so that error responses, the server's log and 'raftarium status' agree.
package levels

import (
	"fmt"

	"github.com/raftarium/raftarium/raft"
)

// Min is the level that is assumed for a member that has announced none. Servers refuse the peers
// of all releases with a lower level, so such a member has at least this level once it takes part.
const Min = 4

// TooOld is the message for a member that cannot apply the log of a group.
const TooOld = "its version is too old for the cluster's data, so it gets no data; upgrade it"

// remedy returns what to do about a member that keeps a group below a level. why is the reason that
// host.Blocker returned.
func remedy(member raft.NodeID, why raft.Reason) string {
	first := "start it"
	if why == raft.WhyOldMember {
		first = "upgrade it"
	}
	return fmt.Sprintf("%s, or remove it with 'raftarium members remove %d'", first, member)
}

// Refusal returns the error message for a write that a member blocks.
func Refusal(member raft.NodeID, why raft.Reason) string {
	cause := "%v has an older version, which does not know this kind of write; %s"
	if why == raft.WhyUnannounced {
		cause = "the first write of this kind needs the version of every member, and %v has not " +
			"connected to announce its own; %s"
	}
	return fmt.Sprintf(cause, member, remedy(member, why))
}

// RefusedWrites returns a sentence for the status of a group in which a member blocks some writes.
func RefusedWrites(member raft.NodeID, why raft.Reason) string {
	cause := "has an older version"
	if why == raft.WhyUnannounced {
		cause = "has not connected to announce its version"
	}
	return fmt.Sprintf("Newer kinds of write are refused, because %v %s: %s.", member, cause,
		remedy(member, why))
}
