package machine

// Describer is a StateMachine that can describe its commands to people. The web UI shows the
// description on the command's log entry and in the list of events.
type Describer interface {
	// Describe returns a short text for a command, such as "alice +10", or "" if it has none. The
	// server limits it to one line of 64 characters, and omits it if values are withheld.
	//
	// The text must depend on the command alone. A server calls Describe on a Clone of the empty
	// machine, one call at a time, and also for commands that are invalid or never committed.
	//
	// A Resumer is not cloned for this, because it may be large at the start. Its Describe runs
	// concurrently with its other methods, and must not access its state.
	Describe(command []byte) string
}
