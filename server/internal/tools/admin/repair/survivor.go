package repair

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/raftarium/raftarium/internal/logstore"
	"github.com/raftarium/raftarium/internal/system/exit"
	"github.com/raftarium/raftarium/internal/text/humanize"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/cli/console"
	"github.com/raftarium/raftarium/server/internal/cluster/survey"
	"github.com/raftarium/raftarium/server/internal/node/backup"
	"github.com/raftarium/raftarium/server/internal/node/datadir"
	"github.com/raftarium/raftarium/server/internal/testhook"
	"github.com/raftarium/raftarium/server/internal/transport/address"
	"github.com/raftarium/raftarium/server/wire"
	"github.com/raftarium/raftarium/store"
)

// Survivor is the data of a stopped server whose cluster has permanently lost its quorum.
type Survivor struct {
	*datadir.Report                   // the first Raft group's store
	Running         []raft.NodeID     // other members of the old cluster that are still reachable
	Inputs          []*backup.Checked // one for each Raft group, ready for backup.NewPlan
	Inventory       []string          // the additional groups that are known to have had data
	stores          []*logstore.Saved
}

// OpenSurvivor opens and verifies all stores in a server's data directory, read-only. It fails if
// the server is running, or if the old cluster may still have a quorum. lost lists members that the
// operator has declared permanently lost. After success, the caller must call Close.
func OpenSurvivor(ctx context.Context, dir string, lost []raft.NodeID,
	progress *console.Progress) (*Survivor, error) {
	v, err := datadir.Verify(dir)
	switch {
	case err != nil:
		return nil, fmt.Errorf("--from-node %s: %w", dir, err)
	case v.InUse:
		return nil, fmt.Errorf("%v is running on %s; stop it first", v.Node, dir)
	case v.Verdict == datadir.Damaged:
		return nil, v.Err()
	case v.Last == 0:
		return nil, fmt.Errorf("%s holds no data of %v yet; name the directory of another server",
			dir, v.Node)
	}

	s := &Survivor{Report: v}
	if s.Running, err = checkQuorumLost(ctx, v, lost); err != nil {
		return nil, err
	}

	for _, group := range append([]string{dir}, datadir.GroupDirs(dir)...) {
		progress.Update("checking %s", group)
		err := s.openGroup(group)
		if err != nil && group != dir {
			err = fmt.Errorf("%w; to restore the other groups without this one, move %s out of "+
				"the data directory", err, group)
		}
		if errors.As(err, new(*store.DamageError)) || errors.As(err, new(*backup.DamageError)) {
			err = exit.Error{Status: exit.Violation, Err: err}
		}
		if err != nil {
			s.Close()
			return nil, err
		}
	}
	return s, nil
}

// Close closes the stores. Inputs cannot be read afterwards.
func (s *Survivor) Close() {
	for _, saved := range s.stores {
		_ = saved.Close() // it was only read
	}
}

// openGroup opens and verifies the store of one Raft group of the surviving server, and adds it to
// s.Inputs.
func (s *Survivor) openGroup(dir string) error {
	began, err := datadir.ReadFounders(dir)
	if err != nil {
		return err
	}
	if !began.HasMachine {
		return fmt.Errorf("%s does not say which state machine its cluster has: start %v on it "+
			"once with this version, and stop it again", dir, s.Node)
	}

	group := wire.FirstGroup
	if dir != s.Directory {
		group = filepath.Base(dir)
	}
	s.Inventory = append(s.Inventory, began.Groups...)

	saved, err := logstore.OpenSaved(dir, logstore.ReadOnly())
	if err != nil {
		return err
	}

	in := &backup.Checked{Name: dir}
	// Add the store before it is verified, so that Close also closes it after an error.
	s.Inputs, s.stores = append(s.Inputs, in), append(s.stores, saved)
	if in.Source, err = backup.Saved(saved, group, began.Machine); err == nil {
		in.Groups, err = backup.Check(in.Source)
	}
	if err == nil {
		in.Groups[0].Time, err = lastWritten(dir)
	}
	if err != nil {
		return fmt.Errorf("%s: %w", dir, err)
	}
	return nil
}

