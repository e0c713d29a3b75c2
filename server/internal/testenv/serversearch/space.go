package serversearch

// This file chooses and runs a cluster whose disks fill up (Options.FullDisks).

import (
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server"
)

const (
	// mib replaces the MiB in all sizes that concern disk space, so that a disk is cheap to fill.
	mib = 32 << 10
	// spacePrefix starts the names of the counters of this search.
	spacePrefix = "space: "
)

// emptyGroupNames are groups that get no data.
var emptyGroupNames = strings.Fields("e1 e2 e3 e4 e5 e6 e7 e8")

// spacePlan holds the settings of a run with full disks that plan lacks.
type spacePlan struct {
	capacity    int // of most disks, in bytes
	valueBytes  int
	writers     int // concurrent clients of each group
	emptyGroups int
	retainBytes int // of each ledger
	slots       int // of the custom machine
}

// spaceRun is one run with full disks.
type spaceRun struct {
	*cluster
	spacePlan
	data []*dataGroup

	dataMu  sync.Mutex // guards the contents of data, and records
	records [maxID + 1]diskRecord
}

// newSpaceRun replaces the cluster's plan, and sets the capacity of its disks.
func newSpaceRun(c *cluster) *spaceRun {
	r := c.random
	c.plan = plan{founders: pick(r, 1, 3, 3, 3, 3), groups: pick(r, 1, 1, 2, 2, 3),
		machine: pick(r, kvMachine, kvMachine, kvMachine, kvMachine, ledgerMachine, customMachine),
		markNew: true, slowTimers: true, snapshotEvery: 10_000, moves: 3 + r.IntN(4),
		// Snapshots travel one chunk at a time, so long delays would dominate the run.
		maxDelayMicros: pick(r, 500, 2000), fsyncMicros: pick(r, 1000, 5000, 15_000)}
	s := &spaceRun{cluster: c, capacity: (40 + r.IntN(120)) * mib,
		valueBytes: mib / pick(r, 1, 2, 4), writers: pick(r, 1, 1, 3, 12),
		emptyGroups: pick(r, 0, 0, 0, 0, 0, 2, 8)}

	switch c.plan.machine {
	case ledgerMachine:
		s.retainBytes = (s.capacity - 24*mib) / c.plan.groups * pick(r, 20, 45, 65) / 100
	case customMachine:
		s.slots = (s.capacity - 16*mib) * pick(r, 10, 25, 45) / 100 / s.valueBytes
	}

	for _, name := range groupNames[:c.plan.groups] {
		s.data = append(s.data, &dataGroup{name: name, machine: c.plan.builtInMachine()})
	}
	s.data[0].machine = c.plan.machine
	for range s.slots {
		s.data[0].keys = append(s.data[0].keys, &keyState{takesSpace: true})
	}

	s.chooseDisks()
	for _, cause := range []string{"disk is full", "too little room", "no room"} {
		c.allow(cause) // checkLogLine decides whether they are true
	}
	return s
}

func (s *spaceRun) chooseDisks() {
	for _, n := range s.nodes {
		n.capacity = s.capacity
		n.groups = slices.Concat(groupNames[1:s.plan.groups], emptyGroupNames[:s.emptyGroups])
	}
	if oneIn(s.random, 3) {
		s.nodes[3].capacity = max(s.capacity*pick(s.random, 20, 25, 35, 50, 80)/100, 20*mib)
	}
	if oneIn(s.random, 5) {
		s.nodes[2].capacity *= 3
	}
	s.recordPeaks()
}

// configure scales the sizes in a server's settings. Package testhook scales the others.
func (s *spaceRun) configure(cfg *server.Config) {
	cfg.RetainBytes = uint64(s.retainBytes)
	r := &cfg.Raft
	r.MaxBytes = mib / 4
	r.MaxWindow = 4 * mib
	r.ChunkSize = mib / 4
	r.KeepBytes, r.CatchUpBytes = 8*mib, 256*mib
}

func (s *spaceRun) run() {
	s.actionf("%+v", s.spacePlan)
	for range s.plan.founders {
		s.newNode()
	}
	s.startAll()
	time.Sleep(3 * time.Second)

	for i := range s.slots {
		s.retry(func() response { return s.write(s.data[0], i) })
	}

	moves := []func(){s.grow, s.grow, s.overwrite, s.overwrite, s.deleteSome, s.deleteSome, s.lag,
		s.lag, s.lag, s.addLearner, s.powerLoss, s.squeeze}
	for i := 0; i <= s.plan.moves && !s.isOver(); i++ {
		// Each move gets its own random number generator. The random numbers of a move then do not
		// depend on how many numbers the earlier moves have consumed.
		s.random = rand.New(rand.NewPCG(s.seed, uint64(i+1)))
		move := pick(s.random, moves...)
		if i == 0 {
			move = pick(s.random, s.grow, s.lag)
		}
		move()
		s.checkIdle()
	}

	if s.isOver() {
		return
	}
	s.verify()
	s.deleteKeys(100)
	s.checkIdle()
	s.verify()
}

// leaderOf returns the leader of a group, or 0.
func (s *spaceRun) leaderOf(g *dataGroup) raft.NodeID {
	leader, _ := s.monitor.group(g.name).leader()
	return leader
}
