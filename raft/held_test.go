package raft

import "testing"

// A reply that was held for an fsync must not report a loss of data once the server has recovered,
// because a later reply may already have told the leader of the recovery.
func TestAHeldReplyDoesNotReportAStaleLoss(t *testing.T) {
	for _, forgot := range []bool{false, true} {
		n := &Node{cfg: Config{PromptBeats: true}, forgot: forgot, durable: 2, term: 3,
			out: &Output{}}
		held := &AppendEntriesReply{Success: true, Match: 7, Forgot: true}
		n.held = []heldMessage{{write: 2, term: 3, msg: Message{Body: held}}}
		n.release()
		if len(n.out.Send) != 1 {
			t.Fatalf("%d messages left", len(n.out.Send))
		}
		r, ok := n.out.Send[0].Body.(*AppendEntriesReply)
		if !ok || r.Forgot != forgot || r.Match != 7 {
			t.Errorf("with forgot %v it says %+v", forgot, r)
		}
	}
}
