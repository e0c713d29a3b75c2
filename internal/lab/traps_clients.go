package lab

// This file contains the fault scripts (traps) that target the results of client requests.

import (
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// awaitRead sends reads to the leader of a cluster that has recovered, until one is answered or the
// judge's liveness timeout has expired.
func (d *driver) awaitRead() {
	j := d.session.Judge
	for limit := d.Now() + 2*j.Patience(); !d.stopped() && j.Recovered() && !j.AnswersReads() &&
		d.Now() < limit; {
		d.read(d.leader())
		d.runUntil(2*d.timeout, j.AnswersReads)
	}
}

// staleRead sends reads to a leader that has been deposed. It does not force an election, because
// that advances a server's clock, which would break a correct program that uses lease reads.
func staleRead(d *driver, old raft.NodeID) {
	d.commit(old, 1)
	d.isolate(old)
	leader := d.awaitLeader(old)
	if leader == 0 {
		return
	}
	d.read(leader)
	d.commit(leader, 1)
	d.wait(clientDelay)
	for _, id := range d.servers() {
		d.read(id)
	}
	d.wait(d.timeout / 2)
}

// earlyRead sends a read to a new leader that has not committed an entry in its term, and does not
// yet know that the last write is committed. Like staleRead, it does not force an election.
func earlyRead(d *driver, old raft.NodeID) {
	d.commit(old, 1)
	d.isolate(old)
	leader := d.awaitLeader(old)
	if leader == 0 {
		return
	}
	d.handleMessages(trace.HandHold, leader, 0, trace.ClassAppend)
	d.read(leader)
	d.wait(d.timeout / 2)
}

// oldReadReply delays the leader's reply to a follower's read, restarts the follower, and delivers
// the stale reply during a new read.
func oldReadReply(d *driver, leader raft.NodeID) {
	follower := d.randomServer(leader)
	d.commit(leader, 1)
	d.wait(roundTrip)
	d.read(follower)
	if !d.holdNext(leader, follower, false, trace.ClassOther) {
		return
	}
	d.crashAndRestart(follower)
	d.await(d.timeout, sends(follower, leader, trace.ClassAppendReply))
	d.cutOutbound(leader, follower)
	d.commit(leader, 1)
	d.wait(clientDelay)
	d.read(follower)
	d.wait(clientDelay + 2*roundTrip)
	d.heal()
	d.handleMessages(trace.HandRelease, leader, follower)
	d.wait(2 * roundTrip)
}

// deposedWrite deposes a leader whose last write has reached a majority, before the leader receives
// the acknowledgements.
func deposedWrite(d *driver, old raft.NodeID) {
	d.commit(old, d.between(1, 2))
	d.wait(roundTrip)
	for _, id := range d.servers(old) {
		d.cutOutbound(id, old)
	}
	d.writeN(old, 1)
	d.wait(roundTrip)
	d.isolate(old)
	if leader := d.awaitLeader(old); leader != 0 {
		d.heal()
		d.wait(d.timeout / 2)
		d.read(leader)
		d.wait(d.timeout / 4)
	}
}

// lostResult isolates a follower while a write that it forwarded is being committed. If the
// follower retries, the duplicate reaches servers that have since restarted, possibly from a
// snapshot.
func lostResult(d *driver, leader raft.NodeID) {
	follower := d.randomServer(leader)
	d.commit(leader, 1)
	d.wait(roundTrip)
	d.write(follower)
	if d.await(d.timeout/2, sends(leader, 0, trace.ClassAppend)) == nil {
		return
	}
	d.isolate(follower)
	d.wait(d.timeout / 4)
	d.read(leader)
	for range 4 {
		d.commit(leader, 3)
	}
	d.wait(d.timeout / 2)
	for _, id := range d.servers(follower) {
		d.crashAndRestart(id)
	}
	d.heal()
	d.wait(4 * d.timeout)
	d.read(max(d.leader(), 1))
	d.wait(d.timeout / 4)
}
