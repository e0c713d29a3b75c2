package raft_test

import (
	"fmt"
	"maps"
	"slices"
	"testing"
)

// TestDLedger runs the core's part of 70 numbered behaviours. Numbers 1 to 55 come from DLedger's
// test suite, and 56 to 70 are ours. With the tests of the same name in store and server, it covers
// 63 of them. These tests cover the other seven:
//
//   - 27, any server forwards requests to the leader: server.TestAnyServerPassesOnToTheLeaderOnce
//   - 40, a hook modifies an entry before it is stored: server.TestABodyMayHoldItsOwnPlace
//   - 50, a snapshot is taken after a set number of entries: internal/runs/scenario.TestLibrary
//   - 54, two snapshots are retained: store.TestFile
//   - 55, an older snapshot replaces a damaged one: store.TestOlderSnapshot
//   - 68, a state machine that panics stops its node: raft/host.TestMachineThatPanics
//   - 70, histories are linearizable: internal/traces/linear.TestClusters
func TestDLedger(t *testing.T) {
	for _, behaviours := range []map[int]func(*testing.T){electionBehaviours(),
		replicationBehaviours(), snapshotBehaviours(), safetyBehaviours()} {
		for _, number := range slices.Sorted(maps.Keys(behaviours)) {
			t.Run(fmt.Sprintf("Behaviour%02d", number), behaviours[number])
		}
	}
}
