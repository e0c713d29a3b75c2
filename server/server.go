package server

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"github.com/raftarium/raftarium/internal/logstore"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server/internal/auth/connlimit"
	"github.com/raftarium/raftarium/server/internal/auth/credential"
	"github.com/raftarium/raftarium/server/internal/auth/tlsconfig"
	"github.com/raftarium/raftarium/server/internal/events/describe"
	"github.com/raftarium/raftarium/server/internal/node/api"
	"github.com/raftarium/raftarium/server/internal/node/callbacks"
	"github.com/raftarium/raftarium/server/internal/node/groups"
	"github.com/raftarium/raftarium/server/internal/node/loop"
	"github.com/raftarium/raftarium/server/internal/node/metrics"
	"github.com/raftarium/raftarium/server/internal/node/peers"
	"github.com/raftarium/raftarium/server/internal/node/unfinished"
	"github.com/raftarium/raftarium/server/internal/protocol/respond"
	"github.com/raftarium/raftarium/server/internal/transport/address"
	"github.com/raftarium/raftarium/server/internal/transport/wsconn"
	"github.com/raftarium/raftarium/server/wire"
	"github.com/raftarium/raftarium/store"
)

// Handler answers requests to POST /v1/call/NAME at the server that was asked. To change the
// replicated state it calls Server.Propose with ctx. It must return when ctx ends. It owns body.
// The server copies the result after the handler returns, so concurrent calls must not write to it.
//
// A plain error or a panic reaches the client as an unknown outcome. A *Problem, also a wrapped
// one, reaches it unchanged, unless a proposal of the call may have committed: the outcome is then
// unknown too. If the machine rejects a command, return that as a result instead of an error.
//
// A proposal whose context is not derived from that of a running handler counts for all calls that
// are running on this server when it starts. A handler that causes an effect in any other way, such
// as through a client or a queue that outlives the call, must not return a refusal.
type Handler func(ctx context.Context, body []byte) ([]byte, error)

// Server is one node of a cluster. Create it with New, add a state machine and handlers if needed,
// then call Start and, at the end, Shutdown. Its methods may be called at any time and from any
// goroutine. Propose, Read and Barrier are refused before Start and after Shutdown.
type Server struct {
	cfg    Config
	groups *groups.Set
	book   *address.Book
	peers  *peers.Peers // the transport, which all groups share; nil before Start

	// These belong to the first group.
	api       *api.Service
	machine   machine.StateMachine      // nil unless RegisterStateMachine was called
	node      atomic.Pointer[loop.Node] // nil until Start has read the store
	describer *describe.Describer       // nil unless the registered machine needs one
	failed    chan struct{}             // see Failed

	listeners []func(Leadership)
	callbacks *callbacks.Set

	mu      sync.Mutex
	state   state
	stopper *stopper // nil unless Shutdown was called after Start

	serving         atomic.Bool   // Start has started the nodes; remains true after Shutdown
	startDone       chan struct{} // closed when Start returns
	cancelStart     context.CancelCauseFunc
	shutdownTimeout time.Duration // see defaultShutdownTimeout

	background     sync.WaitGroup // the goroutines of groups.Reconcile and poll
	stopBackground context.CancelFunc

	secure   *tlsconfig.Identity // nil without TLS
	http     *http.Server
	listener net.Listener
	addr     atomic.Pointer[net.Addr] // of listener
	served   chan struct{}            // closed when the port is no longer served
	sockets  *wsconn.Sockets

	credentials *credential.Set
	connections connections
}

// state is how far a server's life has gone.
type state uint8

const (
	built state = iota
	started
	stopped
)

// ErrStarted is wrapped by the errors of methods that must be called before Start.
var ErrStarted = errors.New("the server has already been started")

