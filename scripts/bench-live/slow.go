//go:build linux

package main

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"sync"
	"time"

	"github.com/raftarium/raftarium/internal/testenv/ports"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/scripts/internal/relay"
	"github.com/raftarium/raftarium/scripts/internal/slowdisk"
)

// routes holds the peer addresses that the servers listen on and those that they advertise. The two
// differ when relays are placed between the servers.
type routes struct {
	listen, advertised []string
}

func newRoutes(in condition) (r routes, err error) {
	if r.listen, err = ports.Reserve(clusterSize); err != nil {
		return r, err
	}
	r.advertised = r.listen
	if in.roundTrip > 0 {
		r.advertised, err = ports.Reserve(clusterSize)
	}
	return r, err
}

// slowDown sets up the cluster's injected latency. It must be called before the servers start.
//
// Servers reach each other only through the advertised addresses, so all peer traffic, including
// forwarded requests, passes through the relays. Clients connect directly, but Raftarium's client
// also discovers the advertised addresses. The relays recognize its connections by clientToken and
// do not delay them.
func (c *cluster) slowDown(r routes, clientToken string) (err error) {
	if c.condition.sync > 0 {
		if c.disk, err = slowdisk.New(); err != nil {
			return err
		}
		c.disk.SetDelay(c.condition.sync)
		for _, s := range c.servers {
			s.Disk = c.disk
		}
	}

	if c.condition.roundTrip == 0 {
		return nil
	}

	c.network = relay.New(func(head []byte) raft.NodeID {
		if clientToken != "" && bytes.Contains(head, []byte(clientToken)) {
			return relay.Client
		}
		return anyServer
	})
	c.network.SetRoundTrip(c.condition.roundTrip)

	for i := range clusterSize {
		if _, err := c.network.Listen(raft.NodeID(i+1), r.advertised[i], r.listen[i]); err != nil {
			return err
		}
	}
	return nil
}

// anyServer is the sender ID used for all peer connections. The real sender is irrelevant, because
// all links have the same delay.
const anyServer raft.NodeID = clusterSize + 1

// checkDelay returns an error if a write was faster than the injected latency allows. A commit
// needs a round trip and an fsync, so a faster write must have bypassed the relays or the slow
// disk.
func (c condition) checkDelay(fastest time.Duration) error {
	if least := c.roundTrip + c.sync + c.disk; fastest < least {
		return fmt.Errorf("a write took only %v, so the delay of %v is not in effect",
			fastest, least)
	}
	return nil
}

// runConcurrently measures all cases at the same time, each on its own Raftarium and etcd clusters.
// It is meant for cases that use little CPU. A failure in one cluster does not stop the others.
func (b *bench) runConcurrently(ctx context.Context, cases []benchCase,
	measure func(context.Context, benchCase, *cluster) error) error {
	var wait sync.WaitGroup
	defer wait.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	for _, bc := range cases {
		pair, err := b.newPair(bc.in)
		if err != nil {
			return err
		}
		for _, c := range pair {
			wait.Go(func() {
				defer c.destroy()
				b.try(bc, c, func() error { return measure(ctx, bc, c) })
			})
		}
	}
	wait.Wait()
	return ctx.Err()
}

// newPair creates a Raftarium cluster and an etcd cluster, in that order. The caller must start and
// destroy them.
func (b *bench) newPair(in condition) ([]*cluster, error) {
	dir, err := os.MkdirTemp(b.dir, "pair")
	if err != nil {
		return nil, err
	}
	ours, err := newRaftarium(dir, b.programs, in)
	if err != nil {
		return nil, err
	}
	theirs, err := b.newPeer(dir, in)
	if err != nil {
		ours.destroy()
		return nil, err
	}
	return []*cluster{ours, theirs}, nil
}
