//go:build linux || darwin || freebsd || netbsd || openbsd || dragonfly

package logstore_test

import (
	"os/exec"
	"path/filepath"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/raftarium/raftarium/internal/logstore"
)

func TestALockIsReleasedWhileAnotherGoroutineStartsProcesses(t *testing.T) {
	var finished atomic.Bool
	var starter sync.WaitGroup
	defer starter.Wait()
	starter.Go(func() {
		defer finished.Store(true)
		for range 100 {
			if err := exec.Command("true").Run(); err != nil {
				t.Error(err)
				return
			}
		}
	})

	path := filepath.Join(t.TempDir(), "LOCK")
	for !finished.Load() {
		lock, err := logstore.OS().Lock(path)
		if err != nil {
			t.Fatalf("taking a lock that has been released: %v", err)
		}
		if err := lock.Close(); err != nil {
			t.Fatal(err)
		}
	}
}
