package main

import (
	"context"
	"fmt"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"

	"github.com/raftarium/raftarium/scripts/internal/harness"
	"github.com/raftarium/raftarium/server/client"
)

// features is the workload that checks watches (watchers.go), key expiry and locks (expiry.go).
type features struct {
	cluster *cluster
	report  *report

	log     *watchLog
	holders lockHolders
	expired atomic.Int64

	writers, watchers sync.WaitGroup
	stopWatchers      context.CancelFunc
}

// startFeatures starts the watchers and writers. The writers run until ctx is done.
func startFeatures(ctx context.Context, c *cluster, r *report, seed uint64) *features {
	f := &features{cluster: c, report: r, log: newWatchLog()}
	for i, step := range []func(context.Context, *client.Client, *rand.Rand){f.writeBatch,
		f.writeBatch, f.expireKey, f.expireKey, f.expireKey, f.holdLock, f.holdLock, f.holdLock} {
		f.writers.Go(func() {
			r := rand.New(rand.NewPCG(seed, uint64(2000+i)))
			f.withClients(ctx, r, func(ctx context.Context, c *client.Client) bool {
				for ctx.Err() == nil {
					step(ctx, c, r)
				}
				return false
			})
		})
	}

	watching, stop := context.WithCancel(context.Background())
	f.stopWatchers = stop
	for i := range 3 {
		t := newTranscript()
		f.log.transcripts = append(f.log.transcripts, t)
		f.watchers.Go(func() {
			r := rand.New(rand.NewPCG(seed, uint64(3000+i)))
			f.withClients(watching, r, func(ctx context.Context, c *client.Client) bool {
				return f.follow(ctx, c, t)
			})
		})
	}
	return f
}

func (f *features) newClient() *client.Client {
	c, err := client.New(f.cluster.addresses(), client.Options{Give: requestTimeout})
	if err != nil {
		panic(err) // the addresses are always valid
	}
	return c
}

// withClients calls use repeatedly, each time with a new client and a random timeout, until use
// returns true or ctx is done.
func (f *features) withClients(ctx context.Context, r *rand.Rand,
	use func(context.Context, *client.Client) bool) {
	for finished := false; !finished && ctx.Err() == nil; harness.Sleep(ctx, thinkTime) {
		c := f.newClient()
		limited, cancel := context.WithTimeout(ctx, time.Duration(5+r.IntN(40))*time.Second)
		finished = use(limited, c)
		cancel()
		c.Close()
	}
}

// finish waits for the writers and verifies the changes that the watchers received. If the cluster
// is alive, it first waits for all TTL keys to expire and for the watchers to catch up.
func (f *features) finish(ctx context.Context, alive bool) {
	f.writers.Wait()
	if alive {
		if err := f.settle(ctx); err != nil && ctx.Err() == nil {
			f.report.violation("progress of watches and expiry", err.Error())
		}
	}
	f.stopWatchers()
	f.watchers.Wait()
	if err := f.log.check(); err != nil {
		f.report.violation("watch", err.Error())
	}
}

func (f *features) settle(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, settleTimeout)
	defer cancel()
	defer context.AfterFunc(ctx, f.stopWatchers)()
	c := f.newClient()
	defer c.Close()
	if err := awaitExpiry(ctx, c); err != nil {
		return err
	}
	var stopped atomic.Bool
	// Write lastKey repeatedly, because a write may fail, or may be compacted away before a watcher
	// has received it.
	f.writers.Go(func() {
		for ; !stopped.Load(); harness.Sleep(ctx, 10*thinkTime) {
			_, _ = c.Put(ctx, lastKey, nil)
		}
	})
	f.watchers.Wait()
	stopped.Store(true)
	f.writers.Wait()
	if ctx.Err() != nil {
		return fmt.Errorf("a watcher has not caught up within %v", settleTimeout)
	}
	return nil
}

// summary returns a line with the numbers of watch events, expired keys and lock acquisitions.
func (f *features) summary() string {
	entries, gaps := 0, 0
	for _, t := range f.log.transcripts {
		entries, gaps = entries+len(t.changes), gaps+len(t.gaps)
	}
	return fmt.Sprintf("%d watchers saw %d entries, and were told of %d gaps; %d keys expired; "+
		"the lock was acquired %d times", len(f.log.transcripts), entries, gaps, f.expired.Load(),
		f.holders.acquired)
}
