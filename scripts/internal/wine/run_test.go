//go:build unix

package wine

import (
	"context"
	"encoding/json"
	"net/http"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/coder/websocket"

	"github.com/raftarium/raftarium/internal/testenv/apitest"
	"github.com/raftarium/raftarium/internal/testenv/ports"
	"github.com/raftarium/raftarium/internal/traces/framing"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/scripts/internal/harness"
	"github.com/raftarium/raftarium/server/wire"
)

// cluster is a 'raftarium run' under Wine.
type cluster struct {
	*prefix
	t       *testing.T
	addr    string
	api     *apitest.Client
	process *harness.Process
}

func (c *cluster) start() {
	c.t.Helper()
	// A server that exits by itself stays down, so that the test notices it.
	if err := c.process.Start([]string{"wine", c.path("raftarium.exe"), "run", "--listen", c.addr,
		"--data", "Z:" + c.path("live data"), "--restart", "never"}); err != nil {
		c.t.Fatal(err)
	}
	c.await("all servers follow a leader", caughtUp)
}

// await polls the cluster's status until it satisfies a condition, and returns that status.
func (c *cluster) await(what string, done func(wire.Metadata) bool) (status wire.Metadata) {
	c.t.Helper()
	ctx, cancel := context.WithTimeout(c.t.Context(), time.Minute)
	defer cancel()
	if err := harness.Poll(ctx, 50*time.Millisecond, func() bool {
		if err := c.process.ExitError(); err != nil {
			c.t.Fatal(err)
		}
		r := c.api.Once("GET", "http://"+c.addr+"/v1/status", "")
		status = wire.Metadata{}
		return json.Unmarshal([]byte(r.Body), &status) == nil && len(status.Nodes) == 3 && done(status)
	}); err != nil {
		c.t.Fatalf("waiting until %s: %+v\n%s", what, status, c.process.Output())
	}
	return status
}

func caughtUp(status wire.Metadata) bool {
	return status.Leader != nil && !slices.ContainsFunc(status.Nodes, func(n wire.NodeStatus) bool {
		return !n.Alive || n.Doubtful || n.LastApplied != status.Nodes[*status.Leader-1].LastIndex
	})
}

// act sends a command as the web UI does, and waits for its effect on the server.
func (c *cluster) act(kind trace.CommandKind, id raft.NodeID, done func(wire.NodeStatus) bool) {
	c.t.Helper()
	ctx := c.t.Context()
	conn, _, err := websocket.Dial(ctx, "ws://"+c.addr+"/v1/watch",
		&websocket.DialOptions{HTTPHeader: http.Header{"Origin": {"http://" + c.addr}}})
	if err != nil {
		c.t.Fatal(err)
	}
	defer conn.CloseNow()
	conn.SetReadLimit(framing.MaxDown)
	remote := framing.NewRemote(1, func(frame []byte) {
		_ = conn.Write(ctx, websocket.MessageBinary, frame) // the next read or the wait fails too
	})
	remote.Hello("")
	remote.Open("")
	for err == nil && !remote.Ready() {
		var frame []byte
		if _, frame, err = conn.Read(ctx); err == nil {
			err = remote.Feed(frame)
		}
	}
	if err == nil {
		err = remote.Do(trace.Command{Kind: kind, Node: id})
	}
	if err != nil {
		c.t.Fatal(err)
	}
	c.await(kind.String()+" takes effect on "+id.String(), func(status wire.Metadata) bool {
		return done(status.Nodes[id-1])
	})
}

func TestALocalClusterKeepsItsData(t *testing.T) {
	p := newPrefix(t)
	compile(t, "build", "-buildvcs=false", "-o", p.path("raftarium.exe"), harness.Raftarium)
	c := &cluster{prefix: p, t: t, addr: ports.MustReserve(t, 1)[0], api: apitest.New(t),
		process: &harness.Process{Log: p.path("run.log"), Env: p.env, StopTimeout: time.Minute}}
	t.Cleanup(c.process.Kill)
	url := "http://" + c.addr + "/v1/kv/"
	values := map[string]string{"first": "\x1b[31mred", "second": "2", "third": "3"}
	put := func(key string) { c.api.Must("PUT", url+key, values[key]) }

	c.start()
	put("first")
	killed := *c.await("the write is applied", caughtUp).Leader
	c.act(trace.CommandKill, killed, func(n wire.NodeStatus) bool { return !n.Alive })
	put("second")
	// The other servers compact their logs, so the restarted one has to receive a snapshot.
	for id := raft.NodeID(1); id <= 3; id++ {
		if id != killed {
			c.act(trace.CommandSnapshot, id, func(n wire.NodeStatus) bool { return n.FirstIndex > 1 })
		}
	}
	c.act(trace.CommandRestart, killed, func(n wire.NodeStatus) bool { return n.SnapshotIndex > 0 })
	put("third")
	c.await("the restarted server has caught up", caughtUp)

	if err := c.process.Stop(syscall.SIGINT); err != nil { // Wine delivers it as Ctrl-C
		t.Fatalf("stopping the cluster: %v\n%s", err, c.process.Output())
	}
	c.start()
	for key, want := range values {
		if got := c.api.Must("GET", url+key, "").Body; got != want {
			t.Errorf("after the second start, %s is %q, want %q", key, got, want)
		}
	}
	out := p.runInConsole(t, "raftarium.exe", "get", "first", "--endpoints", c.addr)
	if !strings.Contains(out, `\x1b[31mred`) {
		t.Errorf("get did not escape the value on a console: %q", out)
	}
	p.run(t, "wine", "raftarium.exe", "backup", "saved", "--endpoints", c.addr)
	out = p.run(t, "wine", "raftarium.exe", "restore", "saved", "--data", "new data")
	if !strings.Contains(out, `--data "new data"`) || strings.Contains(out, "/dev/") ||
		strings.Contains(out, "\\\n") {
		t.Errorf("restore printed commands that are not for Windows:\n%s", out)
	}
}
