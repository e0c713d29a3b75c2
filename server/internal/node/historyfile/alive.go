package historyfile

// A process that is killed cannot record when that happened. A server therefore keeps overwriting a
// small file with the current time, and its next process reads from that how long it was down.

import (
	"encoding/json"
	"errors"
	"fmt"
	"path/filepath"
	"time"

	"github.com/raftarium/raftarium/internal/explain/observation"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/metafile"
	"github.com/raftarium/raftarium/server/internal/node/sysclock"
	"github.com/raftarium/raftarium/store"
)

// AliveName is the name of that file in the data directory. The file is safe to delete.
const AliveName = "alive"

// AliveInterval is how often a server must call Alive.Update.
const AliveInterval = time.Second

const (
	// aliveBytes is the size of the file. It is constant, so that an update needs no disk space.
	aliveBytes = 256
	// aliveSlack is how long a process may have run after its last update.
	aliveSlack = raft.Time((AliveInterval + AliveInterval/4) / time.Microsecond)
)

// AliveRecord is the content of the file: a moment at which a server's process was running.
type AliveRecord struct {
	Process uint32    `json:"process"` // the server's boot number
	At      raft.Time `json:"at"`      // microseconds since 1970
	sysclock.Uptime
	Stopped bool `json:"stopped,omitempty"` // the process has shut down at that moment
}

// ReadAlive returns the last record of the previous process, or the zero AliveRecord if it is not
// readable.
func (f *File) ReadAlive() (record AliveRecord) {
	text, err := metafile.Read(f.FS, filepath.Join(f.Dir, AliveName), aliveBytes)
	if err != nil || json.Unmarshal(text, &record) != nil {
		return AliveRecord{}
	}
	return record
}

// DowntimeUntil returns the time between the end of the process that wrote this record, and the
// record now. ok is false if the clock was set back in between.
func (s *AliveRecord) DowntimeUntil(now *AliveRecord) (down observation.Downtime, ok bool) {
	sameMachineBoot := now.Uptime.Since(s.Uptime) > 0
	down.AtMost = now.At - s.At
	if sameMachineBoot {
		down.AtMost = now.Uptime.Since(s.Uptime)
	}

	// The file is not synced, so it can be much older than the process if the machine has crashed.
	switch {
	case s.Stopped:
		down.AtLeast = down.AtMost
	case sameMachineBoot:
		down.AtLeast = max(down.AtMost-aliveSlack, 0)
	}
	return down, down.AtMost >= 0
}

// Alive keeps the file up to date. It holds the file open, so that it also works while the process
// has no free file descriptors.
type Alive struct {
	of     *File
	handle store.Handle // nil before the first update, and after an error
}

// Alive returns the writer of the directory's file. The caller must close it.
func (f *File) Alive() *Alive { return &Alive{of: f} }

// Update overwrites the file. If that fails, it removes the file, because an old record would make
// the next process overstate its downtime.
func (a *Alive) Update(record AliveRecord) (err error) {
	path := filepath.Join(a.of.Dir, AliveName)
	if a.handle == nil {
		var created store.Handle
		if created, err = a.of.FS.Create(path); err == nil {
			a.handle = created
		}
	}
	if err == nil {
		text, _ := json.Marshal(record) // it contains only numbers and strings
		_, err = a.handle.WriteAt(fmt.Appendf(nil, "%-*s\n", aliveBytes-1, text), 0)
	}
	if err != nil {
		err = errors.Join(err, a.Close(), a.of.FS.Remove(path))
		return fmt.Errorf("writing %s: %w", path, err)
	}
	return nil
}

// Close closes the file.
func (a *Alive) Close() error {
	handle := a.handle
	a.handle = nil
	if handle == nil {
		return nil
	}
	return handle.Close()
}
