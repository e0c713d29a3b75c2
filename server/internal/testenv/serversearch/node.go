package serversearch

// This file starts, stops and wipes servers.

import (
	"context"
	"log/slog"
	"net"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/raftarium/raftarium/internal/testenv/crashfs"
	"github.com/raftarium/raftarium/internal/testenv/memnet"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server"
	"github.com/raftarium/raftarium/server/internal/testhook"
	"github.com/raftarium/raftarium/store"
)

const dataDir = "/serversearch"

// node is the machine of one server.
type node struct {
	id       raft.NodeID
	disk     *crashfs.FS
	settings *crashfs.FS // holds the data marker, and outlives the data
	capacity int         // of the disk, in bytes; 0 for no limit
	groups   []string    // the value of --groups at the next start
	database *version    // what a keptMachine opens at the next start

	inService atomic.Bool // it was set up, and its removal has not reported success
	boots     atomic.Uint64
	process   atomic.Pointer[process] // nil while the server is down
}

func (n *node) isRunning() bool { return n.process.Load() != nil }

// process is one run of a server. It is the server's listener and the destination of its log.
type process struct {
	net.Listener // nil until the server opens its port
	cluster      *cluster
	node         *node
	host         *memnet.Host
	disk         *crashfs.FS
	server       *server.Server
	deletion     deletion
	kept         *keptMachine // nil unless the plan has one
	started      atomic.Bool  // once it is set, clients may use server and kept
	volumeAdvice atomic.Value // the latest line of its log that mentions a volume
}

// Addr implements net.Listener.
func (p *process) Addr() net.Addr { return memnet.Addr(address(p.node.id)) }

// Close implements net.Listener.
func (p *process) Close() error {
	if p.Listener == nil {
		return nil
	}
	return p.Listener.Close()
}

// Write receives one line of the server's log.
func (p *process) Write(line []byte) (int, error) {
	if p.node.process.Load() != p {
		return len(line), nil // the server was killed
	}
	c, id := p.cluster, p.node.id
	_, text, _ := strings.Cut(string(line), " level=")
	c.logf("%v %s", id, text)
	c.checkCauses(text)
	if c.space != nil {
		c.space.checkLogLine(p.node, text)
	}
	if strings.Contains(text, "volume") {
		p.volumeAdvice.Store(text)
	}
	if strings.Contains(text, "this server was removed") && !c.monitor.isLeaving(id) {
		c.failf(honest, "%v was never removed, but logs: %s", id, text)
	}
	return len(line), nil
}

// observe starts to listen on the simulated network at the point where a real server binds its
// port: after it has read its store.
func (p *process) observe(step testhook.Step) {
	if step == testhook.StepLoad {
		p.Listener = p.host.Listen(address(p.node.id))
	}
}

func (c *cluster) config(p *process) server.Config {
	n := p.node
	cfg := server.Config{ID: n.id, Members: map[raft.NodeID]string{}, Cluster: c.id,
		Secret: "known to all members", Token: token, Listener: p, MaxOpenFiles: 1000,
		Dir: dataDir,
		FS: disk{n.disk, time.Duration(c.plan.fsyncMicros) * time.Microsecond, n.capacity > 0,
			&c.slowSnapshots, n.settings, &p.deletion},
		Machine: c.plan.builtInMachine(), Groups: n.groups, SnapshotEvery: c.plan.snapshotEvery,
		AllowFaults: true, AllowPlaintext: true, Log: slog.New(slog.NewTextHandler(p, nil))}

	for id := range raft.NodeID(c.plan.founders) {
		cfg.Members[id+1] = address(id + 1)
	}
	if cfg.Members[n.id] == "" {
		cfg.Joined = map[raft.NodeID]string{n.id: address(n.id)}
	} else {
		cfg.New = c.plan.markNew && n.boots.Load() == 1
	}

	if c.plan.memory {
		cfg.Store = store.KindMemory
	}
	if c.plan.markers {
		cfg.MarkerDir = settingsDir
	}
	if c.plan.tls {
		cfg.TLS = c.sandbox.serverTLS
	}
	if c.plan.slowTimers {
		cfg.Raft = raft.DefaultConfig()
		cfg.Raft.Heartbeat *= 3
		cfg.Raft.ElectionMin *= 3
		cfg.Raft.ElectionMax *= 3
	}
	if c.space != nil {
		c.space.configure(&cfg)
	}

	return cfg
}

