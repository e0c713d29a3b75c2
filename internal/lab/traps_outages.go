package lab

// This file contains the fault scripts (traps) in which a minority of the servers stays
// unreachable, and the others must make progress.

import (
	"slices"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// minority returns the largest possible minority, which consists of the first of the given servers.
func (d *driver) minority(ids ...raft.NodeID) []raft.NodeID {
	return slices.Clip(ids[:(d.run.Config.Nodes-1)/2])
}

// awaitMajority sends writes to the leaders of the reachable majority until one is committed.
// Unless commits is set, it waits only for a leader. It gives up after the judge has had time to
// report a violation.
func (d *driver) awaitMajority(commits bool) {
	j, first := d.session.Judge, len(d.written)
	leader := func() raft.NodeID { id, _ := j.MajorityLeader(); return id }
	committed := func() bool { return slices.ContainsFunc(d.written[first:], d.session.Done) }
	limit := d.Now() + 3*j.Patience()
	for !d.stopped() && !committed() && d.Now() < limit {
		if !d.runUntil(limit-d.Now(), func() bool { return leader() != 0 }) || !commits {
			return
		}
		d.wait(roundTrip)
		if id := leader(); id != 0 && len(d.written) < first+12 {
			d.write(id)
		}
		d.runUntil(2*d.timeout, committed)
	}
}

// unreachableLeader cuts off a minority that includes the leader. It targets candidates that wait
// for a reply from every server.
func unreachableLeader(d *driver, leader raft.NodeID) {
	outage(d, leader, append([]raft.NodeID{leader}, d.servers(leader)...))
}

// unreachableFollower cuts off the followers with the lowest numbers. A leader that calls one
// server after the other reaches them first.
func unreachableFollower(d *driver, leader raft.NodeID) { outage(d, leader, d.servers(leader)) }

// outage commits a write, cuts off the first of the given servers, and waits for another commit.
func outage(d *driver, leader raft.NodeID, ids []raft.NodeID) {
	if !d.seesElections() || len(d.minority(ids...)) == 0 {
		return
	}
	d.commit(leader, 1)
	d.wait(roundTrip)
	commits := slices.ContainsFunc(d.written, d.session.Done)
	d.isolate(d.minority(ids...)...)
	d.wait(roundTrip)
	d.awaitMajority(commits)
}

// conflictingMajority leaves a bare majority in which one server has the newest log, and the others
// have conflicting entries of an earlier term. Their logs are the longer ones, which
// targets voters that refuse a shorter log. The winner gets no write at first, which targets
// followers that adopt the commit index of a heartbeat without checking their log.
func conflictingMajority(d *driver, old raft.NodeID) {
	outdated := d.minority(append([]raft.NodeID{old}, d.servers(old)...)...)
	if len(outdated) == 0 || !d.seesElections() {
		return
	}
	d.commit(old, 1)
	d.wait(roundTrip)
	d.isolate(outdated...)
	d.writeN(old, d.between(4, 6))
	leader := d.replaceLeader(old, d.randomServer(outdated...))
	if leader == 0 {
		return
	}
	d.commit(leader, d.between(1, 2))
	d.wait(d.timeout / 2) // let heartbeats carry the commit index
	others := d.servers(append(outdated, leader)...)
	d.isolate(d.minority(append([]raft.NodeID{leader}, others...)...)...)
	d.wait(roundTrip)
	d.awaitMajority(false)
	d.wait(d.timeout / 2)
	d.awaitMajority(true)
}

// refusedCandidate leaves a majority in which only one server, the voter, can win an election.
// Another server asks for its vote, and duplicates of that request keep arriving until the voter
// campaigns.
//
// The script does not force elections in ever higher terms. A program that restarts its timer only
// when it adopts a higher term therefore passes, because chance soon lets the voter campaign first.
func refusedCandidate(d *driver, leader raft.NodeID) {
	down := d.minority(append([]raft.NodeID{leader}, d.servers(leader)...)...)
	if len(down) == 0 || !d.seesElections() {
		return
	}
	voter := d.randomServer(down...)
	outdated := d.servers(append(down, voter)...)
	d.isolate(outdated...)
	if !d.replicate(leader, voter, 1) {
		return
	}
	d.isolate(down...)
	d.wait(roundTrip)
	if d.repeatVoteRequests(outdated[0], voter) {
		return
	}
	// Keep further requests from the voter, to find out whether they were the cause of its silence.
	from := d.Now()
	for !d.stopped() && d.session.Judge.RequestedAt(voter) < from && d.Now() < from+4*d.timeout {
		if d.await(d.timeout/4, sends(0, voter, votes...)) != nil {
			d.handleMessages(trace.HandHold, 0, voter, votes...)
		}
	}
}

var votes = []trace.Class{trace.ClassVote, trace.ClassPreVote}

// repeatVoteRequests delivers a copy of the candidate's latest vote request to the voter four times
// per election timeout, for a little longer than the judge's liveness timeout. It stops early and
// returns true if the voter sends a request of its own.
func (d *driver) repeatVoteRequests(candidate, voter raft.NodeID) (campaigned bool) {
	var held trace.EventID
	handle := func(act trace.HandAct) {
		if !held.None() {
			d.command(trace.Command{Kind: trace.CommandMessage,
				Hand: trace.Handling{Act: act, Message: held}})
		}
	}

	j, from := d.session.Judge, d.Now()
	asks := sends(candidate, voter, votes...)
	hold := func(request trace.EventID) {
		handle(trace.HandDrop)
		held = request
		handle(trace.HandHold)
	}

	if !d.isRealTime() {
		d.campaign(candidate)
		if k := slices.IndexFunc(d.buffer, func(ev trace.Event) bool { return asks(&ev) }); k >= 0 {
			hold(d.buffer[k].ID)
		}
	}

	for !campaigned && !d.stopped() && d.Now() < from+j.Patience()+3*d.timeout {
		if sent := d.await(d.timeout/4, asks); sent != nil {
			hold(sent.ID)
		}
		handle(trace.HandDuplicate)
		campaigned = j.RequestedAt(voter) >= from
	}

	handle(trace.HandDrop)
	return campaigned
}
