package lab

// This file contains the fault scripts (traps) that target replication and commits.

import (
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// lateAppend delays an append until the follower has acknowledged a later append.
func lateAppend(d *driver, leader raft.NodeID) {
	follower := d.randomServer(leader)
	d.commit(leader, d.between(0, 1))
	classes := appends
	if d.rand.Below(3) > 0 {
		d.write(leader)
		classes = appends[:1]
	}
	if d.holdNext(leader, follower, d.coinFlip(), classes...) && d.replicate(leader, follower, 1) {
		d.release(follower)
		d.revealLog(follower)
	}
}

// lostAppends drops a burst of appends to one follower, for less than an election timeout.
func lostAppends(d *driver, leader raft.NodeID) {
	d.commit(leader, 1)
	d.wait(roundTrip)
	d.cutOutbound(leader, d.randomServer(leader))
	d.writeN(leader, d.between(3, 8))
}

func divergingLogs(d *driver, old raft.NodeID) {
	leader := diverge(d, old)
	if leader == 0 {
		return
	}
	// Usually elect a third leader, whose first nextIndex for the old leader falls in the middle of
	// the old leader's conflicting entries.
	if d.rand.Below(3) > 0 {
		if next := d.randomServer(old, leader); d.elect(next) {
			leader = next
		}
	}
	d.writeN(leader, d.between(0, 1))
	d.heal()
	d.await(d.timeout, sends(old, leader, trace.ClassAppendReply))
	d.commit(leader, 1)
	d.wait(d.timeout / 2)
	d.revealLog(old)
}

// figure8 reproduces Figure 8 of the paper: a re-elected leader replicates an entry from its
// earlier term, and receives no new write.
func figure8(d *driver, leader raft.NodeID) {
	if reelectWithEntries(d, leader) {
		d.wait(d.timeout)
	}
}

// reelectWithEntries makes a leader append entries that it cannot replicate, and then win another
// election with a bare majority. It reports whether that succeeded.
func reelectWithEntries(d *driver, leader raft.NodeID) bool {
	d.commit(leader, d.between(0, 1))
	d.wait(roundTrip)
	d.isolate(leader)
	d.writeN(leader, d.between(1, 3))
	minority := d.servers(leader)[:(d.run.Config.Nodes-1)/2]
	d.isolate(minority...)
	rival := d.randomServer(append(minority, leader)...)
	d.cutOutbound(leader, d.servers(leader)...)
	d.campaign(rival)
	d.wait(roundTrip)
	d.isolate(minority...)
	return d.elect(leader)
}

// lateAcks holds back acknowledgements, cuts the leader's outgoing links, and lets the leader
// append more entries. It then delivers the acknowledgements, which must not count for the new
// entries.
func lateAcks(d *driver, leader raft.NodeID) {
	d.commit(leader, d.between(0, 1))
	if d.coinFlip() {
		d.write(leader)
		d.await(d.timeout, sends(leader, 0, trace.ClassAppend))
	}
	for range d.run.Config.Nodes / 2 {
		d.holdNext(0, leader, false, trace.ClassAppendReply)
	}
	d.cutOutbound(leader, d.servers(leader)...)
	d.writeN(leader, d.between(1, 2))
	d.handleMessages(trace.HandRelease, 0, leader)
	d.wait(d.timeout / 2)
}

// divergedAck holds back a reply from a follower with a long, conflicting log. It then cuts the
// leader's outgoing links, lets the leader append more entries, and delivers the reply, which must
// not count for the new entries.
func divergedAck(d *driver, old raft.NodeID) {
	leader := abandon(d, old, 3)
	d.heal()
	if leader == 0 || !d.holdNext(old, leader, false, trace.ClassAppendReply) {
		return
	}
	d.cutOutbound(leader, d.servers(leader)...)
	d.writeN(leader, 3)
	d.handleMessages(trace.HandRelease, old, leader)
	d.wait(d.timeout / 2)
}

// oldAcks delays an acknowledgement until the leader has been deposed, has had its log overwritten,
// and has been elected again.
func oldAcks(d *driver, leader raft.NodeID) {
	delayAcks(d, leader, func(follower raft.NodeID) {
		d.handleMessages(trace.HandHold, follower, leader, trace.ClassAppendReply)
	}, func(follower raft.NodeID) { d.handleMessages(trace.HandRelease, follower, leader) })
}

// delayAcks plays oldAcks. It calls hold when the acknowledgement has been sent, and release when
// the leader is to act on it.
func delayAcks(d *driver, leader raft.NodeID, hold, release func(follower raft.NodeID)) {
	follower := d.randomServer(leader)
	d.isolate(leader, follower)
	d.cutOutbound(leader, follower)
	d.writeN(leader, 6)
	d.isolate(leader, follower)
	if d.await(2*d.timeout, acknowledges(follower, d.lastIndex(follower))) == nil {
		return
	}
	hold(follower)
	next := d.replaceLeader(leader, d.randomServer(leader, follower))
	if next == 0 {
		return
	}
	d.isolate(follower)
	if !d.replicate(next, leader, 1) || !d.elect(leader) {
		return
	}
	d.wait(roundTrip)
	d.isolate(leader, next)
	d.replicate(leader, next, 1)
	d.command(trace.Command{Kind: trace.CommandHeal, From: follower, To: leader})
	release(follower)
	d.wait(d.timeout / 2)
}

// oldLeader delivers a deposed leader's append to a follower that is already in a later term.
func oldLeader(d *driver, old raft.NodeID) {
	follower := d.randomServer(old)
	d.write(old)
	if d.await(d.timeout, sends(old, follower, trace.ClassAppend)) == nil {
		return
	}
	d.handleMessages(trace.HandHold, old, 0, appends...)
	d.isolate(old)
	leader := d.replaceLeader(old, d.randomServer(old, follower))
	if leader == 0 {
		return
	}
	if d.coinFlip() {
		d.replicate(leader, follower, 1)
	} else {
		d.cutOutbound(leader, follower)
		d.crashAndRestart(follower)
	}
	d.heal()
	d.release(follower)
	d.revealLog(follower)
}

// crashAfterAck restarts a follower right after it acknowledges an entry, or a leader right after
// it commits an entry.
func crashAfterAck(d *driver, leader raft.NodeID) {
	victim := d.randomServer(leader)
	d.commit(leader, d.between(0, 4))
	if d.rand.Below(3) == 0 {
		d.isolate(victim)
		d.commit(leader, 1)
		victim = leader
	} else if !d.replicate(leader, victim, 1) {
		return
	}
	d.isolate(victim)
	d.crashAndRestart(victim)
	d.revealLog(victim)
}

// crashAfterCommit restarts a leader as soon as it announces the commit of an entry that is on a
// majority only if the leader's own copy is counted. A stream of writes makes the leader send
// frequent appends, each of which carries its commit index.
func crashAfterCommit(d *driver, leader raft.NodeID) {
	d.isolate(d.servers(leader)[:(d.run.Config.Nodes-1)/2]...)
	d.commit(leader, 1)
	last := d.lastIndex(leader)
	announces := func(ev *trace.Event) bool {
		b, _ := ev.Body.(trace.Sent)
		a, ok := b.Message.Body.(*raft.AppendEntries)
		return ok && b.Message.From == leader && a.Commit > last
	}
	for n := 0; n < 12 && len(d.written) < maxWrites; n++ {
		d.write(leader)
		if d.await(roundTrip/2, announces) != nil {
			d.isolate(leader)
			d.crashAndRestart(leader)
			d.revealLog(leader)
			return
		}
	}
}

// twoLeadersAtOnce delivers an old leader's entry and its successor's conflicting entry to a
// follower within a few milliseconds. It restarts the follower once the second entry is
// acknowledged.
func twoLeadersAtOnce(d *driver, old raft.NodeID) {
	follower := d.randomServer(old)
	leader := d.randomServer(old, follower)
	d.commit(old, 1)
	d.wait(d.timeout / 4)
	last := d.lastIndex(old)

	d.isolate(old, follower)
	d.write(old)
	if !d.holdNext(old, follower, false, trace.ClassAppend) {
		return
	}

	d.isolate(old)
	d.campaign(leader)
	d.handleMessages(trace.HandHold, leader, follower, trace.ClassVote)
	if d.awaitLeader(old) != leader {
		return
	}

	d.handleMessages(trace.HandHold, leader, follower, appends...)
	d.write(leader)
	if !d.holdNext(leader, follower, false, trace.ClassAppend) {
		return
	}

	d.heal()
	d.handleMessages(trace.HandRelease, old, follower)
	d.wait(roundTrip / 2)
	d.handleMessages(trace.HandRelease, leader, follower, trace.ClassVote)
	d.wait(roundTrip / 2)
	d.handleMessages(trace.HandRelease, leader, follower)

	if d.await(d.timeout, acknowledges(follower, last)) != nil {
		d.isolate(follower)
		d.crashAndRestart(follower)
		d.revealLog(follower)
	}
}