// New returns a server, or an error that says what is wrong with the configuration.
func New(cfg Config) (*Server, error) {
	if err := cfg.checkRestoreFinished(); err != nil {
		return nil, fmt.Errorf("server: configuring %v: %w", cfg.ID, err)
	}
	c, err := cfg.detached().complete()
	if err != nil {
		return nil, fmt.Errorf("server: configuring %v: %w", cfg.ID, err)
	}
	s := &Server{cfg: c, served: make(chan struct{}), sockets: wsconn.NewSockets(),
		failed: make(chan struct{}), callbacks: callbacks.NewSet(), startDone: make(chan struct{}),
		shutdownTimeout: defaultShutdownTimeout}
	if err := s.loadTLS(); err != nil {
		return nil, fmt.Errorf("server: configuring %v: TLS: %w", c.ID, err)
	}
	if s.credentials, err = c.openCredentials(); err != nil {
		return nil, fmt.Errorf("server: configuring %v: %w", c.ID, err)
	}
	var kept store.FS
	if c.Store == store.KindFile {
		kept = c.FS
	}
	s.book = address.New(c.ID, c.Log, kept, c.Dir, func() { s.peers.BookChanged() }, c.Members,
		c.Joined)
	read := metrics.Config{Status: s.Status, Build: c.Build, Peers: peers.Version,
		Lag:    func() map[raft.NodeID]raft.Index { return s.node.Load().Lag() },
		Bodies: func() int64 { return s.api.Bodies() }, Dir: c.Dir}
	guard := &Guard{Bind: c.Listen, Hosts: append([]string{address.Host(c.own())}, c.AllowHosts...),
		Origins: c.AllowOrigins, Token: s.credentials.Token.Current(),
		Secret: s.credentials.Secret.Current(), Credentials: s.credentials,
		Mutual: c.TLS.CA != "", Verified: c.TLS.CA != "", ClientAuth: c.TLS.RequireCert,
		TokenOptional: c.TokenOptional}
	s.api = &api.Service{Meter: metrics.New(&read),
		Handlers: map[string]func(context.Context, []byte) ([]byte, error){},
		Shared: api.Shared{Book: s.book, Guard: guard, Callbacks: s.callbacks, Timeout: c.Timeout,
			StreamTime: c.StreamTime, MaxWaiting: c.MaxWaiting, MaxBytes: c.MaxBytes,
			AllowFaults: c.AllowFaults, Build: c.Build}}
	settings := c.groupsConfig()
	settings.Node.Failure = s.failed
	s.groups = groups.New(settings, s.api)
	if s.secure != nil {
		s.api.Meter.ExposeCertificate(s.secure.Expires, s.secure.AuthorityExpires)
	}
	s.limitConnections()
	return s, nil
}

// checkRestoreFinished returns an error if Dir belongs to a restore that has not finished,
// whichever store the server uses.
func (c *Config) checkRestoreFinished() error {
	if c.Dir == "" {
		return nil
	}
	if c.FS == nil {
		return unfinished.Check(logstore.ReadOnly(), c.Dir)
	}
	return unfinished.Check(c.FS, c.Dir)
}

// RegisterStateMachine sets the server's state machine, which must be empty unless it is a
// machine.Resumer. It replaces the one that Config.Machine names.
func (s *Server) RegisterStateMachine(m machine.StateMachine) error {
	return s.register("the state machine "+m.Name(), func() error {
		if s.machine != nil {
			return fmt.Errorf("%s is already registered", s.machine.Name())
		}
		s.machine = m
		return nil
	})
}

// Handle registers a handler for POST /v1/call/NAME. Each name can be registered once.
func (s *Server) Handle(name string, h Handler) error {
	return s.register("the handler "+respond.Quote(name), func() error {
		switch {
		case name == "" || h == nil:
			return errors.New("a handler needs a name and a function")
		case s.api.Handlers[name] != nil:
			return errors.New("a handler with that name is already registered")
		}
		s.api.Handlers[name] = h
		return nil
	})
}

// Mount serves another pattern of http.ServeMux on the server's port. The Guard checks the Host and
// Origin headers, and authorizes the viewers of a hub. To require the token for any other handler,
// wrap it in Guard().Client. If h has a method Serves, like that of package static, that reports
// which requests are for public files, see Guard.Public.
//
// If it has a method OfGroup(name string) http.Handler, that returns what serves the pattern for
// another Raft group.
//
// Shutdown waits for a running handler, which must return when its request's context ends.
func (s *Server) Mount(pattern string, h http.Handler) error {
	return s.register("the pattern "+respond.Quote(pattern), func() error {
		if files, ok := h.(interface{ Serves(*http.Request) bool }); ok {
			s.api.Guard.Public = files.Serves
		}
		s.api.Mounted = append(s.api.Mounted, api.Mount{Pattern: pattern, Handler: h})
		return nil
	})
}

