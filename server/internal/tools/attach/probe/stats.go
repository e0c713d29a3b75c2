package probe

// Stats is the output of Raft.Stats in github.com/hashicorp/raft. Products publish it with the
// original keys, and some encode the numbers as strings. The fields are listed in the order in
// which hashicorp/raft reads them. Only LastIndex and LastTerm are read together.
type Stats struct {
	// LastIndex and LastTerm identify the last entry in the log store. After a snapshot was
	// installed, that entry can be older than the snapshot.
	LastIndex Number `json:"last_log_index"`
	LastTerm  Number `json:"last_log_term"`
	Snapshot  Number `json:"last_snapshot_index"`
	State     Enum   `json:"state"`         // a leader steps down before it raises its term
	Term      Number `json:"term"`          // the current term
	Commit    Number `json:"commit_index"`  // 0 after a restart; not raised by a snapshot
	Applied   Number `json:"applied_index"` // queued for the state machine, or in a snapshot
}

var states = map[Enum]State{"leader": Leader, "follower": Follower, "candidate": Candidate}

// Server converts the statistics to a Server. hashicorp/raft does not read the fields atomically,
// so they can be inconsistent during an election. A leader starts its term by appending an entry.
// If the statistics show a leader whose last entry is from another term, they are therefore
// inconsistent, and Server returns the state Changing. If the two terms are equal, the term has not
// changed while the state was read between them, so the server really was the leader of that term.
func (s *Stats) Server() Server {
	all := Server{State: states[s.State], Term: uint64(s.Term), Commit: uint64(s.Commit),
		Applied: uint64(s.Applied), LastIndex: uint64(s.LastIndex), LastTerm: uint64(s.LastTerm),
		Snapshot: uint64(s.Snapshot)}
	if all.State == Leader && all.Term != all.LastTerm && all.Term != 0 && all.LastTerm != 0 {
		all.State, all.Term = Changing, 0
	}
	return all
}
