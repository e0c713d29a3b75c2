package loop

import (
	"errors"
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/node/diskspace"
	"github.com/raftarium/raftarium/store"
)

// reserver is a store that keeps room on its disk for when that is full: see store.File.
type reserver interface {
	Full() bool
	Reserve(size int64) error
}

// What a node keeps in reserve, in bytes: more than a leader has on its way to one follower. And
// how often it looks whether the reserve is there.
const (
	reserveSize = 8 << 20
	lookForRoom = time.Second
)

// snapshotPause is how long a snapshot for which there was no room is not tried again.
const snapshotPause = 5 * time.Second

// keepRoom sees to it that there is a reserve, from the start on until the node ends.
func (n *Node) keepRoom(r reserver) {
	tick := time.NewTicker(lookForRoom)
	defer tick.Stop()
	for n.awaitWork() {
		if err := n.reserve(r); err != nil && !errors.Is(err, store.ErrFull) {
			n.Log.Warn("could not reserve space for when the disk is full", "node", n.id.String(),
				"why", err.Error())
		}
		low := n.measureRoom(r)
		if was := n.status.Load().Full; was || low || r.Full() {
			n.Post(n.makeRoom)
		}
		select {
		case <-n.quit:
			return
		case <-n.failed:
			return
		case <-tick.C:
		}
	}
}

// reserve sees to it that there is a reserve. A group beside the first one to which nothing was
// written yet needs none: there may be hundreds of them.
func (n *Node) reserve(r reserver) error {
	if n.Further && n.status.Load().Last.Pos == 0 {
		return nil
	}
	return r.Reserve(reserveSize)
}

// heedRoom tells the core when the disk has become full, and when there is room again.
func (n *Node) heedRoom(now raft.Time) {
	r, ok := n.Store.(reserver)
	if !ok {
		return
	}
	if is, spare := n.room.judge(n.status.Load(), r.Full()); is != n.room.is {
		n.room.is = is
		n.tellRoom(now, spare)
	}
}

// tellRoom tells the core and the log how much room there is now.
func (n *Node) tellRoom(now raft.Time, spare uint64) {
	if n.room.is == roomForAll {
		n.host.Room(now, true)
		n.Log.Warn("there is room on the disk again", "node", n.id.String())
		return
	}
	about := append([]any{"node", n.id.String()}, n.journal.fullness()...)
	if n.room.is == roomForDeletes {
		n.host.Short(now, spare)
		n.Log.Error("the disk is full: the node takes only deletes until there is room", about...)
		return
	}
	n.host.Room(now, false)
	n.Log.Error("the disk is full: the node takes nothing new until there is room", about...)
}

// snapshotFailed takes what kept a snapshot from being saved. A lack of room ends nothing.
func (n *Node) snapshotFailed(err error) {
	if !errors.Is(err, store.ErrFull) {
		n.host.SnapshotFailed()
		n.fail(err)
		return
	}
	n.Log.Warn("there is no room for a snapshot: delete more keys, or enlarge the disk", "node",
		n.id.String(), "why", err.Error())
	time.AfterFunc(snapshotPause, func() {
		n.Post(func(raft.Time) { n.host.SnapshotFailed() })
	})
}

// lookAtDisk is how often a server looks whether there is room for the next snapshot.
const lookAtDisk = 10 * time.Second

// watchSpace warns before the disk is full. A snapshot is written before the one before it and the
// log can go, so a node that has no room for that takes only deletes.
func (n *Node) watchSpace() {
	if n.Dir == "" || n.ledger() { // a ledger's snapshot has no data
		return
	}
	tick := time.NewTicker(lookAtDisk)
	defer tick.Stop()
	for scarce := false; n.awaitWork(); {
		size, free, err := n.Space()
		st := n.status.Load()
		if is := err == nil && free < nextSnapshot(st, size); is != scarce {
			scarce = is
			n.journal.room(scarce)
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

// LogBytes is how much of a log on files is at least kept between two snapshots: large values must
// not fill the disk before there are 10,000 of them.
const LogBytes = 16 << 20

// nextSnapshot returns how many bytes the disk needs until the log is cut: for the next snapshot,
// which is at most as long as the last one and what has come since, and for the log meanwhile.
func nextSnapshot(st *raft.Status, diskSize uint64) uint64 {
	return largestSnapshot(st) + min(LogBytes, diskSize/16)
}

// largestSnapshot returns the largest size that the next snapshot may have, in bytes.
func largestSnapshot(st *raft.Status) uint64 {
	return st.Snapshot.Size + st.Last.Pos - st.Snapshot.Pos
}

// room tells that there is too little room on the disk for the next snapshot, or enough again.
func (j *journal) room(scarce bool) {
	if scarce {
		j.log.Warn("the disk has too little room for the next snapshot and will soon be full: "+
			"enlarge it, or delete keys", j.fullness()...)
		return
	}
	j.log.Info("the disk has room for the next snapshot again")
}

// fullness returns what fills a full disk, as fields of a log line: the size of the disk, its free
// space, and the size of the node's own data. If that is most of the disk, removing other files
// helps little.
func (j *journal) fullness() []any {
	size, free, err := diskspace.Space(j.dir)
	own := diskspace.Used(j.dir)
	if j.dir == "" || err != nil || size == 0 {
		return nil
	}
	args := []any{"diskBytes", size, "freeBytes", free, "dataBytes", own}
	if own > size/10*8 {
		args = append(args, "hint", "the node's own data takes most of the disk: it may need a "+
			"larger one")
	}
	return args
}
