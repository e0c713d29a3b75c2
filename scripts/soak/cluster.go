package main

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/google/uuid"

	"github.com/raftarium/raftarium/internal/text/downcause"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/scripts/internal/harness"
	"github.com/raftarium/raftarium/scripts/internal/relay"
	"github.com/raftarium/raftarium/scripts/internal/slowdisk"
	"github.com/raftarium/raftarium/server/wire"
)

// These credentials can be fixed, because only this program connects to the cluster.
const (
	secret = "the secret of the soak's servers"
	token  = "the token of the soak's administrator"
)

// stopTimeout is how long a server may take to exit after SIGTERM before it is killed.
const stopTimeout = 10 * time.Second

// cluster manages the server processes under test.
type cluster struct {
	program  string // path of the raftarium binary
	dir      string // contains the logs and one directory per server
	id       uuid.UUID
	launcher *harness.Cluster
	network  *relay.Network
	observer *observer
	report   *report

	mu        sync.Mutex
	servers   map[raft.NodeID]*server
	preferred raft.NodeID // the value of --preferred; 0 for none
	slowDisks bool        // whether fsync latency can be injected on every server
}

// server is a current or prospective member of the cluster. Its Disk is nil if the system cannot
// delay fsync.
type server struct {
	*harness.Server
	dir    string       // parent of the data directory
	small  bool         // dir is a small tmpfs that a fault can fill
	proxy  net.Listener // the relay in front of the server; see openProxy
	busy   bool         // claimed by a fault or a membership change
	backup string       // path of an older copy of the data directory, or ""
}

// newCluster creates a cluster with the given number of initial members, without starting them.
func newCluster(program, dir string, founders int, r *report) (*cluster, error) {
	c := &cluster{program: program, dir: dir, id: uuid.New(), network: relay.New(sender),
		report: r, servers: map[raft.NodeID]*server{}}
	c.observer = &observer{cluster: c}
	var err error
	if c.observer.log, err = os.Create(c.path("checks.log")); err != nil {
		return nil, err
	}
	c.launcher, err = harness.NewCluster(harness.Config{Dir: dir, ID: c.id.String(), Secret: secret,
		Token: token, Founders: founders, Relayed: true})
	if err != nil {
		return nil, err
	}
	for _, s := range c.launcher.Servers() {
		if _, err := c.prepare(s); err != nil {
			return nil, err
		}
	}
	return c, nil
}

func (c *cluster) path(name string) string { return filepath.Join(c.dir, name) }

// add registers a new server without starting it.
func (c *cluster) add() (*server, error) {
	s, err := c.launcher.Add()
	if err != nil {
		return nil, err
	}
	return c.prepare(s)
}

// prepare sets up the disk of a new server. Servers with odd IDs get their own small tmpfs for the
// full-disk fault, if mounting is permitted.
func (c *cluster) prepare(added *harness.Server) (*server, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	s := &server{Server: added, dir: c.path(added.ID.String())}
	s.Data, s.StopTimeout = filepath.Join(s.dir, "data"), stopTimeout
	s.OnExit = func(state *os.ProcessState) {
		c.report.violation("a server has ended by itself",
			fmt.Sprintf("%v: %v; its log is %s", s.ID, state, s.Log))
	}
	err := os.Mkdir(s.dir, 0o700)
	if err != nil {
		return nil, err
	}
	s.small = s.ID%2 == 1 && mountSmall(s.dir) == nil
	if s.Disk, err = slowdisk.New(); err != nil && s.ID == 1 {
		c.report.note("slow and hung disks are left out: %v", err)
	} else if err != nil && c.slowDisks {
		return nil, err
	}
	c.slowDisks = err == nil
	c.servers[s.ID] = s
	return s, nil
}

// start starts a server that is down.
func (c *cluster) start(s *server) error {
	flags := []string{"--allow-faults", "--log-level", "info"}
	if c.preferred != 0 {
		flags = append(flags, "--preferred", c.preferred.String())
	}
	if err := s.Start(s.Command(c.program, flags...)); err != nil {
		return err
	}
	for s.Running() { // open the relay only once the server is listening
		if conn, err := net.Dial("tcp", s.Listen); err == nil {
			_ = conn.Close()
			return s.openProxy(c.network)
		}
		time.Sleep(10 * time.Millisecond)
	}
	return nil // the process exited, which s.OnExit reports
}

// stop signals a server and waits for it to exit. After SIGKILL it also adds a Crashed event to the
// event stream, because the killed server cannot emit that event itself.
func (c *cluster) stop(s *server, sig syscall.Signal) {
	if !s.Running() {
		return
	}
	s.closeProxy()  // refuse connections while the server is down
	_ = s.Stop(sig) // a server that is killed has no exit status
	if sig == syscall.SIGKILL {
		c.observer.emit(trace.Crashed{Node: s.ID, Why: downcause.Killed, Stays: true})
	}
}

