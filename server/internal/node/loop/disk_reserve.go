package loop

import (
	"errors"
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/node/diskspace"
	"github.com/raftarium/raftarium/store"
)

// reserver is a store that preallocates disk space for use when the disk is full; see store.File.
type reserver interface {
	Full() bool
	Reserve(size int64) error
}

// reserveSize is the size of the emergency disk reserve, in bytes. It exceeds the data that a
// leader can have in flight to one follower. reserveInterval is how often the reserve is checked.
const (
	reserveSize     = 8 << 20
	reserveInterval = time.Second
)

// resampleBytes is the growth of the log after which free space is sampled again. Fast clients can
// fill a small disk within one reserveInterval.
const resampleBytes = 1 << 20

// snapshotBackoff is the delay before retrying a snapshot that failed for lack of disk space.
const snapshotBackoff = 5 * time.Second

// maintainReserve periodically restores the disk reserve and samples free space, until the node
// stops. In a quiescent group it runs only while space is low, because other groups need the space.
func (n *Node) maintainReserve(r reserver) {
	tick := time.NewTicker(reserveInterval)
	defer tick.Stop()
	for {
		becameLow := n.space.shared.onLow.next()
		if err := n.reserve(r); err != nil && !errors.Is(err, store.ErrFull) {
			n.Log.Warn("could not reserve space for when the disk is full", "node", n.id.String(),
				"why", err.Error())
		}
		low := n.sampleSpace(r)
		if was := n.status.Load().Full; was || low || r.Full() {
			n.Post(n.reclaimSpace)
		}
		select {
		case <-n.quit:
			return
		case <-n.failed:
			return
		case <-tick.C:
		case <-n.space.resample:
		case <-becameLow:
		}
		if !low && !n.awaitAwake(becameLow) {
			return
		}
	}
}

// reserve allocates the disk reserve. It skips additional groups that have no data yet, because a
// server may have hundreds of them.
func (n *Node) reserve(r reserver) error {
	if n.Additional && n.status.Load().Last.Pos == 0 {
		return nil
	}
	return r.Reserve(reserveSize)
}

// updateSpaceLevel recomputes the disk's space level, and reports it if it has changed.
func (n *Node) updateSpaceLevel(now raft.Time) {
	r, ok := n.Store.(reserver)
	if !ok {
		return
	}
	st, sample := n.status.Load(), n.space.sample.Load()
	if sample != nil && logGrowth(sample.last, st.Last) >= resampleBytes {
		select {
		case n.space.resample <- struct{}{}:
		default:
		}
	}
	if level, spare := n.space.classify(st, r.Full()); level != n.space.level {
		n.space.level = level
		n.reportSpaceLevel(now, spare, r.Full())
	}
}

// reportSpaceLevel passes the current space level to the core, and logs it.
func (n *Node) reportSpaceLevel(now raft.Time, spare uint64, usesReserve bool) {
	if n.space.level == spaceOK {
		n.host.Room(now, true)
		n.Log.Warn("there is room on the disk again", "node", n.id.String())
		return
	}
	args := append([]any{"node", n.id.String()}, n.reporter.diskUsage()...)
	problem := "the disk is full"
	if n.StoreKind == store.KindMemory {
		problem = "the memory store is full"
	} else if !usesReserve {
		problem += " except for the space that the next snapshot needs"
	}
	if n.space.level == spaceDeletesOnly {
		n.host.Short(now, spare)
		n.Log.Error(problem+": the node takes only deletes and renewals until there is room",
			args...)
		return
	}
	n.host.Room(now, false)
	n.Log.Error(problem+": the node takes nothing new until there is room", args...)
}

// snapshotFailed handles an error from saving a snapshot. A full disk causes a retry after
// snapshotBackoff, and any other error is fatal.
func (n *Node) snapshotFailed(err error) {
	if !errors.Is(err, store.ErrFull) {
		n.host.SnapshotFailed()
		n.fail(err)
		return
	}
	n.Log.Warn("there is no room for a snapshot: delete more keys, or enlarge the disk", "node",
		n.id.String(), "why", err.Error())
	time.AfterFunc(snapshotBackoff, func() {
		n.Post(func(raft.Time) { n.host.SnapshotFailed() })
	})
}

// spaceWarnInterval is how often watchSpace checks the free disk space.
const spaceWarnInterval = 10 * time.Second

// watchSpace logs a warning when the next snapshot may not fit on the disk. The log can be
// compacted only after a new snapshot has been written. To keep space for that snapshot, the node
// will soon reject all client writes except deletes and renewals.
func (n *Node) watchSpace() {
	if n.Dir == "" || n.isLedger() { // a ledger's snapshot contains no data
		return
	}
	tick := time.NewTicker(spaceWarnInterval)
	defer tick.Stop()
	for scarce := false; n.awaitAwake(nil); {
		reclaimable := n.space.reclaimableBytes(n.status.Load())
		size, free, err := n.Space()
		need := n.space.spaceForSnapshot(n.status.Load(), size)
		if is := err == nil && free+reclaimable < need; is != scarce {
			scarce = is
			n.reporter.logLowSpace(scarce)
		}
		select {
		case <-tick.C:
		case <-n.quit:
			return
		case <-n.failed:
			return
		}
	}
}

// LogBytes is the minimum size that an on-disk log must reach before its size triggers a snapshot.
// Without a size trigger, large values could fill the disk before the entry count triggers one.
const LogBytes = 16 << 20

// logLowSpace logs that the next snapshot may not fit on the disk, or that it fits again.
func (r *reporter) logLowSpace(scarce bool) {
	if scarce {
		r.log.Warn("the disk has too little room for the next snapshot and will soon be full: "+
			"enlarge it, or delete keys", r.diskUsage()...)
		return
	}
	r.log.Info("the disk has room for the next snapshot again")
}

// diskUsage returns log attributes with the disk's size, its free space and the size of the node's
// data. It adds a hint if the node's data takes most of the disk, since deleting other files would
// then not help.
func (r *reporter) diskUsage() []any {
	size, free, err := diskspace.Space(r.dir)
	own := diskspace.Used(r.dir)
	if r.dir == "" || err != nil || size == 0 {
		return nil
	}
	args := []any{"diskBytes", size, "freeBytes", free, "dataBytes", own}
	if own > size/10*8 {
		args = append(args, "hint", "the node's own data takes most of the disk: it may need a "+
			"larger one")
	}
	return args
}
