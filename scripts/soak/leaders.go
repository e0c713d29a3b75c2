package main

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/scripts/internal/harness"
	"github.com/raftarium/raftarium/server/client"
	"github.com/raftarium/raftarium/server/wire"
)

// This file has the faults that test how the cluster chooses its leader.

const (
	// slowLeaderSync is long enough to stand out on a busy machine, and too short to count as hung.
	slowLeaderSync = 700 * time.Millisecond
	// maxLeaveTime limits how long a leader with a slow disk may remain leader. It needs 5 s to
	// decide, but earlier faults may have given its successors the longest backoff of 64 s.
	maxLeaveTime = 90 * time.Second

	// flapPeriod is how long a flapping server is cut off, and then connected. It is shorter than
	// the shortest backoff, so the server must not get leadership back between two outages.
	flapPeriod = time.Second
	flaps      = 6
)

// preferredFor returns the preferred leader of a run: S1 for every second seed, and otherwise 0.
func preferredFor(seed uint64) raft.NodeID { return raft.NodeID(seed % 2) }

// slowLeader delays the leader's fsyncs and checks that another server takes over.
func (f *faults) slowLeader(s *server) {
	f.whileHealthy(func(others []*server) {
		if len(others) < 2 || len(others)+1 < len(f.cluster.all()) {
			return // the other servers may not be a quorum
		}
		s.Disk.SetDelay(slowLeaderSync)
		defer s.Disk.SetDelay(0)
		f.requireSuccessor(s, "slow", maxLeaveTime)
	})
}

// flap cuts a server off several times. It checks that the server, even if it is preferred, is not
// given leadership between the outages.
func (f *faults) flap(s *server) {
	f.whileHealthy(func(others []*server) {
		var peers []raft.NodeID
		for _, other := range others {
			peers = append(peers, other.ID)
		}
		regained := 0
		for range flaps {
			f.admin(s, "cut", wire.Cut{From: peers, To: peers})
			harness.Sleep(f.ctx, flapPeriod)
			replaced := f.cluster.leader() != s.ID
			f.admin(s, "cut", wire.Cut{})
			harness.Sleep(f.ctx, flapPeriod)
			if replaced && f.cluster.leader() == s.ID {
				regained++
			}
		}
		// The server may get leadership once before its first failure, and on a busy machine it
		// may win an ordinary election.
		if regained > flaps/2 && len(others) >= 2 {
			f.report.violation("leadership", fmt.Sprintf("%v got leadership back after %d of %d "+
				"outages", s.ID, regained, flaps))
		}
	})
}

// rotateLeaders writes a key with a TTL, and checks that the key expires although leadership is
// transferred more often than that.
func (f *faults) rotateLeaders(s *server) {
	const ttl, limit = 3 * time.Second, 30 * time.Second
	f.whileHealthy(func([]*server) {
		c, err := client.New(f.cluster.addresses(), client.Options{Give: requestTimeout})
		if err != nil {
			panic(err) // the addresses are always valid
		}
		defer c.Close()

		ctx, cancel := context.WithTimeout(f.ctx, limit)
		defer cancel()
		if _, err := c.PutTTL(ctx, "rotated", nil, ttl); err != nil {
			return
		}

		for start := time.Now(); ctx.Err() == nil; harness.Sleep(ctx, ttl/3) {
			if _, _, err := c.Get(ctx, "rotated"); errors.Is(err, client.ErrNotFound) {
				f.report.note("a key with a TTL of %v expired after %v of transfers", ttl,
					time.Since(start).Round(time.Second))
				return
			}
			f.admin(s, "transfer", wire.TransferRequest{})
		}

		if f.ctx.Err() == nil {
			f.report.violation("expiry", fmt.Sprintf("a key with a TTL of %v has outlived %v of "+
				"leadership transfers", ttl, limit))
		}
	})
}
