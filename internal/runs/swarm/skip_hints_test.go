package swarm

import (
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/explain/eventtext"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

func TestSkipHintsIsSafeAndLive(t *testing.T) {
	rejections := 0
	for seed := range uint64(30) {
		cfg := Config(seed, 2*raft.Second)
		cfg.SkipHints = true
		result, err := RunWith(cfg, Options{Observe: func(ev *trace.Event) {
			sent, _ := ev.Body.(trace.Sent)
			reply, _ := sent.Message.Body.(*raft.AppendEntriesReply)
			if reply == nil || reply.Rejected == 0 {
				return
			}
			rejections++
			if reply.Hint != 0 || reply.HintTerm != 0 ||
				reply.Why == raft.WhyLogTooShort || reply.Why == raft.WhyLogConflict {
				t.Fatalf("seed %d: %v sent a hint: %+v", seed, ev.ID.Node, reply)
			}
			if text := eventtext.MessageText(&sent.Message); strings.Contains(text, "try after") {
				t.Fatalf("seed %d: the text of a rejection has a hint: %s", seed, text)
			}
		}})
		if err != nil || result.Verdict.Failed() {
			t.Errorf("seed %d: %+v, %v", seed, result, err)
		}
	}
	if rejections == 0 {
		t.Error("no append was rejected")
	}
}
