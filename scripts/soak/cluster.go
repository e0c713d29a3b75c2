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

// The secrets of the cluster, which nobody but this program reaches.
const (
	secret = "the secret of the soak's servers"
	token  = "the token of the soak's administrator"
)

// cluster is the servers under test.
type cluster struct {
	program  string // the path of raftarium
	dir      string // holds a directory for each server, and the logs
	id       uuid.UUID
	founders string // --peers, the same for all servers for ever
	children *supervisor.Children
	network  *relay.Network
	witness  *witness
	report   *report

	mu        sync.Mutex
	servers   map[raft.NodeID]*server
	next      raft.NodeID
	slowDisks bool // every server has a disk whose syncs can be delayed
}

// server is a member of the cluster, or about to be one.
type server struct {
	process
	front  front
	busy   bool   // something is being done to it
	backup string // an older copy of its data; empty for none
}

// newCluster makes a cluster ready. Its servers are started by start.
func newCluster(program, dir string, founders int, r *report) (*cluster, error) {
	c := &cluster{program: program, dir: dir, id: uuid.New(), network: relay.New(sender),
		report: r, children: supervisor.NewChildren(), servers: map[raft.NodeID]*server{},
		next: 1}
	c.witness = &witness{cluster: c}
	var err error
	if c.witness.log, err = os.Create(c.path("checks.log")); err == nil {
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
		peers = append(peers, fmt.Sprintf("%d=%s", s.id, s.front.address))
	}
	c.founders = strings.Join(peers, ",")
	return c, nil
}

func (c *cluster) path(name string) string { return filepath.Join(c.dir, name) }

// add makes a server known that has not started yet. Each second one has a small disk of its own,
// where the machine allows that.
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
	s.front.address = address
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

// start starts a server that is down, with the command line that it always has, but for those who
// have joined since.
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
	for s.up() { // until it listens, nobody can connect to it
		if conn, err := net.Dial("tcp", s.listen); err == nil {
			_ = conn.Close()
			return s.front.open(c.network, &s.process)
		}
		time.Sleep(10 * time.Millisecond)
	}
	return nil // died has been told
}

// joined lists the servers that came later.
func (c *cluster) joined() string {
	c.mu.Lock()
	defer c.mu.Unlock()
	var list []string
	for _, id := range slices.Sorted(maps.Keys(c.servers)) {
		if part := fmt.Sprintf("%d=%s", id, c.servers[id].front.address); !c.founded(part) {
			list = append(list, part)
		}
	}
	return strings.Join(list, ",")
}

func (c *cluster) founded(part string) bool {
	return slices.Contains(strings.Split(c.founders, ","), part)
}

// stop ends a server's process, and waits until viewers know of it.
func (c *cluster) stop(s *server, sig syscall.Signal) {
	if !s.up() {
		return
	}
	s.front.shut() // nobody connects to a server that has ended
	s.end(sig)
	if sig == syscall.SIGKILL {
		c.witness.tell(trace.Crashed{Node: s.id, Why: "killed", Stays: true})
	}
}

// died takes note of a server that has ended by itself, which none may.
func (c *cluster) died(p *process, why string) {
	c.report.violation("a server has ended by itself", fmt.Sprintf("%v: %s; its log is %s", p.id,
		why, p.log))
}

// remove forgets a server that is no member any more, with its data.
func (c *cluster) remove(s *server) {
	c.stop(s, syscall.SIGTERM)
	c.witness.leave(s.id)
	c.mu.Lock()
	defer c.mu.Unlock()
	delete(c.servers, s.id)
	if s.small {
		unmount(s.dir)
	}
	s.closeDisk()
	_ = os.RemoveAll(s.dir) // the run's folder goes as a whole
}

// close ends everything. When something is broken, what is on small disks is kept, too.
func (c *cluster) close() {
	var wait sync.WaitGroup
	for _, s := range c.all() {
		wait.Go(func() { c.stop(s, syscall.SIGTERM) })
	}
	wait.Wait()
	c.witness.close()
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

// memory says what each server holds in memory.
func (c *cluster) memory() string {
	var list []string
	for _, s := range c.all() {
		list = append(list, fmt.Sprintf("%v %d MB", s.id, s.process.memory()>>20))
	}
	return strings.Join(list, ", ")
}

// all lists the servers, sorted by id.
func (c *cluster) all() (all []*server) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, id := range slices.Sorted(maps.Keys(c.servers)) {
		all = append(all, c.servers[id])
	}
	return all
}

// addresses lists where clients reach the servers.
func (c *cluster) addresses() (list []string) {
	for _, s := range c.all() {
		list = append(list, s.front.address)
	}
	return list
}

// claim takes a server for one fault alone: the leader, or any other one that fits. It returns nil
// if none is free.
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

// claimRest takes all other servers that are free.
func (c *cluster) claimRest() (rest []*server) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, id := range slices.Sorted(maps.Keys(c.servers)) {
		if s := c.servers[id]; !s.busy {
			s.busy = true
			rest = append(rest, s)
		}
	}
	return rest
}

// idle lists the servers to which nothing is being done. The others may not be known to all yet.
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

// leader returns who leads, by the word of the servers themselves; 0 for nobody.
func (c *cluster) leader() (id raft.NodeID) {
	var term raft.Term
	for _, st := range c.statuses() {
		if st.Leader != nil && *st.Leader == st.ID && st.Term > term {
			id, term = st.ID, st.Term
		}
	}
	return id
}

// statuses asks all servers how they are, and returns what came within a moment.
func (c *cluster) statuses() (all []wire.Metadata) {
	ctx, cancel := context.WithTimeout(context.Background(), 500*time.Millisecond)
	defer cancel()
	var mu sync.Mutex
	var wait sync.WaitGroup
	for _, s := range c.all() {
		wait.Go(func() {
			var st wire.Metadata
			b, err := ask(ctx, "GET", s.listen, "/v1/status", nil)
			if err != nil || json.Unmarshal(b, &st) != nil {
				return // it is down, or stands still
			}
			mu.Lock()
			defer mu.Unlock()
			all = append(all, st)
		})
	}
	wait.Wait()
	return all
}
