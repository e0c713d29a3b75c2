package main

import (
	"strings"
	"syscall"
	"testing"

	"github.com/raftarium/raftarium/raft"
)

func TestACutLastsUntilItsLastOwnerStops(t *testing.T) {
	t.Parallel()
	_, _, client := startInitialized(t, "--allow-faults")
	sides := [][]raft.NodeID{{1}, {2, 3}}
	owners := []*limited{partitionThrough(t, client, sides), partitionThrough(t, client, sides)}
	for i, signal := range []syscall.Signal{syscall.SIGTERM, syscall.SIGHUP} {
		if err := owners[i].Process.Signal(signal); err != nil {
			t.Fatal(err)
		}
		until(t, "attach has exited", func() bool { return owners[i].Process.Signal(syscall.Signal(0)) != nil })
		if out, _, _ := call("status", "--config", client); strings.Contains(out, "expiring") != (i == 0) {
			t.Errorf("after %v:\n%s", signal, out)
		}
	}
}
