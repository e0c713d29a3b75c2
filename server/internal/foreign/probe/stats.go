package probe

// Stats is the status that github.com/hashicorp/raft returns. Programs publish it with its names;
// some write the numbers as texts.
type Stats struct {
	State     Word   `json:"state"`
	Term      Number `json:"term"`
	Commit    Number `json:"commit_index"`
	Applied   Number `json:"applied_index"`
	LastIndex Number `json:"last_log_index"`
	LastTerm  Number `json:"last_log_term"`
	Snapshot  Number `json:"last_snapshot_index"`
}

var states = map[Word]State{"leader": Leader, "follower": Follower, "candidate": Candidate}

// Server converts the status. The library does not read its fields atomically, and a leader starts
// its term with an entry. So if a leader's last entry has another term, the status was taken during
// an election, and the state is Changing.
func (s *Stats) Server() Server {
	all := Server{State: states[s.State], Term: uint64(s.Term), Commit: uint64(s.Commit),
		Applied: uint64(s.Applied), LastIndex: uint64(s.LastIndex), LastTerm: uint64(s.LastTerm),
		Snapshot: uint64(s.Snapshot)}
	if all.State == Leader && all.Term != all.LastTerm && all.Term != 0 && all.LastTerm != 0 {
		all.State, all.Term = Changing, 0
	}
	return all
}
