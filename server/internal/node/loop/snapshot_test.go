package loop

import (
	"errors"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

// slowDisk is a writer that takes the given time for each write.
type slowDisk time.Duration

func (d slowDisk) Write(b []byte) (int, error) {
	time.Sleep(time.Duration(d)) // uses synctest's fake clock
	return len(b), nil
}

// A snapshot write is throttled to half of the CPU and disk time, and aborts when the node stops.
func TestSnapshotWritesAreThrottled(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		quit := make(chan struct{})
		began := time.Now()
		w := throttledWriter{to: slowDisk(time.Millisecond), quit: quit, hurry: new(atomic.Bool), since: began}
		for range 10 {
			if n, err := w.Write(make([]byte, 9)); n != 9 || err != nil {
				t.Fatal(n, err)
			}
		}
		if took := time.Since(began); took != 2*w.writing || w.writing != 10*time.Millisecond {
			t.Errorf("%v of writing took %v", w.writing, took)
		}
		close(quit)
		if _, err := w.Write(nil); !errors.Is(err, errQuit) {
			t.Errorf("after the node has stopped: %v", err)
		}
	})
}
