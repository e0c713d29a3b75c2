// Package eventicon names those icons of the event list that other code tests for or sets.
// world.Icon chooses the icon of an event, and its comment lists all of them.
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
	Transfer = "transfer" // of leadership
	Doubt    = "doubt"    // about whether a server has lost data
)

// The icons of faults, and of their end.
const (
	Kill      = "kill"  // a server stops, for any reason
	Pause     = "pause" // a server is paused or resumed
	Cut       = "cut"
	Heal      = "heal"
	Late      = "late" // something is slow
	Down      = "down" // a leader steps down, or there is a fault without an icon of its own
	Violation = "violation"
)
