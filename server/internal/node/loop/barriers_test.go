package loop

import (
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

func TestBarriersShareOnlyARequestThatStartsAfterTheirCalls(t *testing.T) {
	var now raft.Time
	n := &Node{Config: &Config{Clock: func() raft.Time { return now }}, mail: newMailbox()}
	barrier := func() <-chan Reply { return n.Submit(&Request{Kind: raft.InputRead, Barrier: true}) }
	answer := func(requests int, index raft.Index, callers ...<-chan Reply) {
		t.Helper()
		letters := n.mail.take(nil)
		if len(letters) != requests {
			t.Fatalf("%d requests were submitted, want %d", len(letters), requests)
		}
		for _, l := range letters {
			n.sendReply(&l.requests[0], Reply{Answered: trace.Answered{Index: index}})
		}
		for i, replies := range callers {
			if len(replies) == 0 || (<-replies).Index != index {
				t.Fatalf("caller %d did not get the index %d", i, index)
			}
		}
	}

	first, second, third := barrier(), barrier(), barrier()
	answer(1, 10, first)
	abandoned := &Request{Kind: raft.InputRead, Barrier: true}
	n.Submit(abandoned)
	n.Abandon(abandoned)
	now += 80 * raft.Millisecond
	answer(1, 11, second, third)
	answer(2, 12, barrier(), barrier()) // after a slow round, none is held back

	submitted, held := barrier(), barrier()
	n.sendReply(&n.mail.close()[0].requests[0], refusal(raft.WhyStopping))
	for i, replies := range []<-chan Reply{submitted, held, barrier()} {
		if len(replies) == 0 || (<-replies).Why != raft.WhyStopping {
			t.Errorf("barrier %d was not refused when the loop stopped", i)
		}
	}
}
