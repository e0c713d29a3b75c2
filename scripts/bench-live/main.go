//go:build linux

package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"runtime"
	"syscall"
	"time"
)

// options holds the command-line flags.
type options struct {
	against   string
	cases     []benchCase
	rounds    int
	length    time.Duration
	keys      int
	stableFor time.Duration
	json      bool
	profile   string
	dir       string
	etcd      etcdOptions
}

func main() {
	if settings := os.Getenv(replicaVariable); settings != "" {
		if err := runReplica(settings); err != nil {
			fmt.Fprintln(os.Stderr, "bench-live:", err)
			os.Exit(1)
		}
		return
	}

	opt, err := parse(os.Args[1:])
	if errors.Is(err, flag.ErrHelp) {
		return
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "bench-live:", err)
		os.Exit(2)
	}

	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	err = run(ctx, opt)
	if ctx.Err() != nil {
		fmt.Fprintln(os.Stderr, "bench-live: interrupted")
		os.Exit(130)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "bench-live:", err)
		os.Exit(1)
	}
}

func parse(args []string) (*options, error) {
	var o options
	f := flag.NewFlagSet("bench-live", flag.ContinueOnError)
	cases := f.String("cases", defaultCases, "what to measure: writesN and readsN with N clients, "+
		"watchN and fanoutN with N writers and 100 watchers, failover and elections, each "+
		"optionally with a suffix like @rtt80ms or @sync200ms; size, rest, million, expiry; "+
		"watchers for four cases with watchers; slow-failover and stability for failover and "+
		"elections in all conditions; with -against raft-wal, writesN, writesN@disk1ms, "+
		"db-writesN, db-readsN and db-restart")
	f.StringVar(&o.against, "against", etcdName, "the `system` to compare with: etcd, hashicorp "+
		"(hashicorp/raft with its log in raft-boltdb), raft-wal (hashicorp/raft with its log in "+
		"raft-wal), or the path of a raftarium binary")
	f.IntVar(&o.rounds, "rounds", 15, "how often to measure each load and failover; failover with "+
		"a delay at most 9 times, rest at most 3 times, db-restart 3 times as often")
	f.DurationVar(&o.stableFor, "for", 10*time.Minute, "how long to count elections")
	seconds := f.Float64("seconds", 1, "how long to measure each system's load in a round")
	f.IntVar(&o.keys, "keys", 10_000, "how many keys are written and read")
	f.BoolVar(&o.json, "json", false, "print JSON, with the figures of each round")
	f.StringVar(&o.profile, "profile", "",
		"`directory` for CPU profiles of both leaders, taken in the last round of each case; "+
			"with -against hashicorp or raft-wal, also of one follower each")
	f.StringVar(&o.dir, "dir", "", "where to put the temporary `directory` of the servers' data; "+
		"without it, bin in the checkout")
	f.IntVar(&o.etcd.connections, "etcd-connections", 1, "how many clients of etcd to use, each "+
		"with a connection of its own")
	f.BoolVar(&o.etcd.everywhere, "etcd-everywhere", false, "spread etcd's requests over all "+
		"servers, instead of sending them to the leader")

	if err := f.Parse(args); err != nil {
		return nil, err
	}
	if f.NArg() > 0 {
		return nil, fmt.Errorf("unexpected argument %q", f.Arg(0))
	}

	o.length = time.Duration(*seconds * float64(time.Second))
	if o.rounds < 1 || o.length <= 0 || o.stableFor <= 0 || o.keys < 1 || o.etcd.connections < 1 {
		return nil, errors.New("-rounds, -seconds, -for, -keys and -etcd-connections must be " +
			"above 0")
	}

	if isEmbedded(o.against) && *cases == defaultCases {
		*cases = embeddedCases[o.against]
	}
	var err error
	if o.cases, err = parseCases(*cases); err != nil {
		return nil, err
	}
	return &o, o.checkPeer()
}

// run builds the servers, runs the cases and prints the results. Before it returns, it stops all
// servers and removes their data.
func run(ctx context.Context, opt *options) (err error) {
	root, err := checkout()
	if err != nil {
		return err
	}
	programs, err := build(ctx, root, opt.against)
	if err != nil {
		return err
	}

	if opt.dir == "" {
		opt.dir = filepath.Join(root, "bin")
	}
	dir, err := os.MkdirTemp(opt.dir, "bench-live-data-")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	if err := requireDisk(dir); err != nil {
		return err
	}

	b := &bench{opt: opt, dir: dir, programs: programs, results: results{Etcd: programs.etcdVersion,
		Peer: opt.peerTitle(), peerName: opt.peerName(),
		Processors: runtime.NumCPU(), Rounds: opt.rounds, Seconds: opt.length.Seconds()}}
	if err := b.measure(ctx); err != nil {
		return err
	}

	b.results.finish(opt.cases)
	write := b.results.writeTable
	if opt.json {
		write = b.results.writeJSON
	}
	if err := write(os.Stdout); err != nil {
		return err
	}

	for _, bc := range opt.cases {
		// An etcd failure under injected latency is a benchmark result, not an error.
		name := bc.String()
		if b.results.failed(name, ourName) || (bc.in == loopback && b.results.failed(name,
			opt.peerName())) {
			return fmt.Errorf("the case %s failed", name)
		}
	}
	return nil
}
