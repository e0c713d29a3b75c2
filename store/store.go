package store

import (
	"io"

	"github.com/raftarium/raftarium/internal/logstore"
	"github.com/raftarium/raftarium/raft"
)

// The kinds of store, as people and the trace call them.
const (
	KindFile   = logstore.KindFile
	KindMemory = logstore.KindMemory
)

// The errors of a store.
var (
	// ErrClosed is returned by every call to a closed store or committer.
	ErrClosed = logstore.ErrClosed
	// ErrGone is returned for data that the store does not have, or no longer has: a snapshot, or a
	// dropped part of the log.
	ErrGone = logstore.ErrGone
	// ErrNotYet is returned for a read after the end of the log.
	ErrNotYet = logstore.ErrNotYet
	// ErrMisuse is returned for a call that contradicts the saved data, or itself. The caller is at
	// fault, not the disk.
	ErrMisuse = logstore.ErrMisuse
	// ErrFull is returned if the disk is full, or if the memory store has reached its size limit.
	ErrFull = logstore.ErrFull
	// ErrHeld is returned by FS.Lock for a file that another process has locked.
	ErrHeld = logstore.ErrHeld
)

// Store keeps one node's saved state. Its methods may be called by several goroutines; writes are
// made durable in the order of the calls of Write.
//
// The first error of Write or SaveSnapshot that comes from the disk poisons the store: that call
// and all later ones of whatever kind (but Close) return it. The node must stop, as nobody knows
// what is on the disk. A Write that contradicts what is saved (a gap in the log, a cut below the
// base, a snapshot whose bytes are not what its ref says) poisons likewise, with ErrMisuse: it is a
// broken node.
//
// Package storetest checks an implementation.
//
// # Ownership of memory
//
// The bodies of entries, configurations, and the data of snapshots and chunks are immutable once
// they have been passed to a store or returned by it. Either side may retain them without copying,
// and a server does so for an unlimited time, even after Close. Therefore:
//
//   - Copy whatever you return from memory that is reused or unmapped later, such as a buffer pool
//     or the values of a bbolt transaction. Otherwise replicas diverge without an error.
//   - Do not modify, append to or recycle an argument. That includes the slices of writes and of
//     entries, which are part of the server's log.
//   - Return a new slice of entries from each call of Load and Entries. The caller owns that slice,
//     and may overwrite its elements. Image.Digests is only read, and only before the next Write.
//
// Streams follow the rules of package io instead; see Streamer.
type Store interface {
	// Load returns everything that is durable. The log has no gaps and begins after Base, and
	// Snapshot, if there is one, is at or above Base. Bodies may be missing (raft.Entry.Away)
	// except those of configurations; Entries reads them. A store that was never written has no
	// term and no log.
	Load() (raft.Image, error)

	// Write makes writes durable as one batch with one sync, in their order and each in the order
	// of its fields; it returns when all of it is durable. After a crash either the whole batch
	// is there or nothing of it, but a term and vote that were written once may be there alone.
	//
	// Fields mean: HardState sets Term, Vote, Doubtful and Forgot, which are ignored without it;
	// Load may return a Doubtful state as Forgot. TruncateFrom must be above the base and the
	// newest snapshot. Entries must follow the last entry. A Chunk is put aside, by SnapshotRef, at
	// its offset, in any order and as often as it comes; one at offset 0 begins anew; chunks are
	// lost with the process. Finish checks size and CRC-32C of what was put aside, makes it a
	// durable snapshot, and moves the log's base to its mark: with KeepLog what follows stays,
	// without it nothing does. CompactTo moves the base up, and asks for a durable snapshot there
	// or above. A base at or below the present one changes nothing, but a log cannot begin anew
	// below it, nor end below the newest snapshot.
	Write(ws []raft.Write) error

	// Entries reads the durable log from one index to another, but only as many entries as have up
	// to size bytes of bodies together, and at least one. The bodies must not be modified. It
	// returns ErrGone at or below the log's base and ErrNotYet after its end. The result was
	// durable at some moment during the call: a read does not wait for writes.
	Entries(from, to raft.Index, size int) ([]raft.Entry, error)

	// Find returns the index of the entry whose body contains the byte at a position of the ledger
	// (raft.Entry.Pos), in the durable log. Its errors are those of Entries.
	Find(pos uint64) (raft.Index, error)

	// SaveSnapshot makes a snapshot of this node's own machine durable. The log stays as it is. A
	// store keeps the newest two snapshots. It is refused, and nothing is poisoned, with ErrMisuse
	// when ref's size and CRC are not those of data, when its mark is not one of the durable log or
	// below it, or when a snapshot of that index with other bytes is held, and with ErrFull when
	// there is no room. One that is held and cannot be read any more is healed by saving it again.
	SaveSnapshot(ref raft.SnapshotRef, data []byte) error

	// Snapshot reads a whole snapshot and checks it. It returns ErrGone if the store does not have
	// it.
	Snapshot(ref raft.SnapshotRef) ([]byte, error)

	// Chunk reads a part of a snapshot, of the requested length unless the snapshot ends before. If
	// the store no longer has the snapshot, there is no error and the chunk is marked Gone.
	Chunk(ref raft.ChunkRef) (raft.Chunk, error)

	// Close closes the store. It writes nothing, because acknowledged writes are already durable.
	// Closing it again is not an error.
	Close() error

	// Kind returns a short name for the status, such as file. It must be KindMemory if and only if
	// the contents are lost when the store is closed.
	Kind() string
}

// Streamer is a Store that writes and reads snapshots as streams, so that they need not fit into
// memory. File and Memory implement it.
//
// The writer that WriteSnapshot provides must copy its input, because callers reuse their buffers.
// A reader from OpenSnapshot or Receiver.OpenIncoming may be open during later writes. If those
// remove its snapshot, it may fail, but it must not return other bytes.
type Streamer interface {
	Store

	// WriteSnapshot is like SaveSnapshot, but calls write to produce the data. It returns the
	// snapshot's reference, including its size and checksum. An error from write is wrapped with
	// ErrMisuse, and leaves the store usable.
	WriteSnapshot(at raft.Mark, config raft.Packed, write func(to io.Writer) error) (
		raft.SnapshotRef, error)

	// OpenSnapshot verifies a snapshot and opens it for reading. It returns ErrGone if the store
	// does not have the snapshot.
	OpenSnapshot(ref raft.SnapshotRef) (io.ReadCloser, error)
}

// Receiver is a Store from which a snapshot can be read while its chunks come in. File and Memory
// are Receivers.
type Receiver interface {
	Store

	// OpenIncoming opens the first size bytes of a snapshot whose chunks were written up to there.
	// It returns ErrGone if the store does not have them. It waits for a write under way.
	OpenIncoming(ref raft.SnapshotRef, size uint64) (io.ReadCloser, error)
}
