// Package etcdrunner runs a cluster of real etcd processes on this machine, for 'raftarium run
// --engine etcd'. The members talk to each other through relays, which let the web UI show every
// Raft message and cut links. Package attach observes the cluster and serves the UI.
package etcdrunner

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"sync"

	"github.com/raftarium/raftarium/internal/system/childproc"
	"github.com/raftarium/raftarium/internal/system/hints"
	"github.com/raftarium/raftarium/internal/system/tcplisten"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/internal/tools/attach"
	"github.com/raftarium/raftarium/server/internal/tools/supervisor/rundir"
	"github.com/raftarium/raftarium/server/internal/tools/web/pagelinks"
)

// Config holds the settings of a local etcd cluster.
type Config struct {
	Program string        // the etcd binary; if empty, the PATH is searched
	Dir     string        // the data directory
	Nodes   int           // the number of members, 1 to 9
	Restart bool          // whether a member is restarted after a crash
	Page    attach.Access // where the web UI is served
	Build   string
	Log     *slog.Logger
	Tell    func(line string) // receives status lines for the terminal
}

// Cluster is a set of etcd processes on this machine. It runs from Start until Stop.
type Cluster struct {
	cfg      Config
	version  string
	attached *attach.Cluster
	page     *attach.Page
	dir      dataDir
	peers    []string // the members' real peer addresses, to which the relays forward
	starter  *childproc.Starter
	unlock   func()
	life     chan attach.Life
	ctx      context.Context
	cancel   context.CancelCauseFunc
	wait     sync.WaitGroup

	mu       sync.Mutex
	members  []*member
	stopping bool
}

// member is one etcd server. Cluster.mu guards its Process.
type member struct {
	childproc.Process
	id raft.NodeID
}

var _ attach.Host = (*Cluster)(nil)

// Start starts the etcd processes, waits until they respond, and serves the web UI. Its errors are
// worded for the user of the command line. The members use three ranges of ports in a row: those
// for clients, those of the relays, and those to which the relays forward.
func Start(ctx context.Context, cfg Config, ports childproc.Ports) (*Cluster, error) {
	if cfg.Log == nil {
		cfg.Log = slog.Default()
	}
	c := &Cluster{cfg: cfg, starter: childproc.NewStarter(), life: make(chan attach.Life, 64),
		unlock: func() {}}
	c.ctx, c.cancel = context.WithCancelCause(ctx)
	if err := c.open(ports); err != nil {
		c.Stop()
		return nil, err
	}
	return c, nil
}

func (c *Cluster) open(ports childproc.Ports) (err error) {
	if c.cfg.Program, c.version, err = findEtcd(c.cfg.Program); err != nil {
		return err
	}

	// The web UI starts last. Try its port now, before the data directory is created.
	trial, err := tcplisten.Listen(c.cfg.Page.Listen)
	if err != nil {
		return cmp.Or(rundir.InUse(c.cfg.Dir), hints.ListenError(c.cfg.Page.Listen, err))
	}
	n := c.cfg.Nodes
	// Each member needs three ports: one for clients, one on which the member's relay listens, and
	// one on which the member receives the peer traffic that the relay forwards.
	_, err = ports.Addresses(0, 3*n)
	_ = trial.Close()
	if err != nil {
		return cmp.Or(rundir.InUse(c.cfg.Dir), err)
	}

	if c.dir, c.unlock, err = openDataDir(c.cfg.Dir, n, ports); err != nil {
		return err
	}
	if c.peers, err = ports.Addresses(2*n, n); err != nil {
		return err
	}
	relays, err := c.relays()
	if err != nil {
		return err
	}

	clients := map[string]string{}
	for i := range c.cfg.Nodes {
		p := &member{id: raft.NodeID(i + 1)}
		c.members = append(c.members, p)
		clients[p.id.String()] = "http://" + c.dir.Clients[i]
		if err = c.launch(p); err != nil {
			for _, r := range relays {
				_ = r.Listener.Close()
			}
			return err
		}
	}

	attached, err := attach.Open(c.ctx, attach.Config{Relays: relays, Members: clients, Host: c,
		AllowAdmin: true, Build: c.cfg.Build, Log: c.cfg.Log, Tell: c.cfg.Tell})
	if err != nil {
		return cmp.Or(context.Cause(c.ctx), err)
	}
	c.mu.Lock()
	c.attached = attached
	c.mu.Unlock()

	c.page, err = attach.Serve(attached, c.cfg.Page)
	return err
}

