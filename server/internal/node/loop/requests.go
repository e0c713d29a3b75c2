package loop

import (
	"context"
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/host"
	"github.com/raftarium/raftarium/raft/trace"
)

// Request is a client or administrative operation for the Raft core.
type Request struct {
	Kind           raft.InputKind // InputPropose, InputRead, InputTransfer or InputChange
	Op, Key, Value string         // labels for trace events and metrics
	Command        []byte         // the command of InputPropose, or the query of InputRead
	Barrier        bool           // InputRead does not call the machine; see host.Host.Barrier
	Peer           raft.NodeID    // the target of InputTransfer
	Change         raft.Change    // the membership change of InputChange
	Tag            uint64         // opaque value for the Replier
	Arrived        raft.Time      // set when the request is submitted

	to Replier

	// Only the node loop accesses these fields.
	ref       raft.Ref // set when the request is passed to the host
	abandoned bool
}

// Age returns the time since a request was submitted.
func (n *Node) Age(r *Request) time.Duration {
	return time.Duration(n.Clock()-r.Arrived) * time.Microsecond
}

// Reply is the outcome of a Request, with the state machine's result.
type Reply struct {
	trace.Answered
	Result []byte
}

func refusal(why raft.Reason) Reply {
	return Reply{Outcome: raft.OutcomeRefused, Why: why}
}

// MaxTracedValue is how many bytes of a request's value are included in trace events.
// Viewers of all versions rely on this number to recognize their requests; see receipts.Matches.
const MaxTracedValue = 128

// Replier receives the replies to requests. Its methods run on the node loop and must not block.
type Replier interface {
	// OnReply is called exactly once for each request.
	OnReply(r *Request, reply Reply)
	// Flush is called at the end of each loop iteration in which OnReply was called.
	Flush()
}

// Submit queues a request, and returns a channel that receives its reply. It returns nil if the
// loop has stopped.
func (n *Node) Submit(r *Request) <-chan Reply {
	reply := make(replyChan, 1)
	r.to, r.Arrived = reply, n.Clock()
	if !n.mail.put(letter{kind: letterRequest, request: r}) {
		return nil
	}
	return reply
}

// ProposeChange calls decide on the node loop, and proposes the membership change that it returns,
// unless that is nil. It does not wait for the result.
func (n *Node) ProposeChange(decide func(*raft.Status) *raft.Change) {
	n.Post(func(now raft.Time) {
		if change := decide(n.status.Load()); change != nil {
			n.startRequest(&Request{Kind: raft.InputChange, Change: *change, Arrived: now,
				to: make(replyChan, 1)})
		}
	})
}

// abandonTimeout limits how long Abandon waits for a busy node loop.
const abandonTimeout = 100 * time.Millisecond

// Abandon reports that the caller no longer waits for the replies to submitted requests. Those that
// have not reached the core are withdrawn, and are refused with raft.WhyAbandoned before Abandon
// returns, unless the loop is busy. The others may never get a reply. A retry needs a new Request.
func (n *Node) Abandon(requests ...*Request) {
	ctx, cancel := context.WithTimeout(context.Background(), abandonTimeout)
	defer cancel()
	n.Do(ctx.Done(), func(now raft.Time) {
		for _, r := range requests {
			r.abandoned = true // it may be a deferred read that is still in the mailbox
			if n.waiting[r.ref] == r && !n.halted {
				n.host.Abandon(now, r.ref)
				delete(n.waiting, r.ref) // frees the command, even if it is in the log
			}
		}
	})
}

// replyChan is a Replier for a single request.
type replyChan chan Reply

// OnReply implements Replier.
func (s replyChan) OnReply(_ *Request, reply Reply) { s <- reply }

// Flush implements Replier.
func (replyChan) Flush() {}

// SubmitAll queues a batch of requests whose replies go to the given Replier. It returns false if
// the loop has stopped.
func (n *Node) SubmitAll(rs []Request, to Replier) bool {
	now := n.Clock()
	for i := range rs {
		rs[i].to, rs[i].Arrived = to, now
	}
	return n.mail.put(letter{kind: letterRequests, requests: rs})
}

// sendReply passes a reply to the request's Replier, and schedules that Replier to be flushed.
func (n *Node) sendReply(r *Request, reply Reply) {
	to := r.to // r may be reused as soon as OnReply is called
	to.OnReply(r, reply)
	if k := len(n.toFlush); k == 0 || n.toFlush[k-1] != to {
		n.toFlush = append(n.toFlush, to)
	}
}

// flush flushes every Replier that received a reply in this iteration of the loop.
func (n *Node) flush() {
	for _, to := range n.toFlush {
		to.Flush()
	}
	clear(n.toFlush)
	n.toFlush = n.toFlush[:0]
}

// submitTo calls the host method that matches the request's kind.
func (r *Request) submitTo(h *host.Host, now raft.Time) raft.Ref {
	none := trace.EventID{}
	switch r.Kind {
	case raft.InputRead:
		if r.Barrier {
			return h.Barrier(now, none, r.Op)
		}
		return h.Read(now, none, r.Op, r.Key, r.Command)
	case raft.InputTransfer:
		return h.Transfer(now, none, r.Peer)
	case raft.InputChange:
		return h.Change(now, none, r.Change)
	}
	return h.Request(now, none, r.Op, r.Key, r.Value[:min(len(r.Value), MaxTracedValue)], r.Command)
}
