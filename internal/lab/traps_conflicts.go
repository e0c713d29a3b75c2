package lab

// This file contains the fault scripts (traps) that target appends with entries of earlier terms.

import (
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// conflictInBatch aims for an append whose first entry the follower already has, and whose second
// entry conflicts with the follower's. The leader must lower nextIndex further than necessary for
// that. So the shared entry is uncommitted and has the term of the conflicting one, for a leader
// that uses hints, and several rejections arrive at once, for a leader that counts them.
func conflictInBatch(d *driver, old raft.NodeID) {
	second := d.randomServer(old)
	for _, id := range d.servers(old) {
		d.cutOutbound(id, old)
	}
	if !d.replicate(old, second, 1) {
		return
	}
	d.wait(roundTrip)

	d.isolate(old)
	d.writeN(old, 1)
	second = d.replaceLeader(old, second)
	if second == 0 {
		return
	}

	// The third leader's nextIndex starts after the conflict.
	third := d.randomServer(old, second)
	if !d.replicate(second, third, 1) {
		return
	}
	d.wait(roundTrip)
	if d.exercise == nil {
		// Without the strict checks, the kept entry shows only when it is applied. So let a
		// heartbeat carry the commit index.
		d.wait(d.timeout / 2)
	}

	if !d.elect(third) {
		d.nodeCommand(trace.CommandPause, second) // its followers ignore candidates while it leads
		d.wait(2 * d.timeout)
		d.nodeCommand(trace.CommandResume, second)
	}
	third = d.awaitLeader(second)
	if third == 0 {
		return
	}

	d.heal()
	for range 3 {
		if d.await(d.timeout, sends(old, third, trace.ClassAppendReply)) == nil {
			break
		}
		d.handleMessages(trace.HandHold, old, third, trace.ClassAppendReply)
	}

	d.cutOutbound(third, old) // an immediate retry would start exactly at the conflict
	d.handleMessages(trace.HandRelease, old, third)
	d.wait(roundTrip)
	d.heal()

	if d.await(2*d.timeout, acknowledges(old, 1)) != nil {
		d.wait(d.timeout / 2)
		d.revealLog(old)
	}
}

// lateRepair duplicates an append in which a new leader sends an entry of an earlier term. The copy
// arrives after the follower has acknowledged a later entry.
func lateRepair(d *driver, old raft.NodeID) {
	follower := d.randomServer(old)
	leader := d.randomServer(old, follower)
	d.cutOutbound(old, follower)
	if !d.replicate(old, leader, 1) {
		return
	}
	d.wait(roundTrip)

	d.isolate(old)
	leader = d.replaceLeader(old, leader)
	if leader == 0 {
		return
	}

	repairs := func(ev *trace.Event) bool {
		b, _ := ev.Body.(trace.Sent)
		a, ok := b.Message.Body.(*raft.AppendEntries)
		return ok && b.Message.To == follower && len(a.Entries) > 0 &&
			a.Entries[0].Term < b.Message.Term
	}

	sent := d.await(d.timeout, repairs)
	if sent == nil { // some leaders repair a log only when they have a new entry
		d.write(leader)
		sent = d.await(d.timeout, repairs)
	}
	if sent == nil {
		return
	}

	d.holdCopy(sent)
	d.wait(roundTrip)
	if d.replicate(leader, follower, 1) {
		d.release(follower)
		d.revealLog(follower)
	}
}

// figure8ToTheEnd plays all of Figure 8 of the paper. Two leaders each create an entry at the same
// index. The first is elected again and copies its entry to a majority. Then the second is elected
// again, and overwrites that entry.
func figure8ToTheEnd(d *driver, first raft.NodeID) {
	d.isolate(first)
	d.writeN(first, 1)
	second := d.replaceLeader(first, d.randomServer(first))
	if second == 0 {
		return
	}
	d.isolate(second)
	d.writeN(second, 1)
	for _, id := range []raft.NodeID{first, second} {
		// A leader cannot campaign until a reply with a higher term makes it step down.
		d.runUntil(d.timeout, func() bool {
			status, _ := d.Status(id)
			return status.Role != raft.Leader
		})
		if !d.elect(id) {
			return
		}
		d.wait(d.timeout / 2)
		d.isolate(first)
	}
}
