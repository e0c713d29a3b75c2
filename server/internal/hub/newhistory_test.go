package hub

import (
	"slices"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/traces/framing"
	"github.com/raftarium/raftarium/raft/check"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/internal/events/historyjson"
)

func TestEveryViewerLearnsOfANewHistory(t *testing.T) {
	f := start(t, Config{Engine: "etcd", Members: []trace.Member{{ID: 1}, {ID: 3}}})
	slow, quick := f.dial(), f.watch()
	slow.write(framing.Append(nil, 0, framing.Hello{Major: trace.Major, Credit: 50_000}))
	slow.write(framing.Append(nil, 1, framing.Open{}))
	slow.await("the state", ofKind(trace.KindKeyFrame))
	f.hub.Found(slices.Concat(found(1, 1, leads(2)), found(3, 1, leads(2)))...)
	slow.await("a real violation", ofKind(trace.KindViolation))
	f.hub.Tell(trace.Caption{Text: strings.Repeat("x", 50_000)}) // exceeds the credit
	f.hub.BeginHistory("the cluster ID has changed")
	f.hub.Join(trace.Member{ID: 2})
	quick.await("the new history", ofKind(trace.KindNewHistory))
	slow.write(framing.Append(nil, 1, framing.Credit{Bytes: 1 << 20}))
	slow.await("the gap", ofKind(trace.KindMissed))
	f.hub.Found(found(2, 1, leads(2))...)
	for _, v := range []*testViewer{slow, quick} {
		v.await("the new leader", numbered(2, 1))
		if len(v.state.Nodes) != 1 || len(v.state.Broken) > 0 {
			t.Errorf("the state still has the old cluster: %+v", v.state)
		}
		var broken []trace.Violation
		c := check.New(v.remote.Header())
		for i := range v.events {
			broken = append(broken, c.Observe(&v.events[i])...)
		}
		if len(broken) != 1 || c.Report()[0].Status != check.Broken {
			t.Errorf("a recording has the violations %v, want only the real one", broken)
		}
	}
	past, _ := f.hub.past.Since(0)
	if text := string(historyjson.Encode(past)); !strings.Contains(text, "a new history begins") {
		t.Errorf("a page that connects later receives %s", text)
	}
}
