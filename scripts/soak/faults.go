package main

import (
	"context"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/scripts/internal/harness"
	"github.com/raftarium/raftarium/server/wire"
)

// faults injects random faults one at a time. The random choices come from the seed, but a run is
// not reproducible, because leadership and recovery depend on real timing.
type faults struct {
	cluster *cluster
	report  *report
	rand    *rand.Rand
	ctx     context.Context
}

// faultKind describes one type of fault.
type faultKind struct {
	name   string
	weight int // relative probability of being chosen
	fits   func(*server) bool
	inject func(*faults, *server) // injects the fault and then undoes it
}

func anyServer(*server) bool      { return true }
func hasSmallDisk(s *server) bool { return s.small }
func hasSlowDisk(s *server) bool  { return s.Disk != nil }
func hasBackup(s *server) bool    { return s.backup != "" }

var kinds = []faultKind{
	{"kill -9", 16, anyServer, func(f *faults, s *server) { f.restart(s, syscall.SIGKILL) }},
	{"SIGTERM", 10, anyServer, func(f *faults, s *server) { f.restart(s, syscall.SIGTERM) }},
	{"SIGSTOP", 16, anyServer, (*faults).pause},
	{"cut links", 12, anyServer, (*faults).cut},
	{"silent network", 12, anyServer, (*faults).silence},
	{"all links silent", 3, anyServer, (*faults).silenceAll},
	{"transfer", 8, anyServer, (*faults).transfer},
	{"campaign", 4, anyServer, (*faults).campaign},
	{"all killed", 3, anyServer, (*faults).killAll},
	{"full disk", 8, hasSmallDisk, (*faults).fillDisk},
	{"lost directory", 5, anyServer, (*faults).loseDirectory},
	{"older copy", 5, hasBackup, (*faults).restoreCopy},
	{"slow links", 5, anyServer, (*faults).slowLinks},
	{"slow syncs", 5, hasSlowDisk, (*faults).slowSyncs},
	{hungDisk, 3, hasSlowDisk, (*faults).hangDisk},
	{slowLeader, 3, hasSlowDisk, (*faults).slowLeader},
	{flappingLinks, 3, anyServer, (*faults).flap},
	{"rotating leaders", 3, anyServer, (*faults).rotateLeaders},
}

// The names of the faults that always target the leader.
const (
	hungDisk      = "hung disk"
	slowLeader    = "slow leader"
	flappingLinks = "flapping links"
)

// selectKinds restricts kinds to the comma-separated names. An empty string selects all kinds.
func selectKinds(names string) error {
	if names == "" {
		return nil
	}
	var chosen []faultKind
	for name := range strings.SplitSeq(names, ",") {
		k := slices.IndexFunc(kinds, func(k faultKind) bool { return k.name == name })
		if k < 0 {
			return fmt.Errorf("-faults: there is no kind %q", name)
		}
		chosen = append(chosen, kinds[k])
	}
	kinds = chosen
	return nil
}

// run injects faults until f.ctx is done.
func (f *faults) run() {
	total := 0
	for i := range kinds {
		total += kinds[i].weight
	}
	for f.ctx.Err() == nil {
		n, k := f.rand.IntN(total), 0
		for ; n >= kinds[k].weight; k++ {
			n -= kinds[k].weight
		}
		f.inject(&kinds[k])
		f.sleepBetween(0.2, 2.5)
	}
}

// inject applies a fault to one server, which is the leader half of the time.
func (f *faults) inject(k *faultKind) {
	leads := f.rand.IntN(2) == 0 || k.name == hungDisk || k.name == slowLeader ||
		k.name == flappingLinks
	s := f.cluster.claim(f.rand, leads, k.fits)
	if s == nil {
		return
	}
	defer f.cluster.release(s)
	what := s.ID.String()
	if leads {
		what += ", which leads"
	}
	end := f.report.fault(k.name, what)
	k.inject(f, s)
	end()
}

// sleepBetween sleeps for a random number of seconds in the given range, or until the run ends.
func (f *faults) sleepBetween(minSeconds, maxSeconds float64) {
	seconds := minSeconds + f.rand.Float64()*(maxSeconds-minSeconds)
	harness.Sleep(f.ctx, time.Duration(seconds*float64(time.Second)))
}

