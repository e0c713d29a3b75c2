package lab

// This file contains the fault scripts (traps) that target snapshots.

import (
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// commitSnapshot commits enough entries to trigger a snapshot.
func (d *driver) commitSnapshot(leader raft.NodeID) {
	for left := d.run.snapshotEvery + 2; left > 0; left -= 3 {
		d.commit(leader, 3)
	}
}

// holdSnapshotCopy makes a follower fall behind until it needs a snapshot, and holds back a
// duplicate of that snapshot. It returns the current leader, or 0 on timeout.
func (d *driver) holdSnapshotCopy(leader, follower raft.NodeID) raft.NodeID {
	d.isolate(follower)
	d.commitSnapshot(leader)
	d.heal()
	if !d.holdNext(0, follower, true, trace.ClassSnapshot) {
		return 0
	}
	return d.awaitLeader(0)
}

// staleSnapshot delivers a duplicate of a snapshot after the follower has appended entries beyond
// the snapshot's last index.
func staleSnapshot(d *driver, leader raft.NodeID) {
	follower := d.randomServer(leader)
	leader = d.holdSnapshotCopy(leader, follower)
	if leader == 0 || !d.replicate(leader, follower, 1) {
		return
	}
	if d.coinFlip() {
		d.commit(leader, 1)
		d.wait(d.timeout / 2)
	}
	d.release(follower)
	d.wait(roundTrip)
	if d.coinFlip() {
		d.isolate(follower)
		d.crashAndRestart(follower)
	}
	d.revealLog(follower)
}

// snapshotAfterRestart delivers a duplicate of an old snapshot to a follower that has just
// restarted from a newer snapshot.
func snapshotAfterRestart(d *driver, leader raft.NodeID) {
	follower := d.randomServer(leader)
	leader = d.holdSnapshotCopy(leader, follower)
	if leader == 0 {
		return
	}
	d.commitSnapshot(leader)
	d.wait(d.timeout / 2)
	d.crashAndRestart(follower)
	d.release(follower)
	d.wait(roundTrip)
	d.revealLog(follower)
}

// snapshotOverConflict sends a snapshot to a follower whose conflicting log extends past the
// snapshot's last index. It usually makes the follower reveal its log right afterwards.
func snapshotOverConflict(d *driver, old raft.NodeID) {
	leader := abandon(d, old, d.run.snapshotEvery+6)
	if leader == 0 {
		return
	}
	d.commitSnapshot(leader)
	d.heal()
	if d.await(2*d.timeout, sends(old, 0, trace.ClassSnapshotReply)) != nil && d.rand.Below(4) > 0 {
		d.isolate(old) // before an append can overwrite the entries that it may have kept
		d.wait(d.timeout / 3)
		d.revealLog(old)
		return
	}
	d.commit(leader, 1)
	d.wait(d.timeout / 2)
}

// snapshotOfLaterTerm makes a snapshot the first message that a follower gets in a new term. The
// follower is down during the election, because it would otherwise raise its term by itself.
func snapshotOfLaterTerm(d *driver, old raft.NodeID) {
	follower := d.randomServer(old)
	d.commit(old, 1)

	d.nodeCommand(trace.CommandKill, follower)
	d.crashAndRestart(old)
	leader := d.replaceLeader(old, d.randomServer(old, follower))
	if leader == 0 {
		return
	}

	d.commitSnapshot(leader)
	d.nodeCommand(trace.CommandRestart, follower)

	answers := sends(follower, 0, trace.ClassSnapshotReply)
	isAppend := sends(0, follower, appends...)
	for limit := d.Now() + d.timeout; d.Now() < limit; {
		d.handleMessages(trace.HandHold, 0, follower, appends...)
		ev := d.await(d.timeout, func(ev *trace.Event) bool { return answers(ev) || isAppend(ev) })
		if ev == nil {
			return
		}
		if answers(ev) {
			d.isolate(follower)
			d.wait(d.timeout / 3)
			d.revealLog(follower)
			return
		}
	}
}
