// Package datadir inspects a server's data directory without starting the server. It verifies the
// store, finds the directories of additional Raft groups, and reads and writes the founders file,
// which records the cluster's initial configuration.
package datadir

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"

	"github.com/google/uuid"

	"github.com/raftarium/raftarium/internal/logstore"
	"github.com/raftarium/raftarium/internal/system/exit"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/metafile"
	"github.com/raftarium/raftarium/server/internal/node/backup"
	"github.com/raftarium/raftarium/server/internal/node/unfinished"
)

// The values of Report.Verdict.
const (
	Whole    = "whole"    // intact
	Spoilt   = "spoilt"   // one copy of a redundant file is corrupt
	Doubtful = "doubtful" // acknowledged data may be missing
	Damaged  = "damaged"  // the server refuses to start
)

// Report is the result of verifying one store. It is also the output of 'raftarium wal verify
// --json'.
type Report struct {
	Directory string      `json:"directory"`
	Verdict   string      `json:"verdict"`
	Node      raft.NodeID `json:"node"`
	Cluster   string      `json:"cluster"`
	InUse     bool        `json:"inUse"`
	Copied    bool        `json:"copied"` // copied or moved since the server last ran
	Term      raft.Term   `json:"term"`
	Vote      raft.NodeID `json:"vote"`
	First     raft.Index  `json:"first"` // first log index; Last+1 if the log is empty
	Last      raft.Index  `json:"last"`
	LastTerm  raft.Term   `json:"lastTerm"` // term of the last entry
	Segments  int         `json:"segments"`
	Snapshots int         `json:"snapshots"`
	Notes     []string    `json:"notes"`
	Damage    []Damage    `json:"damage"`

	// CopyUnknown is set if Copied is false only because a copy cannot be detected.
	CopyUnknown bool `json:"copyUnknown,omitempty"`

	Config raft.Configuration `json:"-"` // has no voters if no file records them
	Boot   uint32             `json:"-"` // 0 if no server has started on the store
}

// Damage is one corrupt place in a file.
type Damage struct {
	File   string `json:"file"`
	Offset int64  `json:"offset"`
	Found  string `json:"found"`
}

// Verify reads a whole store and reports all damage in it. It changes nothing.
func Verify(dir string) (*Report, error) {
	in, err := Inspect(dir)
	if err != nil {
		return nil, err
	}

	v := &Report{Directory: dir, Verdict: Whole, Node: in.Identity.Node,
		Cluster: uuid.UUID(in.Identity.Cluster).String(), InUse: in.InUse, Term: in.Term,
		Copied: in.Report.Copied, CopyUnknown: in.Report.CopyUnknown && !in.Report.Copied,
		Vote: in.Vote, First: in.Base.Index + 1, Last: in.Last.Index, LastTerm: in.Last.Term,
		Boot:     in.Boot,
		Segments: in.Report.Segments, Snapshots: len(in.Snapshots), Damage: []Damage{},
		Notes: append([]string{}, in.Report.Notes...)}
	if in.Report.Spoilt {
		v.Verdict = Spoilt
	}
	if in.Report.Doubtful {
		v.Verdict = Doubtful
	}

	config := in.Config
	if d := in.Damage; d != nil {
		v.Verdict = Damaged
		v.Damage = append(v.Damage, Damage{d.File, d.Offset, d.Found})
		// The function Inspect reports only one damaged place. logstore.Walk continues after damage
		// as long as complete batches follow, so it can find further damage.
		err = logstore.Walk(dir, logstore.ReadOnly(), func(it *logstore.Item) error {
			if it.Kind == raft.EntryConfig {
				config = raft.Packed(it.Data)
			}
			if it.What == "damage" && (it.File != d.File || it.Offset != d.Offset) {
				v.Damage = append(v.Damage, Damage{it.File, it.Offset, it.Problem})
			}
			return nil
		})
	}

	v.Config, _ = config.Unpack()
	if len(v.Config.Voters) == 0 { // no membership change yet
		if f, err := ReadFounders(dir); err == nil {
			v.Config.Voters = f.Voters
		}
	}
	return v, err
}

