package server

import (
	"cmp"

	"github.com/raftarium/raftarium/raft"
)

// withRaftDefaults completes a Config.Raft whose ElectionMin is 0 with the values of
// raft.DefaultConfig. The caller validates the result.
func withRaftDefaults(given raft.Config) raft.Config {
	r := raft.DefaultConfig()
	r.Rules, r.LeaseReads, r.Preferred, r.Patch = given.Rules, given.LeaseReads, given.Preferred,
		given.Patch
	r.KeepBytes, r.LazyInterval = given.KeepBytes, given.LazyInterval
	takeLimits(&r, &given)
	takeTimeouts(&r, &given)
	return r
}

// takeLimits copies the limits that are set in from.
func takeLimits(to, from *raft.Config) {
	to.MaxBatch = cmp.Or(from.MaxBatch, to.MaxBatch)
	to.MaxBytes = cmp.Or(from.MaxBytes, to.MaxBytes)
	to.MaxInflight = cmp.Or(from.MaxInflight, to.MaxInflight)
	to.MaxWindow = cmp.Or(from.MaxWindow, to.MaxWindow)
	to.MaxEntry = cmp.Or(from.MaxEntry, to.MaxEntry)
	to.MaxPending = cmp.Or(from.MaxPending, to.MaxPending)
	to.MaxReads = cmp.Or(from.MaxReads, to.MaxReads)
	to.MaxHeld = cmp.Or(from.MaxHeld, to.MaxHeld)
	to.MaxSnapshot = cmp.Or(from.MaxSnapshot, to.MaxSnapshot)
	to.ChunkSize = cmp.Or(from.ChunkSize, to.ChunkSize)
	to.Trailing = cmp.Or(from.Trailing, to.Trailing)
	to.MaxDrift = cmp.Or(from.MaxDrift, to.MaxDrift)
	to.MaxApply, to.CatchUpBytes = from.MaxApply, from.CatchUpBytes
	to.Frees, to.SelfCheck = from.Frees, from.SelfCheck
}

// takeTimeouts copies the timeouts that are set in from.
func takeTimeouts(to, from *raft.Config) {
	to.ElectionMax = cmp.Or(from.ElectionMax, to.ElectionMax)
	to.Heartbeat = cmp.Or(from.Heartbeat, to.Heartbeat)
	to.CatchUp = cmp.Or(from.CatchUp, to.CatchUp)
	to.RestBeat, to.QuiesceAfter, to.Caution = from.RestBeat, from.QuiesceAfter, from.Caution
}
