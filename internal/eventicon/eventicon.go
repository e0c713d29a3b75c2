// Package eventicon defines constants for the names of icons in the event list. It has the names
// that other packages compare or assign. The function world.Icon chooses the icon of an event, and
// its comment has the full list.
//
// Servers store these names in their event history and send them to the web UI, so they must not
// change.
package eventicon

// The icons of Raft's own events.
const (
	PreVote  = "preVote"
	Vote     = "vote"
	Leader   = "leader"
	Follower = "follower"
	Commit   = "commit"
	Client   = "client"   // a request, or its failure
	Config   = "config"   // a membership change
	Transfer = "transfer" // a leadership transfer
	Doubt    = "doubt"    // a server may have lost data, or is trusted again
)

// The icons for faults and for recovery from them.
const (
	Kill      = "kill"  // a server stops, for any reason
	Pause     = "pause" // a server is paused or resumed
	Cut       = "cut"
	Heal      = "heal"
	Late      = "late" // something is slow
	Down      = "down" // for example, a leader steps down or a disk fails
	Violation = "violation"
)
