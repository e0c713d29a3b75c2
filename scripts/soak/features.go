package main

import (
	"context"
	"fmt"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"

	"github.com/raftarium/raftarium/server/client"
)

// features is the load that checks watches (watchers.go), and expiry and locks (expiry.go).
type features struct {
	cluster *cluster
	report  *report

	log     *watchLog
	holders lockHolders
	expired atomic.Int64

	writers, watchers sync.WaitGroup
	stopWatchers      context.CancelFunc
}

// startFeatures starts the watchers, and writers that run until ctx ends.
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
	c, err := client.New(f.cluster.addresses(), client.Options{Give: giveUp})
	if err != nil {
		panic(err) // the addresses are ours
	}
	return c
}

// withClients calls use with one new client after another, each for a random time, until use
// returns true or ctx ends.
func (f *features) withClients(ctx context.Context, r *rand.Rand,
	use func(context.Context, *client.Client) bool) {
	for finished := false; !finished && ctx.Err() == nil; think(ctx, thinkTime) {
		c := f.newClient()
		limited, cancel := context.WithTimeout(ctx, time.Duration(5+r.IntN(40))*time.Second)
		finished = use(limited, c)
		cancel()
		c.Close()
	}
}

// finish waits for the writers and checks what the watchers have seen. If the cluster is alive, all
// keys with a TTL must expire first, and the watchers must catch up.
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
	ctx, cancel := context.WithTimeout(ctx, settleTime)
	defer cancel()
	defer context.AfterFunc(ctx, f.stopWatchers)()
	c := f.newClient()
	defer c.Close()
	if err := awaitExpiry(ctx, c); err != nil {
		return err
	}
	var stopped atomic.Bool
	f.writers.Go(func() { // repeatedly, because one write might fail or fall into a reported gap
		for ; !stopped.Load(); think(ctx, 10*thinkTime) {
			_, _ = c.Put(ctx, lastKey, nil)
		}
	})
	f.watchers.Wait()
	stopped.Store(true)
	f.writers.Wait()
	if ctx.Err() != nil {
		return fmt.Errorf("a watcher has not caught up within %v", settleTime)
	}
	return nil
}

// summary describes how much was checked.
func (f *features) summary() string {
	entries, gaps := 0, 0
	for _, t := range f.log.transcripts {
		entries, gaps = entries+len(t.changes), gaps+len(t.gaps)
	}
	return fmt.Sprintf("%d watchers saw %d entries, and were told of %d gaps; %d keys expired; "+
		"the lock was acquired %d times", len(f.log.transcripts), entries, gaps, f.expired.Load(),
		f.holders.acquired)
}
