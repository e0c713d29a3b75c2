package api

import (
	"context"
	"errors"
	"net/http"
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/timeutil"
	"github.com/raftarium/raftarium/server/internal/transport/respond"
)

// A shutdown waits for the running handlers, which may wait in Propose or Read. This file ends
// those requests if they cannot succeed, because too few servers are connected.

var errNoQuorum = errors.New("this server is shutting down, and is not connected to a quorum")

// attemptGrace is how long an attempt that is in progress may continue after WatchQuorum has given
// up. A follower is about to refuse it, and interrupting it would make its outcome unknown.
const attemptGrace = 100 * time.Millisecond

// quorumPeriod lasts until WatchQuorum gives up on the quorum, and cancels ctx.
type quorumPeriod struct {
	ctx    context.Context
	cancel context.CancelFunc
}

func newQuorumPeriod() *quorumPeriod {
	ctx, cancel := context.WithCancel(context.Background())
	return &quorumPeriod{ctx, cancel}
}

// WatchQuorum makes Propose and Read fail once the server has had no connected quorum for the given
// time, and lets them work again if the quorum returns. It runs until ctx ends or the node stops.
func (s *Service) WatchQuorum(ctx context.Context, limit time.Duration) {
	for seen := time.Now(); timeutil.Sleep(ctx, pollInterval); {
		switch reaches, ok := s.Node.ReachesQuorum(ctx); {
		case !ok:
			return
		case reaches:
			if seen = time.Now(); s.quorum.Load().ctx.Err() != nil {
				s.quorum.Store(newQuorumPeriod())
			}
		case time.Since(seen) >= limit:
			s.quorum.Load().cancel()
		}
	}
}

// withQuorum is like withLeader, but also ends when WatchQuorum gives up. A command that has been
// submitted or forwarded by then has an unknown outcome.
func (s *Service) withQuorum(ctx context.Context, try func(context.Context) error) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	period := s.quorum.Load().ctx
	defer context.AfterFunc(period, func() {
		time.AfterFunc(attemptGrace, func() { cancel(errNoQuorum) })
	})()
	err := s.withLeader(ctx, func(ctx context.Context) error {
		if period.Err() != nil {
			cancel(errNoQuorum) // no further attempt may be submitted
		}
		return try(ctx)
	})
	if err == nil || context.Cause(ctx) != errNoQuorum {
		return err
	}
	if respond.ProblemOf(err).Outcome == raft.OutcomeUnknown {
		return &respond.Problem{Status: http.StatusGatewayTimeout, Outcome: raft.OutcomeUnknown,
			Why: raft.WhyStopping, Text: "the outcome is unknown: " + errNoQuorum.Error() +
				"; the request may still be applied"}
	}
	p := respond.Stopping()
	p.Text = errNoQuorum.Error()
	return p
}
