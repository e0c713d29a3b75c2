// Package downcause defines constants for the reasons why a server is down. They are the values of
// trace.Crashed.Why and trace.NodeState.Down.
//
// These strings are stored in recordings, and servers send them to the web UI, so they must not
// change.
package downcause

// The reasons why a running server went down.
const (
	Killed    = "killed"     // the server was killed deliberately, for example from the web UI
	Died      = "died"       // an unexpected exit, or a crash that the simulator injected
	Broken    = "broken"     // a fatal error, such as a broken invariant or a state machine panic
	PowerLost = "power lost" // a simulated power failure
	DiskError = "disk error" // a write to the server's simulated disk failed
	DiskFull  = "disk full"  // the server's simulated disk had no space for a write
	// Stopped means that the server itself reported that it stopped, as in a graceful shutdown or
	// after a failed write. This value appears in trace.NodeState.Down, not in trace.Crashed.Why.
	Stopped = "stopped"
)

// The causes that prevent a server from starting, or from rejoining its cluster.
const (
	DamagedLog   = "damaged log"
	ReadOnlyDisk = "read-only disk"
	ForeignDisk  = "disk of another node"
	NeverStarted = "never started" // a simulated server was added, but never sent a message
	Removed      = "removed"       // 'raftarium attach' found that the server is no longer a member
	Wiped        = "wiped"         // the server can never restart, usually because its data is lost
	// DataLost means that the server's log files are missing. The supervisor reports this cause in
	// a second trace.Crashed event, after the event for the server's exit.
	DataLost = "data lost"
)
