// Package api answers the requests of clients and administrators. What they can ask for are methods
// of Service: they check a request, submit it to the node loop, and wait. The HTTP API calls them,
// and passes a request on where another server must answer it. routes.go lists all paths.
package api

import (
	"context"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/semaphore"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/auth/authz"
	"github.com/raftarium/raftarium/server/internal/node/loop"
	"github.com/raftarium/raftarium/server/internal/node/metrics"
	"github.com/raftarium/raftarium/server/internal/transport/address"
	"github.com/raftarium/raftarium/server/wire"
)

// Service answers the requests of clients, administrators and other members. The exported fields
// must be set before the first request.
type Service struct {
	Group string // the name of a group beside the first one; see OfGroup
	Node  *loop.Node
	Book  *address.Book // where the servers are reached
	Meter *metrics.Meter
	Guard *authz.Guard

	Timeout     time.Duration // of a request
	StreamTime  time.Duration // a hub that takes no frame for so long is cut off
	MaxWaiting  int           // requests that may wait at once
	MaxBytes    int64         // of memory for the bodies of open requests
	AllowFaults bool
	Build       string // the program's version

	Handlers map[string]func(ctx context.Context, body []byte) ([]byte, error) // of /v1/call/NAME
	Mounted  []Mount
	Followed func(context.Context) // waits until other groups have taken over the members; or nil

	// entering is held while a request is counted in, and while refusing begins: after that nobody
	// is counted in any more, as waiting for requests asks.
	entering sync.RWMutex
	refusing atomic.Bool         // no new requests
	over     chan struct{}       // closed then; streams to clients end
	waiting  atomic.Int64        // proposals that wait
	bodies   atomic.Int64        // bytes of memory for the bodies of open requests
	large    *semaphore.Weighted // see largeAtOnce
	requests sync.WaitGroup
	cut      atomic.Pointer[wire.Cut] // what is in force
	ways     ways
	cluster  string     // the UUID of this group, see wire.HeaderCluster
	hostsKV  bool       // the machine is a machine.KV, whose sessions and TTLs the host manages
	copying  sync.Mutex // held while a backup is made
}

// Mount is a handler that somebody else brings.
type Mount struct {
	Pattern string
	Handler http.Handler
}

// Open prepares the service for requests to a node.
func (s *Service) Open(n *loop.Node) {
	s.Node, s.large, s.over = n, semaphore.NewWeighted(largeAtOnce), make(chan struct{})
	s.cut.Store(n.Cut.OrNil())
	s.cluster, s.hostsKV = n.Peers.Self.Cluster.String(), IsKV(n.Machine)
}

// Bodies returns how much memory the bodies of open requests take, in bytes.
func (s *Service) Bodies() int64 { return s.bodies.Load() }

// Refuse has the service take no new requests. It returns the group of those that wait.
func (s *Service) Refuse() *sync.WaitGroup {
	s.entering.Lock()
	defer s.entering.Unlock()
	if !s.refusing.Swap(true) {
		close(s.over)
	}
	return &s.requests
}

// Place is the position of a committed entry.
type Place struct {
	Index raft.Index
	Term  raft.Term
	Pos   uint64 // of a ledger's body: its byte position
}
