package api

import (
	"context"
	"errors"
	"net/http"
	"sync/atomic"
	"time"

	"github.com/raftarium/raftarium/internal/system/timeutil"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/protocol/respond"
)

// A shutdown waits for the running handlers, which may wait in Propose, Read or Barrier. This file
// cancels those requests if this server is not connected to a quorum.

var errNoQuorum = errors.New("this server is shutting down, and is not connected to a quorum")

// attemptGrace is how long an attempt that is in progress may continue after WatchQuorum has timed
// out. A follower is about to refuse it, and interrupting it would make its outcome unknown.
const attemptGrace = 100 * time.Millisecond

// quorumPeriod is a period in which Propose, Read and Barrier may wait for a quorum. It ends when
// WatchQuorum times out, and a new one starts if a quorum reconnects.
type quorumPeriod struct {
	ended       atomic.Bool     // no further attempt may be submitted
	interrupted context.Context // canceled attemptGrace later
	interrupt   context.CancelFunc
}

func newQuorumPeriod() *quorumPeriod {
	p := &quorumPeriod{}
	p.interrupted, p.interrupt = context.WithCancel(context.Background())
	return p
}

func (p *quorumPeriod) end() {
	if !p.ended.Swap(true) {
		time.AfterFunc(attemptGrace, p.interrupt)
	}
}

type periodKey struct{}

// interruption returns a context that is canceled when the request of ctx must stop waiting for a
// quorum. Code that blocks inside withQuorum must also wait on that context, or call
// withInterruption. withQuorum does not merge the two contexts itself, because that is a large part
// of the cost of a local request.
func interruption(ctx context.Context) context.Context {
	if period, ok := ctx.Value(periodKey{}).(*quorumPeriod); ok {
		return period.interrupted
	}
	return context.Background()
}

// withInterruption returns a context that ends with ctx or with its interruption.
func withInterruption(ctx context.Context) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(ctx)
	stop := context.AfterFunc(interruption(ctx), cancel)
	return ctx, func() {
		stop()
		cancel()
	}
}

// WatchQuorum makes Propose, Read and Barrier fail once the server has had no connected quorum for
// the given time, and lets them work again if the quorum returns. It runs until ctx ends or the
// node stops.
func (s *Service) WatchQuorum(ctx context.Context, limit time.Duration) {
	for seen := time.Now(); timeutil.Sleep(ctx, pollInterval); {
		switch reaches, ok := s.Node.ReachesQuorum(ctx); {
		case !ok:
			return
		case reaches:
			seen = time.Now()
			if s.quorum.Load().ended.Load() {
				s.quorum.Store(newQuorumPeriod())
			}
		case time.Since(seen) >= limit:
			s.quorum.Load().end()
		}
	}
}

// withQuorum is like withLeader, but also ends when WatchQuorum times out. A command that has been
// submitted or forwarded by then has an unknown outcome.
func (s *Service) withQuorum(ctx context.Context, try func(context.Context) error) error {
	period := s.quorum.Load()
	ctx = context.WithValue(ctx, periodKey{}, period)
	timedOut := false
	err := s.withLeader(ctx, func(ctx context.Context) error {
		if period.ended.Load() {
			timedOut = true
			return notSubmitted()
		}
		return try(ctx)
	})
	if err == nil || (!timedOut && period.interrupted.Err() == nil) {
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
