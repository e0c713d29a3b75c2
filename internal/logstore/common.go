package logstore

import (
	"errors"
	"fmt"

	"github.com/raftarium/raftarium/raft"
)

// This file has what both stores share. Package store documents the kinds and the errors.

// The results of Kind.
const (
	KindFile   = "file"
	KindMemory = "memory"
)

// The errors of a store.
var (
	ErrClosed = errors.New("store: closed")
	ErrGone   = errors.New("not in the store")
	ErrNotYet = errors.New("not in the log yet")
	ErrMisuse = errors.New("store: misused")
	ErrHeld   = errors.New("held by another process")
)

// misuse is an ErrMisuse with words of its own.
type misuse string

// misusef says what was wrong with a call.
func misusef(format string, a ...any) error { return misuse(fmt.Sprintf(format, a...)) }

// Error implements error.
func (m misuse) Error() string { return string(m) }

// Is makes it an ErrMisuse.
func (misuse) Is(target error) bool { return target == ErrMisuse }

// keepSnapshots is how many snapshots a store holds: the newest, and one to fall back to.
const keepSnapshots = 2

// maxSnapshot is the largest snapshot that may come in, in bytes: 1 TiB.
const maxSnapshot = 1 << 40

// maxIncoming is how many snapshots may be on their way in at once. A leader sends one; others are
// what leaders before it left behind.
const maxIncoming = 4

// SizeOf counts a write's entries, and the bytes of their bodies and of its chunk.
func SizeOf(w *raft.Write) (entries, bytes int) {
	for i := range w.Entries {
		bytes += len(w.Entries[i].Data)
	}
	if w.Chunk != nil {
		bytes += len(w.Chunk.Data)
	}
	return len(w.Entries), bytes
}
