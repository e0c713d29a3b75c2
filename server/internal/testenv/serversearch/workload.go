package serversearch

// This file runs the clients of one group. Requests are sparse, because they cost most of a run's
// CPU time, except for a burst just before each move.

import (
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"

	"github.com/raftarium/raftarium/internal/system/timeutil"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/client"
)

const (
	burstRequests = 5
	// The large group has fillEntries entries of fillBytes each.
	fillEntries = 32
	fillBytes   = 32 << 10
	// operationsPerKey is how soon the clients move on to another key. Overwriting the same keys
	// until the end would hide a lost write.
	operationsPerKey = 8
	probeTimeout     = 2 * time.Second
)

// workload holds the clients of one group, and their history.
type workload struct {
	cluster        *cluster
	group, machine string
	idle           bool // only probes write to it, so it quiesces
	client         atomic.Pointer[client.Client]

	requests, watcher *tasks

	mu      sync.Mutex
	history history
	started int          // operations
	latest  operation    // the acknowledged write with the highest index
	lock    *client.Lock // the one that was acquired last
}

// tasks is a set of goroutines that are stopped together.
type tasks struct {
	sync.WaitGroup
	ctx    context.Context
	cancel context.CancelFunc
}

func newTasks() *tasks {
	ctx, cancel := context.WithCancel(context.Background())
	return &tasks{ctx: ctx, cancel: cancel}
}

func (t *tasks) stop() {
	t.cancel()
	t.Wait()
}

// addWorkload starts the clients of the next group.
func (c *cluster) addWorkload(kind string) {
	w := &workload{cluster: c, group: groupNames[len(c.groups)], machine: kind,
		idle: len(c.groups) > 0 && oneIn(c.random, 2), requests: newTasks(), watcher: newTasks()}
	c.groups = append(c.groups, w)
	c.actionf("use the group %s (machine: %s, idle: %v)", w.group, kind, w.idle)
	if w.idle {
		return
	}

	w.reconnect()
	random := split(c.random)
	w.requests.Go(func() {
		for timeutil.Sleep(w.requests.ctx, upTo(random, 2*time.Second)) {
			if w.hasLeader() || oneIn(random, 8) {
				w.sendRandom(random)
			}
		}
	})

	if kind != customMachine {
		w.watcher.Go(func() { w.watch(w.watcher.ctx) })
	}
	if kind == kvMachine && oneIn(c.random, 3) {
		for range 2 {
			random := split(c.random)
			w.requests.Go(func() { w.contendForLock(w.requests.ctx, random) })
		}
	}
}

func (w *workload) hasLeader() bool {
	leader, _ := w.cluster.monitor.group(w.group).leader()
	return leader != 0
}

// untilOutage calls f if the group has a leader. It cancels f's context after three seconds without
// one, because the Go client then polls all servers, which would double the cost of a run.
func (w *workload) untilOutage(ctx context.Context, f func(context.Context)) {
	if !w.hasLeader() {
		return
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	w.cluster.background.Go(func() {
		defer cancel()
		for seconds := 0; seconds < 3 && timeutil.Sleep(ctx, time.Second); {
			seconds++
			if w.hasLeader() {
				seconds = 0
			}
		}
	})
	f(ctx)
}

// reconnect replaces the Go client with one that has the current endpoints.
func (w *workload) reconnect() {
	if old := w.client.Swap(w.cluster.newClient(w.group)); old != nil {
		old.Close()
	}
}

// updateEndpoints is called after a removal. Half of the clients have to discover the new members.
func (w *workload) updateEndpoints() {
	if !w.idle && oneIn(w.cluster.random, 2) {
		w.reconnect()
	}
}

func (w *workload) stopRequests() { w.requests.stop() }

func (w *workload) close() {
	w.requests.cancel()
	w.watcher.stop()
	if c := w.client.Load(); c != nil {
		c.Close()
	}
	w.requests.Wait()
}

// begin returns a new read or write.
func (w *workload) begin(write bool) *operation {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.started++
	o := &operation{start: w.cluster.now(), floor: w.latest.index}
	if w.machine == kvMachine {
		o.key = fmt.Sprint("k", w.started/operationsPerKey)
	}
	if write {
		o.value = fmt.Sprint("v", w.started)
	} else {
		o.index = max(1, w.latest.index+raft.Index(w.started%2))
	}
	return o
}

func (w *workload) record(route string, o *operation) {
	o.end = w.cluster.now()
	w.cluster.logf("%s, %s: %v", w.group, route, o)
	w.cluster.count("operations", 1)
	w.cluster.checkCauses(o.problem)
	w.mu.Lock()
	defer w.mu.Unlock()
	w.history.operations = append(w.history.operations, o)
	if o.isWrite() && o.outcome == done && o.index > w.latest.index {
		w.latest = *o
	}
}

func (w *workload) sendRandom(r *rand.Rand) {
	c, o := w.cluster, w.begin(!oneIn(r, 3))
	timeout := pick(r, 300*time.Millisecond, 2*time.Second, 7*time.Second)
	if !w.hasLeader() {
		timeout = min(timeout, time.Second)
	}
	if w.machine == customMachine && c.plan.kept {
		// A server is most likely to lag just after a write was acknowledged.
		defer w.viaBarrier(pick(r, c.inService()...), timeout)
	}
	if oneIn(r, 2) {
		w.viaHTTP(o, c.http, pick(r, c.inService()...).id, timeout)
		return
	}
	if w.machine == kvMachine && o.isWrite() && oneIn(r, 3) {
		w.mu.Lock()
		if w.latest.padding == 0 {
			o.expect = w.latest.value
		}
		w.mu.Unlock()
	}
	w.viaClient(o, timeout)
}

// burst starts several requests, so that the next move finds some in flight.
func (w *workload) burst() {
	for i := 0; i < burstRequests && !w.idle; i++ {
		random := split(w.cluster.random)
		w.requests.Go(func() { w.sendRandom(random) })
	}
}

// probe reports whether a write succeeds at the leader or, if there is none, at another server.
func (w *workload) probe() bool { return w.writeDirectly(w.begin(true)) }

func (w *workload) writeDirectly(o *operation) bool {
	g := w.cluster.monitor.group(w.group)
	runners := g.runners()
	if len(runners) == 0 {
		return false
	}
	leader, _ := g.leader()
	w.viaHTTP(o, w.cluster.direct, cmp.Or(leader, runners[len(runners)-1]), probeTimeout)
	return o.outcome == done
}

// fill makes the group large.
func (w *workload) fill() {
	for i := range fillEntries {
		o := w.begin(true)
		o.padding = fillBytes
		if w.machine == kvMachine {
			o.key = fmt.Sprint("k-large", i)
		}
		w.writeDirectly(o)
	}
}
