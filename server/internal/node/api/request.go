package api

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/raftarium/raftarium/internal/system/timeutil"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server/internal/node/loop"
	"github.com/raftarium/raftarium/server/internal/node/metrics"
	"github.com/raftarium/raftarium/server/internal/protocol/respond"
)

// beginRequests admits n requests, or returns an error if the server is stopping or overloaded. On
// success, the caller must later call endRequests.
func (s *Service) beginRequests(n int) error {
	s.admission.RLock()
	defer s.admission.RUnlock()
	switch {
	case s.draining.Load():
		return respond.Stopping()
	case s.Node.Err() != nil:
		return s.failedError()
	case s.waiting.Add(int64(n)) > int64(s.MaxWaiting):
		s.waiting.Add(-int64(n))
		return respond.Refused(raft.WhyTooMany, 0)
	}
	return nil
}

// endRequests releases n requests that beginRequests admitted.
func (s *Service) endRequests(n int) {
	s.waiting.Add(-int64(n))
}

// propose submits a write to the local node, and waits for its result. It enforces the version
// checks and the limit on large commands.
func (s *Service) propose(ctx context.Context, a *loop.Request) (Place, []byte, error) {
	if err := s.checkExpiring(a); err != nil {
		return Place{}, nil, err
	}
	if s.guarded(a) && !s.hostsKV {
		a = withoutGuard(a)
	}

	begun := time.Now()
	if len(a.Command) > metrics.SmallBody {
		size := min(int64(len(a.Command)), maxLargeBytes)
		// A failure of Acquire is reported as overload below. But Acquire also fails without any
		// overload if ctx has already ended, so check for that case first.
		if ctx.Err() != nil {
			return Place{}, nil, notSubmitted()
		}
		if s.large.Acquire(ctx, size) != nil {
			p := respond.Refused(raft.WhyTooMany, 0)
			p.Text = "too many large requests were waiting before this one; it was not applied"
			return Place{}, nil, p
		}
		defer s.large.Release(size)
	}

	r, err := s.requestAtLevel(ctx, a)
	if err != nil {
		return Place{}, nil, err
	}
	s.Meter.Append.Observe(time.Since(begun).Seconds())
	return placeOf(&r), r.Result, problemOf(&r)
}

// barrierRequest makes Service.request wait for loop.Node.Barrier. It is never submitted or
// modified.
var barrierRequest = &loop.Request{Kind: raft.InputRead, Barrier: true}

// request submits a request to the node loop and waits for the reply. Any error is a
// *respond.Problem.
func (s *Service) request(ctx context.Context, a *loop.Request) (loop.Reply, error) {
	if ctx.Err() != nil {
		return loop.Reply{}, notSubmitted()
	}

	switch err := s.beginRequest(ctx); {
	case err == nil:
		defer s.endRequests(1)
	case s.beginRenewal(a):
		defer s.endRenewal()
	default:
		return loop.Reply{}, err
	}

	if a.Barrier {
		shared := s.Node.Barrier()
		if _, ok := await(ctx, shared.Done); ok {
			return shared.Reply, nil
		}
		return loop.Reply{}, s.noReply()
	}

	replied := s.Node.Submit(a)
	if replied == nil {
		return loop.Reply{}, respond.Stopping()
	}
	if r, ok := await(ctx, replied); ok {
		return r, nil
	}

	s.Node.Abandon(a)
	// If the write has not reached the Raft core, Abandon normally replies with a refusal. Return
	// that reply, because the error from noReply would leave the outcome unknown.
	if a.Kind == raft.InputPropose && len(replied) > 0 {
		return <-replied, nil
	}
	return loop.Reply{}, s.noReply()
}

// await receives from c. It returns false if ctx is done or interrupted first.
func await[T any](ctx context.Context, c <-chan T) (value T, ok bool) {
	select {
	case value = <-c:
		return value, true
	case <-ctx.Done():
	case <-interruption(ctx).Done():
	}
	return value, false
}

// noReply returns the error for a submitted request whose caller has stopped waiting.
func (s *Service) noReply() error {
	return &respond.Problem{Status: http.StatusGatewayTimeout, Outcome: raft.OutcomeUnknown,
		Leader: s.Node.Status().Leader, Text: "the outcome is unknown: no answer came in time, " +
			"and the request may still be applied"}
}

// notSubmitted returns the error for a request whose context had ended before it was submitted.
func notSubmitted() error {
	p := respond.Refused(raft.WhyAbandoned, 0)
	p.Text = "the request was canceled or timed out before it was submitted; it was not applied"
	return p
}

// failedError returns the error for a request to a node that has stopped after a fatal error.
func (s *Service) failedError() error {
	return &respond.Problem{Status: http.StatusServiceUnavailable, Retry: true,
		Why: s.Node.FailReason(), Text: "the server has stopped: " + s.Node.Err().Error()}
}