// lastWritten returns when the log of a store was last modified. It stands in for the time of a
// backup.
func lastWritten(dir string) (last time.Time, err error) {
	segments, err := os.ReadDir(filepath.Join(dir, "log"))
	if err != nil {
		return last, err
	}
	for _, segment := range segments {
		info, err := segment.Info()
		if err != nil {
			return last, err
		}
		if info.ModTime().After(last) {
			last = info.ModTime()
		}
	}
	return last, nil
}

// dialTimeout is how long a server of the old cluster may take to accept a connection.
const dialTimeout = 3 * time.Second

// checkQuorumLost returns an error if the old cluster may still have a quorum, because two clusters
// would then accept writes independently. Otherwise it returns the other members that are still
// reachable. It dials only addresses recorded in the survivor's data directory. A member without a
// recorded address is assumed to be running unless it is listed in lost.
func checkQuorumLost(ctx context.Context, v *datadir.Report,
	lost []raft.NodeID) (running []raft.NodeID, err error) {
	known, err := address.ReadSaved(logstore.ReadOnly(), datadir.Root(v.Directory))
	if err != nil {
		return nil, err
	}

	members := slices.Concat(v.Config.Voters, v.Config.Outgoing, v.Config.Learners)
	for _, id := range lost {
		if !slices.Contains(members, id) || id == v.Node {
			return nil, exit.Usagef("--lost: %v is not another member of the old cluster; the "+
				"members are %s", id, humanize.List(members))
		}
	}

	up, unknown := map[raft.NodeID]bool{v.Node: true}, []raft.NodeID{}
	var lock sync.Mutex
	var asking sync.WaitGroup
	for _, id := range slices.Compact(slices.Sorted(slices.Values(members))) {
		addr, has := known[id]
		switch {
		case id == v.Node, !has && slices.Contains(lost, id):
		case !has:
			unknown = append(unknown, id)
		default:
			asking.Go(func() {
				if isListening(ctx, addr) {
					lock.Lock()
					defer lock.Unlock()
					up[id] = true
					running = append(running, id)
				}
			})
		}
	}
	asking.Wait()
	slices.Sort(running)
	if ctx.Err() != nil {
		return nil, errInterrupted
	}

	if slices.Equal(v.Config.Voters, []raft.NodeID{v.Node}) && !v.Config.Joint() {
		return running, nil // the cluster cannot commit while its only voter is stopped
	}
	if survey.HasQuorum(v.Config.Voters, v.Config.Outgoing, up) {
		return nil, fmt.Errorf("the old cluster still has a majority: %s can be reached, so start "+
			"%v as usual; for a second cluster with the same data use 'raftarium backup'. If "+
			"those servers have lost their data, stop them and repeat this command",
			humanize.List(running), v.Node)
	}

	for _, id := range unknown {
		up[id] = true
	}
	if survey.HasQuorum(v.Config.Voters, v.Config.Outgoing, up) {
		return nil, fmt.Errorf("%s does not say where %s can be reached, so the old cluster may "+
			"still have a majority; if they are gone for good, say so with --lost %s", v.Directory,
			humanize.List(unknown), strings.NewReplacer("S", "", " ",
				"").Replace(humanize.List(unknown)))
	}
	return running, nil
}

// isListening reports whether a TCP connection to addr succeeds.
func isListening(ctx context.Context, addr string) bool {
	ctx, cancel := context.WithTimeout(ctx, dialTimeout)
	defer cancel()
	conn, err := testhook.Dialer(0, &net.Dialer{})(ctx, "tcp", addr)
	if err != nil {
		return false
	}
	_ = conn.Close()
	return true
}
