// Package api implements a server's client and administration API.
//
// Each operation is a method of Service that validates the request, submits it to the node loop and
// waits for the reply. On a follower, a write fails with an error that names the leader. Two front
// ends call these methods and forward requests to the leader: the HTTP handlers (routes.go,
// forward.go) and multiplexed connections (pipe*.go). The package also enforces admission control
// (request.go, body.go), and explains why a member's version blocks a write (versions.go).
package api

import (
	"context"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/semaphore"

	"github.com/raftarium/raftarium/internal/traces/framing"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/auth/authz"
	"github.com/raftarium/raftarium/server/internal/node/callbacks"
	"github.com/raftarium/raftarium/server/internal/node/loop"
	"github.com/raftarium/raftarium/server/internal/node/metrics"
	"github.com/raftarium/raftarium/server/internal/transport/address"
	"github.com/raftarium/raftarium/server/wire"
)

// Shared has the settings and objects that are the same in all groups of a server. An additional
// group gets a copy of the whole struct, so it cannot miss a new field.
type Shared struct {
	Book      *address.Book // addresses of the peers, and the features that they support
	Guard     *authz.Guard
	Callbacks *callbacks.Set // the running handlers

	Timeout     time.Duration // request timeout
	StreamTime  time.Duration // write timeout for streaming responses
	MaxWaiting  int           // maximum number of requests in progress
	MaxBytes    int64         // memory budget for request bodies
	AllowFaults bool
	Build       string // the program's version
}

// Service handles the API requests for one Raft group. Its exported fields must be set before the
// first request.
type Service struct {
	Group string // group name; empty for the first group
	Node  *loop.Node
	Meter *metrics.Meter
	Shared

	// Handlers serve /v1/call/NAME.
	Handlers map[string]func(ctx context.Context, body []byte) ([]byte, error)
	Mounted  []Mount
	Groups   Groups // nil in an additional group
	// Annotate is describe.Describer.Annotate for a custom machine. It must be nil if values are
	// withheld.
	Annotate func([]framing.StreamItem)

	// admission is read-locked to admit a request, and write-locked to start draining. This ensures
	// that Idle counts every request that was admitted before Drain returned.
	admission  sync.RWMutex
	draining   atomic.Bool               // new requests are rejected
	stopping   chan struct{}             // closed when draining starts, to end client streams
	waiting    atomic.Int64              // number of requests in progress
	renewals   atomic.Int64              // number of requests that beginRenewal has admitted
	bodies     atomic.Int64              // bytes of memory used by request bodies
	large      *semaphore.Weighted       // see maxLargeBytes
	cut        atomic.Pointer[wire.Cut]  // the permanent cuts, as they were requested
	helloEnd   atomic.Pointer[time.Time] // see helloDeadline
	leaderConn leaderConn
	quorum     atomic.Pointer[quorumPeriod]
	proposals  proposalTracker
	cluster    string     // this group's UUID; see wire.HeaderCluster
	hostsKV    bool       // the result of IsKV
	backupMu   sync.Mutex // held during a backup
}

// Mount is an additional route that the caller adds to the API.
type Mount struct {
	Pattern  string
	Handler  http.Handler
	Internal bool // the handler is the server's own, and not the embedding program's
}

// Open attaches the service to its node. It must be called before the first request.
func (s *Service) Open(n *loop.Node) {
	s.Node = n
	s.large = semaphore.NewWeighted(maxLargeBytes)
	s.stopping = make(chan struct{})
	s.quorum.Store(newQuorumPeriod())
	s.cut.Store(n.Cut.OrNil())
	s.cluster, s.hostsKV = n.Peers.Self.Cluster.String(), IsKV(n.Machine)
}

// Bodies returns the memory used by the bodies of requests in progress, in bytes.
func (s *Service) Bodies() int64 { return s.bodies.Load() }

// Place is the log position of a committed entry.
type Place struct {
	Index raft.Index
	Term  raft.Term
	Pos   uint64 // byte offset of the entry's data in a ledger
}
