// Package stable waits until a real cluster has a stable leader that commits writes.
package stable

import (
	"context"
	"fmt"
	"time"
)

const (
	// Limit is the maximum time that Await allows for a stable leader to emerge.
	Limit = 30 * time.Second
	// Window is how long writes must succeed in one term for its leader to count as stable.
	Window = 5 * time.Second
	// writeTimeout is generous because a write takes several seconds when each fsync takes 1 s.
	writeTimeout = 10 * time.Second
	pollInterval = 100 * time.Millisecond
)

// Cluster is the cluster that Await observes.
type Cluster interface {
	// Term returns the highest term of the servers that respond, or 0 if none does.
	Term(ctx context.Context) uint64
	// Write performs one write and waits until it is acknowledged.
	Write(ctx context.Context) error
}

// Await writes to a cluster until two writes at least Window apart have succeeded in the same term.
// It returns that term and the time until the first of these writes was acknowledged. It returns an
// error if that time exceeds Limit or ctx is cancelled.
func Await(ctx context.Context, c Cluster) (term uint64, took time.Duration, err error) {
	start := time.Now()
	var first time.Time // time of the first successful write in term; zero if none
	var lastErr error

	for {
		began := time.Now()
		writeCtx, cancel := context.WithTimeout(ctx, writeTimeout)
		err := c.Write(writeCtx)
		cancel()
		ended := time.Now()

		now := c.Term(ctx)
		if now > term {
			term, first = now, time.Time{}
		}

		switch {
		case ctx.Err() != nil:
			return term, 0, ctx.Err()
		case err != nil:
			first, lastErr = time.Time{}, err
		case now < term || now == 0: // the servers with the newest term did not respond
		case first.IsZero():
			first = ended
		case began.Sub(first) >= Window:
			return term, first.Sub(start), nil
		}

		since := first
		if since.IsZero() || time.Since(start) > Limit+Window+2*writeTimeout {
			since = time.Now()
		}
		if since.Sub(start) > Limit {
			return term, 0, unstable(term, lastErr)
		}
		time.Sleep(pollInterval)
	}
}

func unstable(term uint64, lastErr error) error {
	err := fmt.Errorf("no stable leader within %v; the cluster is in term %d", Limit, term)
	if lastErr != nil {
		return fmt.Errorf("%w, and the last failed write returned: %w", err, lastErr)
	}
	return err
}
