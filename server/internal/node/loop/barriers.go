package loop

import (
	"sync"
	"time"

	"github.com/raftarium/raftarium/raft"
)

// slowBarrier is a latency threshold. If the last barrier took longer, new ones are submitted at
// once. A caller would otherwise wait for two slow barriers: the one in progress, and its own.
const slowBarrier = 5 * time.Millisecond

// maxBarriers limits the barriers in progress, so that those whose callers have left cannot fill
// the backlog of a stuck machine.
const maxBarriers = 256

// barrierQueue lets concurrent callers share one barrier. A caller never joins a barrier that has
// been submitted, because its read index may be older than the call. While one is in progress, the
// next one is therefore held back, and collects the new callers, unless barriers are slow (see
// slowBarrier).
type barrierQueue struct {
	mu         sync.Mutex
	next       *SharedBarrier // not submitted yet; nil if it has no caller
	inProgress int            // the number of submitted barriers without a reply
	slow       bool           // the last one took longer than slowBarrier
}

// SharedBarrier is a barrier (see host.Host.Barrier) for which several callers may wait. It
// continues if they stop waiting.
type SharedBarrier struct {
	Done  chan struct{} // closed when Reply is set
	Reply Reply

	node *Node
}

// Barrier returns a barrier that is submitted during or after this call.
func (n *Node) Barrier() *SharedBarrier {
	q := &n.barriers
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.next == nil {
		q.next = &SharedBarrier{Done: make(chan struct{}), node: n}
	}
	b := q.next
	if q.inProgress == 0 || (q.slow && q.inProgress < maxBarriers) {
		q.submitNext()
	}
	return b
}

// submitNext must be called with q.mu held.
func (q *barrierQueue) submitNext() {
	b := q.next
	q.next = nil
	if b.node.SubmitAll([]Request{{Kind: raft.InputRead, Op: "read", Barrier: true}}, b) {
		q.inProgress++
	} else {
		b.finish(refusal(raft.WhyStopping))
	}
}

// OnReply implements Replier.
func (b *SharedBarrier) OnReply(r *Request, reply Reply) {
	b.finish(reply)
	q := &b.node.barriers
	q.mu.Lock()
	defer q.mu.Unlock()
	q.inProgress--
	q.slow = b.node.Age(r) > slowBarrier
	if q.next != nil {
		q.submitNext()
	}
}

// Flush implements Replier.
func (b *SharedBarrier) Flush() {}

func (b *SharedBarrier) finish(reply Reply) {
	b.Reply = reply
	close(b.Done)
}
