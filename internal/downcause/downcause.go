// Package downcause defines constants for the reasons why a server is down. They are the values of
// trace.Crashed.Why and trace.NodeState.Down.
//
// These strings are stored in recordings, and servers send them to the web UI, so they must not
// change. Some files still use string literals. The tests of this package check that those literals
// match the constants.
package downcause

// The causes of an exit.
const (
	Killed    = "killed"     // it was killed deliberately, for example by a visitor of the web UI
	Died      = "died"       // it exited unexpectedly, or a simulation crashed it at random
	Broken    = "broken"     // it detected a broken invariant
	PowerLost = "power lost" // a simulation cut its power
	DiskError = "disk error" // a write to its simulated disk failed
	DiskFull  = "disk full"  // its simulated disk had no space for a write
	// Stopped means a graceful shutdown. It appears in trace.NodeState.Down, but not in
	// trace.Crashed.Why.
	Stopped = "stopped"
)

// The causes that prevent a server from starting, or from rejoining its cluster.
const (
	DamagedLog   = "damaged log"
	ReadOnlyDisk = "read-only disk"
	ForeignDisk  = "disk of another node"
	NeverStarted = "never started" // a simulated server was added, but never sent a message
	Removed      = "removed"       // 'raftarium attach' found that it is no longer a member
	Wiped        = "wiped"         // its data is gone, and a new server is to replace it
	// DataLost means that the server's log files are missing. The supervisor reports it after the
	// event for the server's exit. Unlike with Wiped, no replacement server is started.
	DataLost = "data lost"
)
