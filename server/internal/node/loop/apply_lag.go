package loop

import (
	"sync/atomic"

	"github.com/raftarium/raftarium/raft"
)

// maxApplyDelay is how long a server may take to apply a committed entry before it is considered
// behind. Linearizable reads on the server are delayed by the same amount.
const maxApplyDelay = raft.Second

// applyLag detects that a server is falling behind. Under load the applied index always trails the
// commit index, so comparing the two is useless. Instead, applyLag takes the commit index as a
// goal, measures how long the goal takes to be applied, and then picks the next goal. The node loop
// writes it, and other goroutines read the atomic fields.
type applyLag struct {
	commit raft.Index // highest commit index received
	// needsSnapshot is true while the leader sends a snapshot instead of entries. Its messages
	// then have no commit index.
	needsSnapshot bool
	installs      int // snapshots that were installed since the server had last caught up

	goal     atomic.Uint64 // index to be applied; 0 until a commit index is known
	since    atomic.Int64  // time at which the goal was set
	caughtUp atomic.Bool   // the previous goal was reached in time
}

// observe records the leader's commit index from m. The parameter commit is the local commit index.
func (p *applyLag) observe(m *raft.Message, commit raft.Index) {
	switch body := m.Body.(type) {
	case *raft.AppendEntries:
		p.commit = max(p.commit, body.Commit)
		p.needsSnapshot = p.needsSnapshot && body.Commit == 0
	case *raft.InstallSnapshot:
		if body.Snapshot.Index > commit {
			p.needsSnapshot = true
			p.caughtUp.Store(false)
		}
	}
}

// update sets a new goal index once the current goal has been applied. A follower uses the commit
// index that it last received, and a leader uses its last log index. If the leader is deposed, its
// goal may never commit, so update lowers the goal to the new leader's commit index.
func (p *applyLag) update(now raft.Time, st *raft.Status) {
	next := p.commit
	if st.Role == raft.Leader {
		next, p.needsSnapshot = st.Last.Index, false
	}
	goal := raft.Index(p.goal.Load())
	if next == 0 || p.needsSnapshot || (st.Applied < goal && goal <= next) {
		return
	}
	if goal != 0 && st.Applied >= goal {
		caughtUp := st.Applied >= next || (!p.late(now, st) && st.Applied >= st.Snapshot.Index)
		p.caughtUp.Store(caughtUp)
		if caughtUp {
			p.installs = 0
		}
	}
	p.goal.Store(uint64(next))
	p.since.Store(int64(now))
}

// late reports whether the goal should have been reached by now. It allows at least an election
// timeout. With slow disks or links, a healthy commit can take longer than maxApplyDelay, but not
// longer than the election timeout.
func (p *applyLag) late(now raft.Time, st *raft.Status) bool {
	return now-raft.Time(p.since.Load()) > max(maxApplyDelay, st.ElectionTimeout)
}

// Behind reports whether the node has not caught up since it started or needed a snapshot, or is
// slow to apply committed entries.
func (n *Node) Behind() bool {
	p, st := &n.applyLag, n.status.Load()
	return !p.caughtUp.Load() || (p.late(n.Clock(), st) && st.Applied < raft.Index(p.goal.Load()))
}
