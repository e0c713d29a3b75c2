package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/raftarium/raftarium/server"
	"github.com/raftarium/raftarium/server/internal/node/catalog"
	"github.com/raftarium/raftarium/store"
)

// otherGroups returns the directories with the data of the groups beside the first one.
func otherGroups(dir string) (all []string) {
	files, err := os.ReadDir(filepath.Join(dir, catalog.Folder))
	if err != nil {
		return nil // it has none
	}
	for _, f := range files {
		if f.IsDir() && server.CheckGroup(f.Name()) == nil {
			all = append(all, filepath.Join(dir, catalog.Folder, f.Name()))
		}
	}
	return all
}

// serverOf returns the data directory of the server to which a directory belongs: that directory
// itself, unless it has the data of a group beside the first one.
func serverOf(dir string) string {
	whole, err := filepath.Abs(dir)
	if err != nil || filepath.Base(filepath.Dir(whole)) != catalog.Folder {
		return dir
	}
	if _, err := os.Stat(whole + ".json"); err != nil {
		return dir
	}
	return filepath.Dir(filepath.Dir(whole))
}

// groupFounders says how a group began whose data is in a directory; nothing if that is of none.
func groupFounders(dir string) (f founders, err error) {
	if serverOf(dir) == dir {
		return f, nil
	}
	path := filepath.Clean(dir) + ".json"
	text, err := server.ReadText(path, mostFounders)
	var began catalog.Founding
	if err == nil {
		err = json.Unmarshal(text, &began)
	}
	if err != nil {
		return f, fmt.Errorf("reading how the group began, %s: %w", path, err)
	}
	return founders{began.Members, began.Machine}, nil
}

// moveGroups moves the additional groups of a data directory, if it has any, into another one.
func moveGroups(from, to string) error {
	err := os.Rename(filepath.Join(from, catalog.Folder), filepath.Join(to, catalog.Folder))
	if errors.Is(err, os.ErrNotExist) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("moving the groups of %s to %s: %w", from, to, reason(err))
	}
	return errors.Join(store.OS().SyncDir(to), store.OS().SyncDir(from))
}
