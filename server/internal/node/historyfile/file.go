// Package historyfile persists a history.Ring in a server's data directory. It is separate from
// package historyjson so that programs that only stream events need not import the store.
package historyfile

import (
	"fmt"
	"path/filepath"

	"github.com/raftarium/raftarium/internal/explain/history"
	"github.com/raftarium/raftarium/server/internal/events/historyjson"
	"github.com/raftarium/raftarium/server/internal/metafile"
	"github.com/raftarium/raftarium/store"
)

// fileName is the file in the data directory that stores the event history, as one JSON line per
// event. The file is safe to delete.
const fileName = "past"

// File loads and saves a history.Ring in a data directory.
type File struct {
	Ring *history.Ring
	FS   store.FS
	Dir  string
}

// Load merges the saved events into the ring.
func (f *File) Load() error {
	text, err := metafile.Read(f.FS, filepath.Join(f.Dir, fileName), historyjson.MaxBytes)
	if err != nil {
		return fmt.Errorf("reading %s: %w", filepath.Join(f.Dir, fileName), err)
	}
	f.Ring.Merge(historyjson.Decode(text), 0)
	f.Ring.TakeUnsaved() // clear the dirty flag, since these events are already on disk
	return nil
}

// Save writes the ring to disk if it has new events.
func (f *File) Save() error {
	events := f.Ring.TakeUnsaved()
	if events == nil {
		return nil
	}
	text := historyjson.Encode(events)
	if err := metafile.Replace(f.FS, filepath.Join(f.Dir, fileName), text); err != nil {
		f.Ring.MarkUnsaved() // retry on the next call
		return fmt.Errorf("writing %s: %w", filepath.Join(f.Dir, fileName), err)
	}
	return nil
}
