package api

import (
	"context"
	"errors"
	"time"

	"github.com/raftarium/raftarium/internal/system/timeutil"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/protocol/respond"
)

// This file retries Propose and Read across a change of leader. They may be called on any server,
// so "not the leader" is of no use to their callers.

// maxFailoverBackoff limits the backoff between the attempts of withLeader.
const maxFailoverBackoff = 40 * time.Millisecond

// withLeader calls try. While try is refused because no leader is available, withLeader waits for
// one and retries, for up to s.Timeout. That limit does not interrupt an attempt, which would make
// its outcome unknown.
func (s *Service) withLeader(ctx context.Context, try func(context.Context) error) error {
	begun := time.Now()
	err := try(ctx)
	if !needsLeader(err) {
		return err
	}

	wait, cancel := context.WithDeadline(ctx, begun.Add(s.Timeout))
	defer cancel()
	for backoff := pollInterval; s.awaitLeader(wait); backoff = min(2*backoff, maxFailoverBackoff) {
		if err = try(ctx); !needsLeader(err) {
			return err
		}
		timeutil.Sleep(wait, backoff)
	}

	switch p := respond.ProblemOf(err); {
	case s.refuses(ctx):
		return respond.Stopping()
	case s.Node.Err() != nil:
		return s.failedError()
	case p.Why == raft.WhyDoubtful || p.Why == raft.WhyTransferring:
		return err
	}

	p := respond.Refused(raft.WhyNoLeader, 0)
	p.Text = "no leader could be reached in " + time.Since(begun).Round(time.Millisecond).String() +
		"; check that a majority of the servers is running and connected, and try again"
	return p
}

// needsLeader reports whether a request had no effect, and may succeed after an election.
func needsLeader(err error) bool {
	p, ok := errors.AsType[*respond.Problem](err)
	if !ok || p.Outcome == raft.OutcomeUnknown {
		return false
	}
	switch p.Why {
	case raft.WhyNotLeader, raft.WhyNoLeader, raft.WhyLostLeadership, raft.WhyTransferring,
		raft.WhyDoubtful:
		return true
	case raft.WhyStopping, raft.WhySaveFailed:
		return true // the leader is stopping; if it is this server, awaitLeader ends the retries
	case raft.WhyMachineFailed:
		return p.Retry // the machine has stopped its server; a panic in Read is final
	}
	return false
}
