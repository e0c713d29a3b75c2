package main

import (
	"context"
	"encoding/json"
	"errors"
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

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/scripts/internal/relay"
	"github.com/raftarium/raftarium/scripts/internal/slowdisk"
	"github.com/raftarium/raftarium/server/supervisor"
	"github.com/raftarium/raftarium/server/wire"
)

// These credentials can be fixed, because only this program connects to the cluster.
const (
	secret = "the secret of the soak's servers"
	token  = "the token of the soak's administrator"
)

// cluster manages the server processes under test.
type cluster struct {
	program  string // path of the raftarium binary
	dir      string // contains the logs and one directory per server
	id       uuid.UUID
	founders string // value of --peers; identical on all servers and never changed
	children *supervisor.Children
	network  *relay.Network
	observer *observer
	report   *report

	mu        sync.Mutex
	servers   map[raft.NodeID]*server
	next      raft.NodeID
	slowDisks bool // whether fsync latency can be injected on every server
}

// server is a current or prospective member of the cluster.
type server struct {
	process
	proxy  proxy
	busy   bool   // claimed by a fault or a membership change
	backup string // path of an older copy of the data directory, or ""
}

// newCluster creates a cluster with the given number of initial members, without starting them.
func newCluster(program, dir string, founders int, r *report) (*cluster, error) {
	c := &cluster{program: program, dir: dir, id: uuid.New(), network: relay.New(sender),
		report: r, children: supervisor.NewChildren(), servers: map[raft.NodeID]*server{},
		next: 1}
	c.observer = &observer{cluster: c}
	var err error
	if c.observer.log, err = os.Create(c.path("checks.log")); err == nil {
		err = os.WriteFile(c.path("secret"), []byte(secret+"\n"), 0o600)
	}
	if err == nil {
		err = os.WriteFile(c.path("token"), []byte(token+"\n"), 0o600)
	}
	if err != nil {
		return nil, err
	}
	var peers []string
	for range founders {
		s, err := c.add()
		if err != nil {
			return nil, err
		}
		peers = append(peers, fmt.Sprintf("%d=%s", s.id, s.proxy.address))
	}
	c.founders = strings.Join(peers, ",")
	return c, nil
}

func (c *cluster) path(name string) string { return filepath.Join(c.dir, name) }

// add registers a new server without starting it. Servers with odd IDs get their own small tmpfs
// for the full-disk fault, if mounting is permitted.
func (c *cluster) add() (*server, error) {
	listen, err := relay.FreeAddress()
	address, err2 := relay.FreeAddress()
	if err := errors.Join(err, err2); err != nil {
		return nil, err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	s := &server{process: process{id: c.next, listen: listen}}
	s.dir, s.log = c.path(s.id.String()), c.path(s.id.String()+".log")
	s.proxy.address = address
	if err := os.Mkdir(s.dir, 0o700); err != nil {
		return nil, err
	}
	s.small = s.id%2 == 1 && mountSmall(s.dir) == nil
	if s.disk, err = slowdisk.New(); err != nil && s.id == 1 {
		c.report.note("slow and hung disks are left out: %v", err)
	} else if err != nil && c.slowDisks {
		return nil, err
	}
	c.slowDisks = err == nil
	c.servers[s.id] = s
	c.next++
	return s, nil
}

// start starts a server that is down. The command line is the same on every start, except for
// --joined, which lists the servers added later.
func (c *cluster) start(s *server) error {
	args := []string{"serve", "--id", fmt.Sprint(uint32(s.id)), "--peers", c.founders,
		"--listen", s.listen, "--cluster", c.id.String(), "--secret-file", c.path("secret"),
		"--token-file", c.path("token"), "--data", filepath.Join(s.dir, "data"), "--allow-faults",
		"--with-parent", "--log-level", "info"}
	if joined := c.joined(); joined != "" {
		args = append(args, "--joined", joined)
	}
	if err := s.process.start(c.children, c.program, args, c.died); err != nil {
		return err
	}
	for s.up() { // open the relay only once the server is listening
		if conn, err := net.Dial("tcp", s.listen); err == nil {
			_ = conn.Close()
			return s.proxy.open(c.network, &s.process)
		}
		time.Sleep(10 * time.Millisecond)
	}
	return nil // the process exited, which c.died reports
}

// joined returns the value of --joined: the servers that are not initial members.
func (c *cluster) joined() string {
	c.mu.Lock()
	defer c.mu.Unlock()
	var list []string
	for _, id := range slices.Sorted(maps.Keys(c.servers)) {
		if part := fmt.Sprintf("%d=%s", id, c.servers[id].proxy.address); !c.founded(part) {
			list = append(list, part)
		}
	}
	return strings.Join(list, ",")
}

func (c *cluster) founded(part string) bool {
	return slices.Contains(strings.Split(c.founders, ","), part)
}

// stop signals a server and waits for it to exit. After SIGKILL it also adds a Crashed event to the
// event stream, because the killed server cannot emit that event itself.
func (c *cluster) stop(s *server, sig syscall.Signal) {
	if !s.up() {
		return
	}
	s.proxy.close() // refuse connections while the server is down
	s.terminate(sig)
	if sig == syscall.SIGKILL {
		c.observer.emit(trace.Crashed{Node: s.id, Why: "killed", Stays: true})
	}
}

// died reports a violation for a server that exited without being stopped.
func (c *cluster) died(p *process, why string) {
	c.report.violation("a server has ended by itself", fmt.Sprintf("%v: %s; its log is %s", p.id,
		why, p.log))
}

// remove stops a server that has left the configuration and deletes its data.
func (c *cluster) remove(s *server) {
	c.stop(s, syscall.SIGTERM)
	c.observer.leave(s.id)
	c.mu.Lock()
	defer c.mu.Unlock()
	delete(c.servers, s.id)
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
	c.children.Close()
	for _, s := range c.all() {
		s.closeDisk()
		if s.small && c.report.isBroken() {
			if err := os.CopyFS(c.path("kept-"+s.id.String()), os.DirFS(s.dir)); err != nil {
				c.report.note("keeping the data of %v: %v", s.id, err)
			}
		}
		if s.small {
			unmount(s.dir)
		}
	}
}

// memory formats the resident memory of each server for the summary.
func (c *cluster) memory() string {
	var list []string
	for _, s := range c.all() {
		list = append(list, fmt.Sprintf("%v %d MB", s.id, s.process.memory()>>20))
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
func (c *cluster) addresses() (list []string) {
	for _, s := range c.all() {
		list = append(list, s.proxy.address)
	}
	return list
}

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
			b, err := rawRequest(ctx, "GET", s.listen, "/v1/status", nil)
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
