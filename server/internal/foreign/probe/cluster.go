// Package probe has what the clients of other programs share: the types for what such a program
// reports about its Raft cluster, read-only requests, and one-sentence explanations of errors.
package probe

import (
	"context"
	"errors"
)

// Program is a kind of program that reports on its Raft cluster through an HTTP API. Each request
// goes to a URL, and changes nothing there. The URL may belong to a load balancer, so that two
// requests reach different servers. A result therefore takes the leader and the terms from a single
// response.
type Program interface {
	// Cluster returns what the server there knows about all members.
	Cluster(ctx context.Context, at string) ([]Member, error)
	// Server returns what the server there reports about itself.
	Server(ctx context.Context, at string) (Server, error)
	// Close closes idle connections.
	Close()
}

// ErrBusy is returned by Program.Server if the server is running but cannot report its status now.
var ErrBusy = errors.New("it is too busy to report its status")

// Member is a member as another server knows it. What is not reported has the zero value.
type Member struct {
	ID      string // in the Raft configuration
	Name    string // for people; empty if that is the ID
	Address string // where the other members reach it
	URL     string // where it says that clients reach it
	Voter   Flag
	Leader  bool
	// Reached says whether the reporting server is in contact with it. The fields below are current
	// only if it is Yes.
	Reached   Flag
	LastIndex uint64 // the last entry of its log
	LastTerm  uint64 // and the term of that
	Contact   string // how long ago the leader had contact with it, as 32ms
	Health    string // as Flag.Health returns it; empty if the program does not judge health
	Version   string
}

// State is the Raft state of a server. It is empty if the state is missing or not known here.
type State string

// The known states.
const (
	Leader    State = "Leader"
	Follower  State = "Follower"
	Candidate State = "Candidate"
	Changing  State = "Changing" // the status is inconsistent, and the next one will be usable
)

// Server is what a server reports about itself. What is not reported has the zero value.
type Server struct {
	// ID or Address says which member it is. A standby of Vault has neither, nor has an agent that
	// takes no part in Raft.
	ID, Address string
	State       State
	Term        uint64
	Commit      uint64
	Applied     uint64
	LastIndex   uint64 // the last entry of its log
	LastTerm    uint64 // and the term of that
	Snapshot    uint64 // the last entry in its newest snapshot
	Version     string
	// HasLeader says whether it knows a leader. If so, Leader is the Raft address of that member.
	HasLeader Flag
	Leader    string
}

// SetLeader records the leader's Raft address as a response has it: nil if the field is missing,
// and empty if the server knows no leader.
func (s *Server) SetLeader(address *string) {
	switch {
	case address == nil:
	case *address == "":
		s.HasLeader = No
	default:
		s.HasLeader, s.Leader = Yes, *address
	}
}
