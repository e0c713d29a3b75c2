package loop

import (
	"encoding/json"
	"path/filepath"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/host"
	"github.com/raftarium/raftarium/server/internal/node/metafile"
)

// The file "ages" in the data directory records when a ledger's entries were applied, so that
// age-based retention (RetainAge) works across restarts. It is a JSON array of savedAge. If it is
// missing or corrupt, all entries are treated as new.
const (
	agesFile     = "ages"
	maxAgesBytes = 1 << 20
)

// savedAge is the JSON form of a host.Age.
type savedAge struct {
	At     raft.Time   `json:"at"` // microseconds since 1970
	Index  raft.Index  `json:"index"`
	Term   raft.Term   `json:"term"`
	Pos    uint64      `json:"pos"`
	Digest raft.Digest `json:"digest"`
}

var _ host.AgeKeeper = env{}

// LoadAges implements host.AgeKeeper.
func (e env) LoadAges() (ages []host.Age) {
	if e.Dir == "" {
		return nil
	}
	path := filepath.Join(e.Dir, agesFile)
	var saved []savedAge
	text, err := metafile.Read(e.FS, path, maxAgesBytes)
	if err == nil && text != nil {
		err = json.Unmarshal(text, &saved)
	}
	if err != nil {
		e.reporter.log.Warn("could not read the ages of the ledger's entries; treating all "+
			"entries as new", "file", path, "err", err.Error())
		return nil
	}
	for _, a := range saved {
		ages = append(ages, host.Age{At: a.At,
			Mark: raft.Mark{Index: a.Index, Term: a.Term, Pos: a.Pos, Digest: a.Digest}})
	}
	return ages
}

// SaveAges implements host.AgeKeeper.
func (e env) SaveAges(ages []host.Age) {
	if e.Dir == "" {
		return
	}
	var saved []savedAge
	for _, a := range ages {
		saved = append(saved, savedAge{a.At, a.Mark.Index, a.Mark.Term, a.Mark.Pos, a.Mark.Digest})
	}
	e.disk.submit(func() { // if the queue is full, the next call saves these ages too
		path := filepath.Join(e.Dir, agesFile)
		text, err := json.Marshal(saved)
		if err == nil {
			err = metafile.Replace(e.FS, path, text)
		}
		if err != nil {
			e.reporter.log.Warn("could not save the ages of the ledger's entries; after a restart "+
				"they may be kept longer than --retain-age", "file", path, "err", err.Error())
		}
	})
}
