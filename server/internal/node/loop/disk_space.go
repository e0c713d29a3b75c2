package loop

// This file connects one node to the server's diskspace.Budget, which makes all decisions.

import (
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/raftarium/raftarium/internal/logstore"
	"github.com/raftarium/raftarium/internal/logstore/logwatch"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server/internal/node/diskspace"
	"github.com/raftarium/raftarium/store"
)

// snapshotBackoff is the delay before retrying a snapshot that failed for lack of disk space.
const snapshotBackoff = 5 * time.Second

// reserver is a store that preallocates space for use when it is full; see store.File.
type reserver interface {
	Full() bool
	Reserve(size int64) error
}

// fileStore is a store whose files a budget can manage; see store.File.
type fileStore interface {
	reserver
	Left() int64
	Usage(applied raft.Index) logstore.Usage
	Rotate() error
	Evict() error
}

var _ fileStore = (*store.File)(nil)

// diskState is a node's part in managing disk space.
type diskState struct {
	monitor   *diskMonitor
	reserver  reserver           // the store, or nil
	files     fileStore          // the store, or nil
	account   *diskspace.Account // nil if files is
	canDelete bool
	sent      diskspace.Level // in the last order; only the monitor accesses it

	watch          *logwatch.Watch // nil unless the store is the server's own file store
	loggedDeletion atomic.Bool
	passedDeletion atomic.Bool // see passDeletion

	// Only the node loop accesses these fields.
	ordered, level diskspace.Level // the budget's level, and the one that the core has
	freeing        bool            // the disk worker is carrying out an order
	failed         bool            // the last snapshot did not fit
	backingOff     bool            // see snapshotBackoff
	stuckUntil     raft.Time       // see AwaitSpace
}

// nodeAccount is the node's raft.SpaceBudget.
type nodeAccount struct {
	*diskspace.Account
	node *Node
}

// ClaimLocalSnapshot first reports the node's state, because the current step may have applied a
// long log or finished the previous snapshot.
func (a nodeAccount) ClaimLocalSnapshot() bool {
	a.node.reportSpace(new(a.node.host.Status()))
	return a.Account.ClaimLocalSnapshot()
}

// initSpace opens the node's account, and adds it to the core's settings.
func (n *Node) initSpace(cfg *raft.Config) {
	s := &n.space
	s.monitor = &diskMonitor{first: n}
	if n.First != nil {
		s.monitor = n.First.space.monitor
	}
	s.reserver, _ = n.Store.(reserver)
	s.files, _ = n.Store.(fileStore)
	if file, ok := n.Store.(*store.File); ok && !n.CustomStore {
		s.watch = file.WatchDeletion()
	}
	_, s.canDelete = n.Machine.(machine.Freer)
	if s.canDelete {
		cfg.Frees = n.frees
	}
	cfg.Space = nil
	if s.files != nil {
		s.account = n.Budget.NewAccount()
		cfg.Space = nodeAccount{s.account, n}
	}
}

// reportSpace passes the node's state to the budget.
func (n *Node) reportSpace(st *raft.Status) {
	s, core := &n.space, n.host.Node()
	if s.account == nil || n.halted {
		return
	}

	applied, ok := core.MarkAt(n.host.Applied())
	if !ok || applied.Index <= st.Snapshot.Index {
		applied, s.failed = st.Snapshot.Mark, false
	}

	use, size := core.SpaceUse(), int64(st.Snapshot.Size)
	saving, failing := n.host.Snapshotting()
	state := diskspace.State{Ledger: n.isLedger(), CanDelete: s.canDelete, Applied: applied.Index,
		MinSnapshot: size, MaxSnapshot: size, Unsaved: int64(use.Unsaved),
		Offered: int64(use.Offered), Sending: use.Sending, Applying: applied.Index < st.Commit,
		Saving: saving && !s.backingOff, UsesReserve: s.files.Full()}
	switch _, knowsSize := n.Machine.(*machine.KV); {
	case state.Ledger:
		state.Applied, state.Expired = st.Snapshot.Index, int64(n.host.ExcessBytes())
	case applied.Index == st.Snapshot.Index:
	case knowsSize:
		state.MinSnapshot, state.MaxSnapshot = int64(n.kv.Size()), int64(n.kv.Size())
	default: // all of the log may be new data
		state.MaxSnapshot += int64(applied.Pos - st.Snapshot.Pos)
	}

	state.Failed = (s.failed || failing) && !state.Ledger
	s.account.Report(state)
}

