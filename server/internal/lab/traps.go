package lab

import (
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// trap is a script of faults that aims at one kind of bug. It starts with a leader and no faults.
// A program may react otherwise than the script hopes; the run is then still a valid one.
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
)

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
	{"random faults", 0, 3, randomFaults},
	{"acknowledgements from an earlier term", needsLog, 5, oldAcks},
	{"a candidate with an outdated log", needsLog, 3, outdatedCandidate},
	{"frequent elections", 0, 3, frequentElections},
}

var appends = []trace.Class{trace.ClassAppend, trace.ClassHeartbeat}

// acknowledges matches a follower's acknowledgement of entries after an index.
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
	last := max(d.lastIndex(leader), d.lastIndex(follower))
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

// lateAppend delivers an append after a later one has been acknowledged.
func lateAppend(d *driver, leader raft.NodeID) {
	follower := d.other(leader)
	d.commit(leader, d.between(0, 1))
	classes := appends
	if d.rand.Below(3) > 0 {
		d.write(leader)
		classes = appends[:1]
	}
	if d.holdNext(leader, follower, d.chance(), classes...) && d.replicate(leader, follower, 1) {
		d.release(follower)
		d.audit(follower)
	}
}

// twoCandidates lets two followers campaign in the same term. The voter gets the request of the
// first, and that of the second is held.
func twoCandidates(d *driver, voter raft.NodeID) (first, second raft.NodeID) {
	first = d.other(voter)
	second = d.other(voter, first)
	d.await(d.timeout/2, sends(voter, 0, appends...))
	d.wait(flightTime)
	d.campaign(second)
	d.messages(trace.HandHold, second, 0, trace.ClassVote)
	d.campaign(first)
	d.await(d.timeout, sends(voter, first, trace.ClassVoteReply))
	return first, second
}

func splitElection(d *driver, leader raft.NodeID) {
	first, _ := twoCandidates(d, leader)
	if d.chance() { // the request arrives after the winner's first heartbeat
		d.await(d.timeout, sends(leader, first, trace.ClassAppendReply))
	}
	d.release(0)
}

func crashAfterVote(d *driver, leader raft.NodeID) {
	first, _ := twoCandidates(d, leader)
	voter := leader
	if d.rand.Below(4) == 0 {
		voter = first
		d.awaitLeader(leader)
	}
	d.mute(first, voter)
	d.bounce(voter)
	d.release(voter)
}

