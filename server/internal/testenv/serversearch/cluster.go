package serversearch

// This file holds the state of one run, and its phases.

import (
	"context"
	"math/rand/v2"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"github.com/google/uuid"

	"github.com/raftarium/raftarium/internal/testenv/crashfs"
	"github.com/raftarium/raftarium/internal/testenv/memnet"
	"github.com/raftarium/raftarium/raft"
)

const (
	maxMembers = 5
	maxID      = 12
	// lingerTime lets the dials and idle connections of net/http expire. They outlive their
	// servers and clients, and a bubble must not end before all its goroutines have.
	lingerTime = 3 * time.Minute
)

// cluster is one run.
type cluster struct {
	*journal
	sandbox *sandbox
	tempDir func() string // creates a real directory, which is removed after the run
	id      uuid.UUID
	seed    uint64
	plan    plan
	space   *spaceRun // nil unless the disks fill up
	monitor *monitor
	nodes   [maxID + 1]*node // by ID

	network    *memnet.Network
	clientHost *memnet.Host // runs the clients and the commands
	directHost *memnet.Host // is never cut off
	http       *http.Client // on clientHost
	direct     *http.Client // on directHost

	background sync.WaitGroup // goroutines that end with the run at the latest

	// The remaining fields belong to the operator's goroutine.
	random      *rand.Rand
	lastID      raft.NodeID
	groups      []*workload
	pending     *change // has not reported success yet
	mayStop     bool    // a server has a reason to stop by itself
	hasCuts     bool
	clientIsCut bool
	groupCuts   []string // the groups with cuts that were injected through the API

	slowSnapshots atomic.Bool // see slowSnapshotTime
}

func newCluster(s *sandbox, seed uint64) *cluster {
	c := &cluster{journal: newJournal(), sandbox: s, seed: seed, id: uuid.UUID{1},
		random: rand.New(rand.NewPCG(seed, 0))}
	c.plan = newPlan(seed, c.random)
	for id := range c.nodes {
		c.nodes[id] = &node{id: raft.NodeID(id), disk: crashfs.New(seed + uint64(id)),
			settings: crashfs.New(seed), database: &version{}}
	}
	if s.fullDisks {
		c.space = newSpaceRun(c)
	}
	c.monitor = newMonitor(c.journal)
	c.network = memnet.New(seed, 100*time.Microsecond,
		time.Duration(c.plan.maxDelayMicros)*time.Microsecond)
	c.clientHost, c.directHost = c.network.Boot(clientHostName), c.network.Boot("direct")
	c.http, c.direct = c.newHTTP(c.clientHost), c.newHTTP(c.directHost)
	return c
}

func (c *cluster) run() {
	c.actionf("%+v", c.plan)
	ctx, cancel := context.WithCancel(context.Background())
	c.background.Go(func() { c.monitor.run(ctx) })
	if c.space != nil {
		c.space.run()
	} else if c.found() {
		c.makeMoves()
		if c.finish() {
			c.ending()
		}
	}
	c.count("virtual seconds", int(c.now().Seconds()))
	for _, w := range c.groups {
		w.close()
	}
	for _, n := range c.running() {
		c.halt(n, false)
	}
	cancel()
	c.background.Wait()
	c.network.Heal()
	c.clientHost.Kill()
	c.directHost.Kill()
	time.Sleep(lingerTime)
}

// found starts the founders and the clients, and reports whether all groups commit.
func (c *cluster) found() bool {
	for range c.plan.founders {
		c.newNode().groups = groupNames[1:c.plan.groups]
	}
	c.startAll()
	c.addWorkload(c.plan.machine)
	for range c.plan.groups - 1 {
		c.addWorkload(c.plan.builtInMachine())
	}
	if !c.recover() {
		return false
	}
	for _, w := range c.groups {
		if w.group == c.plan.largeGroup {
			w.fill()
		}
	}
	return true
}

// finish repairs all faults, completes the pending change, and checks the histories. It reports
// whether the cluster is healthy.
func (c *cluster) finish() bool {
	if c.excluded() || !c.recover() || !c.completeChange() {
		return false
	}
	for _, w := range c.groups {
		w.stopRequests()
	}
	if !c.awaitHealthy() {
		return false
	}
	for _, w := range c.groups {
		w.verify()
	}
	if output, ok := c.checkBackup(c.endpoints()...); !ok {
		c.failf(recovers, "a backup of a healthy cluster fails: %s", output)
	}
	return true
}

func (c *cluster) newNode() *node {
	c.lastID++
	n := c.nodes[c.lastID]
	n.inService.Store(true)
	return n
}

func (c *cluster) nodesWhere(keep func(*node) bool) (nodes []*node) {
	for _, n := range c.nodes {
		if n.inService.Load() && keep(n) {
			nodes = append(nodes, n)
		}
	}
	return nodes
}

func (c *cluster) inService() []*node { return c.nodesWhere(func(*node) bool { return true }) }

func (c *cluster) running() []*node { return c.nodesWhere((*node).isRunning) }

// undisturbed reports whether all servers are running and connected.
func (c *cluster) undisturbed() bool { return !c.hasCuts && len(c.running()) == len(c.inService()) }

// additionalGroups returns the correct value of --groups.
func (c *cluster) additionalGroups() []string { return groupNames[1:len(c.groups)] }
