package loop

import (
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// SubmitStale queues queries to run on the local state machine, without contacting the leader. Each
// reply carries the applied index. It returns false if the loop has stopped.
func (n *Node) SubmitStale(rs []Request, to Replier) bool {
	now := n.Clock()
	for i := range rs {
		rs[i].to, rs[i].Arrived = to, now
	}
	return n.mail.put(letter{kind: letterDo, do: func(raft.Time) {
		for i := range rs {
			n.sendReply(&rs[i], n.readStale(rs[i].Command))
		}
	}})
}

// readStale runs a query on the node loop. Only key-value machines, which run inline, support it.
func (n *Node) readStale(query []byte) (reply Reply) {
	applied, term := n.host.Applied(), n.host.Status().Term
	reply.Answered = trace.Answered{Outcome: raft.OutcomeOK, Index: applied, Term: term}
	err := catchMachinePanic(func() error {
		reply.Result = n.host.Machine().Read(query)
		return nil
	})
	if err != nil {
		n.machineFailed(applied, err)
		return refusal(raft.WhyMachineFailed)
	}
	return reply
}

// ReadStale is like SubmitStale for a single query. It returns nil if the loop has stopped.
func (n *Node) ReadStale(query []byte) <-chan Reply {
	reply := make(replyChan, 1)
	if !n.SubmitStale([]Request{{Kind: raft.InputRead, Command: query}}, reply) {
		return nil
	}
	return reply
}
