package raft

// Slow state machines (Config.TrackMachines). A leader responds to a write only when its own state
// machine has applied the entry. If the machine runs outside the Raft loop and hangs, the leader
// keeps sending heartbeats and committing entries, but serves no client. Followers therefore report
// how far their machines are, in Message.NextToApply, and the leader uses that in two ways:
//
//   - It transfers leadership if a voter has applied an entry, and its own machine has still not
//     applied that entry several seconds later. The comparison is relative: if all machines are
//     equally slow, the leader stays.
//   - When it chooses a successor, it avoids voters whose machines are behind.
//
// A number of entries says nothing about the time that they take to apply. The leader instead picks
// a committed index as a goal, measures how long a machine takes to reach it, and then picks the
// next goal. A member that reports nothing, because it runs an older version, is never the reason
// for a transfer, and is never avoided.
//
// A fixed timeout would move leadership in circles when one command is slow everywhere.
//
// Reads and snapshots also delay the leader's machine, but that load would only move to the
// successor. The machine may therefore lag by the time that it has spent on them, as long as it
// keeps making progress. The host stops reporting that time if such a call hangs.

// After a voter has reached the leader's goal, the leader's machine gets as much time again as the
// voter needed, within these limits.
const (
	minMachinePatience = 2 * Second
	maxMachinePatience = 30 * Second
)

// machineGoal is a committed index that a state machine has to apply.
type machineGoal struct {
	index Index
	setAt Time // 0 if there is no goal yet
}

// ownMachine is a leader's measurement of its own state machine.
type ownMachine struct {
	goal    machineGoal
	aheadAt Time // when a voter was first seen to have reached the goal; 0 if none has

	applied  Index // the applied index at the previous heartbeat
	activeAt Time  // when the machine last applied an entry, or was busy with a read or a snapshot

	// A machine may pass several goal indexes before it has applied the entries that accumulated
	// while it was busy. These fields are therefore reset only when no voter is ahead of it.
	busy            Time // the time spent on reads and snapshots
	earlierPatience Time // the patience for the previous goal
}

// patience returns how much longer than a voter the machine may take to reach its goal.
func (m *ownMachine) patience() Time {
	voterTook := m.aheadAt - m.goal.setAt
	return min(max(voterTook, m.earlierPatience, minMachinePatience), maxMachinePatience)
}

// deadline returns the time at which the machine counts as stuck or much too slow.
func (m *ownMachine) deadline() Time {
	return min(max(m.aheadAt, m.activeAt), m.aheadAt+m.busy) + m.patience()
}

// peerMachine is a leader's measurement of a member's state machine.
type peerMachine struct {
	next   Index // the last Message.NextToApply of the member; 0 if it has reported none
	goal   machineGoal
	onTime bool // it reached the previous goal within maxMachineLag
}

// maxMachineLag returns how long a member may take to apply a committed entry, and still count as
// able to serve at once. It allows for the heartbeats and fsyncs that lie in between.
func (n *Node) maxMachineLag() Time { return 2 * n.electionTimeout() }

// learnMachine records the progress of a member's machine from its reply.
func (n *Node) learnMachine(p *progress, next Index) {
	m := &p.machine
	m.next = next
	if next > m.goal.index {
		m.onTime = m.goal.setAt != 0 && n.now-m.goal.setAt <= n.maxMachineLag()
		m.goal = machineGoal{index: n.commit, setAt: n.now}
	}
}

// machineIsBehind reports whether a member's machine would make clients wait if the member became
// the leader. That is not held against it if no voter's machine is further ahead.
func (n *Node) machineIsBehind(p *progress) bool {
	m := &p.machine
	if m.next == 0 || (m.onTime && n.now-m.goal.setAt <= n.maxMachineLag()) {
		return false
	}
	return m.next <= n.applied || n.voterHasApplied(m.next)
}

// machineIsOverdue is like machineIsBehind, but returns false until the member has had time to
// reach its goal.
func (n *Node) machineIsOverdue(p *progress) bool {
	return n.now-p.machine.goal.setAt > n.maxMachineLag() && n.machineIsBehind(p)
}

// voterHasApplied reports whether another voter that responds has applied the given entry.
func (n *Node) voterHasApplied(index Index) bool {
	for i := range n.peers {
		if p := &n.peers[i]; p.voter && p.alive() && p.machine.next > index {
			return true
		}
	}
	return false
}

// assessMachine runs with each heartbeat of a leader. It starts a leadership transfer if the
// leader's machine has been behind that of a voter for long enough.
func (n *Node) assessMachine() {
	m := &n.ownMachine
	if n.applied != m.applied {
		m.applied, m.activeAt = n.applied, n.now
	}

	switch {
	case n.applied >= m.goal.index:
		next := ownMachine{goal: machineGoal{index: n.applying, setAt: n.now}, applied: n.applied}
		if m.busy > 0 && n.voterHasApplied(n.applied+1) {
			next.busy, next.earlierPatience = min(m.busy, maxMachinePatience), m.patience()
		}
		*m = next
		return
	case m.aheadAt == 0:
		if n.voterHasApplied(m.goal.index) {
			m.aheadAt = n.now
		}
		return
	}

	if n.now < m.deadline() || n.stopping {
		return
	}
	if p := n.successorAhead(m.goal.index); p != nil {
		m.aheadAt, n.cause = n.now, 0 // if the transfer fails, the next one waits as long again
		n.transferAsked(p.id, WhySlowMachine)
	}
}

// successorAhead returns the best successor among the voters that have applied the given entry, or
// nil if none of them can take over now. Unlike other automatic transfers, this one also goes to a
// voter with a slow disk or in backoff if there is no other, because the leader serves no writes.
func (n *Node) successorAhead(index Index) (best *progress) {
	for i := range n.peers {
		p := &n.peers[i]
		if p.machine.next <= index || p.regain != 0 || n.mayTransfer(p.id) != WhyNone {
			continue
		}
		if best == nil || n.outranks(p, best) {
			best = p
		}
	}
	return best
}

// machineWasBusy records time that this server's machine has spent on reads or snapshots.
func (n *Node) machineWasBusy(took Time) {
	n.ownMachine.busy += took
	n.ownMachine.activeAt = n.now
}

// machineServedReads discounts the time of finished reads from the current goal. It replaces
// machineWasBusy if the host cannot observe a running call, as in the simulator.
func (n *Node) machineServedReads(took Time) {
	m := &n.ownMachine
	m.goal.setAt = min(m.goal.setAt+took, n.now)
	if m.aheadAt != 0 {
		m.aheadAt = min(m.aheadAt+took, n.now)
	}
}

// probeMachines is called when a read or a snapshot has occupied this server's machine for a long
// time. Machines can be compared only if there is something to apply, so an idle leader appends a
// no-op.
func (n *Node) probeMachines() {
	if n.role == Leader && n.applied == n.log.lastIndex() && len(n.conf().Voters) > 1 &&
		!n.transfer.active() && !n.noRoom {
		n.create(EntryNoop, nil, WhySlowMachine)
	}
}
