// Package repair recovers a cluster after a disaster. It creates a new cluster from backups or from
// the only surviving server (like etcd's --force-new-cluster), and confirms that a data directory
// was moved without losing data.
package repair

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"syscall"

	"github.com/google/uuid"

	"github.com/raftarium/raftarium/internal/logstore"
	"github.com/raftarium/raftarium/internal/system/exit"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/node/backup"
	"github.com/raftarium/raftarium/server/internal/node/datadir"
	"github.com/raftarium/raftarium/server/internal/node/unfinished"
	"github.com/raftarium/raftarium/server/internal/testhook"
	"github.com/raftarium/raftarium/server/internal/tools/supervisor"
	"github.com/raftarium/raftarium/server/internal/tools/supervisor/rundir"
	"github.com/raftarium/raftarium/store"
)

var errInterrupted = errors.New("it was interrupted, and nothing was restored")

// CheckDirs returns an error unless dirs can become the data directories of a new cluster: each
// must be empty or not exist, and none may be listed twice.
func CheckDirs(dirs []string) error {
	if len(dirs) > raft.MaxMembers {
		return exit.Usagef("--data names %d directories; a cluster has up to %d servers", len(dirs),
			raft.MaxMembers)
	}

	if data := RunDir(dirs); data != "" && holdsLocalCluster(data, dirs[0]) {
		return fmt.Errorf("--data %s: %s holds a cluster of 'raftarium run' already; use "+
			"another directory", dirs[0], data)
	}

	seen := map[string]bool{}
	for _, dir := range dirs {
		whole, err := filepath.Abs(dir)
		if dir == "" || dir == backup.Stdin || err != nil {
			return exit.Usagef("--data %q is not a directory", dir)
		}
		if seen[whole] {
			return exit.Usagef("--data names %s twice: each server needs a directory of its own",
				dir)
		}
		seen[whole] = true
		if err := backup.CheckDir(dir); err != nil {
			return err
		}
	}
	return nil
}

// holdsLocalCluster reports whether data has the settings of 'raftarium run', apart from those that
// an unfinished restore to firstDir has written.
func holdsLocalCluster(data, firstDir string) bool {
	if _, err := os.Stat(filepath.Join(data, "cluster.json")); err != nil {
		return false
	}
	record, isUnfinished := unfinished.Find(logstore.ReadOnly(), firstDir)
	return !isUnfinished || !rundir.BelongsTo(data, record.Cluster)
}

// NewCluster restores the plan into dirs, which become the data directories of servers S1, S2 and
// so on in a cluster with a new UUID. It passes that UUID to report just before the restore takes
// effect, so that the operator learns the UUID of every cluster that is created. See
// backup.Plan.Restore for the errors.
func NewCluster(ctx context.Context, plan *backup.Plan, dirs []string,
	report func(uuid.UUID) error) error {
	t := backup.Target{Cluster: uuid.New(), Dirs: dirs, FS: testhook.RestoreFS()}
	for i := range dirs {
		t.Servers = append(t.Servers, raft.NodeID(i+1))
	}

	t.Finish = func() error {
		// 'raftarium run' cannot start a custom state machine.
		if first := plan.Parts[0]; RunDir(dirs) != "" && !first.CustomMachine() {
			err := supervisor.Adopt(RunDir(dirs), t.Cluster, first.Machine, len(dirs))
			if err != nil {
				return err
			}
		}
		return report(t.Cluster)
	}
	t.Disown = func(dir string, cluster uuid.UUID) error {
		return rundir.Disown(filepath.Join(dir, ".."), cluster)
	}

	err := plan.Restore(ctx, &t)
	switch {
	case errors.Is(err, context.Canceled):
		return errInterrupted
	case errors.Is(err, syscall.ENOSPC):
		return fmt.Errorf("--data %s: the disk is full, and nothing was restored",
			strings.Join(dirs, " "))
	}
	return err
}

// maxLocalNodes is the largest cluster that 'raftarium run' starts.
const maxLocalNodes = 9

// RunDir returns DATA if dirs are DATA/S1, DATA/S2 and so on, which is the layout that 'raftarium
// run --data DATA' uses. Otherwise it returns "".
func RunDir(dirs []string) string {
	parent := filepath.Dir(filepath.Clean(dirs[0]))
	for i, dir := range dirs {
		if filepath.Clean(dir) != filepath.Join(parent, fmt.Sprintf("S%d", i+1)) {
			return ""
		}
	}
	if len(dirs) > maxLocalNodes {
		return ""
	}
	return parent
}

// ConfirmMove records that a data directory was moved after a clean stop and so has lost no
// acknowledged data. Without this confirmation, a server on a copied directory assumes that it may
// have lost data until it has caught up with a leader. ConfirmMove changes nothing if no copy was
// detected.
func ConfirmMove(out io.Writer, v *datadir.Report) error {
	switch {
	case v.InUse:
		return fmt.Errorf("%v is running on %s; stop it first", v.Node, v.Directory)
	case v.Verdict == datadir.Damaged:
		return v.Err()
	case !v.Copied && v.Verdict == datadir.Doubtful:
		return fmt.Errorf("%s is in doubt because the end of its log is damaged, not because it "+
			"was moved; start %v as usual, and it catches up", v.Directory, v.Node)
	case v.CopyUnknown:
		fmt.Fprintf(out, "cannot tell whether %s is a copy: that needs Linux, a supported file "+
			"system and the directory's origin file\n%v needs no confirmation to start on it; "+
			"nothing was changed\n", v.Directory, v.Node)
		return nil
	case !v.Copied:
		fmt.Fprintf(out, "%s was not copied or moved to another disk, as far as its files show; "+
			"nothing was changed\n", v.Directory)
		return nil
	}

	cluster, err := uuid.Parse(v.Cluster)
	if err != nil {
		return err
	}
	f, err := logstore.OpenFileWith(v.Directory, store.Identity{Cluster: cluster, Node: v.Node},
		store.OS(), logstore.FileOptions{Moved: true})
	if err != nil {
		return err
	}
	im, err := f.Load()
	if err := errors.Join(err, f.Close()); err != nil {
		return err
	}

	if im.Doubtful {
		return fmt.Errorf("%s is still in doubt, because the end of its log is damaged as well; "+
			"start %v as usual, and it catches up", v.Directory, v.Node)
	}
	fmt.Fprintf(out, "%s is at its new place: %v starts on it without doubt\n", v.Directory, v.Node)
	return nil
}
