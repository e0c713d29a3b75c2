// Package downcause names the reasons why a server is down. They are the values of
// trace.Crashed.Why and trace.NodeState.Down.
//
// Recordings store these words, and servers and the web UI exchange them, so they must not change.
// Some files still spell them out, and the tests of this package check that those files agree.
package downcause

// The causes of an exit.
const (
	Killed    = "killed"     // on purpose, such as by the command kill
	Died      = "died"       // an unexpected exit, or a random crash in a simulation
	Broken    = "broken"     // an invariant was violated
	PowerLost = "power lost" // simulated
	DiskError = "disk error" // a write to its simulated disk failed
	DiskFull  = "disk full"  // a write to its simulated disk found no space
	// Stopped follows a graceful shutdown. It is only a value of trace.NodeState.Down.
	Stopped = "stopped"
)

// The causes that keep a server from running again as it was.
const (
	DamagedLog   = "damaged log"
	ReadOnlyDisk = "read-only disk"
	ForeignDisk  = "disk of another node"
	NeverStarted = "never started" // a simulated server that was added, but never sent a message
	Removed      = "removed"       // it is no longer a member of an attached cluster
	Wiped        = "wiped"         // its data was deleted, so that a new server can replace it
	// DataLost is sent by the supervisor after the event for a server's exit, if the server's log
	// files are missing. Unlike a wipe, it starts no replacement.
	DataLost = "data lost"
)
