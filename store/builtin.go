package store

import "github.com/raftarium/raftarium/internal/logstore"

// This file exports the two built-in stores. Their implementation, and what only the server and its
// commands need, is in internal/logstore.

// File is the store in a data directory. Only one process at a time can open it. It is a Store, a
// Streamer and a Receiver. Its method Report returns what was found when it was opened.
type File = logstore.File

// Memory is a store that lives as long as its process. It is a Store, a Streamer and a Receiver,
// and is the reference for their behaviour.
type Memory = logstore.Memory

var (
	_ Streamer = (*File)(nil)
	_ Receiver = (*File)(nil)
	_ Streamer = (*Memory)(nil)
	_ Receiver = (*Memory)(nil)
)

// OpenFile opens a data directory, or creates one if there is none. It returns a *DamageError if
// durable data cannot be read, and another error if the directory belongs to another server or is
// in use. After an error the directory is unchanged.
func OpenFile(dir string, id Identity, fsys FS) (*File, error) {
	return logstore.OpenFile(dir, id, fsys)
}

// DefaultMemory is how many bytes a Memory holds by default.
const DefaultMemory = logstore.DefaultMemory

// NewMemory returns an empty store that holds up to DefaultMemory bytes.
func NewMemory() *Memory { return logstore.NewMemory() }

// Identity names the cluster (Cluster, its UUID) and the server (Node) that a data directory
// belongs to.
type Identity = logstore.Identity

// Report describes the recovery of a data directory when it was opened. Doubtful is set if a torn
// tail was truncated from the log. Notes contains a log message for each piece of data that was
// truncated, ignored or removed.
type Report = logstore.Report

// DamageError reports that synced data is corrupt. File and Offset say where, and Found says what
// is there. The store has not modified any files.
type DamageError = logstore.DamageError

// FS is what a File needs of a file system: MkdirAll, Create, Open, Rename, Remove, List, SyncDir
// and Lock. After a power loss only synced data is left: the bytes of a file after its Sync, and
// the names in a directory after SyncDir.
type FS = logstore.FS

// Handle is an open file of an FS. It is an io.ReaderAt, an io.WriterAt and an io.Closer, and has
// the methods Size and Sync.
type Handle = logstore.Handle

// OS returns the operating system's file system. New files have the mode 0600, and new directories
// 0700.
func OS() FS { return logstore.OS() }
