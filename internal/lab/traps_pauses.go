package lab

// This file contains the fault scripts (traps) that change a server's situation while one of its
// threads is paused between two lock sections, or before a save. Most of them play several rounds,
// each with another point.

import (
	"github.com/raftarium/raftarium/internal/lab/engine"
	"github.com/raftarium/raftarium/internal/lab/judge"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// maxRounds is the maximum number of points that one run of a script tries.
const maxRounds = 4

// nextRound ends all faults, and returns the leader once it has reached the other servers. It
// returns 0 if there is no leader in time.
func (d *driver) nextRound() raft.NodeID {
	d.endFaults()
	d.wait(roundTrip)
	if d.leader() == 0 {
		d.elect(d.mostUpToDate(0))
	}
	if leader := d.awaitLeader(0); leader != 0 {
		d.await(d.timeout/2, sends(leader, 0, appends...))
		d.wait(roundTrip)
	}
	return d.awaitLeader(0)
}

// mostUpToDate returns a server other than except that appears to have the most up-to-date log.
func (d *driver) mostUpToDate(except ...raft.NodeID) raft.NodeID {
	best := d.randomServer(except...)
	for _, id := range d.servers(except...) {
		a, _ := d.Status(id)
		b, _ := d.Status(best)
		if a.Last.Term > b.Last.Term ||
			(a.Last.Term == b.Last.Term && a.Last.Index > b.Last.Index) {
			best = id
		}
	}
	return best
}

// heldCandidates makes two followers campaign in the same term, and holds back their requests.
func heldCandidates(d *driver, leader raft.NodeID) (first, second raft.NodeID) {
	first = d.randomServer(leader)
	second = d.randomServer(leader, first)
	for _, id := range []raft.NodeID{first, second} {
		d.campaign(id)
		d.handleMessages(trace.HandHold, id, 0, trace.ClassVote)
	}
	return first, second
}

// deliverVoteRequest releases a candidate's request to a voter, and waits for the reply.
func (d *driver) deliverVoteRequest(candidate, voter raft.NodeID) {
	d.handleMessages(trace.HandRelease, candidate, voter)
	d.await(roundTrip, sends(voter, candidate, trace.ClassVoteReply))
}

// rivalDuringPause pauses a thread that has just learned of a new term, and lets its server vote in
// that term. A second candidate's request is handled when the thread has continued.
func rivalDuringPause(d *driver, _ raft.NodeID) {
	for _, p := range d.lockPoints(maxRounds, engine.OnVoteRequest, engine.OnHigherTerm) {
		voter := d.nextRound()
		if voter == 0 {
			return
		}
		first, second := heldCandidates(d, voter)
		d.pauseAt(voter, p)
		if p.trigger == engine.OnVoteRequest {
			d.deliverVoteRequest(second, voter)
		}
		d.awaitPause(voter, d.timeout/2)
		d.deliverVoteRequest(first, voter)
		d.resumeThreads()
		d.wait(2 * raft.Millisecond)
		d.deliverVoteRequest(second, voter)
	}
}

// deposedDuringPause pauses a leader's thread, and elects another leader before it continues.
func deposedDuringPause(d *driver, _ raft.NodeID) {
	for _, p := range d.lockPoints(maxRounds, engine.OnWrite, engine.OnHeartbeat) {
		old := d.nextRound()
		if old == 0 {
			return
		}
		d.pauseAt(old, p)
		if p.trigger == engine.OnWrite {
			d.writeN(old, 1)
		}
		if d.awaitPause(old, d.timeout/2) {
			d.wait(roundTrip)
			resumeUnder(d, d.mostUpToDate(old), old, p.trigger == engine.OnWrite)
		}
	}
}

// resumeUnder elects a leader, and then lets the paused threads of the victim continue. If these
// may change the victim's log, it also makes the victim apply a new entry or reveal its log.
func resumeUnder(d *driver, leader, victim raft.NodeID, changesLog bool) {
	changesLog = d.elect(leader) && changesLog
	d.wait(roundTrip)
	writeFirst := changesLog && d.rand.Below(3) == 0
	if writeFirst {
		d.replicate(leader, victim, 1)
	}
	d.resumeThreads()
	d.wait(judge.PauseEffect + 2*raft.Millisecond)
	if writeFirst {
		d.revealLog(victim)
	} else if changesLog {
		d.commit(leader, 1)
		d.await(d.timeout/2, sends(leader, victim, appends...))
		d.wait(d.timeout / 8)
	}
}

// outvotedDuringPause pauses a candidate's thread, and starts a later term before it continues.
func outvotedDuringPause(d *driver, _ raft.NodeID) {
	for _, p := range d.lockPoints(maxRounds, engine.OnVoteReply, engine.OnTimeout) {
		old := d.nextRound()
		if old == 0 {
			return
		}
		candidate := d.mostUpToDate(old)
		d.pauseAt(candidate, p)
		d.campaign(candidate)
		if d.awaitPause(candidate, 2*roundTrip) {
			d.wait(roundTrip)
			resumeUnder(d, d.mostUpToDate(candidate, old), candidate, false)
		}
	}
}

// overtakenAppend pauses a follower's thread that handles an append, until the follower has
// acknowledged a later entry from the same leader or from its successor.
func overtakenAppend(d *driver, _ raft.NodeID) {
	for _, p := range d.lockPoints(maxRounds/2, engine.OnAppend) {
		leader := d.nextRound()
		if leader == 0 || len(d.written) >= maxWrites {
			return
		}
		follower := d.randomServer(leader)
		d.isolate(leader, follower)
		d.write(leader)
		if d.await(d.timeout, sends(leader, follower, trace.ClassAppend)) == nil {
			continue
		}
		d.pauseThreads(follower, 1, engine.PauseRequest{Point: p.Point, Limit: 8 * d.timeout})
		if d.awaitPause(follower, roundTrip) && d.rand.Below(3) > 0 {
			d.isolate(leader)
			leader = d.replaceLeader(leader, d.mostUpToDate(leader, follower))
		}
		if leader != 0 && leader != follower {
			d.replicate(leader, follower, 1)
			d.isolate(follower)
			d.resumeThreads()
			d.wait(judge.PauseEffect + 2*raft.Millisecond)
			d.revealLog(follower)
		}
	}
}

// pausedAcks is like oldAcks, but the acknowledgement arrives in time, and the thread that handles
// it is paused.
func pausedAcks(d *driver, leader raft.NodeID) {
	for _, p := range d.lockPoints(1, engine.OnAppendReply) {
		delayAcks(d, leader, func(raft.NodeID) {
			d.pauseThreads(leader, 1, engine.PauseRequest{Point: p.Point, Limit: 8 * d.timeout})
			d.awaitPause(leader, roundTrip)
		}, func(raft.NodeID) { d.resumeThreads() })
	}
}

// crashBeforeSave pauses a server's saves, and restarts the server after it has had the time to
// grant a vote, to acknowledge an entry, or to commit an entry as leader.
func crashBeforeSave(d *driver, leader raft.NodeID) {
	first, second := heldCandidates(d, leader)
	d.pauseSaves(leader)
	d.deliverVoteRequest(first, leader)
	d.wait(roundTrip)
	d.cutOutbound(first, leader)
	d.crashAndRestart(leader)
	d.deliverVoteRequest(second, leader)

	for _, asLeader := range []bool{false, true} {
		leader = d.nextRound()
		if leader == 0 || !d.Replicates {
			return
		}
		victim := d.randomServer(leader)
		if asLeader { // the entry is on a majority only if the leader's own copy is counted
			victim = leader
			d.isolate(d.servers(leader)[:(d.run.Config.Nodes-1)/2]...)
		}
		d.pauseSaves(victim)
		value := d.write(leader)
		d.awaitPause(victim, d.timeout)
		d.runUntil(8*roundTrip, func() bool { return d.session.Done(value) })
		d.isolate(victim)
		d.crashAndRestart(victim)
		d.revealLog(victim)
	}
}

// randomPauses pauses threads at random points, amid writes, elections, partitions and restarts.
func randomPauses(d *driver, _ raft.NodeID) {
	for range d.between(10, 24) {
		for range 2 {
			p := d.points[d.between(0, len(d.points)-1)]
			limit := raft.Millisecond + raft.Time(d.rand.Below(int64(d.timeout>>d.between(0, 4))))
			d.pauseThreads(d.randomServer(), 1, engine.PauseRequest{Point: p.Point, Limit: limit,
				Skip: d.between(0, p.visits-1)})
		}
		switch id := d.randomServer(); d.rand.Below(10) {
		case 0:
			d.isolate(id)
		case 1, 2:
			d.heal()
		case 3:
			d.crashAndRestart(id)
		case 4, 5, 6:
			d.campaign(id)
		}
		d.requests()
		d.wait(raft.Time(d.rand.Below(int64(3 * roundTrip))))
	}
}
