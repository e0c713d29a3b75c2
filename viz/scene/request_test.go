package scene_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/scene"
	"github.com/raftarium/raftarium/viz/scene/example"
)

// A request is seen on its way to the node, and its answer on the way back; only then does the
// client know it.
func TestRequestsComeAndGo(t *testing.T) {
	const ms = raft.Millisecond
	s := example.Asked()
	s.Requests = s.Requests[2:]
	q := &s.Requests[0]
	q.Taken, q.Due, q.EndAt, q.Back = false, q.At+8*ms, q.At+30*ms, q.At+38*ms
	// look gives how far from its client something travels, and what the client knows.
	look := func(after raft.Time) (away float32, knows string) {
		v := view(830, 670, 1)
		v.Hidden = scene.HideLogs
		v.Now = q.At + after
		var p scene.Picture
		scene.Build(&p, s, v)
		client := spot(t, &p, scene.TargetRequest)
		for i := range p.Shapes {
			sh := &p.Shapes[i]
			if sh.Kind == scene.Line && sh.Fade {
				away = client.X - sh.X2
				away = max(away, -away)
			}
			if sh.Text == "waiting" || sh.Text == "ok" {
				knows = sh.Text
			}
		}
		return away, knows
	}
	q.Outcome = 0
	a, _ := look(2 * ms)
	b, _ := look(6 * ms)
	if a == 0 || b <= a {
		t.Errorf("on its way the request is %v and then %v away from its client", a, b)
	}
	q.Taken, q.Outcome = true, raft.OutcomeOK
	if at, knows := look(20 * ms); at != 0 || knows != "waiting" {
		t.Errorf("while the node works something travels at %v, and the client %q", at, knows)
	}
	c, _ := look(32 * ms)
	d, knows := look(36 * ms)
	if d == 0 || c <= d || knows != "waiting" {
		t.Errorf("on its way back the answer is %v and then %v away, and the client %q", c, d, knows)
	}
	if _, knows := look(39 * ms); knows != "ok" {
		t.Errorf("with the answer the client says %q", knows)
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
				got = append(got, text)
			}
		}
		if !slices.Equal(got, want) {
			t.Errorf("sampled %v: the stage says %q, want %q", sampled, got, want)
		}
	}
}

// Among rows there is room for one request at each node; that more wait is seen behind it.
func TestRequestsAmongRows(t *testing.T) {
	s := example.Large(49)
	one := example.Asked().Requests[0]
	one.Node = 7
	edges := func() (paths int) {
		var p scene.Picture
		scene.Build(&p, s, view(1280, 720, 1))
		client, node := spot(t, &p, scene.TargetRequest), p.Places[6]
		if dx, dy := client.X-node.X, client.Y-node.Y; dx*dx+dy*dy > 2*node.R*node.R {
			t.Errorf("the client at %v, %v is not at its node %+v", client.X, client.Y, node)
		}
		for i := range p.Shapes {
			if p.Shapes[i].Kind == scene.Path && p.Shapes[i].Count == 3 {
				paths++
			}
		}
		return paths
	}
	s.Requests = append(s.Requests, one)
	alone := edges()
	s.Requests = append(s.Requests, one, one)
	if more := edges(); more != alone+1 {
		t.Errorf("of three requests %d edges are seen behind the first, want 1", more-alone)
	}
}
