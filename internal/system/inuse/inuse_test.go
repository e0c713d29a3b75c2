//go:build unix

package inuse

import (
	"io/fs"
	"syscall"
	"testing"
	"testing/synctest"
	"time"
)

func TestRetryWaitsOnlyWhileAFileIsInUse(t *testing.T) {
	for _, c := range []struct {
		name          string
		err, want     error
		lasts, waited time.Duration
	}{
		{"a short use", syscall.EBUSY, nil, time.Second, time.Second},
		{"a long use", syscall.EBUSY, syscall.EBUSY, time.Hour, 10 * time.Second},
		{"another error", fs.ErrNotExist, fs.ErrNotExist, time.Hour, 0},
	} {
		synctest.Test(t, func(t *testing.T) {
			start := time.Now()
			err := Retry(func() error {
				if time.Since(start) < c.lasts {
					return c.err
				}
				return nil
			})
			if waited := time.Since(start); err != c.want || waited != c.waited {
				t.Errorf("%s: got %v after %v, want %v after %v", c.name, err, waited, c.want, c.waited)
			}
		})
	}
}
