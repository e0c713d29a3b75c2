package server_test

import (
	"encoding/json"
	"errors"
	"testing"
	"time"

	"github.com/coder/websocket"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server"
)

// Additional groups quiesce even if the round-trip time is close to the heartbeat interval. The
// first group never quiesces.
func TestOnlyAdditionalGroupsQuiesce(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	c, links := newProxiedCluster(t, 3, func(cfg *server.Config) { cfg.Groups = []string{"a"} })
	c.leader()
	for _, w := range links {
		w.delay.Store(int64(15 * time.Millisecond))
	}
	c.must(1, "PUT", "/v1/groups/a/kv/x", "1") // the first group has been idle for longer
	c.awaitQuiescent(1)
	for id := range c.servers {
		first, other := c.metric(id, "resting"), c.metric(id, `resting{group="a"}`)
		if first != "0" || other != "1" {
			t.Errorf("at %v the metric is %s for the first group and %s for the other", id, first,
				other)
		}
	}
}

// A leader that runs release 0.2 requests quiescence with a websocket text
// frame. The receiver must ignore that frame and keep the connection open.
func TestAnOlderServersRequestToQuiesceIsIgnored(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 2, nil)
	c.shutdown(2)
	hello, err := json.Marshal(c.hello())
	if err != nil {
		t.Fatal(err)
	}
	m := c.message()
	m.Term, m.Body = 99, &raft.AppendEntries{}
	conn := c.dial(t.Context(), 1, "/v1/peer?from=2")
	if err := errors.Join(conn.Write(t.Context(), websocket.MessageText, hello),
		conn.Write(t.Context(), websocket.MessageText,
			[]byte(`{"rest":{"group":"1","says":"may rest","try":1,"term":1,"last":1}}`)),
		conn.Write(t.Context(), websocket.MessageBinary, trace.AppendMessage(nil, &m))); err != nil {
		t.Fatal(err)
	}
	c.until("the next message is delivered", func() bool { return c.servers[1].Status().Term == 99 })
}