// start starts a server, unless it is running.
func (c *cluster) start(n *node) {
	if n.isRunning() {
		return
	}
	time.Sleep(10 * time.Millisecond) // a process does not start in the instant of a kill
	c.actionf("start %v with the groups %v", n.id, n.groups)
	n.disk.Room(n.capacity) // crashfs forgets it at a restart
	p := &process{cluster: c, node: n, disk: n.disk, host: c.network.Boot(hostName(n.id))}
	n.boots.Add(1)
	n.process.Store(p)
	if err := c.startServer(p); err != nil {
		c.failf(recovers, "%v does not start: %v", n.id, err)
		n.process.Store(nil)
		p.host.Kill()
		return
	}
	p.started.Store(true)
}

func (c *cluster) startServer(p *process) (err error) {
	p.server, err = server.New(c.config(p))
	switch {
	case err != nil:
		return err
	case c.plan.kept:
		return c.startKept(p)
	case c.plan.machine == customMachine:
		if err := registerList(p.server, c.newCustomMachine()); err != nil {
			return err
		}
	}
	return p.server.Start(context.Background())
}

func (c *cluster) newCustomMachine() machine.StateMachine {
	if s := c.space; s != nil {
		return &slotMachine{s.valueBytes, make([]byte, s.slots*s.valueBytes)}
	}
	return &listMachine{}
}

func (c *cluster) startAll() {
	var starts sync.WaitGroup
	for _, n := range c.inService() {
		starts.Go(func() { c.start(n) })
	}
	starts.Wait()
}

// kill ends a server at once, as SIGKILL or a power loss does.
func (c *cluster) kill(n *node, powerLoss bool) {
	if n.isRunning() {
		c.actionf("kill %v (power loss: %v)", n.id, powerLoss)
		c.halt(n, powerLoss)
	}
}

// halt detaches a running server from its network and its disk. Goroutines cannot be killed, so it
// then shuts the server down, which no longer affects anything.
func (c *cluster) halt(n *node, powerLoss bool) {
	p := n.process.Swap(nil)
	isDeleted := p.deletion.happened() // such a server stops if it needs one of its files
	if err := p.server.Err(); err != nil && !c.mayStop && !isDeleted {
		c.failf(safe, "%v stopped by itself: %v", n.id, err)
	}
	if c.plan.kept {
		n.database = p.kept.current.Load()
		if powerLoss {
			c.rollBack(n, c.random.IntN(4))
		}
	}
	keep := crashfs.KeepAll
	if powerLoss {
		p.host.PowerOff()
		keep = crashfs.KeepSome
	} else {
		p.host.Kill()
	}
	n.disk, n.settings = n.disk.Restart(keep), n.settings.Restart(keep)
	c.monitor.detach(n.id)
	if isDeleted {
		n.disk = crashfs.New(c.seed)
	}
	if c.plan.memory || isDeleted {
		c.monitor.loseData(n.id)
	}
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	c.background.Go(func() { _ = p.server.Shutdown(ctx) }) // fails, because the disk is gone
}

// restart shuts a server down as SIGTERM does, and starts it again.
func (c *cluster) restart(n *node) {
	if p := n.process.Load(); p != nil {
		c.actionf("shut down %v", n.id)
		if err := p.server.Shutdown(context.Background()); err != nil {
			c.failf(recovers, "%v does not shut down: %v", n.id, err)
		}
		c.halt(n, false)
	}
	c.start(n)
}

// wipe kills a server and erases its disk. A database may be on another disk, and survive.
func (c *cluster) wipe(n *node) {
	c.kill(n, false)
	c.actionf("erase the disk of %v", n.id)
	n.disk = crashfs.New(c.seed)
	if c.plan.kept && oneIn(c.random, 2) {
		c.deleteDatabase(n)
	}
	c.monitor.loseData(n.id)
}
