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
	"github.com/raftarium/raftarium/server/wire"
)

// faults inflicts one fault after the other. What is drawn depends on the seed alone; who leads
// then, and how the cluster gets over it, does not.
type faults struct {
	cluster *cluster
	report  *report
	rand    *rand.Rand
	ctx     context.Context
}

// kind is a kind of fault to a server.
type kind struct {
	name  string
	share int // how often it is drawn, among all
	fits  func(*server) bool
	harm  func(*faults, *server) // inflicts it, and repairs what it did
}

func every(*server) bool      { return true }
func small(s *server) bool    { return s.small }
func slowable(s *server) bool { return s.disk != nil }
func saved(s *server) bool    { return s.backup != "" }

var kinds = []kind{
	{"kill -9", 16, every, func(f *faults, s *server) { f.restart(s, syscall.SIGKILL) }},
	{"SIGTERM", 10, every, func(f *faults, s *server) { f.restart(s, syscall.SIGTERM) }},
	{"SIGSTOP", 16, every, (*faults).pause},
	{"cut links", 12, every, (*faults).cut},
	{"silent network", 12, every, (*faults).silence},
	{"all links silent", 3, every, (*faults).silenceAll},
	{"transfer", 8, every, (*faults).transfer},
	{"campaign", 4, every, (*faults).campaign},
	{"all killed", 3, every, (*faults).killAll},
	{"full disk", 8, small, (*faults).fillDisk},
	{"lost directory", 5, every, (*faults).loseDirectory},
	{"older copy", 5, saved, (*faults).restoreCopy},
	{"slow links", 5, every, (*faults).slowLinks},
	{"slow syncs", 5, slowable, (*faults).slowSyncs},
	{hungDisk, 3, slowable, (*faults).hangDisk},
}

// hungDisk is the kind of fault that always hits the leader.
const hungDisk = "hung disk"

// choose leaves only the named kinds; all of them if there is no name.
func choose(names string) error {
	if names == "" {
		return nil
	}
	var chosen []kind
	for name := range strings.SplitSeq(names, ",") {
		k := slices.IndexFunc(kinds, func(k kind) bool { return k.name == name })
		if k < 0 {
			return fmt.Errorf("-faults: there is no kind %q", name)
		}
		chosen = append(chosen, kinds[k])
	}
	kinds = chosen
	return nil
}

// run inflicts faults until the context ends.
func (f *faults) run() {
	total := 0
	for i := range kinds {
		total += kinds[i].share
	}
	for f.ctx.Err() == nil {
		n, k := f.rand.IntN(total), 0
		for ; n >= kinds[k].share; k++ {
			n -= kinds[k].share
		}
		f.inflict(&kinds[k])
		f.hold(0.2, 2.5)
	}
}

// inflict brings a fault on a server, half of the time on the leader.
func (f *faults) inflict(k *kind) {
	leads := f.rand.IntN(2) == 0 || k.name == hungDisk
	s := f.cluster.claim(f.rand, leads, k.fits)
	if s == nil {
		return
	}
	defer f.cluster.release(s)
	what := s.id.String()
	if leads {
		what += ", which leads"
	}
	end := f.report.fault(k.name, what)
	k.harm(f, s)
	end()
}

// hold waits for a drawn time, in seconds, unless the run ends.
func (f *faults) hold(least, most float64) {
	think(f.ctx, time.Duration((least+f.rand.Float64()*(most-least))*float64(time.Second)))
}

// restart ends a server and starts it again. Sometimes its directory is copied meanwhile.
func (f *faults) restart(s *server, sig syscall.Signal) {
	f.cluster.stop(s, sig)
	if f.rand.IntN(3) == 0 {
		f.cluster.backUp(s)
	}
	f.hold(0, 3)
	f.start(s)
}

func (f *faults) start(s *server) {
	if err := f.cluster.start(s); err != nil {
		f.report.violation("starting a server again", err.Error())
	}
}

func (f *faults) pause(s *server) {
	s.signal(syscall.SIGSTOP)
	f.cluster.witness.tell(trace.Paused{Node: s.id})
	f.hold(0.2, 5)
	s.signal(syscall.SIGCONT)
	f.cluster.witness.tell(trace.Resumed{Node: s.id})
}

// cut lets a server drop the messages that it gets, or those that it sends, or both.
func (f *faults) cut(s *server) {
	others := f.cluster.idle()
	both := [3]wire.Cut{{From: others, To: others}, {From: others}, {To: others}}
	f.admin(s, "cut", both[f.rand.IntN(3)])
	f.hold(0.3, 5)
	f.admin(s, "cut", wire.Cut{})
}

// silence stops all bytes from and to a server, also those of clients.
func (f *faults) silence(s *server) {
	f.cluster.network.Silence(func(from, to raft.NodeID) bool { return from == s.id })
	f.hold(0.3, 6)
	f.cluster.network.Silence(nil)
}

// silenceAll stops all bytes between servers.
func (f *faults) silenceAll(*server) {
	f.cluster.network.Silence(func(from, to raft.NodeID) bool { return from != 0 && to != 0 })
	f.hold(1, 8)
	f.cluster.network.Silence(nil)
}

func (f *faults) transfer(s *server) {
	f.admin(s, "transfer", wire.TransferRequest{Node: s.id * raft.NodeID(f.rand.IntN(2))})
}

func (f *faults) campaign(s *server) { f.admin(s, "campaign", struct{}{}) }

// killAll kills all servers at once that nothing else is being done to, and starts them again.
func (f *faults) killAll(s *server) {
	all := append(f.cluster.claimRest(), s)
	defer f.releaseAll(all[:len(all)-1])
	f.each(all, func(s *server) { f.cluster.stop(s, syscall.SIGKILL) })
	f.hold(0, 1)
	f.each(all, f.start)
}

// each does something to several servers at once, and waits until it is done.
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
		f.report.note("%v: %v", s.id, err)
		return
	}
	f.hold(1, 5)
	empty()
}

// admin asks a server for something that only administrators may. What is refused has no effect.
func (f *faults) admin(s *server, what string, body any) {
	b, err := json.Marshal(body)
	if err != nil {
		panic(err) // the types are wire's
	}
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
	defer cancel()
	if _, err := ask(ctx, "POST", s.listen, "/v1/admin/"+what, b); err != nil {
		f.report.note("%s at %v: %.150s", what, s.id, err)
	}
}

// sound waits until no server is down, doubtful or far behind, for a while: only then may the next
// disk lose something, as a majority must keep what it has saved.
func (f *faults) sound() bool {
	for range 40 {
		all := f.cluster.statuses()
		commit := raft.Index(0)
		for i := range all {
			commit = max(commit, all[i].Nodes[0].CommitIndex)
		}
		ill := slices.ContainsFunc(all, func(m wire.Metadata) bool {
			return m.Leader == nil || m.Nodes[0].Doubtful || m.Nodes[0].LastIndex+1000 < commit
		})
		if !ill && len(all) == len(f.cluster.all()) {
			return true
		}
		think(f.ctx, 250*time.Millisecond)
	}
	f.report.note("left out: not all servers are sound")
	return false
}
