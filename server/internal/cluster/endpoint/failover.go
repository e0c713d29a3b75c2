package endpoint

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/raftarium/raftarium/internal/system/timeutil"
)

// FatalError marks an error from an Opener that failover cannot fix, such as a wrong token.
type FatalError struct{ error }

// Fatal returns err as a FatalError.
func Fatal(err error) error { return FatalError{err} }

// Unwrap returns the marked error.
func (e FatalError) Unwrap() error { return e.error }

// BusyError marks a temporary error from an Opener, such as a missing leader. The request is
// retried.
type BusyError struct{ error }

// Busy returns err as a BusyError.
func Busy(err error) error { return BusyError{err} }

// Unwrap returns the marked error.
func (e BusyError) Unwrap() error { return e.error }

// RetryPause is the backoff before busy servers are retried.
const RetryPause = 100 * time.Millisecond

// forever stands for the absence of a timeout.
const forever = 100 * 365 * 24 * time.Hour

// Opener sends a request and returns the body of a successful response. Both the function and reads
// from the body must return when ctx is done. If a request must not be repeated, it marks the error
// with Fatal.
type Opener func(ctx context.Context, address, path string) (io.ReadCloser, error)

// Failover sends requests to the servers of a cluster, and fails over between them.
type Failover struct {
	// Addresses are tried in order. A server that fails is moved to the end.
	Addresses []string
	Open      Opener
	// Timeout is how long to keep trying while no server sends any data. If a server sends nothing
	// for a third of Timeout, the request fails over to another server, if there is one. 0
	// means no limit.
	Timeout time.Duration
}

// Do requests a path and passes the response body to read, failing over to other servers until
// read succeeds. A server that fails in mid-response is not retried, which bounds the number of
// restarts. A server that is busy or does not respond is retried until the timeout.
func (f *Failover) Do(ctx context.Context, path string,
	read func(address string, body io.Reader) error) error {
	timeout := cmp.Or(f.Timeout, forever)
	failures := map[string]error{}
	queue, retried := slices.Clone(f.Addresses), 0

	for deadline := time.Now().Add(timeout); len(queue) > 0 && time.Now().Before(deadline); {
		address := queue[0]
		queue = queue[1:]
		limit := timeout
		if len(queue) > 0 {
			limit /= 3
		}

		w := &watchdog{limit: limit}
		err := f.attempt(ctx, address, path, w, min(limit, time.Until(deadline)), read)
		switch {
		case err == nil, errors.As(err, new(FatalError)):
			return err
		case ctx.Err() != nil:
			return ctx.Err()
		case !w.received.IsZero():
			deadline = w.received.Add(timeout)
		case w.expired || errors.As(err, new(BusyError)):
			queue, retried = append(queue, address), retried+1
		}

		// Keep the earlier error if this retry merely ran into the deadline, because that error is
		// more informative.
		if failures[address] == nil || !w.expired || !w.received.IsZero() {
			failures[address] = fmt.Errorf("%s: %w", address, err)
		}

		f.demote(address)
		if retried > 0 && retried >= len(queue) {
			retried = 0
			timeutil.Sleep(ctx, RetryPause)
		}
	}

	var errs []error
	for _, address := range slices.Sorted(slices.Values(f.Addresses)) {
		errs = append(errs, failures[address])
	}
	return errors.Join(ctx.Err(), fmt.Errorf("no server could make it: %w", errors.Join(errs...)))
}

// attempt sends one request. The response must begin within wait.
func (f *Failover) attempt(ctx context.Context, address, path string, w *watchdog,
	wait time.Duration, read func(string, io.Reader) error) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	w.timer = time.AfterFunc(wait, cancel)
	body, err := f.Open(ctx, address, path)
	w.stop()
	if err == nil {
		defer body.Close() //nolint:errcheck // it was only read
		w.body, wait = body, w.limit
		err = read(address, w)
	}
	if err != nil && w.expired && !errors.As(err, new(FatalError)) {
		return fmt.Errorf("it has sent nothing for %v; see --timeout",
			wait.Round(100*time.Millisecond))
	}
	return err
}

// demote moves a server to the end of the list, so that later requests try it last.
func (f *Failover) demote(address string) {
	others := slices.DeleteFunc(slices.Clone(f.Addresses), func(a string) bool {
		return a == address
	})
	f.Addresses = append(others, address)
}

// watchdog reads a response, and cancels the request if a read blocks for too long. Its timer runs
// only during reads, so a slow consumer of the response does not count against the server.
type watchdog struct {
	body     io.Reader
	limit    time.Duration
	timer    *time.Timer // cancels the request
	expired  bool
	received time.Time // when the last read began or returned data; zero before the first byte
}

func (w *watchdog) stop() { w.expired = !w.timer.Stop() || w.expired }

// Read implements io.Reader.
func (w *watchdog) Read(b []byte) (int, error) {
	if !w.received.IsZero() {
		w.received = time.Now()
	}
	w.timer.Reset(w.limit)
	n, err := w.body.Read(b)
	w.stop()
	if n > 0 {
		w.received = time.Now()
	}
	if errors.Is(err, io.ErrUnexpectedEOF) {
		err = errors.New("the connection was lost")
	}
	return n, err
}
