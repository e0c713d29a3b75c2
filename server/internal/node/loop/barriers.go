package loop

import (
	"slices"
	"sync"
	"time"

	"github.com/raftarium/raftarium/raft"
)

// slowBarrier is the duration above which barriers are not held back. Each would otherwise wait for
// a slow network or state machine twice.
const slowBarrier = 5 * time.Millisecond

// barrierQueue lets concurrent barriers share one request to the host. A barrier never joins a
// request that has been submitted, because its read index may be older than the call. While a
// request is in progress, new barriers are therefore held back, and share the next one.
type barrierQueue struct {
	mu         sync.Mutex
	held       []*Request
	inProgress int  // the number of shared requests without a reply
	slow       bool // the last one took longer than slowBarrier
}

// sharedBarrier is the Replier of a request that stands for several barriers.
type sharedBarrier struct {
	node     *Node
	barriers []*Request
}

// submitBarrier submits a barrier whose Replier is a replyChan, or holds it back.
func (n *Node) submitBarrier(r *Request) {
	q := &n.barriers
	q.mu.Lock()
	defer q.mu.Unlock()
	q.held = append(q.held, r)
	if q.inProgress == 0 || q.slow {
		n.submitHeldBarriers()
	}
}

// submitHeldBarriers must be called with the queue's mutex held.
func (n *Node) submitHeldBarriers() {
	q := &n.barriers
	if len(q.held) == 0 {
		return
	}
	shared := &sharedBarrier{node: n, barriers: q.held}
	request := Request{Kind: raft.InputRead, Op: q.held[0].Op, Barrier: true}
	q.held = nil
	if n.SubmitAll([]Request{request}, shared) {
		q.inProgress++
	} else {
		shared.replyToAll(refusal(raft.WhyStopping))
	}
}

// remove drops a barrier if it is still held back.
func (q *barrierQueue) remove(r *Request) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.held = slices.DeleteFunc(q.held, func(held *Request) bool { return held == r })
}

// OnReply implements Replier.
func (s *sharedBarrier) OnReply(r *Request, reply Reply) {
	q := &s.node.barriers
	q.mu.Lock()
	q.inProgress--
	q.slow = s.node.Age(r) > slowBarrier
	s.node.submitHeldBarriers()
	q.mu.Unlock()
	s.replyToAll(reply)
}

// Flush implements Replier.
func (s *sharedBarrier) Flush() {}

func (s *sharedBarrier) replyToAll(reply Reply) {
	for _, r := range s.barriers {
		r.to.OnReply(r, reply)
	}
}
