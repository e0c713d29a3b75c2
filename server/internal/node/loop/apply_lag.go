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
// writes it, and other goroutines read it.
type applyLag struct {
	commit   raft.Index    // highest commit index received; node loop only
	goal     atomic.Uint64 // index to be applied; 0 until a commit index is known
	since    atomic.Int64  // time at which the goal was set
	caughtUp atomic.Bool   // at least one goal has been reached since startup
}

// observe records the commit index in a leader's message.
func (p *applyLag) observe(m *raft.Message) {
	if a, ok := m.Body.(*raft.AppendEntries); ok {
		p.commit = max(p.commit, a.Commit)
	}
}

// update sets a new goal index once the current goal has been applied. A follower uses the commit
// index that it last received, and a leader uses its last log index. If the leader is deposed, its
// goal may never commit, so update lowers the goal to the new leader's commit index.
func (p *applyLag) update(now raft.Time, st *raft.Status) {
	next := p.commit
	if st.Role == raft.Leader {
		next = st.Last.Index
	}
	goal := raft.Index(p.goal.Load())
	if next == 0 || st.Applied < goal && goal <= next {
		return
	}
	if goal != 0 && st.Applied >= goal {
		p.caughtUp.Store(true)
	}
	p.goal.Store(uint64(next))
	p.since.Store(int64(now))
}

// Behind reports whether the node has not caught up since startup, or is slow to apply committed
// entries.
func (n *Node) Behind() bool {
	p, st := &n.applyLag, n.status.Load()
	// Allow at least an election timeout. With slow disks or links, a healthy commit can take
	// longer than maxApplyDelay, but not longer than the election timeout.
	late := n.Clock()-raft.Time(p.since.Load()) > max(maxApplyDelay, st.ElectionTimeout)
	return !p.caughtUp.Load() || late && st.Applied < raft.Index(p.goal.Load())
}
