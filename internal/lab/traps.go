package lab

import (
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// trap is a fault script that targets one kind of bug. It starts in a fault-free cluster that has a
// leader, unless it has the flag atStart. If the program does not react as the script expects, the
// script may miss its target, but the run remains valid.
type trap struct {
	name  string
	needs needs
	nodes int // minimum cluster size
	play  func(d *driver, leader raft.NodeID)
}

// needs is a bit set of the features that a program must implement for a fault script to apply.
type needs uint16

const (
	needsLog needs = 1 << iota
	needsDisk
	needsSnapshots
	needsReads
	needsForwarding // any server takes a client's request, and may forward it to the leader
	needsPauses
	// atStart is not a feature: it makes the script start before the first leader is elected.
	atStart
	// slowFailures is not a feature either: it sets engine.Config.SlowFailures for the run.
	slowFailures
	// awaitsLoss likewise sets judge.Config.AwaitsLoss, in an exercise that names the script.
	awaitsLoss
)

// traps lists the fault scripts in the order in which the search tries them, common bugs first.
var traps = []trap{
	{"delayed and duplicated appends", needsLog, 3, lateAppend},
	{"two candidates in one term", 0, 3, splitElection},
	{"diverging logs", needsLog, 3, divergingLogs},
	{"a crash right after a vote", needsDisk, 3, crashAfterVote},
	{"a crash right after an acknowledgement", needsLog | needsDisk, 3, crashAfterAck},
	{"Figure 8", needsLog, 3, figure8},
	{"votes from an earlier term", 0, 3, lateVotes},
	{"delayed acknowledgements", needsLog, 3, lateAcks},
	{"a stale snapshot", needsSnapshots, 3, staleSnapshot},
	{"reads at a deposed leader", needsLog | needsReads, 3, staleRead},
	{"appends from an earlier term", needsLog, 3, oldLeader},
	{"a candidate with an outdated log", needsLog, 3, outdatedCandidate},
	{"acknowledgements from an earlier term", needsLog, 5, oldAcks},
	{"random faults", 0, 3, randomFaults},
	{"a split vote", atStart, 3, splitVote},
	{"a delayed reply from a conflicting log", needsLog, 3, divergedAck},
	{"a snapshot over a conflicting log", needsSnapshots, 3, snapshotOverConflict},
	{"a stale snapshot after a restart", needsSnapshots, 3, snapshotAfterRestart},
	{"a crash right after a commit", needsLog | needsDisk, 3, crashAfterCommit},
	{"a read at a new leader", needsLog | needsReads, 3, earlyRead},
	{"a write whose leader is deposed", needsLog | needsReads, 3, deposedWrite},
	{"frequent elections", 0, 3, frequentElections},
	{"several lost appends in a row", needsLog, 3, lostAppends},
	{"a candidate whose log was truncated", needsLog, 3, truncatedCandidate},
	{"a forwarded write whose result is lost", needsLog | needsForwarding, 3, lostResult},
	{"a read's reply from before a restart", needsLog | needsForwarding | needsDisk, 3,
		oldReadReply},
	{"appends of two leaders at once", needsLog | needsDisk, 5, twoLeadersAtOnce},
	{"a leader that stays unreachable", slowFailures, 3, unreachableLeader},
	{"a follower that stays unreachable", needsLog | slowFailures, 3, unreachableFollower},
	{"a crash after a vote in a known term", needsDisk, 3, crashAfterLateVote},
	{"a stream of refused vote requests", needsLog | slowFailures, 3, refusedCandidate},
	{"a new leader during a pause", needsPauses, 3, deposedDuringPause},
	{"a rival candidate during a pause", needsPauses, 3, rivalDuringPause},
	{"a crash before a save", needsPauses | needsDisk, 3, crashBeforeSave},
	{"a later election during a pause", needsPauses, 3, outvotedDuringPause},
	{"a later append during a pause", needsPauses | needsLog, 3, overtakenAppend},
	{"a re-election during a pause", needsPauses | needsLog, 5, pausedAcks},
	{"random pauses", needsPauses, 3, randomPauses},
}

// laterTraps follow the other scripts in the search. An exercise uses them only after linkedSeeds.
var laterTraps = []trap{
	{"a conflict in the middle of a batch", needsLog, 3, conflictInBatch},
	{"a delayed append with an earlier term's entry", needsLog, 3, lateRepair},
	{"a snapshot from a later term", needsSnapshots | needsDisk, 3, snapshotOfLaterTerm},
	{"a bare majority with conflicting logs", needsLog, 3, conflictingMajority},
}

// linkedSeeds is the number of seeds of an exercise without Scripts that must keep their runs,
// because links to failing runs of the last test contain them.
const linkedSeeds = 150

var appends = []trace.Class{trace.ClassAppend, trace.ClassHeartbeat}

// acknowledges returns a predicate for a follower's successful replies to appends that end at an
// index greater than after.
func acknowledges(follower raft.NodeID, after raft.Index) func(*trace.Event) bool {
	return func(ev *trace.Event) bool {
		b, _ := ev.Body.(trace.Sent)
		reply, ok := b.Message.Body.(*raft.AppendEntriesReply)
		return ok && b.Message.From == follower && reply.Success && reply.Match > after
	}
}

// lastIndex returns the last index of a server's log, as inferred from its messages.
func (d *driver) lastIndex(id raft.NodeID) raft.Index {
	status, _ := d.Status(id)
	return status.Last.Index
}

// replicate sends n writes to the leader, and reports whether the follower acknowledges them in
// time.
func (d *driver) replicate(leader, follower raft.NodeID, n int) bool {
	status, _ := d.Status(leader)
	last := status.Last.Index
	// The follower's last index is used only if its last entry is from the leader's term. Otherwise
	// its log may conflict with the leader's log and be truncated.
	if other, _ := d.Status(follower); other.Last.Term == status.Term {
		last = max(last, other.Last.Index)
	}
	for range n {
		d.write(leader)
	}
	return d.await(2*d.timeout, acknowledges(follower, last+raft.Index(n-1))) != nil
}

// holdNext waits for the next message of the given classes on a link and holds it back. If
// duplicate is set, it holds back a copy instead. It returns false if no such message is sent in
// time.
func (d *driver) holdNext(from, to raft.NodeID, duplicate bool, classes ...trace.Class) bool {
	sent := d.await(2*d.timeout, sends(from, to, classes...))
	if sent != nil && duplicate {
		d.holdCopy(sent)
	} else if sent != nil {
		d.handleMessages(trace.HandHold, from, to, classes...)
	}
	return sent != nil
}

// diverge deposes the leader old and leaves it with entries that conflict with its successor's log.
// It returns the successor, or 0.
func diverge(d *driver, old raft.NodeID) (leader raft.NodeID) {
	d.commit(old, d.between(0, 2))
	d.isolate(old)
	d.writeN(old, d.between(1, 4))
	leader = d.replaceLeader(old, d.randomServer(old))
	if leader != 0 {
		d.commit(leader, d.between(1, 3))
	}
	return leader
}

// abandon isolates a leader and sends it n writes that it cannot replicate. It returns the new
// leader, or 0 if none is elected.
func abandon(d *driver, old raft.NodeID, n int) raft.NodeID {
	d.commit(old, d.between(0, 1))
	d.wait(roundTrip)
	d.isolate(old)
	d.writeN(old, n)
	return d.replaceLeader(old, d.randomServer(old))
}

// randomFaults injects the simulator's random faults while clients write and read.
func randomFaults(d *driver, _ raft.NodeID) {
	nemesis := d.nemesis()
	for range d.between(8, 24) {
		if d.stopped() {
			return
		}
		d.Accident(nemesis)
		d.flush()
		d.requests()
		d.wait(raft.Time(d.rand.Below(int64(d.timeout / 2))))
		if d.rand.Below(4) == 0 {
			from, by := d.randomServer(), 1+raft.Time(d.rand.Below(int64(2*d.timeout)))
			d.command(trace.Command{Kind: trace.CommandMessage, From: from,
				Hand: trace.Handling{Act: trace.HandDelay, By: by}})
		}
	}
}

// requests sends writes to all servers that consider themselves leader, and a read to a random
// server.
func (d *driver) requests() {
	for _, id := range d.servers() {
		if status, _ := d.Status(id); status.Role == raft.Leader || id == d.leader() {
			d.writeN(id, d.between(0, 2))
		}
	}
	d.read(d.randomServer())
}

// frequentElections injects partitions, restarts and elections less than a round trip apart.
func frequentElections(d *driver, _ raft.NodeID) {
	for range d.between(10, 30) {
		switch id := d.randomServer(); d.rand.Below(8) {
		case 0, 1:
			d.isolate(id)
		case 2:
			d.heal()
		case 3:
			d.crashAndRestart(id)
		case 4:
			acts := []trace.HandAct{trace.HandHold, trace.HandRelease}
			d.handleMessages(acts[d.rand.Below(2)], 0, id)
		default:
			d.campaign(id)
		}
		d.wait(raft.Time(d.rand.Below(int64(roundTrip))))
		if d.coinFlip() {
			d.requests()
		}
	}
}
