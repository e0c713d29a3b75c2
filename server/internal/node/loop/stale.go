package loop

import (
	"sync"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// SubmitStale has the node answer queries from what it has applied, without asking the leader. The
// replies have the index of the last entry that it had applied. It is false when the loop is over.
func (n *Node) SubmitStale(rs []Request, to Answers) bool {
	now := n.Clock()
	for i := range rs {
		rs[i].to, rs[i].Came = to, now
	}
	return n.mail.put(letter{kind: letterDo, do: func(raft.Time) {
		st := n.host.Status()
		for i := range rs {
			n.answer(&rs[i], Reply{trace.Answered{Outcome: raft.OutcomeOK, Index: st.Applied,
				Term: st.Term}, n.host.Machine().Read(rs[i].Command)})
		}
	}})
}

// ReadStale is SubmitStale for one query; nil when the loop is over.
func (n *Node) ReadStale(query []byte) <-chan Reply {
	reply := make(single, 1)
	if !n.SubmitStale([]Request{{Kind: raft.InputRead, Command: query}}, reply) {
		return nil
	}
	return reply
}

// bell wakes all who wait for the log to grow.
type bell struct {
	mu   sync.Mutex
	rung chan struct{} // closed by the next ring; nil if no goroutine waits for it
}

func (b *bell) ring() {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.rung != nil {
		close(b.rung)
		b.rung = nil
	}
}

// Grown returns a channel that is closed when the status of the node changes next, as it does when
// more of the log is committed. Ask for it before you look at the status.
func (n *Node) Grown() <-chan struct{} {
	n.grown.mu.Lock()
	defer n.grown.mu.Unlock()
	if n.grown.rung == nil {
		n.grown.rung = make(chan struct{})
	}
	return n.grown.rung
}
