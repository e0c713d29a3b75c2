// Package eventicon defines constants for the icon names in the web UI's event list. The function
// eventtext.Icon chooses the icon of a trace event.
//
// Servers store these names in their event history and send them to the web UI, so they must not
// change.
package eventicon

// The icons of Raft's own events.
const (
	PreVote   = "preVote"
	Vote      = "vote"
	Leader    = "leader"
	Follower  = "follower"
	Learner   = "learner"
	Append    = "append"
	Truncate  = "truncate"
	Commit    = "commit"
	Snapshot  = "snapshot"
	Client    = "client"    // a client's request, or the result of a request
	Config    = "config"    // a membership change
	Transfer  = "transfer"  // a leadership transfer
	Doubt     = "doubt"     // a server may have lost data, or is trusted again
	Heartbeat = "heartbeat" // the election timeout changes, or a group becomes quiescent or active
)

// The icons for faults and for recovery from them.
const (
	Kill      = "kill" // for example, a server crashes, shuts down or cannot start
	Restart   = "restart"
	Pause     = "pause" // a server is paused or resumed, or its process has stalled
	Cut       = "cut"
	Heal      = "heal"
	Late      = "late" // for example, a slow disk, a slow link or a lagging follower
	Down      = "down" // for example, a leader loses its quorum or a disk is full
	Violation = "violation"
	Hand      = "hand" // the visitor changes a setting, or what happens to a message
)
