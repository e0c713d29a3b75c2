//go:build linux

package main

import (
	"context"
	"errors"
	"time"

	"github.com/raftarium/raftarium/scripts/internal/harness"
)

// usage is the CPU time consumed during a measurement interval.
type usage struct {
	at      time.Time // end of the interval
	length  time.Duration
	servers time.Duration // total for the cluster's servers
	client  time.Duration // the benchmark process
}

// measureCPU sleeps for length and returns the CPU time consumed during that interval.
func (c *cluster) measureCPU(ctx context.Context, length time.Duration) (u usage, err error) {
	start := time.Now()
	servers, err := c.cpuTime()
	client, err2 := ownCPUTime()
	if err := errors.Join(err, err2, harness.Sleep(ctx, length)); err != nil {
		return u, err
	}
	u.at = time.Now()
	u.length = u.at.Sub(start)
	u.servers, err = c.cpuTime()
	u.client, err2 = ownCPUTime()
	u.servers, u.client = u.servers-servers, u.client-client
	return u, errors.Join(err, err2)
}
