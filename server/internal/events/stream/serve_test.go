package stream

import (
	"context"
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

func TestAHubThatLeavesWhileTheLoopIsBusyIsNotSubscribed(t *testing.T) {
	var queued func(raft.Time)
	h := &Handler{
		Recorder: &Recorder{Last: func() (trace.EventID, raft.Time) { return trace.EventID{}, 0 }},
		Do: func(_ <-chan struct{}, f func(raft.Time)) bool {
			queued = f
			return false
		}}
	if h.subscribe(context.Background(), NewSubscriber()) {
		t.Fatal("subscribe reports success before the loop has run")
	}
	queued(0)
	if len(h.Recorder.subs) != 0 {
		t.Error("the loop has subscribed a hub that is gone")
	}
}
