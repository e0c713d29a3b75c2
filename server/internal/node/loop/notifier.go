package loop

import (
	"sync"

	"github.com/raftarium/raftarium/raft"
)

// notifier broadcasts an event to any number of waiting goroutines by closing a channel.
type notifier struct {
	mu sync.Mutex
	ch chan struct{} // closed by the next notify; nil if there are no waiters
}

func (b *notifier) notify() {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.ch != nil {
		close(b.ch)
		b.ch = nil
	}
}

// StatusChanged returns a channel that is closed at the next change of the node's status, such as
// an advance of the commit index. To avoid missing a change, call it before reading Status.
func (n *Node) StatusChanged() <-chan struct{} { return n.onStatus.next() }

// next returns a channel that the next notify closes.
func (b *notifier) next() <-chan struct{} {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.ch == nil {
		b.ch = make(chan struct{})
	}
	return b.ch
}

// publishLeaderTerm makes host.Host.LeaderTerm visible to other goroutines. It must be called after
// the status has been published, so that a listener never sees an older status.
func (n *Node) publishLeaderTerm(st *raft.Status) {
	was, term := raft.Term(n.leaderTerm.Load()), raft.Term(0)
	if st.Role == raft.Leader {
		term = was
		if term != st.Term {
			term = n.host.LeaderTerm()
		}
	}
	if term != was {
		n.leaderTerm.Store(uint64(term))
		n.onLeaderTerm.notify()
	}
}

// AwaitLeaderTermChange waits until host.Host.LeaderTerm differs from known, and returns the new
// value. It returns 0 once the loop was told to stop, even if it is blocked.
func (n *Node) AwaitLeaderTermChange(known raft.Term) raft.Term {
	for !n.Quitting() {
		changed := n.onLeaderTerm.next()
		if term := raft.Term(n.leaderTerm.Load()); term != known {
			return term
		}
		select {
		case <-changed:
		case <-n.quit:
		}
	}
	return 0
}
