package lab

// This file contains those fault scripts (traps) of exercises in which clients write.

import (
	"slices"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// seriesOfWrites sends single writes and bursts of writes to a cluster without faults.
func seriesOfWrites(d *driver, leader raft.NodeID) {
	for _, n := range []int{1, 1, 3, 2} {
		d.commit(leader, n)
	}
	d.writeN(d.randomServer(leader), 1)
}

// writesInSeveralTerms changes the leader twice, each time while all logs are equal.
func writesInSeveralTerms(d *driver, leader raft.NodeID) {
	for range 2 {
		d.commit(leader, 2)
		d.wait(d.timeout / 2)
		leader = d.randomServer(leader)
		if !d.elect(leader) {
			return
		}
		d.wait(roundTrip)
	}
}

// longConflict leaves a server with more conflicting entries than the leader replaces. The server's
// vote request then shows whether it has deleted the others too.
func longConflict(d *driver, old raft.NodeID) {
	leader := abandon(d, old, 4)
	if leader == 0 {
		return
	}
	d.heal()
	if d.replicate(leader, old, 1) {
		d.wait(d.timeout / 2)
		d.revealLog(old)
	}
}

// previousConflict elects a leader whose log is as long as that of a deposed leader, but ends with
// an entry of another term. The first append between them has a new entry if there are three
// servers, and none otherwise.
func previousConflict(d *driver, old raft.NodeID) {
	leader := abandon(d, old, 1)
	if leader == 0 {
		return
	}
	next := d.randomServer(old, leader)
	if !d.replicate(leader, next, 1) {
		return
	}
	d.wait(roundTrip)
	if d.elect(next) {
		d.writeN(next, (5-d.run.Config.Nodes)/2)
		d.heal()
		d.wait(d.timeout / 2)
	}
}

// leaderInMinority lets a leader replicate an entry to the largest possible minority.
func leaderInMinority(d *driver, leader raft.NodeID) {
	d.commit(leader, 1)
	d.wait(roundTrip)
	reached := d.minority(append([]raft.NodeID{leader}, d.servers(leader)...)...)
	d.isolate(reached...)
	d.replicate(leader, reached[len(reached)-1], 1)
	d.wait(roundTrip)
}

// unevenFollowers lets one follower confirm an entry, and another that entry and the next. A
// majority then has the first entry, although no two followers have confirmed the same index.
func unevenFollowers(d *driver, leader raft.NodeID) {
	d.commit(leader, 1)
	d.wait(roundTrip)
	first := len(d.written)
	for _, follower := range d.minority(d.servers(leader)...) {
		groups := [][]raft.NodeID{{leader, follower}}
		for _, id := range d.servers(leader, follower) {
			groups = append(groups, []raft.NodeID{id}) // so that they elect no other leader
		}
		d.command(trace.Command{Kind: trace.CommandPartition, Groups: groups})
		if !d.replicate(leader, follower, 1) {
			return
		}
		d.wait(roundTrip)
	}
	d.runUntil(d.session.Judge.Patience()+d.timeout, func() bool {
		return slices.ContainsFunc(d.written[first:], d.session.Done)
	})
}

// farBehind produces three different log lengths, of one and two digits, in one cluster.
// It targets a majority that is computed by sorting indexes as text.
func farBehind(d *driver, leader raft.NodeID) {
	d.commit(leader, 3)
	d.wait(roundTrip)
	d.isolate(d.minority(d.servers(leader)...)...)
	d.commit(leader, 8)
	d.wait(roundTrip)
	d.write(leader)
	d.holdNext(0, leader, false, trace.ClassAppendReply)
	d.cutOutbound(leader, d.servers(leader)...)
	d.writeN(leader, 1)
	d.handleMessages(trace.HandRelease, 0, leader)
	d.wait(roundTrip)
}

// shorterCandidate makes a server campaign that has missed the last entry of the current term.
func shorterCandidate(d *driver, leader raft.NodeID) {
	candidate := d.randomServer(leader)
	d.commit(leader, 1)
	d.wait(roundTrip)
	d.isolate(candidate)
	d.commit(leader, 1)
	d.isolate(leader)
	d.campaign(candidate)
	d.wait(roundTrip)
}

// longerCandidate sets up a majority in which a deposed leader has the longest log. That server
// must lose its election, and then vote for a candidate whose shorter log ends in a later term.
func longerCandidate(d *driver, old raft.NodeID) {
	leader := abandon(d, old, 4)
	if leader == 0 {
		return
	}
	d.commit(leader, 1)
	d.wait(roundTrip)
	d.isolate(d.minority(append([]raft.NodeID{leader}, d.servers(leader, old)...)...)...)
	d.await(d.timeout, sends(0, old, trace.ClassAppendReply))
	d.wait(roundTrip)
	d.campaign(old)
	d.wait(roundTrip)
	d.awaitMajority(false)
}

// restartAll commits entries, restarts every server, and sends a write to the former leader.
func restartAll(d *driver, leader raft.NodeID) {
	d.commit(leader, 2)
	d.wait(d.timeout / 2)
	d.commit(leader, 1) // so that the servers save again, after they have applied entries
	d.wait(roundTrip)
	for _, id := range d.servers() {
		d.crashAndRestart(id)
	}
	d.writeN(leader, 1)
}

// figure8WithWrite is like figure8, but the leader's log ends with an entry of its own term when
// the earlier entries are acknowledged.
func figure8WithWrite(d *driver, leader raft.NodeID) {
	if !reelectWithEntries(d, leader) {
		return
	}
	last := d.lastIndex(leader)
	for range d.run.Config.Nodes / 2 {
		ack := d.await(d.timeout, func(ev *trace.Event) bool {
			return last > 0 && acknowledges(ev.ID.Node, last-1)(ev)
		})
		if ack == nil {
			return
		}
		d.handleMessages(trace.HandHold, ack.ID.Node, leader, trace.ClassAppendReply)
	}
	d.cutOutbound(leader, d.servers(leader)...)
	d.writeN(leader, 1)
	d.handleMessages(trace.HandRelease, 0, leader)
	d.wait(roundTrip)
}
