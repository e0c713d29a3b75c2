package host

import "github.com/raftarium/raftarium/raft"

// Options holds the host's settings. Those of the core are in raft.Config.
type Options struct {
	Store         string // "file" or "memory"; only for display
	Restart       bool   // the server has run before
	SnapshotEvery uint64 // take a snapshot after that many applied entries; 0 for never
	// SnapshotBytes also triggers a snapshot, once the bodies of the entries since the last
	// snapshot reach this size and exceed that snapshot's size; 0 for no limit.
	SnapshotBytes uint64
	// LongestLog is how many bytes of the log since the last snapshot make the next one due,
	// however large the machine is; 0 for no limit.
	LongestLog uint64
	// ShrinkAfter is how long the host waits before it frees disk space after the key-value data
	// has shrunk by half, and by at least ShrinkBytes (shrink.go); 0 for never. It has no effect
	// with another Engine.
	ShrinkAfter raft.Time
	ShrinkBytes uint64
	// Batch lets a leader hold requests back while earlier ones are in progress (batch.go).
	Batch bool
	// MaxBacklogBytes limits the size of the commands that wait for a MachineRunner's machine, and
	// separately that of the queries (backlog.go); 0 for no limit.
	MaxBacklogBytes uint64
	// FirstAnswers makes the answer to a retried write name the index and term at which the write
	// took effect, and not those of the retry's own entry (admission.go).
	FirstAnswers bool
	// ContinueTTL makes every server measure the TTLs of keys, so that a new leader continues them
	// instead of starting them again (expiry.go). It has no effect with another Engine.
	ContinueTTL bool
	// RetainBytes and RetainAge limit how much of a ledger is kept (retention.go); 0 means no
	// limit. They require the ledger machine, SnapshotEvery 0 and raft.Config.Trailing 0.
	RetainBytes uint64
	RetainAge   raft.Time
	// CheckLevels keeps commands and snapshots of the key-value machine from members whose version
	// is too old for them (level.go). It requires an Env that is a LevelEnv.
	CheckLevels bool
	// Checksums reports checksums of the key-value machine's state as events (checksum.go). It has
	// no effect with another machine.
	Checksums bool
	// Cluster is the UUID of the Raft group, as text. It is part of each machine.Position.
	Cluster string
	// Resume is the last entry that the machine has already applied, or zero if the machine is
	// empty (resume.go). It must be a result of CheckPosition, and requires a MachineRunner.
	Resume raft.Mark
	// Engine makes the core; nil for raft.New.
	Engine Maker
}
