package session

import (
	"context"
	"time"
)

// stopTimeout is how long the lab may take to clean up after it has been told to stop.
const stopTimeout = time.Second

// runWithStopTimeout calls work and then cleanUp, and returns the result of work. After ctx is
// done, it waits for at most stopTimeout. Cancelling ctx kills the user's processes at once. What
// remains may be a computation that cannot be interrupted, such as a long step of a sandboxed
// program, and that ends when the command exits.
func runWithStopTimeout(ctx context.Context, work func(context.Context) error,
	cleanUp func()) error {
	result := make(chan error, 1)
	finished := make(chan struct{})
	go func() {
		result <- work(ctx)
		cleanUp()
		close(finished)
	}()
	select {
	case <-finished:
	case <-ctx.Done():
		select {
		case <-finished:
		case <-time.After(stopTimeout):
		}
	}
	select {
	case err := <-result:
		return err
	default:
		return errInterrupted
	}
}
