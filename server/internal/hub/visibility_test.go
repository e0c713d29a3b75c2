package hub

import (
	"testing"

	"github.com/raftarium/raftarium/internal/testenv/worldtest"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// A member of a third-party cluster must not be shown as failed before its first response, whether
// it is polled or streams its events.
func TestMembersThatHaveNotAnsweredAreNotVisible(t *testing.T) {
	for _, streams := range []bool{false, true} {
		f := start(t, Config{Engine: "etcd", Streams: streams})
		v := f.watch()
		titled := func(want string) {
			v.until(want, func() bool {
				title, _, _ := worldtest.Why(&v.state)
				return title == want
			})
		}
		for id := range raft.NodeID(3) {
			f.hub.Join(trace.Member{ID: id + 1})
		}
		titled("No server is visible from here")
		f.hub.Found(found(1, 1, trace.KeyFrame{State: &trace.State{Nodes: []trace.NodeState{
			{ID: 1, Boot: 1, Known: true, Alive: true, Term: 4, Leader: 2}}}})...)
		if !streams { // for a polled member, the poller clears the mark
			f.hub.Tell(trace.Measured{Node: 1, Facts: []trace.Fact{{Name: trace.FactNotVisible}}})
		}
		titled("S2 leads term 4")
	}
}
