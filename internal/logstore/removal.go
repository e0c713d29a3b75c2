package logstore

import (
	"fmt"
	"slices"

	"github.com/raftarium/raftarium/internal/system/inuse"
)

// Windows refuses to remove a file while it is open, for example in a reader of this store or in a
// virus scanner. That is not a disk failure, so the store stays usable. It retries the removal
// after later writes, and recovery removes any remaining files at the next start.

// removeNow removes a file whose removal cannot be postponed, and waits while the file is open. It
// is not an error if the file does not exist.
func removeNow(fsys FS, path string) error {
	if err := inuse.Retry(func() error { return fsys.Remove(path) }); err != nil && !gone(err) {
		return fmt.Errorf("removing %s: %w", path, err)
	}
	return nil
}

// removeFile removes an obsolete snapshot file, or postpones the removal if the file is open. The
// caller must hold s.mu.
func (s *snapshots) removeFile(path string) error {
	s.watch.Release(path)
	switch err := s.fs.Remove(path); {
	case inuse.Is(err):
		s.postponed = append(s.postponed, path)
	case err != nil && !gone(err):
		return fmt.Errorf("removing snapshot %s: %w", path, err)
	}
	return nil
}

// removePostponed retries the removals that were postponed because the file was open.
func (s *snapshots) removePostponed() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	paths := s.postponed
	s.postponed = nil
	for _, path := range paths {
		if err := s.removeFile(path); err != nil {
			return err
		}
	}
	return nil
}

// cancelRemoval cancels the postponed removal of path, because a new snapshot is about to be stored
// under that name.
func (s *snapshots) cancelRemoval(path string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.postponed = slices.DeleteFunc(s.postponed, func(p string) bool { return p == path })
}
