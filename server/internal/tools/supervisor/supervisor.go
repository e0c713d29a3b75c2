// Package supervisor runs a local cluster ('raftarium run'). Every server is a process of its own,
// so that a kill is a SIGKILL and a pause a SIGSTOP. It serves the page and is the entry to the
// cluster.
package supervisor

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/raftarium/raftarium/internal/logstore"
	"github.com/raftarium/raftarium/internal/system/childproc"
	"github.com/raftarium/raftarium/internal/text/downcause"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/internal/auth/credential"
	"github.com/raftarium/raftarium/server/internal/auth/hmacauth"
	"github.com/raftarium/raftarium/server/internal/auth/tlsconfig"
	"github.com/raftarium/raftarium/server/internal/hub"
	"github.com/raftarium/raftarium/server/internal/node/peers"
	"github.com/raftarium/raftarium/server/internal/tools/supervisor/rundir"
	"github.com/raftarium/raftarium/server/wire"
)

// tellTime bounds how long the end of a node is waited for to take its place in the order.
const (
	tellTime   = 2 * time.Second
	settleTime = time.Second // so long the nodes' last words may take to their viewers
)

// Config is what a supervisor is told.
type Config struct {
	Program string   // the raftarium program itself
	Dir     string   // of the cluster's data
	Listen  string   // host:port of the page and the entry
	Nodes   int      // 1 to 9
	Store   string   // file or memory
	Machine string   // kv or ledger
	Groups  []string // further Raft groups, as in server.Config
	Restart bool     // start a node again that died by itself
	// FirstPort is the port of S1, and the other nodes get the following ports in the order of
	// their IDs. With 0 the ports are random.
	FirstPort int
	// RetainBytes and RetainAge are as in server.Config.
	RetainBytes uint64
	RetainAge   time.Duration
	// LazyReplication is as in server.Config.
	LazyReplication bool
	// LeaseReads and Preferred are as in raft.Config.
	LeaseReads bool
	Preferred  []raft.NodeID
	Build      string
	// Raft has the timeouts: ElectionMin and Heartbeat are passed to the nodes.
	Raft raft.Config

	// TLSCert and TLSKey are files with a certificate for the page and the entry, and its key. They
	// are read again when they change. The nodes are reached over loopback alone, without TLS.
	TLSCert, TLSKey string

	// ReadTokenFile and RotationGrace are as in server.Config. The token and the secret are files
	// in Dir, and are also read again when they change.
	ReadTokenFile string
	RotationGrace time.Duration

	AllowHosts   []string
	AllowOrigins []string
	Log          *slog.Logger
	// Output is where the nodes' own output goes; nil for the supervisor's standard error.
	Output *os.File
}

// Supervisor is made by Start and ends with Stop.
type Supervisor struct {
	cfg      Config
	cluster  cluster
	roster   *roster
	hub      *hub.Hub
	front    *front
	groups   atomic.Pointer[[]string] // the names of all groups, see refreshGroups
	learning sync.Mutex               // held while a node is asked for them
	starter  *childproc.Starter
	listener net.Listener
	asker    *http.Client
	unlock   func()
	news     news

	credentials *credential.Set
	identity    *tlsconfig.Identity // nil without TLS

	mu       sync.Mutex
	nodes    map[raft.NodeID]*process
	cuts     map[wire.Direction]bool
	writes   int // of viewers, that wait
	stopping bool
	wait     sync.WaitGroup
	ctx      context.Context
	cancel   context.CancelFunc
}

// Start opens the data directory and the address, starts the processes and serves the page. The
// error is one sentence that names what was in the way.
func Start(cfg Config) (*Supervisor, error) {
	if cfg.Nodes < 1 || cfg.Nodes > 9 {
		return nil, fmt.Errorf("--nodes %d: a local cluster has 1 to 9 nodes", cfg.Nodes)
	}
	if cfg.Log == nil {
		cfg.Log = slog.Default()
	}
	if err := cfg.normalizeHosts(); err != nil {
		return nil, err
	}
	// Listen first, so that a port that is taken leaves no new data directory behind. If the same
	// command is already running, the directory is the more useful thing to report.
	l, identity, err := cfg.listen()
	if err != nil {
		return nil, cmp.Or(rundir.InUse(cfg.Dir), err)
	}
	ports := childproc.Ports(cfg.FirstPort)
	if _, err := os.Stat(filepath.Join(cfg.Dir, "cluster.json")); err != nil && ports != 0 {
		if _, err := ports.Addresses(0, cfg.Nodes); err != nil {
			_ = l.Close()
			return nil, err
		}
	}
	c, unlock, err := openCluster(cfg)
	if err != nil {
		_ = l.Close()
		return nil, err
	}
	who, err := newRoster(c, ports)
	if err != nil {
		_ = l.Close()
		unlock()
		return nil, err
	}
	s := &Supervisor{cfg: cfg, cluster: c, roster: who, starter: childproc.NewStarter(),
		listener: l, unlock: unlock,
		nodes: map[raft.NodeID]*process{}, cuts: map[wire.Direction]bool{},
		news: make(news, mostNews), identity: identity}
	s.asker = peers.NewForwarder(nil, &hmacauth.Signer{Secrets: s.secrets})
	s.ctx, s.cancel = context.WithCancel(context.Background())
	if err := s.begin(); err != nil {
		s.Stop()
		return nil, err
	}
	return s, nil
}

