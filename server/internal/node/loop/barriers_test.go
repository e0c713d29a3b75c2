package loop

import (
	"testing"

	"github.com/raftarium/raftarium/raft"
)

func TestBarriersShareOnlyARequestThatStartsAfterTheirCalls(t *testing.T) {
	var now raft.Time
	n := &Node{Config: &Config{Clock: func() raft.Time { return now }}, mail: newMailbox()}
	answer := func(requests int, index raft.Index, callers ...*SharedBarrier) {
		t.Helper()
		letters := n.mail.take(nil)
		if len(letters) != requests {
			t.Fatalf("%d requests were submitted, want %d", len(letters), requests)
		}
		for _, l := range letters {
			n.sendReply(&l.requests[0], Reply{Index: index})
		}
		for i, b := range callers {
			if b.Reply.Index != index {
				t.Fatalf("caller %d did not get the index %d", i, index)
			}
		}
	}

	first, second, third := n.Barrier(), n.Barrier(), n.Barrier()
	answer(1, 10, first)
	now += 80 * raft.Millisecond
	answer(1, 11, second, third)
	var callers []*SharedBarrier
	for range 1000 {
		callers = append(callers, n.Barrier())
	}
	answer(256, 12, callers[:256]...) // after a slow round, only the limit holds barriers back
	answer(1, 13, callers[256:]...)

	submitted, held := n.Barrier(), n.Barrier()
	n.sendReply(&n.mail.close()[0].requests[0], refusal(raft.WhyStopping))
	for i, b := range []*SharedBarrier{submitted, held, n.Barrier()} {
		if b.Reply.Why != raft.WhyStopping {
			t.Errorf("barrier %d was not refused when the loop stopped", i)
		}
	}
}
