package hub

import (
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

func TestAKeyFrameOmitsOldResultsButNoOpenRequest(t *testing.T) {
	var h Hub
	for i := range raft.Index(300) {
		h.state.Requests = append(h.state.Requests,
			trace.Request{Index: i, Outcome: raft.OutcomeOK})
	}
	h.state.Requests[7].Outcome = 0
	got := h.keyEvent(nil).Body.(trace.KeyFrame).State.Requests
	if len(got) != 1+maxKeyResults || got[0].Index != 7 || got[maxKeyResults].Index != 299 {
		t.Errorf("the key frame has the requests %+v", got)
	}
}
