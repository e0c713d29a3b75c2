package client

import (
	"context"
	"errors"
	"fmt"

	"github.com/raftarium/raftarium/server/internal/cluster/endpoint"
)

// ErrClosed is wrapped by the error of every call that starts after Close or is interrupted by it.
var ErrClosed = errors.New("the client is closed")

// bind returns a child of ctx that is also cancelled when the client is closed.
func (c *Client) bind(ctx context.Context) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancelCause(ctx)
	if c.life.Err() != nil {
		cancel(ErrClosed) // AfterFunc would cancel asynchronously, which is too late
	}
	stop := context.AfterFunc(c.life, func() { cancel(ErrClosed) })
	return ctx, func() {
		stop()
		cancel(nil)
	}
}

// ready returns a *RefusedError if the client is closed or ctx is cancelled, and nil otherwise.
func (c *Client) ready(ctx context.Context) error {
	switch {
	case c.life.Err() != nil:
		return &RefusedError{Text: ErrClosed.Error(), cause: ErrClosed}
	case ctx.Err() != nil:
		return notSent(ctx)
	}
	return nil
}

// notSent returns the error for a request whose context was cancelled before it was sent.
func notSent(ctx context.Context) error {
	return &RefusedError{Text: "the request was not sent: " + orCause(ctx, ctx.Err()).Error(),
		cause: ctx.Err()}
}

// doneErr returns the error with which Follow or Watch must stop: a *RefusedError that wraps
// ErrClosed if the client is closed, and otherwise ctx.Err().
func (c *Client) doneErr(ctx context.Context) error {
	if c.life.Err() != nil {
		return c.ready(ctx)
	}
	return ctx.Err()
}

// interrupted returns the final error of a request that will not be retried, given the error of its
// last attempt. If the client was closed or ctx was cancelled, the result also matches that cause
// under errors.Is. A *RefusedError remains a *RefusedError, and an *UnknownError remains an
// *UnknownError.
func (c *Client) interrupted(ctx context.Context, err error) error {
	reason := ctx.Err()
	if c.life.Err() != nil {
		reason = ErrClosed
	}
	var unknown *UnknownError
	var refused *RefusedError
	switch {
	case reason == nil || errors.Is(err, reason):
		return err
	case errors.As(err, &unknown):
		return &UnknownError{fmt.Errorf("%w (%w)", unknown.Err, reason)}
	case reason == ErrClosed:
		return c.ready(ctx)
	case errors.As(err, &refused):
		return &RefusedError{Status: refused.Status, Why: refused.Why, Text: refused.Text,
			cause: reason}
	}
	return err
}

// orCause returns the cause of ctx if the client cancelled ctx itself, and err otherwise.
func orCause(ctx context.Context, err error) error {
	if cause := context.Cause(ctx); cause == endpoint.ErrLeaderChanged || cause == ErrClosed {
		return cause
	}
	return err
}
