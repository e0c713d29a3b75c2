package lab

import (
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// trap is a script of faults that aims at one kind of bug. It starts with no faults, and with a
// leader unless it is atStart. A program may react otherwise than the script hopes; the run is then
// still a valid one.
type trap struct {
	name  string
	needs needs
	nodes int // the least number of servers
	play  func(d *driver, leader raft.NodeID)
}

// needs is what a program must implement for a trap.
type needs uint8

const (
	needsLog needs = 1 << iota
	needsDisk
	needsSnapshots
	needsReads
	// atStart asks nothing of the program: the trap does not wait for the first leader.
	atStart
)

// traps is in the order in which the first seeds try them: those for common bugs come first.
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
	{"a forwarded write whose result is lost", needsLog | needsReads, 3, lostResult},
	{"a read's reply from before a restart", needsLog | needsReads | needsDisk, 3, oldReadReply},
	{"appends of two leaders at once", needsLog | needsDisk, 5, twoLeadersAtOnce},
}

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

// lastIndex returns where a server's log seems to end.
func (d *driver) lastIndex(id raft.NodeID) raft.Index {
	status, _ := d.Status(id)
	return status.Last.Index
}

// replicate writes at a leader, and waits until a follower has acknowledged that.
func (d *driver) replicate(leader, follower raft.NodeID, n int) bool {
	status, _ := d.Status(leader)
	last := status.Last.Index
	if other, _ := d.Status(follower); other.Last.Term == status.Term { // else it may conflict
		last = max(last, other.Last.Index)
	}
	for range n {
		d.write(leader)
	}
	return d.await(2*d.timeout, acknowledges(follower, last+raft.Index(n-1))) != nil
}

// holdNext holds the next message of some classes on a link, or a copy of it.
func (d *driver) holdNext(from, to raft.NodeID, duplicate bool, classes ...trace.Class) bool {
	sent := d.await(2*d.timeout, sends(from, to, classes...))
	if sent != nil && duplicate {
		d.holdCopy(sent)
	} else if sent != nil {
		d.messages(trace.HandHold, from, to, classes...)
	}
	return sent != nil
}

// diverge leaves a deposed leader with entries that conflict with those of its successor.
func diverge(d *driver, old raft.NodeID) (leader raft.NodeID) {
	d.commit(old, d.between(0, 2))
	d.isolate(old)
	d.writes(old, d.between(1, 4))
	if leader = d.replace(old, d.other(old)); leader != 0 {
		d.commit(leader, d.between(1, 3))
	}
	return leader
}

// abandon isolates a leader and sends it n writes that it cannot replicate. It returns the new
// leader, or 0 if none is elected.
func abandon(d *driver, old raft.NodeID, n int) raft.NodeID {
	d.commit(old, d.between(0, 1))
	d.wait(flightTime)
	d.isolate(old)
	d.writes(old, n)
	return d.replace(old, d.other(old))
}

// randomFaults inflicts the simulator's random faults while clients write and read.
func randomFaults(d *driver, _ raft.NodeID) {
	accidents := d.accidents()
	for range d.between(8, 24) {
		if d.over() {
			return
		}
		d.Accident(accidents)
		d.flush()
		d.requests()
		d.wait(raft.Time(d.rand.Below(int64(d.timeout / 2))))
		if d.rand.Below(4) == 0 {
			from, by := d.other(), 1+raft.Time(d.rand.Below(int64(2*d.timeout)))
			d.command(trace.Command{Kind: trace.CommandMessage, From: from,
				Hand: trace.Handling{Act: trace.HandDelay, By: by}})
		}
	}
}

// requests sends writes to the servers that believe to be leaders, and a read to any server.
func (d *driver) requests() {
	for _, id := range d.servers() {
		if status, _ := d.Status(id); status.Role == raft.Leader || id == d.leader() {
			d.writes(id, d.between(0, 2))
		}
	}
	d.read(d.other())
}

// frequentElections changes partitions and leaders within a few round trips of each other.
func frequentElections(d *driver, _ raft.NodeID) {
	for range d.between(10, 30) {
		switch id := d.other(); d.rand.Below(8) {
		case 0, 1:
			d.isolate(id)
		case 2:
			d.heal()
		case 3:
			d.bounce(id)
		case 4:
			d.messages([]trace.HandAct{trace.HandHold, trace.HandRelease}[d.rand.Below(2)], 0, id)
		default:
			d.campaign(id)
		}
		d.wait(raft.Time(d.rand.Below(int64(flightTime))))
		if d.chance() {
			d.requests()
		}
	}
}