// crashAfterAck restarts a follower that has just acknowledged an entry, or a leader that has just
// committed one.
func crashAfterAck(d *driver, leader raft.NodeID) {
	victim := d.other(leader)
	d.commit(leader, d.between(0, 4))
	if d.rand.Below(3) == 0 {
		d.isolate(victim)
		d.commit(leader, 1)
		victim = leader
	} else if !d.replicate(leader, victim, 1) {
		return
	}
	d.isolate(victim)
	d.bounce(victim)
	d.audit(victim)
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

func divergingLogs(d *driver, old raft.NodeID) {
	leader := diverge(d, old)
	if leader == 0 {
		return
	}
	if d.chance() { // a third leader starts its search in the middle of the conflict
		if next := d.other(old, leader); d.elect(next) {
			leader = next
		}
	}
	d.writes(leader, d.between(0, 1))
	d.heal()
	d.await(d.timeout, sends(old, leader, trace.ClassAppendReply))
	d.commit(leader, 1)
	d.wait(d.timeout / 2)
	d.audit(old)
}

// outdatedCandidate lets a server campaign whose log is longer but older, or just shorter.
func outdatedCandidate(d *driver, old raft.NodeID) {
	candidate, leader := old, old
	if d.chance() {
		leader = diverge(d, old)
		d.campaign(d.other(old, leader)) // its vote request will depose the old leader
	} else {
		candidate = d.other(old)
		d.commit(old, d.between(0, 2))
		d.wait(flightTime)
		d.isolate(candidate)
		d.commit(old, d.between(1, 2))
	}
	d.isolate(leader)
	d.wait(d.timeout / 2)
	d.elect(candidate)
}

// figure8 makes a leader replicate an entry of its own earlier term, without any new write.
func figure8(d *driver, leader raft.NodeID) {
	d.commit(leader, d.between(0, 1))
	d.wait(flightTime)
	d.isolate(leader)
	d.writes(leader, d.between(1, 3))
	away := d.servers(leader)[:(d.run.Config.Nodes-1)/2]
	d.isolate(away...)
	rival := d.other(append(away, leader)...)
	d.mute(leader, d.servers(leader)...)
	d.campaign(rival)
	d.wait(flightTime)
	d.isolate(away...)
	if d.elect(leader) {
		d.wait(d.timeout)
	}
}

// lateVotes delivers the votes of one term while their candidate campaigns for the next.
func lateVotes(d *driver, leader raft.NodeID) {
	candidate := d.other(leader)
	d.await(d.timeout/2, sends(leader, 0, appends...))
	d.wait(flightTime)
	d.campaign(candidate)
	for range d.run.Config.Nodes / 2 {
		if !d.holdNext(0, candidate, false, trace.ClassVoteReply) {
			break
		}
	}
	d.mute(candidate, d.servers(candidate)...)
	d.wait(flightTime / 4)
	d.messages(trace.HandHold, 0, candidate, trace.ClassVoteReply)
	d.campaign(candidate)
	d.messages(trace.HandRelease, 0, candidate)
	d.wait(d.timeout / 3)
}

// lateAcks delivers acknowledgements after the leader has taken entries that it could not send.
func lateAcks(d *driver, leader raft.NodeID) {
	d.commit(leader, d.between(0, 1))
	if d.chance() {
		d.write(leader)
		d.await(d.timeout, sends(leader, 0, trace.ClassAppend))
	}
	for range d.run.Config.Nodes / 2 {
		d.holdNext(0, leader, false, trace.ClassAppendReply)
	}
	d.mute(leader, d.servers(leader)...)
	d.writes(leader, d.between(1, 2))
	d.messages(trace.HandRelease, 0, leader)
	d.wait(d.timeout / 2)
}

// oldAcks delivers an acknowledgement to a leader whose log has been replaced since, in a later
// term that it leads too.
func oldAcks(d *driver, leader raft.NodeID) {
	follower := d.other(leader)
	d.isolate(leader, follower)
	d.mute(leader, follower)
	d.writes(leader, 6)
	d.isolate(leader, follower)
	if d.await(2*d.timeout, acknowledges(follower, d.lastIndex(follower))) == nil {
		return
	}
	d.messages(trace.HandHold, follower, leader, trace.ClassAppendReply)
	next := d.replace(leader, d.other(leader, follower))
	if next == 0 {
		return
	}
	d.isolate(follower)
	if !d.replicate(next, leader, 1) || !d.elect(leader) {
		return
	}
	d.wait(flightTime)
	d.isolate(leader, next)
	d.replicate(leader, next, 1)
	d.command(trace.Command{Kind: trace.CommandHeal, From: follower, To: leader})
	d.messages(trace.HandRelease, follower, leader)
	d.wait(d.timeout / 2)
}

// oldLeader delivers a deposed leader's append to a follower that has moved on.
func oldLeader(d *driver, old raft.NodeID) {
	follower := d.other(old)
	d.write(old)
	if d.await(d.timeout, sends(old, follower, trace.ClassAppend)) == nil {
		return
	}
	d.messages(trace.HandHold, old, 0, appends...)
	d.isolate(old)
	leader := d.replace(old, d.other(old, follower))
	if leader == 0 {
		return
	}
	if d.chance() {
		d.replicate(leader, follower, 1)
	} else {
		d.mute(leader, follower)
		d.bounce(follower)
	}
	d.heal()
	d.release(follower)
	d.audit(follower)
}

// staleSnapshot delivers a copy of a snapshot after the follower has gone on from it.
func staleSnapshot(d *driver, leader raft.NodeID) {
	follower := d.other(leader)
	d.isolate(follower)
	for left := d.run.snapshotEvery + 2; left > 0; left -= 3 {
		d.commit(leader, 3)
	}
	d.heal()
	if !d.holdNext(0, follower, true, trace.ClassSnapshot) {
		return
	}
	if leader = d.awaitLeader(0); leader == 0 || !d.replicate(leader, follower, 1) {
		return
	}
	if d.chance() {
		d.commit(leader, 1)
		d.wait(d.timeout / 2)
	}
	d.release(follower)
	d.wait(flightTime)
	if d.chance() {
		d.isolate(follower)
		d.bounce(follower)
	}
	d.audit(follower)
}

// staleRead reads at a leader that has been replaced. It forces no election, because a program may
// rely on its clock for reads.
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
			d.command(trace.Command{Kind: trace.CommandMessage, From: d.other(), Hand: trace.Handling{
				Act: trace.HandDelay, By: 1 + raft.Time(d.rand.Below(int64(2*d.timeout)))}})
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
