package main

import (
	"time"

	"github.com/spf13/cobra"

	"github.com/raftarium/raftarium/raft"
)

// The range of --election-timeout.
const (
	minElectionTimeout = 10 * time.Millisecond
	maxElectionTimeout = time.Minute
)

// timeoutOptions holds --election-timeout and --heartbeat-interval.
type timeoutOptions struct {
	election  time.Duration
	heartbeat time.Duration // 0 means a fifth of election
}

func (o *timeoutOptions) flags(cmd *cobra.Command) {
	f := cmd.Flags()
	f.DurationVar(&o.election, "election-timeout", time.Duration(raft.DefaultMinTimeout)*
		time.Microsecond, "the minimum time without a leader before an election; the actual "+
		"timeout is up to twice as long, and grows by itself on slow disks and long links")
	f.DurationVar(&o.heartbeat, "heartbeat-interval", 0, "the time between a leader's "+
		"heartbeats, at most a third of --election-timeout; 0 means a fifth of it")
}

// check returns an error that names the flag whose value is out of range.
func (o *timeoutOptions) check() error {
	switch longest := (o.election / 3).Truncate(time.Millisecond); {
	case o.election < minElectionTimeout || o.election > maxElectionTimeout:
		return usagef("--election-timeout %v: must be from %v to %v", o.election,
			minElectionTimeout, maxElectionTimeout)
	case o.heartbeat != 0 && (o.heartbeat < time.Millisecond || o.heartbeat > o.election/3):
		return usagef("--heartbeat-interval %v: must be from 1ms to %v, a third of "+
			"--election-timeout", o.heartbeat, longest)
	}
	return nil
}

// config returns the core's default settings with these timeouts.
func (o *timeoutOptions) config() raft.Config {
	c := raft.DefaultConfig()
	c.ElectionMin = raft.Time(o.election.Microseconds())
	c.ElectionMax, c.Heartbeat = 2*c.ElectionMin, c.ElectionMin/5
	if o.heartbeat != 0 {
		c.Heartbeat = raft.Time(o.heartbeat.Microseconds())
	}
	return c
}
