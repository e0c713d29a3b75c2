package host

import "github.com/raftarium/raftarium/raft"

// Executor is an Engine that has its own state machine, such as a user's program in 'raftarium
// lab'. The host takes results from the Executor, and uses its own state machine only for the
// visualization. The Executor receives the query of a read in Input.Data.
type Executor interface {
	// Result returns the encoded machine.Result of a request that the last step answered with OK.
	Result(ref raft.Ref) []byte
}
