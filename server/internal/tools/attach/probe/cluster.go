// Package probe is the common base of the clients for other Raft products, such as Consul and
// Vault. It defines the Program interface with its result types, an HTTP client for read-only
// requests, and user-facing explanations of connection errors.
package probe

import (
	"context"
	"errors"
)

// Program is a client for a product that reports the state of its Raft cluster through an HTTP API.
// All requests are read-only. A URL may belong to a load balancer, so two requests may reach
// different servers. An implementation must therefore take the leader and the terms from a single
// response.
type Program interface {
	// Cluster returns all members as the server at the URL sees them.
	Cluster(ctx context.Context, at string) ([]Member, error)
	// Server returns the status of the server at the URL.
	Server(ctx context.Context, at string) (Server, error)
	// Close closes idle connections.
	Close()
}

// ErrBusy is returned by Program.Server if the server is running but cannot report its status now.
var ErrBusy = errors.New("it is too busy to report its status")

// Member is a cluster member as reported by another server. Fields that the product does not report
// are zero.
type Member struct {
	ID      string // the server ID in the Raft configuration
	Name    string // display name; empty if the ID is the name
	Address string // Raft address
	URL     string // advertised client URL
	Voter   Flag
	Leader  bool
	// Reachable is whether the reporting server is in contact with this member. The fields below
	// are up to date only if Reachable is Yes.
	Reachable Flag
	LastIndex uint64 // index of the last log entry; for Vault, of the last applied entry
	LastTerm  uint64 // term of that entry, which may be lower than the member's current term
	Contact   string // time since the leader's last contact, e.g. "32ms"
	Health    string // result of Flag.Health; empty if the product has no health check
	Version   string
}

// State is the Raft role of a server. It is empty if the response has no role or an unrecognised
// role.
type State string

// The recognised Raft roles.
const (
	Leader    State = "Leader"
	Follower  State = "Follower"
	Candidate State = "Candidate"
	Changing  State = "Changing" // the status was read during an election and is inconsistent
)

// Server is the status that a server reports about itself. Fields that the product does not report
// are zero.
type Server struct {
	// ID or Address identifies the member. Both are empty for a Vault standby and for an agent that
	// does not run Raft.
	ID, Address string
	Cluster     string // the cluster ID, which only Vault reports
	State       State
	Term        uint64
	Commit      uint64 // a lower bound of the commit index
	Applied     uint64
	LastIndex   uint64 // index of the last log entry
	LastTerm    uint64 // term of the last log entry
	Snapshot    uint64 // last index in the latest snapshot
	Version     string
	// HasLeader is whether the server has a known leader. If it is Yes, Leader is the leader's Raft
	// address. It is not read together with Term, and may be the leader of an earlier term.
	HasLeader Flag
	Leader    string
}

// SetLeader sets HasLeader and Leader from a field of a response. address is nil if the field is
// missing, and points to "" if the server has no leader.
func (s *Server) SetLeader(address *string) {
	switch {
	case address == nil:
	case *address == "":
		s.HasLeader = No
	default:
		s.HasLeader, s.Leader = Yes, *address
	}
}
