package peers

import (
	"testing"

	"github.com/raftarium/raftarium/raft"
)

// TestSmallMessagesPassLargeOnes checks which of a leader's messages may overtake queued log
// entries.
func TestSmallMessagesPassLargeOnes(t *testing.T) {
	l := &link{queue: make(chan raft.Message, 9), priority: make(chan raft.Message, 9)}
	l.up.Store(true)
	entries := []raft.Entry{{Index: 8}, {Index: 9}}
	for i, c := range []struct {
		body   raft.Body
		passes bool
	}{
		{&raft.AppendEntries{PrevIndex: 7}, false},
		{&raft.AppendEntries{PrevIndex: 7, Entries: entries}, false},
		// the follower would reject this heartbeat if it overtook the entries
		{&raft.AppendEntries{PrevIndex: 9}, false},
		{&raft.AppendEntries{PrevIndex: 7}, true}, // a heartbeat at an acknowledged index
		{&raft.AppendEntries{}, true},
		{&raft.RequestVote{}, true},
		{&raft.AppendEntriesReply{}, false},
		{&raft.InstallSnapshot{}, false},
		// a retransmission of earlier entries
		{&raft.AppendEntries{PrevIndex: 3, Entries: entries[:1]}, false},
		{&raft.AppendEntries{PrevIndex: 4}, false},
	} {
		if why := l.enqueue(raft.Message{Body: c.body}); why != 0 {
			t.Fatalf("message %d is dropped: %v", i, why)
		}
		if passes := len(l.priority) == 1; passes != c.passes {
			t.Errorf("message %d, %+v, passes others: %v", i, c.body, passes)
		}
		select {
		case <-l.priority:
		case <-l.queue:
		}
	}
}