// remove stops a server that has left the configuration and deletes its data.
func (c *cluster) remove(s *server) {
	c.stop(s, syscall.SIGTERM)
	c.observer.leave(s.ID)
	c.launcher.Remove(s.Server)
	c.mu.Lock()
	defer c.mu.Unlock()
	delete(c.servers, s.ID)
	if s.small {
		unmount(s.dir)
	}
	s.closeDisk()
	_ = os.RemoveAll(s.dir) // best effort; the run's directory is removed at the end
}

// close stops all servers and releases their resources. After a violation, it copies the contents
// of each tmpfs to the run's directory before unmounting.
func (c *cluster) close() {
	var wait sync.WaitGroup
	for _, s := range c.all() {
		wait.Go(func() { c.stop(s, syscall.SIGTERM) })
	}
	wait.Wait()
	c.observer.close()
	c.network.Close()
	for _, s := range c.all() {
		s.closeDisk()
		if s.small && c.report.isBroken() {
			if err := os.CopyFS(c.path("kept-"+s.ID.String()), os.DirFS(s.dir)); err != nil {
				c.report.note("keeping the data of %v: %v", s.ID, err)
			}
		}
		if s.small {
			unmount(s.dir)
		}
	}
}

// closeDisk releases the disk of a server that will not start again.
func (s *server) closeDisk() {
	if s.Disk != nil {
		s.Disk.Close()
	}
}

// memory formats the resident memory of each server for the summary.
func (c *cluster) memory() string {
	var list []string
	for _, s := range c.all() {
		size, _ := s.Memory(harness.RSS) // 0 if the server is down
		list = append(list, fmt.Sprintf("%v %d MB", s.ID, size>>20))
	}
	return strings.Join(list, ", ")
}

// all returns the servers sorted by ID.
func (c *cluster) all() (all []*server) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, id := range slices.Sorted(maps.Keys(c.servers)) {
		all = append(all, c.servers[id])
	}
	return all
}

// addresses returns the relay addresses through which clients reach the servers.
func (c *cluster) addresses() []string { return c.launcher.Addresses() }

// claim reserves a server for one fault: the leader if leader is true, and otherwise a random
// server that is not the leader. The server must not be busy, and the function fits must return
// true for it. claim returns nil if there is no such server.
func (c *cluster) claim(r *rand.Rand, leader bool, fits func(*server) bool) *server {
	leads := c.leader()
	c.mu.Lock()
	defer c.mu.Unlock()
	var free []*server
	for _, id := range slices.Sorted(maps.Keys(c.servers)) {
		if s := c.servers[id]; !s.busy && fits(s) && (id == leads) == leader {
			free = append(free, s)
		}
	}
	if len(free) == 0 {
		return nil
	}
	s := free[r.IntN(len(free))]
	s.busy = true
	return s
}

// claimRemaining reserves and returns all servers that are not busy.
func (c *cluster) claimRemaining() (others []*server) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, id := range slices.Sorted(maps.Keys(c.servers)) {
		if s := c.servers[id]; !s.busy {
			s.busy = true
			others = append(others, s)
		}
	}
	return others
}

// idle returns the IDs of the servers that are not busy. A busy server may be in the middle of
// joining, so its peers may not know its ID yet.
func (c *cluster) idle() (ids []raft.NodeID) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, id := range slices.Sorted(maps.Keys(c.servers)) {
		if !c.servers[id].busy {
			ids = append(ids, id)
		}
	}
	return ids
}

func (c *cluster) release(s *server) {
	c.mu.Lock()
	defer c.mu.Unlock()
	s.busy = false
}

// leader returns the server that claims leadership in the highest term, or 0 if none does.
func (c *cluster) leader() (id raft.NodeID) {
	var term raft.Term
	for _, st := range c.statuses() {
		if st.Leader != nil && *st.Leader == st.ID && st.Term > term {
			id, term = st.ID, st.Term
		}
	}
	return id
}

// statuses queries the status of all servers and returns the responses received within 500 ms.
func (c *cluster) statuses() (all []wire.Metadata) {
	ctx, cancel := context.WithTimeout(context.Background(), 500*time.Millisecond)
	defer cancel()
	var mu sync.Mutex
	var wait sync.WaitGroup
	for _, s := range c.all() {
		wait.Go(func() {
			var st wire.Metadata
			b, err := rawRequest(ctx, "GET", s.Listen, "/v1/status", nil)
			if err != nil || json.Unmarshal(b, &st) != nil {
				return // the server is down or suspended
			}
			mu.Lock()
			defer mu.Unlock()
			all = append(all, st)
		})
	}
	wait.Wait()
	return all
}
