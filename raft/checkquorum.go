package raft

import "github.com/raftarium/raftarium/raft/quorum"

// checkQuorum makes the leader step down if it has not heard from a quorum within an election
// timeout (thesis 6.2). The leader also steps down if its own disk has been stuck for so long that
// a server with a working disk should take over.
func (n *Node) checkQuorum() {
	n.quorumAt = n.now + n.quorumInterval()
	n.countRoom()
	if n.cfg.StableLeader || n.cfg.TrackMachines {
		n.checkHealth()
	}
	n.reviewRetention()

	// The leader stops sending heartbeats to a transfer target once it has sent TimeoutNow. The
	// target then has nothing to reply to, so it counts as reachable without replies.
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
	if n.durable < n.lastWrite && !n.cfg.Adaptive { // with Adaptive, resignAt handles a stuck disk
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

// tallyPeers counts the voters for which yes returns true, separately for each half of a joint
// configuration. The leader always counts itself if it is a voter.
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
