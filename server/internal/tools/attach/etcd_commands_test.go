package attach

import (
	"fmt"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/internal/hub"
)

func TestTheOperatorChangesTheClusterAndEachChangeIsReported(t *testing.T) {
	m := newMock(t, follower(1, 2, 2, 8), leader(2, 2, 8, 8, 8, 8), follower(3, 2, 2, 8))
	lines := make(chan string, 100)
	c := begin(t, Config{URLs: []string{m.servers[0].URL}, AllowAdmin: true,
		Tell: func(line string) { lines <- line }})
	until(t, c, "all three", func(s *trace.State) bool {
		return node(s, 1).Leader == 2 && node(s, 2).Role == raft.Leader && node(s, 3).Leader == 2
	})
	change := func(g raft.Change, value string) trace.Command {
		return trace.Command{Kind: trace.CommandChange, Change: g, Value: value}
	}
	for _, test := range []struct {
		cmd  trace.Command
		want string // the request that etcd receives ("infra..."), or part of the error
	}{
		{trace.Command{Kind: trace.CommandTransfer, Node: 3},
			`infra2 transfer-leadership {"targetID":"3"}`},
		{trace.Command{Kind: trace.CommandTransfer}, `infra2 transfer-leadership {"targetID":"1"}`},
		{change(raft.Change{Remove: []raft.NodeID{1}}, ""), `infra2 remove {"ID":"1"}`},
		{change(raft.Change{Vote: []raft.NodeID{3}}, ""), `infra2 promote {"ID":"3"}`},
		{change(raft.Change{Learn: []raft.NodeID{4}}, "http://10.0.0.4:2380"),
			`infra2 add {"isLearner":true,"peerURLs":["http://10.0.0.4:2380"]}`},
		{change(raft.Change{Learn: []raft.NodeID{4}}, ""), "needs the URL"},
		{change(raft.Change{Remove: []raft.NodeID{1, 2}}, ""), "one member"},
		{trace.Command{Kind: trace.CommandKill, Node: 1}, "takes only changes"},
	} {
		before := len(lines)
		err := c.act(t.Context(), test.cmd)
		m.mu.Lock()
		got := fmt.Sprint(err)
		if err == nil {
			got = m.asked[len(m.asked)-1]
		}
		m.mu.Unlock()
		if !strings.Contains(got, test.want) {
			t.Errorf("%+v: got %s; want %s", test.cmd, got, test.want)
		}
		if err == nil && len(lines) == before {
			t.Errorf("%s was not reported", test.want)
		}
	}
}

func TestOnlyTheOperatorMayChangeACluster(t *testing.T) {
	for _, test := range []struct {
		allowed, operator bool
		want              string
	}{{false, true, whyReadOnly}, {true, false, whyNotOperator}, {true, true, ""}} {
		r := httptest.NewRequest("GET", "http://127.0.0.1/v1/watch", nil)
		r.RemoteAddr = "127.0.0.1:1234"
		if test.operator {
			r.Header.Set("Origin", "http://127.0.0.1")
		}
		c := &Cluster{cfg: Config{AllowAdmin: test.allowed}}
		if got := c.mayAct(hub.Visitor{Request: r}); got != test.want {
			t.Errorf("%+v: got %q", test, got)
		}
	}
}
