package main

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"sync"
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/scripts/internal/relay"
	"github.com/raftarium/raftarium/scripts/internal/slowdisk"
)

// routes says where the servers of a cluster listen for each other, and which addresses they
// advertise. The two differ if there are relays between the servers.
type routes struct {
	listen, advertised []string
}

func newRoutes(in condition) (r routes, err error) {
	if r.listen, err = freeAddresses(clusterSize); err != nil {
		return r, err
	}
	if r.advertised = r.listen; in.roundTrip > 0 {
		r.advertised, err = freeAddresses(clusterSize)
	}
	return r, err
}

// slowDown applies the cluster's condition, before its servers start.
//
// Servers know each other only by the advertised addresses, so the relays carry all traffic between
// them, including forwarded requests. Clients connect directly, but Raftarium's client also learns
// the advertised addresses. It is recognized there by clientToken; everything else is delayed.
func (c *cluster) slowDown(r routes, clientToken string) (err error) {
	if c.in.sync > 0 {
		if c.disk, err = slowdisk.New(); err != nil {
			return err
		}
		c.disk.SetDelay(c.in.sync)
	}
	if c.in.roundTrip == 0 {
		return nil
	}
	c.network = relay.New(func(head []byte) raft.NodeID {
		if clientToken != "" && bytes.Contains(head, []byte(clientToken)) {
			return relay.Client
		}
		return anyServer
	})
	c.network.SetRoundTrip(c.in.roundTrip)
	for i := range clusterSize {
		if _, err := c.network.Listen(raft.NodeID(i+1), r.advertised[i], r.listen[i]); err != nil {
			return err
		}
	}
	return nil
}

// anyServer stands for the sender of a delayed connection. All links have the same delay.
const anyServer raft.NodeID = clusterSize + 1

// checkDelay returns an error if a write was faster than the condition allows. A commit needs a
// round trip and a sync, so the write must have bypassed the relays or the slow disk.
func (c condition) checkDelay(fastest time.Duration) error {
	if least := c.roundTrip + c.sync; fastest < least {
		return fmt.Errorf("a write took only %v, so the delay of %v is not in effect", fastest, least)
	}
	return nil
}

// sideBySide starts a cluster of each system for each case, and measures all of them at the same
// time. That is for cases that mostly wait. A cluster that fails does not stop the others.
func (b *bench) sideBySide(ctx context.Context, cases []benchCase,
	measure func(context.Context, benchCase, *cluster) error) error {
	var wait sync.WaitGroup
	defer wait.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	for _, one := range cases {
		pair, err := b.newPair(one.in)
		if err != nil {
			return err
		}
		for _, c := range pair {
			wait.Go(func() {
				defer c.end()
				b.try(one, c, func() error { return measure(ctx, one, c) })
			})
		}
	}
	wait.Wait()
	return ctx.Err()
}

// newPair prepares a cluster of each system, ours first. The caller starts and ends them.
func (b *bench) newPair(in condition) ([]*cluster, error) {
	dir, err := os.MkdirTemp(b.dir, "pair")
	if err != nil {
		return nil, err
	}
	ours, err := newRaftarium(dir, b.programs, in)
	if err != nil {
		return nil, err
	}
	theirs, err := newEtcd(dir, b.programs, in, b.opt.etcd)
	if err != nil {
		ours.end()
		return nil, err
	}
	return []*cluster{ours, theirs}, nil
}
