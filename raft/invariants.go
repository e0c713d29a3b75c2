package raft

import "fmt"

// checkPeers panics with Broken if a leader's progress for any member violates an invariant. Step
// calls it if Config.SelfCheck is set, as it is in simulations.
func (n *Node) checkPeers() {
	if n.role != Leader {
		return
	}
	for i := range n.peers {
		p := &n.peers[i]
		if i > 0 && n.peers[i-1].id >= p.id {
			n.broken("members %v and %v are out of order", n.peers[i-1].id, p.id)
		}
		if what := n.violatedInvariant(p); what != "" {
			n.broken("what is known of %v (%v, match %d, next %d): %s", p.id, p.state, p.match,
				p.next, what)
		}
	}
}

// violatedInvariant describes the invariant that a member's progress violates. It returns an empty
// string if there is none.
func (n *Node) violatedInvariant(p *progress) string {
	last, k := n.log.lastIndex(), len(p.inflight)
	switch {
	case p.match >= p.next || p.next > last+1:
		return fmt.Sprintf("the log ends at %d", last)
	case (p.voter || p.outgoing) && !p.member:
		return "it votes and is no member"
	case p.id == n.cfg.ID:
		return ""
	case p.state != Replicate && (k > 0 || p.window != 0):
		return "appends are in flight, and it gets one at a time"
	case p.state == Replicate && p.wait != waitNone:
		return "it is waited for, and appends follow one another"
	case p.state == Replicate && p.room == roomForNone:
		return "it has no room, and would get entries"
	case p.state == Replicate && k > 0 && p.inflight[k-1].last != p.next-1:
		return fmt.Sprintf("the last append in flight ends at %d", p.inflight[k-1].last)
	case p.state == Replicate && k > 0 && p.inflight[0].last <= p.match:
		return fmt.Sprintf("the append in flight to %d is acknowledged", p.inflight[0].last)
	case p.state == Probe && p.wait == waitLate:
		return "a heartbeat ends each probe"
	case p.state == Snapshot && p.offset > p.snapshot.Size:
		return fmt.Sprintf("the snapshot has %d bytes, and %d were sent", p.snapshot.Size, p.offset)
	case p.short && !p.remind && p.acked > p.match:
		return "it seems to have lost what it had acknowledged, and is not asked"
	}
	return ""
}
