// Package timeutil provides a sleep that can be canceled with a context, and the parser for
// durations that users type.
package timeutil

import (
	"context"
	"time"
)

// Sleep waits for d or until ctx is done. It reports whether ctx is still active.
func Sleep(ctx context.Context, d time.Duration) bool {
	t := time.NewTimer(d)
	defer t.Stop()
	select {
	case <-t.C:
	case <-ctx.Done():
	}
	return ctx.Err() == nil
}
