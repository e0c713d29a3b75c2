package api

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server/internal/node/loop"
	"github.com/raftarium/raftarium/server/internal/node/metrics"
	"github.com/raftarium/raftarium/server/internal/transport/respond"
	"github.com/raftarium/raftarium/server/internal/transport/wsconn"
)

// enter counts requests in, or returns why the server takes no more. After success leave follows.
func (s *Service) enter(n int) error {
	s.entering.RLock()
	defer s.entering.RUnlock()
	switch {
	case s.refusing.Load():
		return respond.Stopping()
	case s.Node.Err() != nil:
		return s.stopped()
	case s.waiting.Add(int64(n)) > int64(s.MaxWaiting):
		s.waiting.Add(-int64(n))
		return respond.Refused(raft.WhyTooMany, 0)
	}
	s.requests.Add(n)
	return nil
}

// leave counts requests out.
func (s *Service) leave(n int) {
	s.waiting.Add(-int64(n))
	s.requests.Add(-n)
}

// propose waits for what becomes of a proposal, within the bounds of the server.
func (s *Service) propose(ctx context.Context, a *loop.Request) (Place, []byte, error) {
	if err := s.awaitVersions(ctx, a); err != nil {
		return Place{}, nil, err
	}
	if s.guarded(a) && !s.keepsGuards() {
		a = withoutGuard(a)
	}
	begun := time.Now()
	if len(a.Command) > metrics.SmallBody {
		size := min(int64(len(a.Command)), largeAtOnce)
		if s.large.Acquire(ctx, size) != nil {
			p := respond.Refused(raft.WhyTooMany, 0)
			p.Text = "too many large requests were waiting before this one; it was not applied"
			return Place{}, nil, p
		}
		defer s.large.Release(size)
	}
	r, err := s.request(ctx, a)
	if err != nil {
		return Place{}, nil, err
	}
	s.Meter.Append.Observe(time.Since(begun).Seconds())
	return placeOf(&r), r.Result, problemOf(&r)
}

// request brings something to the core and waits for its answer. The error is a *Problem.
func (s *Service) request(ctx context.Context, a *loop.Request) (loop.Reply, error) {
	if err := s.enter(1); err != nil {
		return loop.Reply{}, err
	}
	defer s.leave(1)
	replied := s.Node.Submit(a)
	if replied == nil {
		return loop.Reply{}, respond.Stopping()
	}
	select {
	case r := <-replied:
		return r, nil
	case <-ctx.Done():
		return loop.Reply{}, &respond.Problem{Status: http.StatusGatewayTimeout,
			Outcome: raft.OutcomeUnknown, Leader: s.Node.Status().Leader,
			Text: "the outcome is unknown: no answer came in time, and the request may still be " +
				"applied"}
	}
}

// stopped is the problem of a request to a node that has stopped by itself.
func (s *Service) stopped() error {
	return &respond.Problem{Status: http.StatusServiceUnavailable, Retry: true,
		Why: raft.WhySaveFailed, Text: "the server has stopped: " + s.Node.Err().Error()}
}

// runs says that the server runs another machine than the one that is asked for.
func (s *Service) runs(name string) error {
	if has := s.Node.Machine.Name(); has != name {
		return &respond.Problem{Status: http.StatusConflict, Text: fmt.Sprintf("this cluster runs "+
			"--machine %s; the request needs one that was started with --machine %s", has,
			name)}
	}
	return nil
}

func placeOf(r *loop.Reply) Place { return Place{Index: r.Index, Term: r.Term} }

// problemOf says why a reply is no success; nil if it is one.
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

// readPause is how long a read whose leader is gone waits before it looks for another.
const readPause = 5 * time.Millisecond

// read answers a linearizable read from this server's machine. What is refused has changed nothing,
// so a read that was taken, and lost its leader meanwhile, is asked again when there is one: as
// long as ctx allows.
func (s *Service) read(ctx context.Context, a *loop.Request) (Place, []byte, error) {
	for {
		st := s.Node.Status()
		if st.Full && st.Leader != 0 && st.Leader != s.Node.Raft.ID {
			// It takes no new entries, so it could wait for the newest one until there is room.
			return Place{}, nil, respond.Refused(raft.WhyDiskFull, st.Leader)
		}
		led := st.Leader != 0
		r, err := s.request(ctx, a)
		if err != nil {
			return Place{}, nil, s.unread(err)
		}
		s.Meter.Read(r.Outcome)
		err = problemOf(&r)
		if err == nil || !readAgain(r.Why, led) {
			return placeOf(&r), r.Result, s.unread(err)
		}
		if !s.awaitLeader(ctx) {
			return Place{}, nil, s.unread(err)
		}
	}
}

// readAgain reports whether a read that was refused may find a leader soon. Where there was none
// when it came, that is said at once.
func readAgain(why raft.Reason, led bool) bool {
	switch why {
	case raft.WhyNoLeader:
		return led
	case raft.WhyStopping, raft.WhyDoubtful, raft.WhyTooMany, raft.WhySaveFailed:
		return false
	}
	return true
}

// awaitLeader waits until a leader is known here; false when the context or the node ends first.
func (s *Service) awaitLeader(ctx context.Context) bool {
	for {
		wsconn.Sleep(ctx, readPause)
		switch {
		case ctx.Err() != nil || s.Node.Err() != nil || s.refusing.Load():
			return false
		case s.Node.Status().Leader != 0:
			return true
		}
	}
}

// unread says of a read that got no answer that nothing has happened: a read's outcome is never
// unknown.
func (s *Service) unread(err error) error {
	var p *respond.Problem
	if errors.As(err, &p) && p.Outcome == raft.OutcomeUnknown {
		return &respond.Problem{Status: http.StatusServiceUnavailable, Retry: true,
			Leader: p.Leader,
			Why:    raft.WhyTimeout, Text: "the read was not answered in time; it can be repeated"}
	}
	return err
}

// largeAtOnce is how many bytes of large commands may be on their way through the log at once, in
// the order in which they came. A small command that comes after them waits until the disks and
// links have taken that much.
const largeAtOnce = 2 << 20
