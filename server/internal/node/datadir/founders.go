package datadir

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"syscall"

	"github.com/raftarium/raftarium/internal/logstore"
	"github.com/raftarium/raftarium/internal/system/boundedfile"
	"github.com/raftarium/raftarium/internal/system/exit"
	"github.com/raftarium/raftarium/internal/system/inuse"
	"github.com/raftarium/raftarium/internal/text/humanize"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/node/founders"
	"github.com/raftarium/raftarium/server/internal/protocol/catalog"
	"github.com/raftarium/raftarium/server/internal/protocol/mismatch"
	"github.com/raftarium/raftarium/store"
)

// maxFoundingBytes limits the size of the file groups/NAME.json.
const maxFoundingBytes = 64 << 10

// ReadFounders reads the initial configuration from a data directory, or from the directory of an
// additional Raft group. It returns the zero value if none is recorded.
func ReadFounders(dir string) (founders.File, error) {
	f, err := founders.Read(logstore.ReadOnly(), dir, "")
	if (err == nil && !f.HasMachine) || errors.Is(err, syscall.ENOTDIR) {
		if Root(dir) != dir {
			return groupFounders(dir)
		}
		return f, nil
	}
	return f, err
}

// CheckFlags returns a usage error if --peers or --machine differ from what a data directory
// records. The library would run on the recorded voters with a warning, but a changed flag is a
// mistake that is cheap to correct.
func CheckFlags(dir string, peers []raft.NodeID, machine string) error {
	f, err := ReadFounders(dir)
	if err != nil || f.Mismatched {
		return err // the server is empty, and was told to correct its flags
	}
	switch voters := f.Contradicts(peers); {
	case len(voters) > 0:
		return exit.Usagef("the cluster of %s started with %s, but --peers names %s: list servers "+
			"that were added later in --joined", dir, humanize.List(voters), humanize.List(peers))
	case !f.HasMachine || f.Machine == machine:
		return nil
	case mismatch.BuiltIn(f.Machine):
		return exit.Usagef("the cluster of %s has --machine %s, not %s. %s", dir, f.Machine,
			machine, founders.ChangeAdvice(dir, machine))
	}
	return exit.Usagef("the cluster of %s has %s, which only its own program can run. %s", dir,
		mismatch.Machine(f.Machine), founders.ChangeAdvice(dir, machine))
}

// GroupDirs returns the subdirectories of a server's data directory that hold the stores of its
// additional Raft groups. The first group's store is in the data directory itself.
func GroupDirs(dir string) (all []string) {
	files, err := os.ReadDir(filepath.Join(dir, catalog.Folder))
	if err != nil {
		return nil // the server has only the first group
	}
	for _, f := range files {
		if f.IsDir() && catalog.CheckName(f.Name()) == nil {
			all = append(all, filepath.Join(dir, catalog.Folder, f.Name()))
		}
	}
	return all
}

// Root returns the server's data directory if dir is the subdirectory of an additional Raft group.
// Otherwise it returns dir.
func Root(dir string) string {
	whole, err := filepath.Abs(dir)
	if err != nil || filepath.Base(filepath.Dir(whole)) != catalog.Folder {
		return dir
	}
	if _, err := os.Stat(whole + ".json"); err != nil {
		return dir
	}
	return filepath.Dir(filepath.Dir(whole))
}

// groupFounders reads the initial configuration of the additional Raft group that is stored in dir.
func groupFounders(dir string) (f founders.File, err error) {
	path := filepath.Clean(dir) + ".json"
	text, err := boundedfile.ReadText(path, maxFoundingBytes)
	var began catalog.Founding
	if err == nil {
		err = json.Unmarshal(text, &began)
	}
	if err != nil {
		return f, fmt.Errorf("reading how the group began, %s: %w", path, err)
	}
	return founders.New(began.Members, began.Machine), nil
}

// MoveGroups moves the additional Raft groups of a data directory, if any, into another directory.
func MoveGroups(from, to string) error {
	err := inuse.Rename(filepath.Join(from, catalog.Folder), filepath.Join(to, catalog.Folder))
	if errors.Is(err, os.ErrNotExist) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("moving the groups of %s to %s: %w", from, to, errors.Unwrap(err))
	}
	return errors.Join(store.OS().SyncDir(to), store.OS().SyncDir(from))
}