// restart stops a server with sig and starts it again. One time in three, it backs up the data
// directory while the server is down.
func (f *faults) restart(s *server, sig syscall.Signal) {
	f.cluster.stop(s, sig)
	if f.rand.IntN(3) == 0 {
		f.cluster.backUp(s)
	}
	f.sleepBetween(0, 3)
	f.start(s)
}

func (f *faults) start(s *server) {
	if err := f.cluster.start(s); err != nil {
		f.report.violation("starting a server again", err.Error())
	}
}

func (f *faults) pause(s *server) {
	if s.Suspend() != nil {
		return // not supported, or the server is not running, which OnExit reports
	}
	f.cluster.observer.emit(trace.Paused{Node: s.ID})
	f.sleepBetween(0.2, 5)
	_ = s.Resume()
	f.cluster.observer.emit(trace.Resumed{Node: s.ID})
}

// cut makes a server drop its incoming Raft messages, its outgoing ones, or both, for a while.
func (f *faults) cut(s *server) {
	others := f.cluster.idle()
	both := [3]wire.Cut{{From: others, To: others}, {From: others}, {To: others}}
	f.admin(s, "cut", both[f.rand.IntN(3)])
	f.sleepBetween(0.3, 5)
	f.admin(s, "cut", wire.Cut{})
}

// silence blocks all network traffic to and from a server for a while, including client traffic.
func (f *faults) silence(s *server) {
	f.cluster.network.Silence(func(from, to raft.NodeID) bool { return from == s.ID })
	f.sleepBetween(0.3, 6)
	f.cluster.network.Silence(nil)
}

// silenceAll blocks all traffic between servers for a while.
func (f *faults) silenceAll(*server) {
	f.cluster.network.Silence(func(from, to raft.NodeID) bool { return from != 0 && to != 0 })
	f.sleepBetween(1, 8)
	f.cluster.network.Silence(nil)
}

func (f *faults) transfer(s *server) {
	f.admin(s, "transfer", wire.TransferRequest{Node: s.ID * raft.NodeID(f.rand.IntN(2))})
}

func (f *faults) campaign(s *server) { f.admin(s, "campaign", struct{}{}) }

// killAll kills s and all unclaimed servers at the same time, and then restarts them.
func (f *faults) killAll(s *server) {
	all := append(f.cluster.claimRemaining(), s)
	defer f.releaseAll(all[:len(all)-1])
	f.each(all, func(s *server) { f.cluster.stop(s, syscall.SIGKILL) })
	f.sleepBetween(0, 1)
	f.each(all, f.start)
}

// each calls do concurrently for all the servers and waits for the calls to return.
func (f *faults) each(all []*server, do func(*server)) {
	var wait sync.WaitGroup
	for _, s := range all {
		wait.Go(func() { do(s) })
	}
	wait.Wait()
}

func (f *faults) releaseAll(all []*server) {
	for _, s := range all {
		f.cluster.release(s)
	}
}

func (f *faults) fillDisk(s *server) {
	empty, err := fill(s.dir)
	if err != nil {
		f.report.note("%v: %v", s.ID, err)
		return
	}
	f.sleepBetween(1, 5)
	empty()
}

// admin posts a request to a server's admin API. A failure is logged but is not a violation.
func (f *faults) admin(s *server, what string, body any) {
	b, err := json.Marshal(body)
	if err != nil {
		panic(err) // wire types always marshal
	}
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
	defer cancel()
	if _, err := rawRequest(ctx, "POST", s.Listen, "/v1/admin/"+what, b); err != nil {
		f.report.note("%s at %v: %.150s", what, s.ID, err)
	}
}

// awaitHealthy waits about 10 s for every server to be up, have a leader, be nearly caught up and
// no longer suspect data loss. It reports whether that happened. A data-loss fault is safe only in
// that state, because a quorum must retain every committed entry.
func (f *faults) awaitHealthy() bool {
	for range 40 {
		all := f.cluster.statuses()
		commit := raft.Index(0)
		for i := range all {
			commit = max(commit, all[i].Nodes[0].CommitIndex)
		}
		unhealthy := slices.ContainsFunc(all, func(m wire.Metadata) bool {
			return m.Leader == nil || m.Nodes[0].Doubtful || m.Nodes[0].LastIndex+1000 < commit
		})
		if !unhealthy && len(all) == len(f.cluster.all()) {
			return true
		}
		harness.Sleep(f.ctx, 250*time.Millisecond)
	}
	f.report.note("left out: not all servers are sound")
	return false
}
