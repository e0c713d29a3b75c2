package supervisor

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"net"
	"os"
	"sync"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/attach"
	"github.com/raftarium/raftarium/server/internal/admin/hints"
)

// EtcdConfig is what a local cluster of etcd is told.
type EtcdConfig struct {
	Program string        // the etcd; empty for the one on the PATH
	Dir     string        // of the cluster's data
	Nodes   int           // 1 to 9
	Restart bool          // start a member again that died by itself
	Page    attach.Access // where the page is served
	Build   string
	Log     *slog.Logger
	Tell    func(line string) // as in attach.Config
}

// Etcd is a cluster of real etcd processes on this machine ('raftarium run --engine etcd'). Relays
// between them show each message, and can cut links. It runs from StartEtcd until Stop.
type Etcd struct {
	cfg     EtcdConfig
	version string
	cluster *attach.Cluster
	page    *attach.Page
	dir     etcdDir
	peers   []string // where the members themselves listen for each other
	starter *starter
	unlock  func()
	life    chan attach.Life
	ctx     context.Context
	cancel  context.CancelCauseFunc
	wait    sync.WaitGroup

	mu       sync.Mutex
	members  []*process
	stopping bool
}

var _ attach.Host = (*Etcd)(nil)

// StartEtcd starts the processes, and serves the page when they answer. The error is one sentence
// that names what was in the way.
func StartEtcd(ctx context.Context, cfg EtcdConfig) (*Etcd, error) {
	if cfg.Log == nil {
		cfg.Log = slog.Default()
	}
	e := &Etcd{cfg: cfg, starter: newStarter(), life: make(chan attach.Life, 64),
		unlock: func() {}}
	e.ctx, e.cancel = context.WithCancelCause(ctx)
	if err := e.begin(); err != nil {
		e.Stop()
		return nil, err
	}
	return e, nil
}

func (e *Etcd) begin() (err error) {
	if e.cfg.Program, e.version, err = findEtcd(e.cfg.Program); err != nil {
		return err
	}
	if e.dir, e.unlock, err = openEtcdDir(e.cfg.Dir, e.cfg.Nodes); err != nil {
		return err
	}
	if e.peers, err = FreeAddresses(e.cfg.Nodes); err != nil {
		return err
	}
	relays, err := e.relays()
	if err != nil {
		return err
	}
	clients := map[string]string{}
	for i := range e.cfg.Nodes {
		p := &process{id: raft.NodeID(i + 1)}
		e.members = append(e.members, p)
		clients[p.id.String()] = "http://" + e.dir.Clients[i]
		if err = e.launch(p); err != nil {
			for _, r := range relays {
				_ = r.Listener.Close()
			}
			return err
		}
	}
	c, err := attach.Open(e.ctx, attach.Config{Relays: relays, Members: clients, Host: e,
		AllowAdmin: true, Build: e.cfg.Build, Log: e.cfg.Log, Tell: e.cfg.Tell})
	if err != nil {
		return cmp.Or(context.Cause(e.ctx), err)
	}
	e.mu.Lock()
	e.cluster = c
	e.mu.Unlock()
	e.page, err = attach.Serve(c, e.cfg.Page)
	return err
}

// relays listens at the addresses that the members announce to each other.
func (e *Etcd) relays() (all []attach.Relay, err error) {
	for i, at := range e.dir.Peers {
		l, err := net.Listen("tcp", at)
		if err != nil {
			for _, r := range all {
				_ = r.Listener.Close()
			}
			return nil, fmt.Errorf("%v has the address %s, as %s says: %w; %s", raft.NodeID(i+1),
				at, e.dir.file(), err, hints.Listen(err, "stop it, or use another --data"))
		}
		all = append(all, attach.Relay{Listener: l, Peer: e.peers[i]})
	}
	return all, nil
}

// Addr returns the address of the page.
func (e *Etcd) Addr() string { return e.page.Addr() }

// Clients returns where the members serve clients, as host:port.
func (e *Etcd) Clients() []string { return e.dir.Clients }

// Version returns the version of the etcd.
func (e *Etcd) Version() string { return e.version }

// Stop ends the page and then the processes: each gets SIGTERM and some time, then SIGKILL.
func (e *Etcd) Stop() {
	e.mu.Lock()
	e.stopping = true
	var up []*os.Process
	var gone []chan struct{}
	for _, p := range e.members {
		if p.cmd != nil {
			up, gone = append(up, p.cmd.Process), append(gone, p.gone)
		}
	}
	e.mu.Unlock()
	if e.page != nil {
		e.page.Close()
	}
	for _, proc := range up {
		terminate(proc)
	}
	for _, c := range gone {
		<-c // a process that does not end by itself is killed
	}
	e.cancel(errEnding)
	if e.cluster != nil {
		e.cluster.Close()
	}
	e.wait.Wait()
	e.starter.close()
	e.unlock()
}

// Life implements attach.Host.
func (e *Etcd) Life() <-chan attach.Life { return e.life }

// tell reports what has become of a member's process.
func (e *Etcd) tell(l attach.Life) {
	select {
	case e.life <- l:
	case <-e.ctx.Done():
	}
}

// Act implements attach.Host.
func (e *Etcd) Act(ctx context.Context, member string, what trace.CommandKind) error {
	e.mu.Lock()
	defer e.mu.Unlock()
	for _, p := range e.members {
		if p.id.String() == member {
			return e.act(ctx, p, what)
		}
	}
	return fmt.Errorf("%s is no process of this program", member)
}

// act is called under the lock.
func (e *Etcd) act(ctx context.Context, p *process, what trace.CommandKind) error {
	up := p.cmd != nil
	switch {
	case e.stopping:
		return errEnding
	case what == trace.CommandRestart && up:
		return fmt.Errorf("%v is already running", p.id)
	case what == trace.CommandRestart:
		return e.start(p)
	case !up:
		return fmt.Errorf("%v is down", p.id)
	case what == trace.CommandKill:
		return e.kill(ctx, p)
	}
	stop := what == trace.CommandPause
	if p.paused == stop {
		not := map[bool]string{true: "already", false: "not"}[stop]
		return fmt.Errorf("%v is %s paused", p.id, not)
	}
	if err := suspend(p.cmd.Process, stop); err != nil {
		return fmt.Errorf("sending a signal to %v: %w", p.id, err)
	}
	p.setPaused(stop)
	e.tell(attach.Life{Member: p.id.String(), What: what})
	return nil
}
