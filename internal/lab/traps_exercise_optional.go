package lab

// This file contains the fault scripts of exercises that are about snapshots or reads.

import (
	"slices"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// holdAcks sends a write to the leader, and holds back its acknowledgements by the given followers.
// It reports whether they were all sent in time.
func (d *driver) holdAcks(leader raft.NodeID, followers []raft.NodeID) bool {
	last, waiting := d.lastIndex(leader), slices.Clone(followers)
	for d.write(leader); len(waiting) > 0; {
		sent := d.await(d.timeout, func(ev *trace.Event) bool {
			return slices.Contains(waiting, ev.ID.Node) && acknowledges(ev.ID.Node, last)(ev)
		})
		if sent == nil {
			return false
		}
		d.handleMessages(trace.HandHold, sent.ID.Node, leader, trace.ClassAppendReply)
		waiting = slices.DeleteFunc(waiting, func(id raft.NodeID) bool {
			return id == sent.ID.Node
		})
	}
	return true
}

// coveredSnapshot makes a leader send a snapshot to a follower that has all its entries and one
// more, but whose acknowledgements are lost. The follower must keep that last entry.
func coveredSnapshot(d *driver, leader raft.NodeID) {
	follower := d.randomServer(leader)
	others := d.servers(leader, follower)
	d.commit(leader, d.run.snapshotEvery-1)
	d.wait(roundTrip)
	d.cutOutbound(follower, leader)
	if !d.holdAcks(leader, others) {
		return
	}
	d.cutOutbound(leader, others...)
	d.writeN(leader, 1)
	d.wait(roundTrip)
	d.release(leader)
	if d.await(d.timeout, sends(follower, leader, trace.ClassSnapshotReply)) != nil {
		d.isolate(follower)
		d.revealLog(follower)
	}
}

// readBeforeOldAcks sends a read to a deposed leader, and then delivers acknowledgements that its
// followers sent earlier. They commit an entry, but do not show that it still leads.
func readBeforeOldAcks(d *driver, old raft.NodeID) {
	d.commit(old, 1)
	d.wait(roundTrip)
	if !d.holdAcks(old, d.servers(old)) {
		return
	}
	d.isolate(old)
	leader := d.awaitLeader(old)
	if leader == 0 {
		return
	}
	// it orders the old leader's write, whose client still waits, before the next one
	d.read(leader)
	d.wait(clientDelay + 2*roundTrip)
	d.commit(leader, 1)
	d.wait(clientDelay)
	d.read(old)
	d.wait(clientDelay)
	for _, id := range d.servers(old) {
		d.command(trace.Command{Kind: trace.CommandHeal, From: id, To: old})
	}
	d.release(old)
}
