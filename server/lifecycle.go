package server

import (
	"context"
	"errors"
	"fmt"
	"log"
	"log/slog"
	"net/http"

	"github.com/raftarium/raftarium/internal/system/tcplisten"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/auth/hmacauth"
	"github.com/raftarium/raftarium/server/internal/events/describe"
	"github.com/raftarium/raftarium/server/internal/node/peers"
	"github.com/raftarium/raftarium/server/internal/testhook"
)

// errShutDown is the error of a Start that outlasts a concurrent call of Shutdown.
var errShutDown = errors.New("the server was shut down meanwhile")

// Start recovers the saved data, binds the port, loads the newest snapshot, and then lets the node
// take part in elections. A server without data first waits for up to a second, unless Config.New
// is set. If the port is in use, Start fails before it has reset or restored the state machine.
// Connections that arrive during the start wait for its end. After an error nothing is left open.
//
// The context limits the start, not the life of the server. If it ends during a restore, the next
// read in the machine's RestoreFrom fails. Start always waits for the machine's method to return.
func (s *Server) Start(ctx context.Context) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	if !s.beginStart(cancel) {
		return fmt.Errorf("server: starting %v: %w", s.cfg.ID, ErrStarted)
	}
	defer close(s.startDone)
	if err := s.start(ctx); err != nil {
		if errors.Is(err, context.Canceled) && errors.Is(context.Cause(ctx), errShutDown) {
			err = fmt.Errorf("%w: %w", errShutDown, err)
		}
		// Only the first error is reported.
		if s.listener != nil {
			_ = s.listener.Close()
		}
		s.describer.Close()
		return fmt.Errorf("server: starting %v: %w", s.cfg.ID, err)
	}
	return nil
}

// beginStart reports whether the server may be started. s.mu must not be held while the program's
// code runs, because that code may call the server's methods.
func (s *Server) beginStart(cancel context.CancelCauseFunc) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.state != built {
		return false
	}
	s.state, s.cancelStart, s.listener = started, cancel, s.cfg.Listener
	return true
}

func (s *Server) start(ctx context.Context) error {
	s.startDescriber()
	s.startHandlers()
	s.peers = s.newPeers()
	s.cfg.observe(testhook.StepRecover)
	node, err := s.groups.Open(ctx, s.machine, s.peers, func() error {
		// Bind first: a second copy of a running server must not reset that server's database.
		if err := s.listen(ctx); err != nil {
			return err
		}
		s.cfg.observe(testhook.StepLoad)
		return ctx.Err()
	})
	if err != nil {
		return err
	}
	s.node.Store(node)
	s.cfg.observe(testhook.StepListen)
	s.addr.Store(new(s.listener.Addr()))
	s.cfg.observe(testhook.StepElect)
	if err := ctx.Err(); err != nil {
		return errors.Join(err, s.groups.Close())
	}
	s.groups.Start()
	s.http = s.newHTTP()
	s.serving.Store(true)
	go s.serve()
	running, stop := context.WithCancel(context.Background())
	s.stopBackground = stop
	s.background.Go(func() { s.groups.Reconcile(running) })
	s.background.Go(func() { s.poll(running) })
	if s.cfg.SecretFile != "" { // any other secret never changes
		s.background.Go(func() { s.peers.Signer.Maintain(running) })
	}
	for _, l := range s.listeners {
		s.callbacks.GoListener(func() { s.reportLeadership(l) })
	}
	return nil
}

// startDescriber lets the registered machine describe its commands. It may clone the machine, so it
// must run before the snapshot is restored.
func (s *Server) startDescriber() {
	if s.machine == nil || s.cfg.Withhold {
		return
	}
	s.describer = describe.New(s.machine, s.cfg.Log.With("node", s.cfg.ID.String()))
	if s.describer != nil {
		s.api.Annotate = s.describer.Annotate
	}
}

func (s *Server) listen(ctx context.Context) (err error) {
	if s.listener == nil {
		if s.listener, err = tcplisten.ListenContext(ctx, s.cfg.Listen); err != nil {
			return fmt.Errorf("listening on %s: %w", s.cfg.Listen, err)
		}
	}
	return nil
}

// errorLog gives net/http a log for what clients do wrong: nobody reads it but the curious.
func errorLog(l *slog.Logger) *log.Logger {
	return slog.NewLogLogger(l.Handler(), slog.LevelDebug)
}

// newPeers returns the transport to the other servers. groups.Set.Open completes it.
func (s *Server) newPeers() *peers.Peers {
	signer := &hmacauth.Signer{Secrets: s.Secrets}
	dial := peers.Dialer(s.cfg.ID)
	return &peers.Peers{Self: peers.Hello{Version: peers.Version, Cluster: s.cfg.Cluster,
		Group: uint64(s.cfg.Raft.Group), From: s.cfg.ID, Level: peers.Level, Address: s.cfg.own()},
		Signer: signer, Book: s.book, Log: s.cfg.Log, Meter: s.api.Meter, Sockets: s.sockets,
		Forward: peers.NewLimitedForwarder(s.TLS(), signer, s.connections.forwards.Wrap(dial)),
		TLS:     s.TLS(), Dial: dial, Cut: map[raft.NodeID]bool{}}
}

// serve answers requests until the port is closed.
func (s *Server) serve() {
	defer close(s.served)
	listener := s.wrapTLS(s.connections.accepted.Listener(s.listener))
	if err := s.http.Serve(listener); !errors.Is(err, http.ErrServerClosed) {
		s.cfg.Log.Error("the server has stopped listening", "node", s.cfg.ID.String(), "err",
			err.Error())
	}
}
