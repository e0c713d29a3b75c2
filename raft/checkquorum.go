package raft

import "github.com/raftarium/raftarium/raft/quorum"

// checkQuorum steps down when no quorum was heard within a time-out, or when its own disk has stood
// still for so long that a leader with a working one should take over (thesis 6.2).
func (n *Node) checkQuorum() {
	n.quorumAt = n.now + n.quorumInterval()
	n.countRoom()
	// Who was told to stand for election gets no word, and so has nothing to answer.
	voters, outgoing := n.tallyPeers(func(p *progress) bool {
		return p.contact == contactRecent || n.toldToStand(p)
	})
	for i := range n.peers {
		n.peers[i].checked()
	}
	if !n.cfg.CheckQuorum {
		return
	}
	stuck := Time(0)
	if n.durable < n.lastWrite && !n.cfg.Adaptive { // otherwise see resignAt
		stuck = n.now - n.writeSince
	}
	switch {
	case !n.rules.Agree(voters, outgoing):
		n.note(Note{Kind: NoteQuorumLost, Term: n.term, Count: uint32(voters.Yes)})
		n.becomeFollower(n.term, 0, WhyNoQuorum)
	case n.rules.Stuck(stuck, n.cfg.ElectionMax) && len(n.conf().Voters) > 1:
		n.becomeFollower(n.term, 0, WhyWaitsForDisk)
	}
}

// tallyPeers counts the voters of which yes holds, in each half of the configuration; a leader is
// always one of them, where it has a vote.
func (n *Node) tallyPeers(yes func(*progress) bool) (voters, outgoing quorum.Tally) {
	for i := range n.peers {
		p := &n.peers[i]
		add := 0
		if p.id == n.cfg.ID || yes(p) {
			add = 1
		}
		if p.voter {
			voters.Of, voters.Yes = voters.Of+1, voters.Yes+add
		}
		if p.outgoing {
			outgoing.Of, outgoing.Yes = outgoing.Of+1, outgoing.Yes+add
		}
	}
	return voters, outgoing
}
