package raft

import "slices"

// Backoff for automatic leadership transfers (Config.StableLeader). A leader transfers leadership
// on its own initiative to a preferred server (preferred.go), and away from a slow disk
// (slowleader.go). Each transfer costs an election, so it must not go to a server that will soon
// lose leadership again.
//
// Every server records which members have failed as leader. Followers keep these records too, so
// the next leader has them without any message. A leader transfers leadership to such a member only
// after the member has been healthy without interruption for its backoff, which doubles with each
// failure. A server whose link keeps going down is therefore not chosen at all, once its backoff
// exceeds the time between two outages. The records are not persisted.

const (
	minBackoff = 2 * Second
	maxBackoff = 64 * Second
	// failureLifetime is how long a server remembers a member's last failure.
	failureLifetime = 600 * Second
)

// succession is what a server has observed about the leaders of its group.
type succession struct {
	leader      NodeID // the last known leader; 0 for none
	term        Term   // the term in which it was leader
	transferred bool   // it has asked another server to campaign
	slow        bool   // at that time, it reported a disk that is much slower than this server's
	// predecessor is the leader before it, if that one transferred leadership. It has failed too if
	// it turns out not to be healthy, for example because its disk hangs.
	predecessor NodeID
	failures    []failure
}

// failure records that a member has failed as leader, or has failed to take over leadership.
type failure struct {
	id      NodeID
	backoff Time
	at      Time // when the member last failed or stopped being healthy
}

// peerHealth is a leader's record of whether a member keeps up with it.
type peerHealth struct {
	healthySince Time   // the start of its uninterrupted healthy period; 0 if it is not healthy
	mustMatch    Index  // the commit index at the previous health check
	postponedFor Reason // the reason in the last note that postponed a transfer to it
}

// observeTransfer is called when the election for the given term is a leadership transfer.
func (n *Node) observeTransfer(term Term) {
	if s := &n.succession; n.cfg.StableLeader && term == s.term+1 && !s.transferred {
		s.transferred, s.slow = true, muchSlower(n.latency.otherDisks, n.latency.disk)
	}
}

// observeLeader is called when this server learns who leads the current term. The previous leader
// has failed, unless it transferred leadership for a reason other than a slow disk.
func (n *Node) observeLeader(leader NodeID) {
	s := &n.succession
	if !n.cfg.StableLeader || s.term == n.term {
		return
	}
	predecessor := s.leader
	if predecessor != 0 && (!s.transferred || s.slow) {
		n.recordFailure(predecessor)
		predecessor = 0
	}
	*s = succession{leader: leader, term: n.term, predecessor: predecessor, failures: s.failures}
}

// recordFailure starts or doubles a member's backoff.
func (n *Node) recordFailure(id NodeID) {
	s := &n.succession
	s.failures = slices.DeleteFunc(s.failures, func(f failure) bool {
		return n.now-f.at >= failureLifetime
	})
	if f := n.failureOf(id); f != nil {
		f.backoff, f.at = min(2*f.backoff, maxBackoff), n.now
		return
	}
	s.failures = append(s.failures, failure{id: id, backoff: minBackoff, at: n.now})
}

// failureOf returns the record of a member's recent failures, or nil if there are none.
func (n *Node) failureOf(id NodeID) *failure {
	for i := range n.succession.failures {
		if f := &n.succession.failures[i]; f.id == id && n.now-f.at < failureLifetime {
			return f
		}
	}
	return nil
}

// transferFailed counts an automatic transfer that has timed out as a failure of its target.
func (n *Node) transferFailed(t *transfer) {
	if !n.cfg.StableLeader || t.ref != 0 {
		return
	}
	n.recordFailure(t.to)
	if p := n.peer(t.to); p != nil {
		p.healthySince = 0
	}
}

// checkHealth runs with each quorum check of a leader. A member is healthy if it has responded
// since the previous check, has every entry that was committed by then, and has neither a slow disk
// nor a slow state machine.
func (n *Node) checkHealth() {
	for i := range n.peers {
		p := &n.peers[i]
		healthy := p.contact == contactRecent && p.state == Replicate && p.match >= p.mustMatch &&
			p.regain == 0 && !n.hasSlowDisk(p) && !n.machineIsOverdue(p)
		p.mustMatch = n.commit
		if s := &n.succession; !healthy && s.predecessor == p.id && p.id != n.cfg.ID {
			s.predecessor = 0
			n.recordFailure(p.id)
		}
		switch {
		case healthy && p.healthySince == 0:
			p.healthySince = n.now
		case !healthy && p.healthySince != 0:
			p.healthySince = 0
			if f := n.failureOf(p.id); f != nil {
				f.at = n.now // keep the record for as long as the member is unstable
			}
		}
	}
}

// objection returns the reason why a leader should not choose p as its successor now, or WhyNone.
func (n *Node) objection(p *progress) Reason {
	if p.logDeleted {
		return WhyLogDeleted
	}
	if n.machineIsBehind(p) {
		return WhySuccessorBehind
	}
	if !n.cfg.StableLeader {
		return WhyNone
	}
	if n.hasSlowDisk(p) {
		return WhySuccessorSlow
	}
	if f := n.failureOf(p.id); f != nil && !n.healthyFor(p, f.backoff) {
		return WhyBackoff
	}
	return WhyNone
}

// healthyFor reports whether p has been healthy without interruption for the given time.
func (n *Node) healthyFor(p *progress, span Time) bool {
	return p.healthySince != 0 && n.now-p.healthySince >= span
}

// mayChoose reports whether a leader may make an automatic transfer to p, which has caught up. It
// notes an objection when it first applies.
func (n *Node) mayChoose(p *progress) bool {
	if !n.cfg.StableLeader && !n.cfg.TrackMachines {
		return true
	}
	why := n.objection(p)
	if why != WhyNone && why != p.postponedFor {
		n.note(Note{Kind: NoteTransferRefused, Why: why, Peer: p.id})
	}
	p.postponedFor = why
	// A member reports its fsync time only in replies to heartbeats, so wait for a few of those.
	return why == WhyNone && n.healthyFor(p, n.heartbeatTimeout())
}
