package groups

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"strings"

	"github.com/raftarium/raftarium/server/internal/metafile"
	"github.com/raftarium/raftarium/server/internal/protocol/catalog"
	"github.com/raftarium/raftarium/store"
)

// maxFoundingBytes limits the size of the file groups/NAME.json.
const maxFoundingBytes = 64 << 10

// readFoundings returns the initial configuration of each additional group in the data directory,
// by group name. It reads the files groups/NAME.json.
func (c *Config) readFoundings() (map[string]*catalog.Founding, error) {
	all := map[string]*catalog.Founding{}
	if c.Store != store.KindFile {
		return all, nil
	}

	dir := filepath.Join(c.Node.Dir, catalog.Folder)
	files, err := c.Node.FS.List(dir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}

	for _, file := range files {
		name, isJSON := strings.CutSuffix(file, ".json")
		if !isJSON || catalog.CheckName(name) != nil {
			continue
		}

		path := filepath.Join(dir, file)
		f := &catalog.Founding{}
		text, err := metafile.Read(c.Node.FS, path, maxFoundingBytes)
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

// writeFounding persists the initial configuration of an additional group in groups/NAME.json,
// unless that file exists. c must be the settings of that group.
func (c *Config) writeFounding(name string, f *catalog.Founding) error {
	if c.Store != store.KindFile {
		return nil
	}
	path := c.Node.Dir + ".json"
	if h, err := c.Node.FS.Open(path); err == nil {
		return h.Close()
	}
	text, err := json.Marshal(f)
	if err != nil {
		return err
	}
	if err := c.Node.FS.MkdirAll(filepath.Dir(path)); err != nil {
		return err
	}
	if err := metafile.Replace(c.Node.FS, path, append(text, '\n')); err != nil {
		return fmt.Errorf("writing how the group %s began: %w", name, err)
	}
	return nil
}
