package loop

// This file measures a server's disk for its diskspace.Budget, and maintains the reserve.

import (
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"github.com/raftarium/raftarium/internal/logstore"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/node/diskspace"
	"github.com/raftarium/raftarium/store"
)

// The disk is sampled when the budget asks for it, within these limits.
const (
	minSampleInterval = 10 * time.Millisecond
	maxSampleInterval = time.Second
)

// diskMonitor is shared by the nodes of a server, and runs with the first one.
type diskMonitor struct {
	first      *Node
	hurry      atomic.Bool // see diskspace.Plan
	nearlyFull bool
	loggedWait time.Time // when the log last said that writes are waiting

	logDeleted      atomic.Bool // see Node.LogDeleted
	checkedDeletion time.Time

	mu    sync.Mutex
	nodes []*Node // is only appended to
}

// add starts to monitor a node. The first node takes a sample at once, so that it can claim space.
func (m *diskMonitor) add(n *Node) {
	m.mu.Lock()
	m.nodes = append(m.nodes, n)
	m.mu.Unlock()
	if n == m.first {
		m.poll()
		n.background.Go(m.run)
	}
}

func (m *diskMonitor) run() {
	for {
		select {
		case <-m.first.quit:
			return
		case <-m.first.failed:
			return
		case <-time.After(maxSampleInterval):
		case <-m.first.Budget.Outdated:
		}
		m.poll()
		time.Sleep(minSampleInterval)
	}
}

// poll restores the reserve, takes a sample, and sends each node its order.
func (m *diskMonitor) poll() {
	m.mu.Lock()
	nodes := m.nodes
	m.mu.Unlock()

	m.pollDeletion(nodes)
	if m.first.space.account == nil { // each store has its own limit, and reports when it is full
		for _, n := range nodes {
			n.restoreReserve()
			if n.space.reserver.Full() != n.Status().Full {
				n.Post(func(raft.Time) {}) // the next step updates the level
			}
		}
		return
	}

	plan := m.first.Budget.Plan(m.sample(nodes))
	m.hurry.Store(plan.Hurry)

	if plan.NearlyFull != m.nearlyFull {
		m.nearlyFull = plan.NearlyFull
		m.first.reporter.logLowSpace(m.nearlyFull)
	}
	if plan.WritesWait && time.Since(m.loggedWait) >= time.Minute {
		m.loggedWait = time.Now()
		m.first.reporter.log.Warn("writes are waiting until the server has freed disk space; "+
			"enlarge the disk to avoid these delays", m.first.reporter.diskUsage()...)
	}

	for _, n := range nodes {
		if order := plan.Orders[n.space.account]; order != (diskspace.Order{Level: n.space.sent}) {
			n.space.sent = order.Level
			n.Post(func(raft.Time) { n.carryOut(order) })
		}
	}
}

func (m *diskMonitor) sample(nodes []*Node) *diskspace.Sample {
	const unlimited = 1 << 50
	applied := make([]raft.Index, len(nodes))
	for i, n := range nodes {
		applied[i] = n.space.account.BeginSample()
	}
	m.first.restoreReserve()
	s := &diskspace.Sample{At: time.Now(), Size: unlimited, Free: unlimited,
		Files: map[*diskspace.Account]logstore.Usage{}}
	measure := func() {
		if size, free, err := m.first.Space(); err == nil {
			s.Size, s.Free = int64(size), min(s.Free, int64(free))
		}
	}
	// The lower of two measurements counts, because files are written and removed in between.
	measure()
	for i, n := range nodes {
		s.Files[n.space.account] = n.space.files.Usage(applied[i])
	}
	measure()
	if m.first.space.reserver.Full() {
		// A quota may allow less than the file system reports.
		s.UsesReserve, s.Free = true, min(s.Free, m.first.space.files.Left())
	}
	return s
}

func (n *Node) restoreReserve() {
	err := n.space.reserver.Reserve(n.Budget.Reserve)
	if err != nil && !errors.Is(err, store.ErrFull) && !n.Quitting() {
		n.reporter.reserveFailures.warn(n.reporter.log,
			"could not reserve space for when the disk is full", "why", err.Error())
	}
}

// logLowSpace logs that the disk is close to its limit, or that it no longer is.
func (r *reporter) logLowSpace(scarce bool) {
	switch {
	case !scarce:
		r.log.Info("the disk has room for the next snapshot again")
	case diskspace.OutOfInodes(r.dir):
		r.log.Warn("the disk has run out of inodes: "+inodeAdvice, "dir", r.dir)
	default:
		r.log.Warn("the disk has too little room for the next snapshot and will soon be full: "+
			"enlarge it, or delete keys", r.diskUsage()...)
	}
}

// inodeAdvice says how to get free inodes.
const inodeAdvice = "remove other files from its file system; deleting keys does not help"

// diskUsage returns log attributes with the disk's size, its free space and the size of the node's
// data. It adds a hint if the node's data takes most of the disk, since deleting other files would
// then not help.
func (r *reporter) diskUsage() []any {
	size, free, err := diskspace.Space(r.dir)
	own := diskspace.Used(r.dir)
	if r.dir == "" || err != nil || size == 0 {
		return nil
	}
	args := []any{"diskBytes", size, "freeBytes", free, "dataBytes", own}
	if own > size/10*8 {
		args = append(args, "hint", "the node's own data takes most of the disk: it may need a "+
			"larger one")
	}
	return args
}
