package attach

import (
	"context"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"github.com/coder/websocket"

	"github.com/raftarium/raftarium/internal/traces/framing"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/internal/tools/attach/etcd"
)

func TestAPageOfAnEtcdBeginsWithWhatHappenedBefore(t *testing.T) {
	one := etcd.Raft{ID: 1, Term: 2, Lead: 1, State: "StateLeader", Commit: 5, Applied: 5}
	two := etcd.Raft{ID: 2, Term: 2, Lead: 1, State: "StateFollower", Commit: 5, Applied: 5}
	m := newMock(t, one, two)
	c := begin(t, Config{URLs: []string{m.servers[0].URL}})
	until(t, c, "the leader", func(s *trace.State) bool { return node(s, 1).Role == raft.Leader })
	one.Term, one.Lead, one.State = 3, 2, "StateFollower"
	two.Term, two.Lead, two.State = 3, 2, "StateLeader"
	m.set(0, false, one)
	m.set(1, false, two)
	until(t, c, "the next leader", func(s *trace.State) bool { return node(s, 2).Role == raft.Leader })

	awaitAsides(t, c, `"node":2,"icon":"leader"`, `"memory":5`)
}

// awaitAsides connects like a browser, and waits until the history and the metrics contain all parts.
func awaitAsides(t *testing.T, c *Cluster, parts ...string) {
	t.Helper()
	s := httptest.NewServer(c)
	defer s.Close()
	ctx, cancel := context.WithTimeout(t.Context(), testTimeout)
	defer cancel()
	conn, _, err := websocket.Dial(ctx, "ws"+strings.TrimPrefix(s.URL, "http")+"/?aside", nil)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.CloseNow()
	conn.SetReadLimit(framing.MaxDown)
	r := framing.NewRemote(1, func(frame []byte) {
		if err := conn.Write(ctx, websocket.MessageBinary, frame); err != nil {
			t.Error(err)
		}
	})
	r.Hello("")
	r.Open("")
	told := ""
	for slices.ContainsFunc(parts, func(part string) bool { return !strings.Contains(told, part) }) {
		kind, text, err := conn.Read(ctx)
		if err != nil {
			t.Fatalf("the page was told %s, and then: %v", told, err)
		}
		if kind == websocket.MessageText {
			told += string(text)
		}
	}
}
