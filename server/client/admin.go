package client

// This file connects package membership to the client's addresses, retries and errors.

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/raftarium/raftarium/internal/system/timeutil"
	"github.com/raftarium/raftarium/server/internal/cluster/endpoint"
	"github.com/raftarium/raftarium/server/internal/cluster/membership"
	"github.com/raftarium/raftarium/server/internal/cluster/survey"
)

// adminCall is the state of one call that lists or changes the members, or transfers leadership.
type adminCall struct {
	client *Client
	ctx    context.Context // ends with the call
	doubt  error           // the error of the latest request whose outcome is unknown
	done   bool            // the cluster has accepted a request
}

var _ membership.Cluster = (*adminCall)(nil)

// administer calls step until it succeeds, fails for good, or timeout expires. A timeout of 0 means
// no limit. step must check the cluster's state anew, because it is also repeated after a request
// whose outcome is unknown.
func (c *Client) administer(caller context.Context, timeout time.Duration,
	step func(context.Context, *adminCall) error) error {
	if err := c.ready(caller); err != nil {
		return err
	}
	ctx, unbind := c.bind(caller)
	defer unbind()
	if timeout > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, timeout)
		defer cancel()
	}
	a := &adminCall{client: c, ctx: ctx}
	var failure error
	for pause := pauseFirst; ; pause = min(2*pause, pauseMost) {
		err := step(ctx, a)
		if err == nil {
			return nil
		}
		if failure == nil || !errors.Is(err, errUnfinished) {
			failure = err
		}
		if !isTemporary(err) || !timeutil.Sleep(ctx, pause) {
			return c.interrupted(caller, a.outcome(failure))
		}
	}
}

// errUnfinished reports that a call ended while it was polling the servers. An earlier error of the
// same call says more about the cause.
var errUnfinished = errors.New("no server returned the cluster's status before the call ended")

// isTemporary reports whether a step that has failed with err may be repeated, and could succeed.
func isTemporary(err error) bool {
	if unknown, ok := errors.AsType[*UnknownError](err); ok {
		// A hung server may execute the abandoned request when it resumes, and so undo a later
		// change. The caller must learn of that.
		return !errors.Is(unknown, endpoint.ErrLeaderChanged)
	}
	if r, ok := errors.AsType[*endpoint.StatusError](err); ok {
		return r.Status == http.StatusServiceUnavailable
	}
	return errors.As(err, new(*RefusedError)) && !isFinal(err)
}

// outcome converts the last error of a call into the error for its caller. A *RefusedError is
// returned only if the whole call has changed nothing.
func (a *adminCall) outcome(err error) error {
	if errors.As(err, new(*membership.IncompleteError)) {
		return &UnknownError{incompleteError{explainedError{text: err.Error()}}}
	}
	if unknown, ok := errors.AsType[*UnknownError](err); ok {
		return unknown
	}
	if errors.As(err, new(*membership.NotMemberError)) {
		return notFoundError{err}
	}
	refusal := refusalOf(err)
	reason := explainedError{refusal.Text, refusal.cause}
	switch {
	case a.doubt != nil:
		return &UnknownError{fmt.Errorf("%v; after that: %w", a.doubt, reason)}
	case a.done:
		return &UnknownError{incompleteError{reason}}
	}
	return refusal
}

// refusalOf describes the error of a step whose last request, if it sent one, had no effect.
func refusalOf(err error) *RefusedError {
	refusal := RefusedError{Status: http.StatusConflict, Text: err.Error()} // a check has failed
	if r, ok := errors.AsType[*endpoint.StatusError](err); ok {
		refusal.Status, refusal.Why = r.Status, r.Why
	} else if r, ok := errors.AsType[*RefusedError](err); ok {
		refusal = *r
	}
	if refusal.Status == http.StatusUnauthorized {
		refusal.Text += "; pass the cluster's token in Options.Token or Options.TokenFile"
	}
	if late, ok := errors.AsType[*membership.CatchUpError](err); ok && late.Last != "" {
		refusal.Text += "; its last state: " + late.Last
	}
	return &refusal
}

