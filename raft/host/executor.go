package host

import "github.com/raftarium/raftarium/raft"

// Executor is an Engine with a state machine of its own, such as a user's program in the lab. Its
// answers do not depend on the host's machine, which then serves only the picture. It gets the
// query of a read in Input.Data.
type Executor interface {
	// Result returns the encoded machine.Result of a request that the last step answered with OK.
	Result(ref raft.Ref) []byte
}
