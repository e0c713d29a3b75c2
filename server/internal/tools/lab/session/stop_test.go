package session

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"
)

func TestTheLabStopsWithinTwoSecondsAndKeepsItsResult(t *testing.T) {
	errVerdict := errors.New("verdict")
	for _, c := range []struct {
		work, cleanUp time.Duration
		want          error
	}{
		{time.Second / 2, 0, errVerdict},
		{0, time.Hour, errVerdict},
		{time.Hour, 0, errInterrupted},
	} {
		synctest.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithCancel(t.Context())
			cancel()
			work := func(context.Context) error {
				time.Sleep(c.work)
				return errVerdict
			}
			began := time.Now()
			err := runWithStopTimeout(ctx, work, func() { time.Sleep(c.cleanUp) })
			if err != c.want || time.Since(began) >= 2*time.Second {
				t.Errorf("got %v after %v, want %v", err, time.Since(began), c.want)
			}
			time.Sleep(time.Hour) // synctest requires the abandoned goroutine to end
		})
	}
}
