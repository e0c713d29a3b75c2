package client

import (
	"context"
	"errors"
	"fmt"
)

// ErrClosed is wrapped by the error of every call that starts after Close or is interrupted by it.
var ErrClosed = errors.New("the client is closed")

// bind returns a context that also ends when the client is closed.
func (c *Client) bind(ctx context.Context) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancelCause(ctx)
	if c.life.Err() != nil {
		cancel(ErrClosed) // AfterFunc would do so in another goroutine, and so too late
	}
	stop := context.AfterFunc(c.life, func() { cancel(ErrClosed) })
	return ctx, func() {
		stop()
		cancel(nil)
	}
}

// ready returns a refusal if nothing may be sent, because the client is closed or ctx has ended.
func (c *Client) ready(ctx context.Context) error {
	switch {
	case c.life.Err() != nil:
		return &RefusedError{Text: ErrClosed.Error(), cause: ErrClosed}
	case ctx.Err() != nil:
		return notSent(ctx)
	}
	return nil
}

// notSent is the error of a request whose context ended before it was sent.
func notSent(ctx context.Context) error {
	return &RefusedError{Text: "the request was not sent: " + orCause(ctx, ctx.Err()).Error(),
		cause: ctx.Err()}
}

// ended returns the last error of a stream: a refusal that wraps ErrClosed, or the error of ctx. It
// returns nil while the stream may go on.
func (c *Client) ended(ctx context.Context) error {
	if c.life.Err() != nil {
		return c.ready(ctx)
	}
	return ctx.Err()
}

// interrupted makes the error of a request that has run out of attempts match ErrClosed or the
// error of the caller's context, if one of them is the reason. The outcome stays the same.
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
