package loop

import (
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/host"
	"github.com/raftarium/raftarium/raft/trace"
)

// Request is what somebody asks of the core.
type Request struct {
	Kind           raft.InputKind // InputPropose, InputRead, InputTransfer or InputChange
	Op, Key, Value string         // for people
	Command        []byte         // InputPropose; InputRead: the query
	Peer           raft.NodeID    // InputTransfer
	Change         raft.Change    // InputChange
	Tag            uint64         // for whoever takes the reply
	Came           raft.Time      // when it reached the server; set when it is submitted

	to Answers
}

// Age returns how long ago a request came.
func (n *Node) Age(r *Request) time.Duration {
	return time.Duration(n.Clock()-r.Came) * time.Microsecond
}

// Reply is what became of a request.
type Reply struct {
	trace.Answered
	Result []byte
}

// MaxShown is how much of a value the events tell, in bytes.
const MaxShown = 128

// Answers takes the replies to requests. The node loop calls its methods, so they must not wait.
type Answers interface {
	// Answer takes the one reply to a request.
	Answer(r *Request, reply Reply)
	// Flush is called after the turn in which Answer was called.
	Flush()
}

// Submit hands a request to the node loop, which answers it once; nil when the loop is over.
func (n *Node) Submit(r *Request) <-chan Reply {
	reply := make(single, 1)
	r.to, r.Came = reply, n.Clock()
	if !n.mail.put(letter{kind: letterRequest, request: r}) {
		return nil
	}
	return reply
}

// single takes the reply to one request.
type single chan Reply

// Answer implements Answers.
func (s single) Answer(_ *Request, reply Reply) { s <- reply }

// Flush implements Answers.
func (single) Flush() {}

// SubmitAll hands requests to the node loop in one letter; false when the loop is over. It answers
// each of them once.
func (n *Node) SubmitAll(rs []Request, to Answers) bool {
	now := n.Clock()
	for i := range rs {
		rs[i].to, rs[i].Came = to, now
	}
	return n.mail.put(letter{kind: letterRequests, requests: rs})
}

// answer replies to a request, and remembers to flush what takes the replies.
func (n *Node) answer(r *Request, reply Reply) {
	to := r.to // the request may be submitted again as soon as it has its answer
	to.Answer(r, reply)
	if k := len(n.answered); k == 0 || n.answered[k-1] != to {
		n.answered = append(n.answered, to)
	}
}

// flush ends the replies of a turn.
func (n *Node) flush() {
	for _, to := range n.answered {
		to.Flush()
	}
	clear(n.answered)
	n.answered = n.answered[:0]
}

// handTo hands the request to the host.
func (r *Request) handTo(h *host.Host, now raft.Time) raft.Ref {
	none := trace.EventID{}
	switch r.Kind {
	case raft.InputRead:
		return h.Read(now, none, r.Op, r.Key, r.Command)
	case raft.InputTransfer:
		return h.Transfer(now, none, r.Peer)
	case raft.InputChange:
		return h.Change(now, none, r.Change)
	}
	return h.Request(now, none, r.Op, r.Key, r.Value[:min(len(r.Value), MaxShown)], r.Command)
}
