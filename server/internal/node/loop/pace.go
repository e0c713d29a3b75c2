package loop

import (
	"sync/atomic"

	"github.com/raftarium/raftarium/raft"
)

// paceTime is how long a server may take to apply what was committed before it counts as behind: a
// read waits for that.
const paceTime = raft.Second

// pace tells whether a server keeps up. New entries come all the time, so it remembers what was
// committed at one moment, and when that is applied takes the next such goal. The node loop writes
// it, and others read.
type pace struct {
	heard raft.Index    // the newest commit index that a leader has named; the loop's alone
	goal  atomic.Uint64 // an index that is to be applied; 0 before a leader has named one
	since atomic.Int64  // when it became the goal
	kept  atomic.Bool   // a goal was reached since the start
}

// hear takes note of a leader's message.
func (p *pace) hear(m *raft.Message) {
	if a, ok := m.Body.(*raft.AppendEntries); ok {
		p.heard = max(p.heard, a.Commit)
	}
}

// step looks at how the node stands. All that a leader has in its log is to be committed; once it
// has lost its lead that may never come, and what the next leader names is the goal.
func (p *pace) step(now raft.Time, st *raft.Status) {
	next := p.heard
	if st.Role == raft.Leader {
		next = st.Last.Index
	}
	goal := raft.Index(p.goal.Load())
	if next == 0 || st.Applied < goal && goal <= next {
		return
	}
	if goal != 0 && st.Applied >= goal {
		p.kept.Store(true)
	}
	p.goal.Store(uint64(next))
	p.since.Store(int64(now))
}

// Behind reports whether the node has not kept up.
func (n *Node) Behind() bool {
	p, st := &n.pace, n.status.Load()
	// On slow disks and links a commit takes longer than paceTime, but less than an election.
	late := n.Clock()-raft.Time(p.since.Load()) > max(paceTime, st.ElectionTimeout)
	return !p.kept.Load() || late && st.Applied < raft.Index(p.goal.Load())
}