// begin starts everything that Start has made room for.
func (s *Supervisor) begin() error {
	err := s.openCredentials()
	if err != nil {
		return err
	}
	if s.front, err = newFront(s); err != nil {
		return err
	}
	s.hub = hub.New(hub.Config{Cluster: s.cluster.UUID, Members: s.roster.members(),
		Secrets: s.secrets, Store: s.cfg.Store, Machine: s.cfg.Machine,
		Title: "a local cluster", Build: s.cfg.Build, Raft: s.cfg.Raft, Act: s.Act,
		Groups: s.knownGroups, Guard: s.front.guard, May: s.front.may, Log: s.cfg.Log})
	for _, id := range s.roster.ids() {
		s.nodes[id] = &process{id: id, fresh: s.cluster.fresh}
	}
	for _, id := range s.roster.ids() {
		if err := s.launch(id, ""); err != nil {
			return err
		}
	}
	s.resume()
	s.wait.Go(s.poll)
	s.wait.Add(2)
	go s.watchLeader()
	go func() {
		defer s.wait.Done()
		s.front.serve(s.listener)
	}()
	return nil
}

// Addr gives the address that is served.
func (s *Supervisor) Addr() string { return s.listener.Addr().String() }

// TokenFile names the file that holds the token.
func (s *Supervisor) TokenFile() string { return s.cluster.path("token") }

// Stop shuts the cluster down gracefully. It rejects new requests, asks every node to exit, and
// kills those that do not exit in time. Viewers receive the events of the shutdown.
func (s *Supervisor) Stop() {
	s.mu.Lock()
	s.stopping = true
	var running []childproc.Process
	for _, p := range s.nodes {
		if p.Cmd != nil {
			running = append(running, p.Process)
		}
	}
	s.mu.Unlock()
	_ = s.listener.Close()
	if s.front != nil {
		s.front.close()
	}
	childproc.Terminate(running)
	s.cancel()
	if s.hub != nil {
		s.hub.Settle(settleTime)
		s.hub.Close()
	}
	s.wait.Wait()
	s.starter.Close()
	s.asker.CloseIdleConnections()
	s.unlock()
}

func (s *Supervisor) isStopping() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.stopping
}

// launch starts a node's process and watches over it; by says who starts it again. The caller does
// not hold the lock.
func (s *Supervisor) launch(id raft.NodeID, by string) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	p := s.nodes[id]
	if s.stopping || p.Cmd != nil {
		return nil
	}
	_ = s.credentials.Secret.Reload() // the new process knows only what the file holds now
	cmd := s.command(id)
	pipe, err := s.starter.Start(cmd)
	if err != nil {
		return fmt.Errorf("starting the process of %v: %w", id, err)
	}
	p.begin(cmd, pipe)
	s.hub.Tell(trace.Measured{Node: id, Facts: []trace.Fact{{Name: "Address",
		Value: s.roster.addr(id)}, {Name: "Process", Value: strconv.Itoa(cmd.Process.Pid)}}})
	if by != "" {
		s.news.tell("%v was restarted by %s", id, by)
	}
	s.wait.Add(1)
	go s.watch(p, cmd, pipe, p.Exited)
	return nil
}

// watch waits for the end of a process, says how it came, and starts the node again if that is its
// way.
func (s *Supervisor) watch(p *process, cmd *exec.Cmd, pipe io.Closer, gone chan struct{}) {
	defer s.wait.Done()
	err := cmd.Wait()
	_ = pipe.Close() // it was closed by Wait, if that has seen the end
	c, stopping := s.ended(p)
	close(gone)
	if stopping {
		return
	}
	s.mu.Lock()
	rest := p.Backoff()
	s.mu.Unlock()
	s.tellEnd(p, c, err, rest)
	if c.Stays {
		return
	}
	select {
	case <-time.After(rest):
	case <-s.ctx.Done():
		return
	}
	start := s.launch
	if s.cfg.Store == "memory" || !s.hasData(p.id) {
		start = s.replace
	}
	if err := start(p.id, bySuper); err != nil && !errors.Is(err, errEnding) {
		s.cfg.Log.Error("could not restart a node", "node", p.id.String(), "err", err)
	}
}

// hasData reports whether a node that has run still has its data. Without it, it has lost its vote
// and its log, and never comes back as the same voter.
func (s *Supervisor) hasData(id raft.NodeID) bool {
	there, err := logstore.Holds(s.cluster.path(id.String()), logstore.ReadOnly())
	return there || err != nil // what cannot be read is explained by the node
}

// ended takes note that a node's process has ended, and waits until viewers have been told.
func (s *Supervisor) ended(p *process) (c trace.Crashed, stopping bool) {
	s.mu.Lock()
	c = trace.Crashed{Node: p.id, Why: downcause.Died}
	if p.Killed {
		c.Why = downcause.Killed
	}
	c.Stays = p.Killed || !s.cfg.Restart
	var told <-chan struct{}
	if stopping = s.stopping; !stopping {
		told = s.hub.Tell(c) // before the node can be started again
	}
	p.end()
	s.mu.Unlock()
	if stopping {
		return c, true
	}
	s.awaitTold(told)

	// Viewers assume that a file store keeps its data, unless they are told otherwise.
	if s.cfg.Store == "file" && s.hasLostLog(p.id) {
		s.awaitTold(s.hub.Tell(trace.Crashed{Node: p.id, Why: downcause.DataLost, Stays: c.Stays}))
	}
	return c, false
}

// awaitTold waits until the hub has published an event, for at most tellTime.
func (s *Supervisor) awaitTold(told <-chan struct{}) {
	select {
	case <-told:
	case <-time.After(tellTime):
	case <-s.ctx.Done():
	}
}

var errEnding = childproc.ErrStopping
