// Package backup saves the Raft groups of a cluster in one file, verifies such files, and restores
// them as the data directories of a new cluster.
//
// A server streams one group at a time, with a Writer. A Fetcher combines those streams into one
// backup and fails over between servers. Check verifies a backup, NewPlan decides which groups one
// or more backups contain, and Plan.Restore writes the data directories.
//
// # The format
//
// Integers are little-endian. A backup begins with "RFTBACK1" or "RFTBACK2". Blocks follow: a kind
// in one byte, the length of the payload u32, the payload, and a CRC-32C u32. Each CRC covers all
// earlier bytes of the file except the other CRCs, so a block cannot be changed, omitted or moved
// unnoticed. The kinds are:
//
//	1  header: a Header as JSON; it begins a group
//	2  state: a piece of the state machine's snapshot at the mark "after" of the header
//	3  entries of the log that follow that mark, in order. Each has its term and the length of its
//	   body as uvarints (those of protocol buffers), its kind in one byte, and its body
//	4  end: it completes a group, and has no payload
//	5  failure: a text that says why there is no end
//	6  contents: the cluster's UUID and the names of its groups, as JSON
//	7  restart: the group that has begun is abandoned, and begins again with a header
//
// Format 1 holds one group, and format 2 holds all groups that its contents name, in that order:
//
//	format 1 = "RFTBACK1" group
//	format 2 = "RFTBACK2" contents group...
//	group    = (header state* entries* restart)* header state* entries* end
//
// A restart occurs only if a server failed in mid-transfer and the output was a stream, which
// cannot be truncated.
//
// A snapshot of the key-value store has all keys and sessions, so no entries follow it. In a ledger
// the entries are the data.
package backup

import (
	"time"

	"github.com/google/uuid"

	"github.com/raftarium/raftarium/raft"
)

// A backup starts with one of these magic strings. The last character is the format version.
const (
	magicName = "RFTBACK"
	magicOne  = magicName + "1"
	magicMany = magicName + "2"
)

// The kinds of blocks.
const (
	kindHeader   = 1
	kindState    = 2
	kindEntries  = 3
	kindEnd      = 4
	kindFailure  = 5
	kindContents = 6
	kindRestart  = 7
)

// BlockSize is the approximate payload size of the blocks that are written, in bytes. maxBlock is
// the largest payload that a reader accepts.
const (
	BlockSize = 1 << 20
	maxBlock  = 32 << 20
)

// contents lists the groups in a backup of format 2.
type contents struct {
	Cluster uuid.UUID `json:"cluster"`
	Groups  []string  `json:"groups"`
}

// Header describes the backup of one group.
type Header struct {
	Cluster uuid.UUID `json:"cluster"` // the UUID of the group; see catalog.ID
	// Group is the name of the group. It is empty in a server's response and in backups from
	// release 0.2.
	Group   string     `json:"group,omitempty"`
	Machine string     `json:"machine"` // kv, ledger or the name of a custom machine
	Time    time.Time  `json:"time"`
	Build   string     `json:"build,omitempty"` // version of the server that sent the data
	After   Mark       `json:"after"`           // last log entry covered by the snapshot
	Last    raft.Index `json:"last"`            // last log index in the backup
	// TLS is true if the cluster is known to use TLS, and RequireCert if it is known to require
	// client certificates. Older backups record neither.
	TLS         bool `json:"tls,omitempty"`
	RequireCert bool `json:"requireCert,omitempty"`
}

// CustomMachine reports whether only the program that embedded the server can run the group.
func (h *Header) CustomMachine() bool { return h.Machine != "kv" && h.Machine != "ledger" }

// HeaderOf returns the header for a backup that consists of a snapshot at the mark after, followed
// by the log entries up to index last.
func HeaderOf(after raft.Mark, last raft.Index) Header {
	return Header{After: Mark{after.Index, after.Term, after.Pos, after.Digest}, Last: last}
}

// Mark is the JSON form of raft.Mark, a position in the log.
type Mark struct {
	Index  raft.Index  `json:"index"`
	Term   raft.Term   `json:"term"`
	Pos    uint64      `json:"pos,string"`
	Digest raft.Digest `json:"digest,string"`
}

func (m Mark) mark() raft.Mark {
	return raft.Mark{Index: m.Index, Term: m.Term, Pos: m.Pos, Digest: m.Digest}
}

// Sink receives the contents of a backup: for each group a header, the chunks of its snapshot, and
// its log entries. A header with the same UUID as the previous one means that the transfer was
// restarted; the incomplete data received for that group must be discarded. Arguments are valid
// only during the call.
type Sink interface {
	Begin(h *Header) error
	State(piece []byte) error
	Entries(es []raft.Entry) error
}

// Source sends the contents of a backup to a sink. If it returns nil, the backup is complete.
type Source func(to Sink) error
