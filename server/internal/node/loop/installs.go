package loop

import "github.com/raftarium/raftarium/raft"

// This file warns when a server installs one snapshot after another without catching up.

const installAdvice = "write more slowly until it has caught up, and check the speed of its " +
	"network, disk and state machine, and the free disk space on the leader"

// maxOffers is how many snapshots a leader may offer to a member without a warning, if the member
// has installed none of them. A transfer starts again when its snapshot is deleted.
const maxOffers = 3

// memberInstalls is what a leader has seen of a member since it last had caught up.
type memberInstalls struct {
	offers    int
	first     raft.Index // the index of the first snapshot that was offered
	installed bool
}

// observeInstalls follows a leader's notes about members that need a snapshot.
func (r *reporter) observeInstalls(n *raft.Note) {
	m := r.installs[n.Peer]
	switch {
	case r.isLedger: // its members skip compacted entries, and nothing is retained for them
	case n.Kind == raft.NoteProgress:
		if m != nil && n.Match >= m.first {
			m.installed = true
		}
	case n.Kind == raft.NoteSnapshotOffered && m == nil:
		r.installs[n.Peer] = &memberInstalls{offers: 1, first: n.Index}
	case n.Kind == raft.NoteSnapshotOffered:
		m.offers++
		if m.installed || m.offers > maxOffers {
			r.repeatedOffers.warn(r.log, "a member needs another snapshot before it has caught "+
				"up; if this continues, "+installAdvice, "member", n.Peer.String(), "snapshots",
				m.offers)
		}
	case n.Why == raft.WhyCaughtUp || n.Why == raft.WhyUnreachable:
		delete(r.installs, n.Peer)
	}
}

// logInstall logs that this server has installed a snapshot from the leader.
func (n *Node) logInstall(note *raft.Note) {
	r := n.reporter
	r.installed.info(r.log, "a snapshot from the leader was installed", "leader",
		note.Peer.String(), "index", uint64(note.Index), "bytes", note.Size)
	n.applyLag.installs++
	if n.applyLag.installs > 1 && !r.isLedger {
		r.repeatedInstalls.warn(r.log, "this server has installed another snapshot before it had "+
			"caught up; if this continues, "+installAdvice, "index", uint64(note.Index),
			"snapshots", n.applyLag.installs)
	}
}
