package server_test

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/raftarium/raftarium/server"
	"github.com/raftarium/raftarium/server/internal/testhook"
	"github.com/raftarium/raftarium/store"
)

// useSparseReserve creates the server's emergency disk reserve as a sparse file, after the store
// has been opened. Otherwise each of the several hundred servers in these tests would generate and
// write 8 MiB of random bytes. Tests that set Config.FS, including all tests that fill a disk, get
// a real reserve.
func useSparseReserve(t testing.TB, cfg *server.Config) {
	if cfg.FS != nil || cfg.Store == store.KindMemory {
		return
	}
	observe, path := *cfg.Observer(), filepath.Join(cfg.Dir, "reserve")
	*cfg.Observer() = func(step testhook.Step) {
		if step == testhook.StepElect {
			err := errors.Join(os.WriteFile(path, nil, 0o600), os.Truncate(path, 8<<20))
			if err != nil {
				t.Error(err)
			}
		}
		if observe != nil {
			observe(step)
		}
	}
}
