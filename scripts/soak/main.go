package main

import (
	"context"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"os/signal"
	"path/filepath"
	"slices"
	"sync"
	"syscall"
	"time"

	"github.com/raftarium/raftarium/server/client"
)

// settleTimeout limits how long the cluster may take to recover after the last fault. It is
// generous because it should catch only a permanent hang, not a busy machine.
const settleTimeout = 2 * time.Minute

// hangTimeout is the time allowed for setup, recovery and final checks. If the run exceeds its
// length by this much, the program panics.
const hangTimeout = 15 * time.Minute

func main() {
	length := flag.Duration("for", 2*time.Minute, "how long faults go on")
	seed := flag.Uint64("seed", rand.Uint64()%1_000_000, "draws the faults and the requests")
	servers := flag.Int("servers", 3, "how many servers the cluster has")
	program := flag.String("program", "bin/raftarium", "the program under test")
	only := flag.String("faults", "", "kinds of faults, separated by commas; empty for all")
	keep := flag.Bool("keep", false, "keep the logs, data and events also when nothing is broken")
	flag.Parse()

	if err := selectKinds(*only); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(2)
	}
	if status, done := isolate(); done {
		os.Exit(status)
	}

	path, err := filepath.Abs(*program)
	if err == nil {
		_, err = os.Stat(path)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "the program under test:", err)
		os.Exit(2)
	}

	dir, err := os.MkdirTemp("", "raftarium-soak-")
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(2)
	}
	fmt.Printf("seed %d, %d servers, %v; what happens is kept in %s\n", *seed, *servers, *length,
		dir)

	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	time.AfterFunc(*length+hangTimeout, func() { panic("the soak hangs") })
	s := soak{ctx: ctx, length: *length, seed: *seed, keep: *keep, report: newReport(os.Stdout)}
	if err := s.run(path, dir, *servers); err != nil {
		s.report.violation("the soak itself", err.Error())
	}
	os.Exit(s.verdict(dir))
}

// soak holds the state of one run.
type soak struct {
	ctx     context.Context
	length  time.Duration
	seed    uint64
	keep    bool
	report  *report
	cluster *cluster
}

func (s *soak) run(program, dir string, servers int) error {
	c, err := newCluster(program, dir, servers, s.report)
	if err != nil {
		return err
	}
	s.cluster, c.preferred = c, preferredFor(s.seed)
	defer c.close()
	if !slices.ContainsFunc(c.all(), hasSmallDisk) {
		s.report.note("full disks are left out: small ones cannot be mounted here")
	}

	if err := c.observer.watch(); err != nil {
		return err
	}

	var starting sync.WaitGroup
	for _, one := range c.all() {
		starting.Go(func() {
			if err := c.start(one); err != nil {
				s.report.violation("the soak itself", err.Error())
			}
		})
	}
	starting.Wait()
	if !s.awaitWritable() {
		return nil
	}

	before := c.memory()
	h := &history{report: s.report, start: time.Now(), dir: dir}
	clients, end := context.WithCancel(context.Background())
	defer end()
	l := &load{cluster: c, history: h, report: s.report, seed: s.seed, ctx: clients}
	l.start()
	features := startFeatures(clients, c, s.report, s.seed)

	s.injectFaults()
	alive := s.awaitWritable()

	end()
	l.wait.Wait()
	h.close()
	features.finish(s.ctx, alive)

	read := 0
	if alive {
		ctx, cancel := context.WithTimeout(s.ctx, settleTimeout)
		defer cancel()
		read = l.readBack(ctx)
	}

	s.report.summary()
	fmt.Printf("histories judged: %d keys, %d undecided\n", h.verdicts.keys, h.verdicts.undecided)
	fmt.Printf("events judged: %d, and %d missed\n", c.observer.events, c.observer.missed)
	fmt.Printf("keys written once: %d, of which %d were read at the end\n", len(l.once), read)
	fmt.Println(features.summary())
	fmt.Printf("memory of the servers: at the start %s, at the end %s\n", before, c.memory())
	return nil
}

// injectFaults runs faults and membership changes until the time is up, a violation is found or the
// user interrupts.
func (s *soak) injectFaults() {
	ctx, cancel := context.WithTimeout(s.ctx, s.length)
	defer cancel()
	var wait sync.WaitGroup
	f := faults{s.cluster, s.report, rand.New(rand.NewPCG(s.seed, 1000)), ctx}
	m := members{s.cluster, s.report, rand.New(rand.NewPCG(s.seed, 1001)), ctx}
	f.awaitHealthy() // a new server with an empty disk suspects data loss at first
	wait.Go(f.run)
	wait.Go(m.run)
	select {
	case <-ctx.Done():
	case <-s.report.broken:
		cancel()
	}
	wait.Wait()
}

// awaitWritable waits for a write to succeed and reports whether one did. All servers are running
// at this point, so a timeout is a violation.
func (s *soak) awaitWritable() bool {
	c, err := client.New(s.cluster.addresses(), client.Options{Give: settleTimeout})
	if err != nil {
		panic(err) // the addresses are always valid
	}
	defer c.Close()
	_, err = c.Put(s.ctx, "alive", nil)
	if err != nil && s.ctx.Err() == nil {
		s.report.violation("answering again", fmt.Sprintf("all servers run, and no write succeeds "+
			"within %v: %v", settleTimeout, err))
	}
	return err == nil
}

// verdict prints the result and returns the exit status. After a violation it explains how to
// inspect the saved files; otherwise it deletes them, unless -keep is set.
func (s *soak) verdict(dir string) int {
	if len(s.report.violations) == 0 {
		if !s.keep {
			_ = os.RemoveAll(dir) // best effort
		}
		if s.ctx.Err() != nil {
			fmt.Println("interrupted; no violation until then")
			return 130
		}
		fmt.Println("no violation")
		return 0
	}
	fmt.Printf("%d violations:\n", len(s.report.violations))
	for _, v := range s.report.violations {
		fmt.Println(" ", v)
	}
	fmt.Printf("%s has the servers' logs (S1.log, ...) and data, broken histories, and the newest "+
		"events:\n  raftarium check %s/events-NNN.raftrace\n", dir, dir)
	fmt.Printf("  raftarium run, and drop that file on the page\n")
	fmt.Printf("the same faults again: SEED=%d make soak-live\n", s.seed)
	return 1
}
