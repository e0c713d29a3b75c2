package lab

// This file and traps_exercise_logs.go contain the fault scripts (traps) that only exercises run.
// Each aims at one mistake of beginners, and needs as little of the rest of Raft as possible.

import (
	"cmp"
	"slices"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// exerciseTraps is separate from traps, so that the seeds of other programs keep their runs.
var exerciseTraps = []trap{
	{"no faults", 0, 3, func(d *driver, _ raft.NodeID) { d.wait(d.timeout) }},
	{"a leader that falls silent", 0, 3, silentLeader},
	{"two candidates that ask each other", atStart, 3, mutualCandidates},
	{"too few votes in two elections", atStart, 5, scatteredVotes},
	{"each leader is cut off in turn", 0, 3, leadersInTurn},
	{"a vote just before a timeout", atStart, 3, lateVote},
	{"a refused vote request that is repeated", atStart, 3, repeatedRefusal},
	{"a leader that steps down and is cut off", 0, 3, deposedAndAlone},
	{"a series of writes", needsLog, 3, seriesOfWrites},
	{"writes in several terms", needsLog, 3, writesInSeveralTerms},
	{"a long conflicting log", needsLog, 3, longConflict},
	{"a conflict at the previous entry", needsLog, 3, previousConflict},
	{"a leader with a minority", needsLog, 5, leaderInMinority},
	{"followers that confirm different entries", needsLog, 5, unevenFollowers},
	{"a follower that is far behind", needsLog, 3, farBehind},
	{"a candidate with a shorter log", needsLog, 3, shorterCandidate},
	{"a longer log from an earlier term", needsLog, 3, longerCandidate},
	{"a restart of all servers", needsLog | needsDisk, 3, restartAll},
	{"Figure 8 with a new write", needsLog, 3, figure8WithWrite},
	{"a snapshot of entries that the follower has", needsSnapshots, 3, coveredSnapshot},
	{"a read before old acknowledgements", needsLog | needsReads, 3, readBeforeOldAcks},
	{"Figure 8 until the entry is overwritten", needsLog | awaitsLoss, 3, figure8ToTheEnd},
}

// startup is longer than it takes all servers to start.
const startup = 25 * raft.Millisecond

// silentLeader cuts off the leader until the others have elected a new one.
func silentLeader(d *driver, leader raft.NodeID) {
	d.wait(d.timeout / 4)
	d.isolate(d.minority(append([]raft.NodeID{leader}, d.servers(leader)...)...)...)
	d.wait(roundTrip)
	d.awaitMajority(false)
}

// mutualCandidates makes two servers campaign in the same term, and reach only each other.
func mutualCandidates(d *driver, _ raft.NodeID) {
	first := d.randomServer()
	second := d.randomServer(first)
	d.isolate(first, second)
	d.wait(startup)
	d.campaign(first)
	d.campaign(second)
	d.wait(roundTrip)
}

// scatteredVotes lets a candidate reach a different voter in each of two elections. Together they
// would be a majority.
func scatteredVotes(d *driver, _ raft.NodeID) {
	candidate := d.randomServer()
	d.wait(startup)
	for _, voter := range d.servers(candidate)[:2] {
		d.isolate(candidate, voter)
		d.campaign(candidate)
		d.wait(roundTrip)
	}
	d.heal()
	d.campaign(candidate) // before a server that has missed both elections repeats their terms
}

// leadersInTurn elects each of three servers and then cuts it off, so that every pair of them must
// elect a leader. It targets candidates that do not ask every peer.
func leadersInTurn(d *driver, _ raft.NodeID) {
	for _, id := range d.servers()[:min(3, d.run.Config.Nodes)] {
		d.heal()
		if !d.elect(id) {
			continue
		}
		d.wait(roundTrip)
		down := d.minority(append([]raft.NodeID{id}, d.servers(id)...)...)
		d.isolate(down...)
		d.wait(roundTrip)
		d.campaign(d.randomServer(down...)) // before two servers can time out together
		d.awaitMajority(false)
		// The old leader must learn the new term before the others get its outdated heartbeats.
		d.heal()
		d.cutOutbound(id, d.servers(id)...)
		d.await(d.timeout, sends(0, id, trace.ClassAppend))
		d.wait(roundTrip)
	}
}

// lateVote lets a server grant a vote a few milliseconds before its first election timeout. The
// reply is lost, so no heartbeat follows that could restart the timer.
func lateVote(d *driver, _ raft.NodeID) {
	const lead = 6 * raft.Millisecond // slightly longer than the request takes
	d.wait(startup)
	due := d.session.ElectionDue
	voter := slices.MinFunc(d.servers(), func(a, b raft.NodeID) int {
		return cmp.Compare(due(a), due(b))
	})
	left := due(voter) - d.Now()
	if left < lead || left > 4*d.timeout {
		return
	}
	candidate := d.randomServer(voter)
	d.isolate(candidate, voter)
	d.cutOutbound(voter, candidate)
	d.wait(left - lead)
	d.campaign(candidate)
	d.wait(roundTrip)
}

// repeatedRefusal lets a server vote, and then hear nothing but copies of a rival's request for the
// same term. It must refuse each of them, and must still time out.
func repeatedRefusal(d *driver, _ raft.NodeID) {
	voter := d.randomServer()
	first := d.randomServer(voter)
	rival := d.randomServer(voter, first)
	d.wait(startup)
	d.campaign(rival)
	asks := sends(rival, voter, trace.ClassVote)
	k := slices.IndexFunc(d.buffer, func(ev trace.Event) bool { return asks(&ev) })
	if k < 0 {
		return
	}
	duplicate := trace.Handling{Act: trace.HandDuplicate, Message: d.buffer[k].ID}
	d.handleMessages(trace.HandHold, rival, 0, trace.ClassVote)
	d.campaign(first)
	d.await(d.timeout, sends(voter, first, trace.ClassVoteReply))
	d.cutOutbound(first, voter)
	j, from := d.session.Judge, d.Now()
	for !d.stopped() && j.RequestedAt(voter) < from && d.Now() < from+j.Patience()+2*d.timeout {
		d.command(trace.Command{Kind: trace.CommandMessage, Hand: duplicate})
		d.wait(d.timeout / 4)
	}
}

// deposedAndAlone lets a leader learn from one reply that it has been replaced, and then cuts it
// off until it campaigns.
func deposedAndAlone(d *driver, old raft.NodeID) {
	d.isolate(old)
	leader := d.replaceLeader(old, d.randomServer(old))
	if leader == 0 {
		return
	}
	d.wait(roundTrip)
	d.heal()
	d.cutOutbound(leader, old)
	d.cutOutbound(old, leader)
	d.await(d.timeout, sends(0, old, trace.ClassAppendReply))
	d.wait(roundTrip)
	d.isolate(old)
	d.await(d.session.Judge.Patience()+d.timeout, sends(old, 0, slices.Concat(votes, appends)...))
}