// requireMachine returns an error unless this group runs the named state machine.
func (s *Service) requireMachine(name string) error {
	if has := s.Node.MachineType.Name; has != name {
		return &respond.Problem{Status: http.StatusConflict, Text: fmt.Sprintf("this cluster runs "+
			"--machine %s; the request needs one that was started with --machine %s", has,
			name)}
	}
	return nil
}

func placeOf(r *loop.Reply) Place { return Place{Index: r.Index, Term: r.Term} }

// problemOf converts an unsuccessful reply into an API error. It returns nil for a successful
// reply.
func problemOf(r *loop.Reply) error {
	switch r.Outcome {
	case raft.OutcomeOK:
		return nil
	case raft.OutcomeRefused:
		return respond.Refused(r.Why, r.Leader)
	}
	if machine.IsSessionExpired(r.Result) {
		return sessionExpired(r.Index)
	}
	return &respond.Problem{Status: http.StatusGatewayTimeout, Outcome: raft.OutcomeUnknown,
		Why: r.Why, Leader: r.Leader, Text: "the outcome is unknown: " + r.Why.String() + "; the " +
			"request may still be applied"}
}

// problemOfRead is like problemOf for the reply to a linearizable or stale read. A panic in Read
// leaves the node running, and would recur, so clients must not retry.
func (s *Service) problemOfRead(r *loop.Reply) error {
	if r.Why == raft.WhyMachineFailed && s.Node.Err() == nil {
		return &respond.Problem{Status: http.StatusInternalServerError,
			Outcome: raft.OutcomeRefused, Why: r.Why,
			Text: "the state machine panicked in Read; the server's log has the stack"}
	}
	return s.readError(problemOf(r))
}

// pollInterval is how often a waiting request checks for a leader or for a member's version.
const pollInterval = 5 * time.Millisecond

// read runs a linearizable read on this server's state machine. Reads have no side effects, so a
// read that fails because the leader changed is retried, for up to s.Timeout.
func (s *Service) read(ctx context.Context, a *loop.Request) (Place, []byte, error) {
	var deadline time.Time // set at the first failure
	for {
		st := s.Node.Status()
		if st.Full && st.Leader != 0 && st.Leader != s.Node.Raft.ID {
			// A follower with a full disk accepts no entries, so it might never reach the read
			// index.
			return Place{}, nil, respond.Refused(raft.WhyDiskFull, st.Leader)
		}

		hadLeader := st.Leader != 0
		r, err := s.request(ctx, a)
		if err != nil {
			return Place{}, nil, s.readError(err)
		}
		s.Meter.Read(r.Outcome)
		err = s.problemOfRead(&r)
		if err == nil || !shouldRetryRead(r.Why, hadLeader) {
			return placeOf(&r), r.Result, err
		}

		if deadline.IsZero() {
			deadline = time.Now().Add(s.Timeout)
		}
		wait, cancel := context.WithDeadline(ctx, deadline)
		found := s.awaitLeader(wait)
		cancel()
		if !found {
			return Place{}, nil, err
		}
	}
}

// shouldRetryRead reports whether a rejected read should wait for a leader and retry. hadLeader is
// whether a leader was known when the read arrived. If none was, the read fails immediately.
func shouldRetryRead(why raft.Reason, hadLeader bool) bool {
	switch why {
	case raft.WhyNoLeader:
		return hadLeader
	case raft.WhyStopping, raft.WhyDoubtful, raft.WhyTooMany, raft.WhySaveFailed,
		raft.WhyMachineFailed:
		return false
	}
	return true
}

// awaitLeader waits until this server knows a leader. It returns false if ctx is done or
// interrupted, or the node stops first.
func (s *Service) awaitLeader(ctx context.Context) bool {
	for {
		timeutil.Sleep(ctx, pollInterval)
		switch {
		case ctx.Err() != nil, interruption(ctx).Err() != nil, s.Node.Err() != nil, s.refuses(ctx):
			return false
		case s.Node.Status().Leader != 0:
			return true
		}
	}
}

// readError converts an "outcome unknown" error into a retryable one, because a read has no side
// effects. It returns other errors unchanged.
func (s *Service) readError(err error) error {
	if p, ok := errors.AsType[*respond.Problem](err); ok && p.Outcome == raft.OutcomeUnknown {
		return &respond.Problem{Status: http.StatusServiceUnavailable, Retry: true,
			Leader: p.Leader,
			Why:    raft.WhyTimeout, Text: "the read was not answered in time; it can be repeated"}
	}
	return err
}

// maxLargeBytes limits the total size of large commands that are being replicated at once. They are
// admitted in arrival order. The limit bounds how much data can be queued ahead of a small command
// on the disks and the network.
const maxLargeBytes = 2 << 20
