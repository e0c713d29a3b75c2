package machine

import "github.com/raftarium/raftarium/raft"

// This file has the optional interfaces of a machine that keeps its state in a database. KV and
// Ledger must not implement them: a wrapper would inherit the methods, which bypass its own Apply.

// BatchApplier is a StateMachine that can apply several entries at once, for example in one
// transaction. A server calls ApplyBatch instead of Apply.
type BatchApplier interface {
	// ApplyBatch applies consecutive committed entries, including Raft's own, and returns one
	// result for each. last is the position of the last entry; only a Resumer needs it.
	//
	// A batch has 1 to 256 entries, with at most 4 MiB of data unless it has only one. The server
	// never waits for a batch to fill. Each server divides the log differently, so the state and
	// the results must not depend on the division: a command must see the effects of the earlier
	// ones in its batch, and an invalid command must not affect the others.
	//
	// If the database fails, ApplyBatch must panic. A panic or a wrong number of results stops the
	// server.
	ApplyBatch(entries []raft.Entry, last Position) (results [][]byte)
}

// Position identifies a log entry, together with all entries before it and the cluster and group
// that committed them. It is the same on all servers. It is ASCII text of at most 128 bytes, which
// a machine must store unchanged, and must not parse or compare by order. The empty string means no
// position.
type Position string

// Resumer is a BatchApplier whose state is kept across starts. If the server can trust that state,
// it neither restores the snapshot nor passes the entries that the machine has already applied.
//
// The stored position must always describe the stored data, also after a crash:
//
//   - ApplyBatch saves its position in the same transaction as its changes, even if the batch has
//     no command. The transaction must be atomic, but need not be durable when ApplyBatch returns.
//   - Restore, RestoreFrom and a prepared restore atomically replace the data and delete the
//     position. A start before the next batch then rebuilds the state. If the machine writes its
//     position into its snapshots, they may set that position instead.
//
// The server still takes snapshots and keeps its log, so it can rebuild an older or missing
// database. A machine that wraps KV or Ledger cannot be a Resumer.
type Resumer interface {
	BatchApplier
	// Position returns the stored position, or "" if there is none. The server calls it while it
	// starts, after a restore, and between batches, so it should be fast. An error fails the start
	// or stops the server. The position may lag behind the batches, for example until a database
	// transaction commits. The server stops if, since its start or the last restore, the position
	// moves backwards, or changes to one that this server never passed to ApplyBatch. Both suggest
	// a second writer.
	Position() (Position, error)
	// Reset atomically empties the machine and deletes its position. The server calls it while it
	// starts, whenever it cannot resume, and then rebuilds the state from its snapshot and its log.
	// That includes the first start, when the machine is already empty.
	//
	// If the machine has data and reason.MayLoseData is true, it should keep a copy, or refuse by
	// returning an error, which fails the start.
	Reset(reason ResetReason) error
}

// ResetReason is the reason why a server cannot resume from the state of a Resumer. Later versions
// may add reasons.
type ResetReason string

// The reasons for a reset. If several apply, the server passes the first of them.
const (
	// ResetInvalidPosition means that the position is damaged, or has a later version's format.
	ResetInvalidPosition ResetReason = "the stored position is not valid"
	// ResetOtherCluster means that the cluster's UUID or the database's path is wrong, or that the
	// cluster was restored from a backup.
	ResetOtherCluster ResetReason = "the stored position belongs to another cluster or group"
	// ResetEmptyLog means that the server is new, has lost its data, or was started with the wrong
	// data directory.
	ResetEmptyLog ResetReason = "the server's log is empty"
	// ResetUnknownOrigin means that the database is new, or has data that did not come from the
	// log. A restore cannot have deleted its position, because the server has no snapshot.
	ResetUnknownOrigin ResetReason = "there is neither a stored position nor a snapshot"
	// ResetNoPosition means that the database is new, or that a restore of the server's snapshot
	// has deleted the position.
	ResetNoPosition ResetReason = "the state machine has no stored position"
	// ResetAheadOfLog means that the data directory is an older copy, or has lost entries.
	ResetAheadOfLog ResetReason = "the stored position is after the end of the server's log"
	// ResetLogMismatch means that the database and the log come from different histories of a
	// cluster with this UUID.
	ResetLogMismatch ResetReason = "the stored position does not match the server's log"
	// ResetOutdated means that the database is older than the server's snapshot, because it is an
	// old copy or has lost its latest transactions.
	ResetOutdated ResetReason = "the stored position is older than the server's snapshot"
)

// MayLoseData reports whether the reason suggests that the machine has data which this server
// cannot rebuild. It is false only for ResetNoPosition and ResetOutdated.
func (r ResetReason) MayLoseData() bool { return r != ResetNoPosition && r != ResetOutdated }
