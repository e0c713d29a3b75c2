package loop

import (
	"encoding/json"
	"path/filepath"
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/host"
	"github.com/raftarium/raftarium/server/internal/metafile"
	"github.com/raftarium/raftarium/server/internal/node/sysclock"
)

// The file "ages" in the data directory records when a ledger's entries were applied, so that
// age-based retention (RetainAge) works across restarts. It is a JSON array of savedAge. If it is
// missing or corrupt, all entries are treated as new.
//
// The system's wall clock cannot date entries: it may have been wrong in either run, and a step
// while the server is down looks like downtime. So the file has each entry's age at the time of the
// save, and a restart adds only the time that the machine's uptime proves to have passed since.
// After a reboot, entries are therefore kept longer, by the time from the last save to the start.
const (
	agesFile     = "ages"
	maxAgesBytes = 1 << 20
	// maxAgesSaveInterval limits how much of the time before a reboot is not counted.
	maxAgesSaveInterval = 600 * raft.Second
)

// savedAge is the JSON form of a host.Age.
type savedAge struct {
	// At is in microseconds since 1970. It is used with a program's own clock, and by releases up
	// to 0.6, which write neither Age nor the uptime.
	At     raft.Time   `json:"at"`
	Index  raft.Index  `json:"index"`
	Term   raft.Term   `json:"term"`
	Pos    uint64      `json:"pos"`
	Digest raft.Digest `json:"digest"`

	Age             *raft.Time `json:"age,omitempty"` // the age when the file was saved
	sysclock.Uptime            // the uptime when the file was saved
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

	uptime, now := sysclock.ReadUptime(), e.Clock()
	for _, a := range saved {
		switch {
		case !e.SystemClock:
		case a.Age != nil:
			a.At = now - *a.Age - uptime.Since(a.Uptime)
		default: // an older release saved the file when it added the last record
			a.At = now - (saved[len(saved)-1].At - a.At)
		}
		ages = append(ages, host.Age{At: a.At,
			Mark: raft.Mark{Index: a.Index, Term: a.Term, Pos: a.Pos, Digest: a.Digest}})
	}
	return ages
}

// AgesSaveInterval makes the host save the ages periodically, so that the time during which no
// entry is written also counts after a reboot.
func (e env) AgesSaveInterval() raft.Time {
	return min(max(raft.Time(e.RetainAge.Microseconds())/8, raft.Second), maxAgesSaveInterval)
}

// SaveAges implements host.AgeKeeper.
func (e env) SaveAges(ages []host.Age) {
	if e.Dir == "" {
		return
	}

	now := e.Clock()
	uptime, wall := sysclock.ReadUptime(), now
	if e.SystemClock {
		wall = raft.Time(time.Now().UnixMicro()) // it may have been corrected since the start
	}

	var saved []savedAge
	for _, a := range ages {
		age, m := now-a.At, a.Mark
		saved = append(saved, savedAge{At: wall - age, Index: m.Index, Term: m.Term, Pos: m.Pos,
			Digest: m.Digest, Age: &age, Uptime: uptime})
	}

	e.disk.submit(func() { // if the queue is full, the next call saves these ages too
		path := filepath.Join(e.Dir, agesFile)
		text, err := json.Marshal(saved)
		if err == nil {
			err = metafile.Replace(e.FS, path, text)
		}
		if err != nil {
			e.reporter.agesFailures.warn(e.reporter.log, "could not save the ages of the ledger's "+
				"entries; after a restart they may be kept longer than --retain-age",
				"file", path, "err", err.Error())
		}
	})
}
