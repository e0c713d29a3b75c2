package serversearch

// This file interrupts restores, and checks what they leave and what a finished one guarantees.

import (
	"errors"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"github.com/raftarium/raftarium/internal/logstore"
	"github.com/raftarium/raftarium/internal/system/exit"
	"github.com/raftarium/raftarium/internal/testenv/crashfs"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server"
	"github.com/raftarium/raftarium/server/internal/node/unfinished"
	"github.com/raftarium/raftarium/server/internal/testhook"
	"github.com/raftarium/raftarium/store"
)

// repeatAdvice is what every message about an unfinished restore must say.
const repeatAdvice = "repeat it with the same directories"

// restoreFromBackup replaces a healthy cluster with one that is restored from its backup.
func (c *cluster) restoreFromBackup() {
	file := filepath.Join(c.tempDir(), "backup")
	if output, status := c.command("backup %s", file); status != 0 {
		c.failf(recovers, "a backup of a healthy cluster fails: %s", output)
		return
	}

	// These indexes are not in the backup, and must not be used again.
	used := map[string]raft.Index{}
	for _, w := range c.groups {
		if w.machine == kvMachine {
			used[w.group] = w.writeUncheckedKey()
		}
	}

	c.monitor.leaveModel()
	c.restoreCluster(c.additionalGroups(), file)
	if !c.recover() || !c.awaitHealthy() {
		return
	}
	for _, w := range c.groups {
		if first := c.monitor.group(w.group).replicas[1].status.Base.Index; first < used[w.group] {
			c.failf(safe, "the group %s has reached index %d, but continues after index %d",
				w.group, used[w.group], first)
		}
		w.verify()
	}
}

// writeUncheckedKey writes a key that is not part of the history, and returns its index, or 0 if
// the write fails.
func (w *workload) writeUncheckedKey() raft.Index {
	c := w.cluster
	return c.send(c.direct, request{to: c.running()[0].id, group: w.group, method: http.MethodPut,
		path: "/v1/kv/unchecked", timeout: probeTimeout}).index
}

// restoreWithInterruptions runs a restore into dirs, and returns the output of the attempt that has
// finished. Up to two attempts before that one are interrupted.
func (c *cluster) restoreWithInterruptions(args, dirs []string) (output string) {
	for range c.random.IntN(3) {
		output = c.interruptRestore(args, dirs)
		if !c.checkInterrupted(dirs) {
			continue
		}

		// The directories are about to move. A server then advises to delete a leftover record.
		for _, dir := range dirs {
			must(os.RemoveAll(filepath.Join(dir, unfinished.FileName)))
		}
		return output
	}
	output, _ = c.offlineCommand(args...)
	return output
}

// interruptRestore runs a restore on a copy of dirs, which fails at a random call. It then replaces
// the real files with those that are left.
func (c *cluster) interruptRestore(args, dirs []string) (output string) {
	disk := crashfs.New(c.random.Uint64())
	for _, path := range filesIn(dirs) {
		data, err := os.ReadFile(path)
		must(err)
		disk.SetBytes(path, data)
	}

	defer func() { testhook.RestoreFS = store.OS }()
	trial := disk.Clone(0)
	testhook.RestoreFS = func() store.FS { return trial }
	c.sandbox.command(args...)

	// Few of the calls belong to the commit, so they get half of the interruptions.
	const commitCalls = 20
	calls := max(len(trial.Calls()), commitCalls)
	call := calls - c.random.IntN(pick(c.random, calls, commitCalls))
	keep, cause := crashfs.KeepAll, pick(c.random, "SIGKILL", "a power loss", "a full disk")
	switch cause {
	case "a full disk":
		disk.FailAt(call, syscall.ENOSPC, oneIn(c.random, 2))
	case "a power loss":
		keep = pick(c.random, crashfs.KeepSome, crashfs.KeepNone)
		fallthrough
	default:
		disk.CrashAt(call)
	}

	c.actionf("interrupt the next restore by %s, at call %d of %d", cause, call, calls)
	c.count("interrupted restores", 1)
	testhook.RestoreFS = func() store.FS { return disk }
	output, _ = c.offlineCommand(args...)

	disk = disk.Restart(keep)
	for _, dir := range dirs {
		must(errors.Join(os.RemoveAll(dir), os.Mkdir(dir, 0o700)))
	}
	for _, path := range disk.Names() {
		must(os.MkdirAll(filepath.Dir(path), 0o700))
		must(os.WriteFile(path, disk.Bytes(path), 0o600))
	}
	return output
}

// checkInterrupted reports whether the directories of an interrupted restore are all whole. If they
// are not, each must be empty, or be refused by everything that could use it.
func (c *cluster) checkInterrupted(dirs []string) (finished bool) {
	isWhole := func(dir string) bool {
		_, status := c.offlineCommand("doctor", dir)
		return status == 0
	}
	if !slices.ContainsFunc(dirs, func(dir string) bool { return !isWhole(dir) }) {
		return true
	}

	for _, dir := range dirs {
		if len(filesIn([]string{dir})) == 0 {
			continue
		}

		for _, args := range [][]string{{"wal", "verify", dir}, {"doctor", dir, "--moved"},
			{"restore", "--from-node", dir, "--data", c.tempDir()}} {
			output, status := c.offlineCommand(args...)
			if status != exit.Violation || !strings.Contains(output, repeatAdvice) {
				c.failf(safe, "%v does not refuse an unfinished restore: %s", args, output)
			}
		}

		_, err := server.New(server.Config{ID: 1, Members: map[raft.NodeID]string{1: address(1)},
			Cluster: c.id, Secret: "known to all members", Token: token, Dir: dir,
			Store: pick(c.random, store.KindFile, store.KindMemory)})
		if !errors.Is(err, logstore.ErrUnfinished) {
			c.failf(safe, "a server does not refuse an unfinished restore: %v", err)
		}
	}
	return false
}

// filesIn returns the paths of all files in and below real directories.
func filesIn(dirs []string) (paths []string) {
	for _, dir := range dirs {
		must(filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
			if err == nil && !entry.IsDir() {
				paths = append(paths, path)
			}
			return err
		}))
	}
	return paths
}
