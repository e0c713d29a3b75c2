package store

import (
	"fmt"
	"slices"
)

// Windows refuses to remove a file while it is open, whether by a reader of this store or by a
// virus scanner. That says nothing about the disk, so it does not poison the store: the removal is
// tried again after later writes, and recovery removes what is left at the next start.

// removeFile removes a snapshot that no longer counts, or postpones that while it is open. The
// caller holds s.mu.
func (s *snapshots) removeFile(path string) error {
	switch err := s.fs.Remove(path); {
	case inUse(err):
		s.postponed = append(s.postponed, path)
	case err != nil && !gone(err):
		return fmt.Errorf("removing snapshot %s: %w", path, err)
	}
	return nil
}

// removePostponed tries the postponed removals again.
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

// cancelRemoval forgets a postponed removal, because a new snapshot is about to take the name.
func (s *snapshots) cancelRemoval(path string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.postponed = slices.DeleteFunc(s.postponed, func(p string) bool { return p == path })
}
