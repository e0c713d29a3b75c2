package narration

import (
	"testing"

	"github.com/raftarium/raftarium/internal/explain/assessment"
	"github.com/raftarium/raftarium/internal/text/verbatim"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

func TestTheHostIsShownOnlyIfThereAreSeveral(t *testing.T) {
	verbatim.SetEnabled(true)
	defer verbatim.SetEnabled(false)
	var narrator Narrator // it is reused, so it must notice that the addresses change
	for _, c := range []struct {
		addresses []string
		want      string // for the first server
	}{
		{[]string{"127.0.0.1:7001", "127.0.0.1:7002", ""}, "port 7001 · file store"},
		{[]string{"db-1:7001", "db-2:7001"}, verbatim.Mark("db-1:7001") + " · file store"},
		{[]string{"a:7001", "a:7002", "b:7001"}, verbatim.Mark("a:7001") + " · file store"},
		{[]string{"[::1]", "[::2]"}, verbatim.Mark("[::1]") + " · file store"},
		{[]string{"[::1]:7001", "[::1]:7002"}, "port 7001 · file store"},
	} {
		s := &trace.State{}
		for i, address := range c.addresses {
			s.Nodes = append(s.Nodes, trace.NodeState{ID: raft.NodeID(i + 1), Known: true, Alive: true,
				Store: "file", Facts: []trace.Fact{{Name: factAddress, Value: address}}})
		}
		narrator.Observe(Moment{State: s, Assessment: assessment.Of(s)}, 0)
		if got := narrator.ProcessTexts(&s.Nodes[0])[0]; got != c.want {
			t.Errorf("%q: got %q, want %q", c.addresses, got, c.want)
		}
	}
}
