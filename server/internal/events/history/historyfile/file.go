// Package historyfile keeps the important events of a server in its data directory. Programs that
// only show theirs need no store, so it is a package of its own.
package historyfile

import (
	"fmt"
	"path/filepath"

	"github.com/raftarium/raftarium/server/internal/events/history"
	"github.com/raftarium/raftarium/server/internal/node/metafile"
	"github.com/raftarium/raftarium/store"
)

// fileName is a file in the data directory with the events of a server, a line of JSON for each. It
// may be removed.
const fileName = "past"

// File keeps a ring in a data directory.
type File struct {
	Ring *history.Ring
	FS   store.FS
	Dir  string
}

// Recall puts what was kept into the ring. The error says why nothing could be read.
func (f *File) Recall() error {
	text, err := metafile.Read(f.FS, filepath.Join(f.Dir, fileName), history.MostBytes)
	if err != nil {
		return fmt.Errorf("reading %s: %w", filepath.Join(f.Dir, fileName), err)
	}
	f.Ring.Merge(history.Decode(text))
	f.Ring.Unsaved() // it is there
	return nil
}

// Keep writes the ring if there are new events.
func (f *File) Keep() error {
	text, news := f.Ring.Unsaved()
	if !news {
		return nil
	}
	if err := metafile.Replace(f.FS, filepath.Join(f.Dir, fileName), text); err != nil {
		f.Ring.NotSaved() // the next time may do better
		return fmt.Errorf("writing %s: %w", filepath.Join(f.Dir, fileName), err)
	}
	return nil
}
