package panel

import (
	"strings"
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// Servers that the observer cannot reach count neither as an outage nor as failed, and their old
// roles are not shown as current.
func TestPanelsDoNotCountServersThatAreNotVisibleAsFailed(t *testing.T) {
	s := newStory(3)
	hide := func(at raft.Time, id raft.NodeID) {
		s.add(at, trace.Supervisor, trace.Measured{Node: id, Facts: []trace.Fact{
			{Name: trace.FactNotVisible, Value: "the connection fails"},
			{Name: trace.FactRemedy, Value: "add --member m=URL to the command"}}})
		s.add(at, trace.Supervisor, trace.Silent{Node: id})
	}
	view := func(summary string, service Service) (v View) {
		t.Helper()
		Build(&v, s.input())
		if v.Summary != summary || v.Service != service || !v.Bears.Unknown {
			t.Errorf("got %q, %+v, %+v; want %q, %+v", v.Summary, v.Service, v.Bears, summary,
				service)
		}
		return v
	}
	s.lead(50*ms, 2, 1, "x=1")
	s.note(50*ms, 1, raft.Note{Kind: raft.NoteBecameFollower, Term: 1, Peer: 2})
	hide(100*ms, 2)
	hide(100*ms, 3)
	v := view("S2 leads; S2 and S3 are not visible from here", Service{Writes: true})
	if n := v.Nodes[1]; n.Role != raft.Leader || n.Known || n.Caption != "not visible from here" ||
		!strings.Contains(n.NotVisible, "--member m=URL") {
		t.Errorf("S2 is %+v", n)
	}
	if v.Log.HoldText != "" {
		t.Errorf("the log panel counts only the visible servers: %q", v.Log.HoldText)
	}
	if len(v.Camps) != 1 || !v.Camps[0].Leads || len(v.Camps[0].Nodes) != 1 {
		t.Errorf("the camps are %+v", v.Camps)
	}
	hide(200*ms, 1)
	v = view("No server is visible from here", Service{Unknown: true})
	if v.Nodes[1].Role == raft.Leader || len(v.Camps) > 0 {
		t.Errorf("the stale leader is shown: %+v, %+v", v.Nodes[1], v.Camps)
	}
	for _, outage := range v.Lanes.Outages {
		if outage.From >= 100*ms {
			t.Errorf("the timeline has the outage %v", outage)
		}
	}
}