func (s *Server) register(what string, do func() error) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	err := error(ErrStarted)
	if s.state == built {
		err = do()
	}
	if err != nil {
		return fmt.Errorf("server: registering %s: %w", what, err)
	}
	return nil
}

// Guard returns the guard of the server's port, not a copy. Do not modify it after Start.
func (s *Server) Guard() *Guard { return s.api.Guard }

// Addr returns the address on which the server listens; nil before Start.
func (s *Server) Addr() net.Addr {
	if addr := s.addr.Load(); addr != nil {
		return *addr
	}
	return nil
}

// Failed returns a channel that is closed when the node has stopped because its disk or its state
// machine failed, or an invariant was violated. Err then returns the reason.
func (s *Server) Failed() <-chan struct{} { return s.failed }

// Err returns why the node has stopped by itself; nil if it has not.
func (s *Server) Err() error {
	if node := s.node.Load(); node != nil {
		return node.Err()
	}
	return nil
}

// Status returns the state of the node. Before Start, it has only the ID.
func (s *Server) Status() raft.Status {
	if node := s.node.Load(); node != nil {
		return node.Status()
	}
	return raft.Status{ID: s.cfg.ID}
}

// Metadata returns the members of the cluster and its leader, as far as this server knows. Before
// Start, it has only the IDs of the server and the cluster.
func (s *Server) Metadata() wire.Metadata {
	if !s.serving.Load() {
		return wire.Metadata{ID: s.cfg.ID, Cluster: s.cfg.Cluster.String()}
	}
	return s.api.Metadata()
}

// Propose appends a copy of command to the log, and forwards it if another server is the leader.
// During an election it waits for the new leader, for at most Config.Timeout. It returns the place
// of the committed entry and the machine's result. The error is a *Problem; if its Outcome is
// unknown, the command may have been applied.
func (s *Server) Propose(ctx context.Context, command []byte) (place Place, out []byte,
	err error) {
	if !s.serving.Load() {
		return place, nil, s.notServing()
	}
	return s.api.Propose(api.FromProgram(ctx), command)
}

// Read returns the answer of this server's state machine to a query. The machine has then applied
// every command whose success was reported before the call, whether this server leads or not.
// Without a leader Read waits for one, for at most Config.Timeout. The error is a *Problem.
func (s *Server) Read(ctx context.Context, query []byte) (place Place, out []byte, err error) {
	if !s.serving.Load() {
		return place, nil, s.notServing()
	}
	return s.api.Read(api.FromProgram(ctx), query)
}

// Barrier returns once this server's state machine has applied every entry that was committed
// before the call, whether this server leads or not. A read of the machine's database that starts
// afterwards is linearizable. Barrier writes nothing to the log, and does not call the machine. The
// result has an index that the machine has applied. Like Read, Barrier waits for a leader, and it
// returns the same errors.
//
// The machine keeps running while the program reads. Each batch, restore and reset must therefore
// become visible atomically, and a read of several values needs one transaction.
func (s *Server) Barrier(ctx context.Context) (Place, error) {
	if !s.serving.Load() {
		return Place{}, s.notServing()
	}
	return s.api.Barrier(api.FromProgram(ctx))
}

// notServing returns the error for a request to a server whose Start has not succeeded.
func (s *Server) notServing() *Problem {
	return &Problem{Status: http.StatusServiceUnavailable, Outcome: raft.OutcomeRefused,
		Text: s.cfg.ID.String() + " is not running; call Start first, and check its error"}
}

// newHTTP makes the server of the port.
func (s *Server) newHTTP() *http.Server {
	return &http.Server{
		Handler:           s.connections.accepted.Handler(s.unreadyIfExpired(s.groups.Handler())),
		ConnContext:       s.callbacks.ConnContext,
		ConnState:         s.callbacks.ConnState,
		ReadHeaderTimeout: 5 * time.Second,
		ReadTimeout:       30 * time.Second,
		IdleTimeout:       connlimit.IdleTime,
		MaxHeaderBytes:    16 << 10,
		ErrorLog:          errorLog(s.cfg.Log),
	}
}