// Inspect reads the metadata of a store. If dir is something else, such as a backup or the parent
// of data directories, the error says so.
func Inspect(dir string) (*logstore.Inspection, error) {
	info, err := os.Stat(dir)
	if err != nil {
		return nil, fmt.Errorf("opening the data directory: %w", err)
	}
	if err := backup.Reject(dir); err != nil {
		return nil, err
	}
	if !info.IsDir() {
		return nil, fmt.Errorf("%s is a file, not a data directory", dir)
	}
	if err := unfinished.Check(logstore.ReadOnly(), dir); err != nil {
		return nil, exit.Error{Status: exit.Violation, Err: err}
	}
	if metafile.HasCustomStore(logstore.ReadOnly(), dir) {
		return nil, fmt.Errorf("%s has only the identity of a server whose data is in a custom "+
			"store; this command needs the file store", dir)
	}

	in, err := logstore.Inspect(dir, logstore.ReadOnly())
	if !errors.Is(err, logstore.ErrNoStore) {
		return in, err
	}

	below, _ := filepath.Glob(filepath.Join(dir, "*", "meta.a")) // the pattern is valid
	if len(below) == 0 {
		return nil, fmt.Errorf("%s %w", dir, logstore.ErrNoStore)
	}
	for i := range below {
		below[i] = filepath.Dir(below[i])
	}
	return nil, fmt.Errorf("%s holds no store itself, but there is one in %s", dir,
		strings.Join(below, ", "))
}

// Name returns the ID of the server that owns the store, or "the server" if the ID is unreadable.
func (v *Report) Name() string {
	if v.Node == 0 {
		return "the server"
	}
	return v.Node.String()
}

// Err returns nil for an intact store, and otherwise an error whose exit status matches the
// verdict.
func (v *Report) Err() error {
	switch v.Verdict {
	case Damaged:
		return exit.Error{Status: exit.Violation,
			Err: fmt.Errorf("%s is damaged: %s cannot start on it", v.Directory, v.Name())}
	case Spoilt:
		return exit.Error{Status: exit.Undecided, Err: fmt.Errorf("%s: one of two copies of a "+
			"file is damaged; %v can start with the other one", v.Directory, v.Node)}
	case Doubtful:
		return exit.Error{Status: exit.Undecided, Err: fmt.Errorf("%s is doubtful: %v can start "+
			"on it, but must catch up with a leader before its vote counts fully", v.Directory,
			v.Node)}
	}
	return nil
}

// IsUsed reports whether a server may have voted or received entries on this store. An empty log is
// never compacted, so it still has a record of every vote.
func (v *Report) IsUsed() bool {
	if v.Last > 0 || v.Copied || v.Verdict == Damaged || v.Verdict == Spoilt {
		return true
	}
	used := false
	err := logstore.Walk(v.Directory, logstore.ReadOnly(), func(it *logstore.Item) error {
		used = used || it.Vote != 0 || it.What == "entry" || it.What == "damage"
		return nil
	})
	return used || err != nil
}

// Supervised reports whether the directory belongs to a cluster of 'raftarium run'.
func (v *Report) Supervised() bool {
	dir, err := filepath.Abs(Root(v.Directory))
	if err == nil {
		_, err = os.Stat(filepath.Join(filepath.Dir(dir), "cluster.json"))
	}
	return err == nil
}

// IsReadOnly reports whether a data directory is on a read-only file system.
func IsReadOnly(dir string) bool {
	f, err := os.OpenFile(filepath.Join(dir, "LOCK"), os.O_RDWR, 0)
	if err == nil {
		_ = f.Close() // nothing was written
	}
	return errors.Is(err, syscall.EROFS)
}
