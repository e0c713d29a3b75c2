package server

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path/filepath"
	"strings"

	"github.com/raftarium/raftarium/server/internal/node/api"
	"github.com/raftarium/raftarium/server/internal/node/catalog"
	"github.com/raftarium/raftarium/store"
)

// maxFounding limits the size of a file groups/NAME.json, in bytes.
const maxFounding = 64 << 10

// foundings returns how the groups began of which there is data.
func (c *Config) foundings() (map[string]*api.Founding, error) {
	all := map[string]*api.Founding{}
	if c.Store != store.KindFile {
		return all, nil
	}
	dir := filepath.Join(c.Dir, catalog.Folder)
	files, err := c.FS.List(dir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	for _, file := range files {
		name, is := strings.CutSuffix(file, ".json")
		if !is || CheckGroup(name) != nil {
			continue
		}
		path := filepath.Join(dir, file)
		f := &api.Founding{}
		text, err := readSmall(c.FS, path, maxFounding)
		if err == nil {
			err = json.Unmarshal(text, f)
		}
		if err != nil {
			return nil, fmt.Errorf("reading how the group %s began, %s: %w", name, path, err)
		}
		all[name] = f
	}
	return all, nil
}

// readSmall reads a whole file.
func readSmall(fsys store.FS, path string, most int64) ([]byte, error) {
	h, err := fsys.Open(path)
	if err != nil {
		return nil, err
	}
	text, err := io.ReadAll(io.NewSectionReader(h, 0, most))
	return text, errors.Join(err, h.Close())
}

// keepFounding writes down how a group began, if that is not there yet. c are the group's settings.
func (c *Config) keepFounding(name string, f *api.Founding) error {
	if c.Store != store.KindFile {
		return nil
	}
	path := c.Dir + ".json"
	if h, err := c.FS.Open(path); err == nil {
		return h.Close()
	}
	text, err := json.Marshal(f)
	if err != nil {
		return err
	}
	dir := filepath.Dir(c.Dir)
	if err := c.FS.MkdirAll(dir); err != nil {
		return err
	}
	h, err := c.FS.Create(path + ".tmp")
	if err != nil {
		return err
	}
	_, err = h.WriteAt(append(text, '\n'), 0)
	if err == nil {
		err = h.Sync()
	}
	if err = errors.Join(err, h.Close()); err == nil {
		err = c.FS.Rename(path+".tmp", path)
	}
	if err == nil {
		err = c.FS.SyncDir(dir)
	}
	if err != nil {
		return fmt.Errorf("writing how the group %s began: %w", name, err)
	}
	return nil
}