// explainedError is a text with an optional cause that the text already describes.
type explainedError struct {
	text  string
	cause error
}

// Error implements error.
func (e explainedError) Error() string { return e.text }

// Unwrap returns the cause.
func (e explainedError) Unwrap() error { return e.cause }

// incompleteError is the reason in an *UnknownError if the first steps of a call took effect, and a
// later one has not.
type incompleteError struct{ explainedError }

// notFoundError is ErrNotFound with a more specific text.
type notFoundError struct{ error }

// Error implements error.
func (e notFoundError) Error() string { return "client: " + e.error.Error() }

// Unwrap returns ErrNotFound.
func (notFoundError) Unwrap() error { return ErrNotFound }

// statusGrace is the longest wait for other servers after the first status response.
const statusGrace = 300 * time.Millisecond

// Probe implements survey.Cluster. Unlike the commands, it also asks the members that the client
// has discovered, because the addresses that were passed to New may all have been removed.
func (a *adminCall) Probe(ctx context.Context, grace time.Duration) (*endpoint.Pool,
	[]endpoint.View, error) {
	p := a.client.pool
	round := a.Round(min(grace, statusGrace))
	round.Decisive = func(v *endpoint.View) bool {
		return v.Err == nil || errors.As(v.Err, new(*endpoint.StatusError))
	}
	views := p.ProbeAll(ctx, p.AdminAddresses(), round)

	agreeing, cancel := context.WithTimeout(ctx, a.client.opt.Give)
	defer cancel()
	err := p.AwaitAgreement(agreeing)
	if endpoint.IsClusterError(err) || errors.As(err, new(*endpoint.UnconfirmedError)) {
		return nil, nil, notDelivered(ctx, "", err)
	}
	if ctx.Err() != nil {
		return nil, nil, &RefusedError{Text: errUnfinished.Error(), cause: errUnfinished}
	}

	if endpoint.Newest(views) != nil {
		// From the client's network, a member's address may lead to an unrelated server.
		return p, slices.DeleteFunc(views, func(v endpoint.View) bool {
			return v.Err == endpoint.ErrForeign
		}), nil
	}

	var first error
	// AdminAddresses lists the seeds first, and ProbeAll keeps that order.
	for _, v := range views[:len(p.Seeds())] {
		err := a.client.failOver(ctx, v.Address, notDelivered(ctx, v.Address, v.Err))
		if isFinal(err) {
			return nil, nil, err
		}
		first = cmp.Or(first, err)
	}
	return nil, nil, first
}

// Round implements survey.Cluster.
func (a *adminCall) Round(grace time.Duration) endpoint.Round {
	return endpoint.Round{Timeout: a.client.opt.Attempt, Grace: grace}
}

// DiagnosisContext implements survey.Cluster. A diagnosis does not outlast the call's context.
func (a *adminCall) DiagnosisContext() (context.Context, context.CancelFunc) {
	return context.WithTimeout(a.ctx, 2*time.Second)
}

// Submit implements membership.Cluster. Options.Attempt does not apply, because a server responds
// to a promotion only when the learner has caught up.
func (a *adminCall) Submit(ctx context.Context, s *survey.Survey, what, path string,
	body []byte) error {
	if s.Leader == 0 {
		// 'raftarium run' would respond with a refusal that is not retried.
		return membership.ErrNoLeader
	}
	c := a.client
	addr := c.pool.Order(c.pool.AdminAddresses())[0]
	_, err := c.attemptUntimed(ctx, &request{method: http.MethodPost, path: path, body: body,
		again: ifRefused}, addr, nil)
	err = c.failOver(ctx, addr, err)
	if unknown, ok := errors.AsType[*UnknownError](err); ok {
		a.doubt = fmt.Errorf("%s: %w", what, unknown.Err)
		return &UnknownError{a.doubt}
	}
	if r, ok := errors.AsType[*RefusedError](err); ok && r.response != nil {
		return r.response
	}
	a.done = a.done || err == nil
	return err
}