// carryOut starts the snapshot, eviction or segment rotation in an order. Order.Retry needs no
// action, because the step that follows repeats any claim that is waiting.
func (n *Node) carryOut(order diskspace.Order) {
	s := &n.space
	s.ordered = order.Level
	if n.halted {
		return
	}

	if order.Snapshot && !n.isLedger() {
		n.host.SnapshotNow()
	}

	free := s.files.Rotate
	if order.Evict {
		n.host.LowSpace()
		free = s.files.Evict
	}
	if s.freeing || (!order.Evict && !order.Rotate) {
		return
	}

	s.freeing = n.disk.submit(func() {
		err := free()
		n.Post(func(raft.Time) {
			s.freeing = false
			if err != nil {
				n.fail(fmt.Errorf("%v could not free disk space: %w", n.id, err))
			}
		})
	})
}

// AwaitSpace implements logstore.FileOptions.AwaitSpace. No write can pass the one that is stuck in
// the store, so the node counts as full until a second after the last failed attempt, even if the
// budget expects to reclaim space.
func (n *Node) AwaitSpace() bool {
	const retryInterval = 100 * time.Millisecond
	n.Post(func(now raft.Time) { n.space.stuckUntil = now + raft.Second })
	time.Sleep(retryInterval)
	return !n.Quitting()
}

// updateSpaceLevel passes a new level to the core, and logs it. That would wake a quiescent group,
// so it waits until such a group has a request.
func (n *Node) updateSpaceLevel() {
	s := &n.space
	level := s.ordered
	if n.now < s.stuckUntil || (s.account == nil && s.reserver != nil && s.reserver.Full()) {
		level = diskspace.AcceptsNone
	}
	if level == s.level || (n.Quiescent() && len(n.waiting) == 0) {
		return
	}

	s.level = level
	switch log := n.reporter.log; {
	case level == diskspace.AcceptsAll:
		n.host.Room(n.now, true)
		log.Warn("there is room on the disk again")
	case level == diskspace.AcceptsDeletes && diskspace.OutOfInodes(n.Dir):
		n.host.Short(n.now, 0)
		log.Error("the disk has run out of inodes: the node accepts only deletes and TTL "+
			"renewals; "+inodeAdvice, "dir", n.Dir)
	case level == diskspace.AcceptsDeletes:
		n.host.Short(n.now, 0)
		log.Error("the disk is full, counting the space that the next snapshot needs: the node "+
			"accepts only deletes and TTL renewals; delete keys, remove other files, or "+
			"enlarge the disk", s.monitor.first.reporter.diskUsage()...)
	case n.StoreKind == store.KindMemory:
		n.host.Room(n.now, false)
		log.Error("the memory store is full: the node rejects all writes; " +
			"consider a higher --memory-bytes")
	case diskspace.OutOfInodes(n.Dir):
		n.host.Room(n.now, false)
		log.Error("the disk has run out of inodes: the node rejects all writes; "+inodeAdvice,
			"dir", n.Dir)
	default:
		n.host.Room(n.now, false)
		log.Error("the disk is full: the node rejects all writes; remove other files, or enlarge "+
			"the disk", s.monitor.first.reporter.diskUsage()...)
	}
}

// snapshotFailed handles an error from saving a snapshot. A full disk or a deleted directory causes
// a retry after snapshotBackoff, and any other error is fatal.
func (n *Node) snapshotFailed(err error) {
	var text string
	switch full := errors.Is(err, store.ErrFull); {
	case errors.Is(err, logwatch.ErrDeleted):
		text = "could not save a snapshot, because the data directory was deleted"
	case full && diskspace.OutOfInodes(n.Dir):
		text = "could not save a snapshot, because the disk has run out of inodes: " + inodeAdvice
	case full:
		text = "there is no room for a snapshot: delete more keys, or enlarge the disk"
	default:
		n.host.SnapshotFailed()
		n.fail(err)
		return
	}
	n.reporter.snapshotFailures.warn(n.reporter.log, text, "why", err.Error())

	n.space.failed, n.space.backingOff = true, true
	time.AfterFunc(snapshotBackoff, func() {
		n.Post(func(raft.Time) {
			n.space.backingOff = false
			n.host.SnapshotFailed()
		})
	})
}
