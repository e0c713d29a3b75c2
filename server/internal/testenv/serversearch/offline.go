package serversearch

// This file runs the commands that work on real files, and copies disks to and from such files.

import (
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/raftarium/raftarium/internal/testenv/crashfs"
)

// offlineCommand runs a command line that takes no endpoints.
func (c *cluster) offlineCommand(args ...string) (output string, status int) {
	c.actionf("raftarium %s", strings.Join(args, " "))
	output, status = c.sandbox.command(args...)
	c.actionf("exit status %d: %s", status, output)
	return output, status
}

// exportDisk copies a stopped server's data directory to a real one, and returns its path.
func (c *cluster) exportDisk(n *node) string {
	dir := c.tempDir()
	for _, name := range n.disk.Names() {
		path := filepath.Join(dir, strings.TrimPrefix(name, dataDir))
		must(os.MkdirAll(filepath.Dir(path), 0o700))
		must(os.WriteFile(path, n.disk.Bytes(name), 0o600))
		must(os.Chtimes(path, time.Now(), time.Now())) // a restore compares it with the clock
	}
	return dir
}

// importDisk returns a disk with a copy of a real data directory. It omits the files named origin,
// which would mark it as a copy.
func (c *cluster) importDisk(dir string) *crashfs.FS {
	disk := crashfs.New(c.seed)
	must(filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() || entry.Name() == "origin" {
			return err
		}
		data, err := os.ReadFile(path)
		disk.SetBytes(dataDir+strings.TrimPrefix(path, dir), data)
		return err
	}))
	return disk
}

// must panics on an error of the machine that runs the search.
func must(err error) {
	if err != nil {
		panic(err)
	}
}
