package server_test

import (
	"os/exec"
	"sync"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv/ports"
	"github.com/raftarium/raftarium/server"
)

// A child process has a copy of the server's listener between its fork and its exec.
func TestAServerRestartsWhileItsProgramStartsProcesses(t *testing.T) {
	var starters sync.WaitGroup
	t.Cleanup(starters.Wait)
	for range 4 {
		starters.Go(func() {
			for t.Context().Err() == nil {
				if err := exec.Command("true").Run(); err != nil {
					t.Error(err)
					return
				}
			}
		})
	}

	// Use the memory store: an fsync would give the child time to call exec, and hide the race.
	c := newCluster(t, 0, func(cfg *server.Config) { cfg.Store, cfg.Dir = "memory", "" })
	c.members[1] = ports.MustReserve(t, 1)[0]
	for range 30 {
		s, err := server.New(c.config(1))
		if err != nil {
			t.Fatal(err)
		}
		if err := s.Start(t.Context()); err != nil {
			t.Fatal(err)
		}
		c.servers[1] = s
		c.shutdown(1)
	}
}
