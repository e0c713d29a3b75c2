// Package unfinished makes a restore atomic across all its data directories. Until the restore has
// finished, no server starts on any of them, and another restore may replace their contents.
//
// The directories may be mount points on different disks, so neither they nor their contents can
// be renamed in one step. Two files mark each directory instead:
//
//   - meta.a holds store.UnfinishedIdentity, which earlier releases refuse too.
//   - The record (FileName) names the new cluster, its groups and the first directory.
//
// A restore takes these steps, and each is durable before the next begins:
//
//  1. It creates an empty record, and takes the directory's lock (Transaction.Add).
//  2. It removes the data of an earlier attempt, and writes both marks (Transaction.Begin).
//  3. It writes the stores.
//  4. It renames the real identity to meta.a, last in the first directory (Transaction.Commit).
//     That last rename finishes the restore, because the other records refer to it.
//  5. It removes the records, so that the directories no longer depend on each other.
package unfinished

import (
	"encoding/json"
	"errors"
	"fmt"
	"path/filepath"
	"slices"

	"github.com/google/uuid"

	"github.com/raftarium/raftarium/internal/logstore"
	"github.com/raftarium/raftarium/server/internal/metafile"
	"github.com/raftarium/raftarium/server/internal/protocol/catalog"
	"github.com/raftarium/raftarium/store"
)

// FileName is the name of the record in a data directory.
const FileName = "unfinished-restore"

const maxRecordBytes = 1 << 20

// Record describes a restore. It is stored as JSON.
type Record struct {
	Cluster uuid.UUID `json:"cluster"` // the new UUID
	Groups  []string  `json:"groups"`  // all groups except the first
	// First is the absolute path of the restore's first directory. It is empty in that directory.
	First string `json:"first,omitempty"`
}

// Check returns an error that wraps store.ErrUnfinished if dir belongs to a restore that has not
// finished. dir is a data directory, or the directory of a group in one. Check returns nil for a
// directory that is missing or unreadable, and leaves that error to the code that opens it.
func Check(fsys store.FS, dir string) error {
	dirs := []string{dir}
	whole, err := filepath.Abs(dir)
	if err == nil && filepath.Base(filepath.Dir(whole)) == catalog.Folder {
		dirs = append(dirs, filepath.Dir(filepath.Dir(whole)))
	}

	for _, dir := range dirs {
		if r, is := Find(fsys, dir); is {
			return refusal(fsys, dir, r)
		}
	}
	return nil
}

// refusal returns the error of Check.
func refusal(fsys store.FS, dir string, r Record) error {
	err := fmt.Errorf("%s %w, and cannot be used: unless that 'raftarium restore' is still "+
		"running, repeat it with the same directories", dir, logstore.ErrUnfinished)

	// If dir already has its real identity, the restore was killed during or after Commit. Only the
	// identity in the restore's first directory shows whether it finished.
	if _, _, ownErr := logstore.ReadIdentity(dir, fsys); ownErr != nil {
		return err
	}
	_, _, firstErr := logstore.ReadIdentity(r.First, fsys)
	if errors.Is(firstErr, logstore.ErrUnfinished) {
		return err
	}
	return fmt.Errorf("%w. If the directories were moved, and 'raftarium doctor' accepts the one "+
		"that was %s, the restore has finished after all: then delete %s instead", err, r.First,
		filepath.Join(dir, FileName))
}

// Find reports whether a data directory belongs to a restore that has not finished. The record is
// zero if that restore has written no data.
func Find(fsys store.FS, dir string) (r Record, found bool) {
	_, boot, err := logstore.ReadIdentity(dir, fsys)
	names, _ := fsys.List(dir)
	hasRecord := slices.Contains(names, FileName)
	if hasRecord {
		r = readRecord(fsys, dir)
	}

	switch {
	case errors.Is(err, logstore.ErrUnfinished):
		return r, true
	case errors.Is(err, logstore.ErrNoStore):
		return r, hasRecord
	case err != nil || r.First == "":
		return r, false
	case boot > 0:
		// A server has run here, so the directory may have data that no backup has. The record is
		// left over from a restore that was killed just after it had finished.
		return r, false
	}

	first, _, err := logstore.ReadIdentity(r.First, fsys)
	return r, err != nil || first.Cluster != r.Cluster
}

// readRecord returns the zero value if the record is empty or invalid.
func readRecord(fsys store.FS, dir string) (r Record) {
	text, err := metafile.Read(fsys, filepath.Join(dir, FileName), maxRecordBytes)
	if err != nil || json.Unmarshal(text, &r) != nil {
		return Record{}
	}

	// The names become paths of files that are removed.
	r.Groups = slices.DeleteFunc(r.Groups, func(name string) bool {
		return catalog.CheckName(name) != nil
	})
	return r
}
