package chanlock

import (
	"testing"
	"testing/synctest"
	"time"
)

func TestVirtualTimeAdvancesWhileAGoroutineWaits(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var m Mutex
		if !m.TryLock() || m.TryLock() {
			t.Fatal("TryLock must succeed exactly once")
		}
		start := time.Now()
		time.AfterFunc(time.Hour, m.Unlock)
		m.Lock()
		defer m.Unlock()
		if waited := time.Since(start); waited != time.Hour {
			t.Errorf("Lock returned after %v", waited)
		}
	})
}
