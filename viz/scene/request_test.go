package scene_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/explain/assessment"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/scene"
	"github.com/raftarium/raftarium/viz/scene/example"
)

// A client knows the outcome of its request only when the response has reached it.
func TestRequestsComeAndGo(t *testing.T) {
	const ms = raft.Millisecond
	s := example.Asked()
	s.Requests = s.Requests[2:]
	q := &s.Requests[0]
	q.Outcome, q.Due, q.EndAt, q.Back = raft.OutcomeOK, q.At+8*ms, q.At+30*ms, q.At+38*ms
	for after, want := range map[raft.Time]string{2: "· waiting", 36: "· waiting", 39: "· ok"} {
		v := view(830, 670, 1)
		v.Now = q.At + after*ms
		var p scene.Picture
		if scene.Build(&p, s, v); !strings.Contains(scene.Dump(&p), want) {
			t.Errorf("after %d ms the client does not say %q", after, want)
		}
	}
}

// The number beside a client counts only requests that still wait, and only if all are known.
func TestOnlyWaitingRequestsAreCounted(t *testing.T) {
	s := example.Asked()
	waiting := s.Requests[2]
	waiting.Outcome = 0
	answered := waiting
	answered.Outcome, answered.EndAt, answered.Back = raft.OutcomeOK, waiting.At, 0
	s.Requests = slices.Concat(slices.Repeat([]trace.Request{answered}, 500),
		slices.Repeat([]trace.Request{waiting}, 7), []trace.Request{answered, answered})
	for sampled, want := range map[bool][]string{false: {"7 more"}, true: nil} {
		v := view(830, 670, 1)
		v.Hidden, v.Now, v.Sampled = scene.HideLogs, waiting.At+raft.Millisecond, sampled
		var p scene.Picture
		scene.Build(&p, s, v)
		var got []string
		for i := range p.Shapes {
			if text := p.Shapes[i].Text; strings.HasSuffix(text, " more") {
				got = append(got, text[strings.LastIndex(text, "· ")+len("· "):])
			}
		}
		if !slices.Equal(got, want) {
			t.Errorf("sampled %v: the stage says %q, want %q", sampled, got, want)
		}
	}
}

// A real follower forwards a write that its core has refused, and the write may then succeed.
func TestARefusalByARealFollowerIsNotShownAsFinal(t *testing.T) {
	live := trace.Header{Kind: trace.Live, Clock: trace.Running}
	for _, c := range []struct {
		header           trace.Header
		server, reporter raft.NodeID // S1 is the leader
		why              raft.Reason
		want             string
	}{
		{live, 2, 2, raft.WhyNotLeader, "for the leader"},
		{live, 2, 2, raft.WhyDiskFull, "for the leader"},
		{live, 2, 2, raft.WhyTooLarge, "too large"},
		{live, 1, 1, raft.WhyDiskFull, "disk full"},
		{live, 2, trace.Clients, raft.WhyNotLeader, "not the leader"},
		{trace.Header{}, 2, 2, raft.WhyNotLeader, "not the leader"},
	} {
		s, v := example.Calm(3), view(940, 575, 1)
		s.Requests = []trace.Request{{ID: trace.EventID{Node: c.reporter, N: 1}, Node: c.server, Op: "put",
			Key: "x", Value: "1", Taken: true, Outcome: raft.OutcomeRefused, Why: c.why, EndAt: v.Now}}
		v.Assessment = new(assessment.Assessor).Assess(assessment.Input{State: s, Header: &c.header, Now: v.Now})
		var p scene.Picture
		if scene.Build(&p, s, v); !strings.Contains(scene.Dump(&p), "x = 1 · "+c.want) {
			t.Errorf("%v: %v at %v is not labelled %q", c.header.Kind, c.why.Name(), c.server, c.want)
		}
	}
}

// In a grid, a request is a diamond at its server, and its words are in a tooltip.
func TestRequestsInAGrid(t *testing.T) {
	s, v := example.Large(49), view(1280, 720, 1)
	one := example.Asked().Requests[0]
	one.Node = 7
	s.Requests = []trace.Request{one, one, one}
	var p scene.Picture
	scene.Build(&p, s, v)
	client, node := spot(t, &p, scene.TargetRequest), p.Places[6]
	if near(client.X, node.X) > 1.2*float64(node.R) || near(client.Y, node.Y) > float64(node.R) {
		t.Errorf("the client at %v, %v is not at its node %+v", client.X, client.Y, node)
	}
	v.Pointer = scene.Point{X: client.X, Y: client.Y}
	if scene.Build(&p, s, v); !strings.Contains(scene.Dump(&p), "2 more") {
		t.Error("the other two requests are not counted")
	}
}

func TestAFadingRequestFadesNothingElse(t *testing.T) {
	s, v := example.Calm(3), view(940, 575, 1)
	s.Requests = []trace.Request{{Node: 1, Op: "put", Key: "x", Value: "1", Taken: true,
		Outcome: raft.OutcomeOK, EndAt: v.Now}}
	faded := 0
	for range 100 {
		var p scene.Picture
		v.Now += 10 * raft.Millisecond
		scene.Build(&p, s, v)
		for _, shape := range p.Shapes {
			isRequest := shape.Spot >= 0 && p.Spots[shape.Spot].Target.Kind == scene.TargetRequest
			if isRequest && shape.Color.A < 255 {
				faded++
			} else if (shape.Kind == scene.Stage || shape.Text == "Leader") && shape.Color.A < 255 {
				t.Fatalf("at %v, the %v %q has faded", v.Now, shape.Kind, shape.Text)
			}
		}
	}
	if faded == 0 {
		t.Error("the request does not fade")
	}
}
