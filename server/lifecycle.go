package server

import (
	"context"
	"errors"
	"fmt"
	"log"
	"log/slog"
	"net"
	"net/http"
	"sync"
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/auth/hmacauth"
	"github.com/raftarium/raftarium/server/internal/node/diskspace"
	"github.com/raftarium/raftarium/server/internal/transport/peers"
	"github.com/raftarium/raftarium/store"
)

// Step is a part of a server's start or shutdown.
type Step string

// The steps, in the order in which they are made.
const (
	StepRecover  Step = "recover"  // open the store and read what it holds
	StepLoad     Step = "load"     // give the newest snapshot to the state machine
	StepListen   Step = "listen"   // open the port
	StepElect    Step = "elect"    // let the node take part
	StepRefuse   Step = "refuse"   // take no new requests, and let those that wait be answered
	StepStepDown Step = "stepDown" // hand over leadership
	StepDrain    Step = "drain"    // let answers, writes and streams end
	StepFlush    Step = "flush"    // wait for the disk
	StepClose    Step = "close"    // give back port and store
)

// drainTime bounds each wait of a shutdown, beside the caller's context.
const drainTime = 2 * time.Second

// Start recovers the saved data, loads the newest snapshot, opens the port, and then lets the node
// take part in elections. With the memory store this can take up to a second. The context limits
// the start, not the life of the server. After an error nothing is left open.
func (s *Server) Start(ctx context.Context) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.state != built {
		return fmt.Errorf("server: starting %v: %w", s.cfg.ID, ErrStarted)
	}
	s.state = started
	if err := s.start(ctx); err != nil {
		s.state = stopped
		if s.cfg.Listener != nil {
			_ = s.cfg.Listener.Close() // the first error is the one to tell
		}
		return fmt.Errorf("server: starting %v: %w", s.cfg.ID, err)
	}
	return nil
}

func (s *Server) start(ctx context.Context) (err error) {
	if err = s.recover(ctx, s.connect); err != nil {
		return err
	}
	defer func() {
		if err != nil {
			err = errors.Join(err, s.others.close(), s.node.Store.Close())
		}
	}()
	if err = s.openGroups(ctx); err != nil {
		return err
	}
	s.cfg.Observe(StepListen)
	if err = s.listen(ctx); err != nil {
		return err
	}
	s.cfg.Observe(StepElect)
	for _, g := range s.groups() {
		g.run()
	}
	s.http = s.newHTTP()
	go s.serve()
	keeping, settle := context.WithCancel(context.Background())
	s.settle = settle
	s.keepGroups(keeping)
	s.managing.Go(func() { s.poll(keeping) })
	return nil
}

func (s *Server) listen(ctx context.Context) error {
	s.listener = s.cfg.Listener
	if s.listener != nil {
		return nil
	}
	var lc net.ListenConfig
	l, err := lc.Listen(ctx, "tcp", s.cfg.Listen)
	if err != nil {
		return fmt.Errorf("listening on %s: %w", s.cfg.Listen, err)
	}
	s.listener = l
	return nil
}

// Shutdown refuses new requests, waits for those under way, transfers leadership, waits for the
// disk and closes everything. When the context ends it stops waiting and cuts off the rest. It does
// nothing if the server was not started or is already shut down.
func (s *Server) Shutdown(ctx context.Context) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.state != started {
		s.state = stopped
		return nil
	}
	s.state = stopped
	s.settle()
	s.managing.Wait()
	all := s.groups()
	s.cfg.Observe(StepRefuse)
	together(all, func(g *group) { await(ctx, g.api.Refuse()) })
	s.cfg.Observe(StepStepDown)
	together(all, func(g *group) { bounded(ctx, g.node.StepDown) })
	s.cfg.Observe(StepDrain)
	together(all, func(g *group) { bounded(ctx, g.node.Stop) })
	bounded(ctx, s.drain)
	s.cfg.Observe(StepFlush)
	together(all, func(g *group) { g.node.Flush() })
	s.cfg.Observe(StepClose)
	err := errors.Join(s.others.close(), s.node.Store.Close())
	s.peers.Forward.CloseIdleConnections()
	if err != nil {
		return fmt.Errorf("server: shutting down %v: %w", s.cfg.ID, err)
	}
	return nil
}

// errorLog gives net/http a log for what clients do wrong: nobody reads it but the curious.
func errorLog(l *slog.Logger) *log.Logger {
	return slog.NewLogLogger(l.Handler(), slog.LevelDebug)
}

// space returns the size of the disk that holds the data and its free space, in bytes.
func (c *Config) space() (size, free uint64, err error) {
	if fs, ok := c.FS.(interface {
		Space(dir string) (size, free uint64, err error)
	}); ok {
		return fs.Space(c.Dir)
	}
	return diskspace.Space(c.Dir)
}

// connect makes the connections with the other servers. Nothing runs yet.
func (s *Server) connect(st store.Store) *peers.Peers {
	s.book.Recall()
	signer := &hmacauth.Signer{Secrets: s.Secrets, NeedsSecret: s.book.NeedsSecret}
	return &peers.Peers{Self: peers.Hello{Version: peers.Version, Cluster: s.cfg.Cluster,
		Group: uint64(s.cfg.Raft.Group), From: s.cfg.ID, Boot: s.boot, Level: peers.Level,
		Address: s.cfg.own()},
		Signer: signer, Book: s.book, Log: s.cfg.Log, Meter: s.api.Meter, Sockets: s.sockets,
		Forward: peers.NewLimitedForwarder(s.TLS(), signer, &s.connections.forwards),
		TLS:     s.TLS(), Store: st, Cut: map[raft.NodeID]bool{}}
}

// serve answers requests until the port is closed.
func (s *Server) serve() {
	defer close(s.served)
	listener := s.encrypted(s.connections.accepted.Listener(s.listener))
	if err := s.http.Serve(listener); !errors.Is(err, http.ErrServerClosed) {
		s.cfg.Log.Error("the server has stopped listening", "node", s.cfg.ID.String(), "err",
			err.Error())
	}
}

// drain lets the streams tell the last event, and closes the port and all connections.
func (s *Server) drain(ctx context.Context) {
	if err := s.http.Shutdown(ctx); err != nil {
		_ = s.http.Close() // who is still there is cut off
	}
	<-s.served
	together(s.groups(), func(g *group) { await(ctx, &g.node.Recorder.Streams) })
	s.sockets.Close()
}

// bounded does a part of a shutdown with a context that ends after drainTime at the latest.
func bounded(ctx context.Context, do func(context.Context)) {
	ctx, cancel := context.WithTimeout(ctx, drainTime)
	defer cancel()
	do(ctx)
}

// await waits for the end of a group, at most drainTime and not beyond the context.
func await(ctx context.Context, g *sync.WaitGroup) {
	over := make(chan struct{})
	go func() {
		g.Wait()
		close(over)
	}()
	bounded(ctx, func(ctx context.Context) {
		select {
		case <-over:
		case <-ctx.Done():
		}
	})
}

// free returns the free space on the disk that holds the data, in bytes.
func (c *Config) free() (uint64, error) {
	_, free, err := c.space()
	return free, err
}