// relays opens a listener on each member's advertised peer address.
func (c *Cluster) relays() (all []attach.Relay, err error) {
	for i, at := range c.dir.Peers {
		l, err := tcplisten.Listen(at)
		if err != nil {
			for _, r := range all {
				_ = r.Listener.Close()
			}
			return nil, fmt.Errorf("%v has the address %s, as %s says: %w; %s", raft.NodeID(i+1),
				at, c.dir.file(), err, hints.Listen(err, "stop it, or use another --data"))
		}
		all = append(all, attach.Relay{Listener: l, Peer: c.peers[i]})
	}
	return all, nil
}

// Addr returns the address of the web UI.
func (c *Cluster) Addr() string { return c.page.Addr() }

// Links returns the URLs at which browsers can open the web UI.
func (c *Cluster) Links() pagelinks.Links { return c.page.Links() }

// Clients returns the members' client addresses, as host:port.
func (c *Cluster) Clients() []string { return c.dir.Clients }

// Version returns the version of the etcd binary.
func (c *Cluster) Version() string { return c.version }

// Stop stops the web UI and then the processes. Each process receives SIGTERM, and SIGKILL if it
// does not exit in time. On Windows it is killed immediately.
func (c *Cluster) Stop() {
	c.mu.Lock()
	c.stopping = true
	var running []childproc.Process
	for _, p := range c.members {
		if p.Cmd != nil {
			running = append(running, p.Process)
		}
	}
	c.mu.Unlock()
	if c.page != nil {
		c.page.Close()
	}
	childproc.Terminate(running)
	c.cancel(childproc.ErrStopping)
	if c.attached != nil {
		c.attached.Close()
	}
	c.wait.Wait()
	c.starter.Close()
	c.unlock()
}

// Life implements attach.Host.
func (c *Cluster) Life() <-chan attach.Life { return c.life }

// report notifies package attach that a member was killed, restarted, paused or resumed.
func (c *Cluster) report(l attach.Life) {
	select {
	case c.life <- l:
	case <-c.ctx.Done():
	}
}

// Act implements attach.Host.
func (c *Cluster) Act(ctx context.Context, name string, what trace.CommandKind) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, p := range c.members {
		if p.id.String() == name {
			return c.act(ctx, p, what)
		}
	}
	return fmt.Errorf("%s is no process of this program", name)
}

// act kills, restarts, pauses or resumes a member. The caller must hold c.mu.
func (c *Cluster) act(ctx context.Context, p *member, what trace.CommandKind) error {
	up := p.Cmd != nil
	switch {
	case c.stopping:
		return childproc.ErrStopping
	case what == trace.CommandRestart && up:
		return fmt.Errorf("%v is already running", p.id)
	case what == trace.CommandRestart:
		return c.start(p)
	case !up:
		return fmt.Errorf("%v is down", p.id)
	case what == trace.CommandKill:
		defer c.mu.Lock() // Kill releases the lock
		return p.Kill(ctx, p.id, &c.mu)
	}

	stop := what == trace.CommandPause
	if p.Paused == stop {
		not := map[bool]string{true: "already", false: "not"}[stop]
		return fmt.Errorf("%v is %s paused", p.id, not)
	}

	if err := childproc.Suspend(p.Cmd.Process, stop); err != nil {
		return fmt.Errorf("sending a signal to %v: %w", p.id, err)
	}
	p.Paused = stop
	c.report(attach.Life{Member: p.id.String(), What: what})
	return nil
}
