package server_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/coder/websocket"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server"
	"github.com/raftarium/raftarium/server/internal/node/groups"
	"github.com/raftarium/raftarium/server/internal/node/peers"
	"github.com/raftarium/raftarium/server/wire"
)

// dial opens a websocket to a server, as a member.
func (c *cluster) dial(ctx context.Context, id raft.NodeID, path string) *websocket.Conn {
	c.t.Helper()
	// Little memory in the socket, so that who does not read is soon noticed.
	small := func(ctx context.Context, network, addr string) (net.Conn, error) {
		conn, err := (&net.Dialer{}).DialContext(ctx, network, addr)
		if err == nil {
			err = conn.(*net.TCPConn).SetReadBuffer(16 << 10)
		}
		return conn, err
	}
	conn, _, err := websocket.Dial(ctx, "ws://"+c.members[id]+path, &websocket.DialOptions{
		HTTPClient: &http.Client{Transport: &http.Transport{DialContext: small}},
		HTTPHeader: http.Header{"Authorization": {"Bearer members only"}}})
	if err != nil {
		c.t.Fatal(err)
	}
	c.t.Cleanup(func() { _ = conn.CloseNow() })
	return conn
}

// Short names for the tables below.
type (
	hello = peers.Hello
	msg   = raft.Message
)

func (c *cluster) hello() peers.Hello {
	return peers.Hello{Version: 1, Group: uint64(groups.RaftID(c.uuid)), Cluster: c.uuid,
		From: 2, Boot: 7, Process: 1}
}

func (c *cluster) message() raft.Message {
	return raft.Message{ID: 1, Group: groups.RaftID(c.uuid), From: 2, FromBoot: 7, To: 1, Term: 1,
		Body: &raft.RequestVote{ForTerm: 1}}
}

func TestBadPeersAreRefusedWithASentence(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 2, nil)
	c.shutdown(2)
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	good, err := json.Marshal(c.hello())
	if err != nil {
		t.Fatal(err)
	}
	for name, test := range map[string]struct {
		says   string
		hello  func(h *hello)
		first  string // in the place of the hello
		second func() (websocket.MessageType, []byte)
	}{
		"another version":  {says: "version 2", hello: func(h *hello) { h.Version = 2 }},
		"another cluster":  {says: "belongs to cluster", hello: func(h *hello) { h.Cluster[0]++ }},
		"another group":    {says: "belongs to cluster", hello: func(h *hello) { h.Group++ }},
		"another name":     {says: "the query names", hello: func(h *hello) { h.From = 3 }},
		"no incarnation":   {says: "incarnation", hello: func(h *hello) { h.Boot = 0 }},
		"nobody's name":    {says: "not the ID of another", hello: func(h *hello) { h.From = 0 }},
		"no address":       {says: "not host:port", hello: func(h *hello) { h.Address = "there" }},
		"too many names":   {says: "at most 512", hello: func(h *hello) { h.Addresses = manyNames() }},
		"another's again":  {says: "now says", second: c.again(func(h *hello) { h.From = 3 })},
		"another life":     {says: "now says", second: c.again(func(h *hello) { h.Boot++ })},
		"no JSON":          {says: "malformed", first: "hello"},
		"a long hello":     {says: "longer than", first: `"` + strings.Repeat("x", 70_000) + `"`},
		"garbage":          {says: "decoding a message", second: bytesFrame([]byte{0xff, 0xff})},
		"text":             {says: "malformed", second: textFrame},
		"somebody else's":  {says: "arrived on", second: c.spoiled(func(m *msg) { m.From = 3 })},
		"an older life's":  {says: "arrived on", second: c.spoiled(func(m *msg) { m.FromBoot-- })},
		"to somebody else": {says: "arrived on", second: c.spoiled(func(m *msg) { m.To = 3 })},
		"without a number": {says: "arrived on", second: c.spoiled(func(m *msg) { m.ID = 0 })},
	} {
		t.Run(name, func(t *testing.T) {
			h, first, from := c.hello(), good, raft.NodeID(2)
			if test.hello != nil {
				test.hello(&h)
				first, _ = json.Marshal(h)
			}
			if h.From == 0 {
				from = 0
			}
			conn := c.dial(ctx, 1, fmt.Sprintf("/v1/peer?from=%d", from))
			if test.first != "" {
				first = []byte(test.first)
			}
			if err := conn.Write(ctx, websocket.MessageText, first); err != nil {
				t.Fatal(err)
			}
			if test.second != nil {
				kind, b := test.second()
				if err := conn.Write(ctx, kind, b); err != nil {
					t.Fatal(err)
				}
			}
			_, _, err := conn.Read(ctx)
			var closed websocket.CloseError
			if !errors.As(err, &closed) || closed.Code != websocket.StatusPolicyViolation ||
				!strings.Contains(closed.Reason, test.says) {
				t.Errorf("wanted a refusal that says %q, got %v", test.says, err)
			}
		})
	}
}

func TestAPeerFromBeforeRelease010IsRefused(t *testing.T) {
	t.Parallel()
	const advice = "runs a release before 0.10; upgrade all servers to 0.12"
	log := heard{records: make(chan slog.Record, 10), text: "S2 " + advice}
	c := newCluster(t, 1, func(cfg *server.Config) { cfg.Log = slog.New(log) })
	c.leader()

	// Like an old server, S2 accepts the connections of S1.
	old := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		conn, err := websocket.Accept(w, r, nil)
		for err == nil {
			_, _, err = conn.Read(r.Context())
		}
	}))
	defer old.Close()
	address := old.Listener.Addr().String()
	c.changed(1, `{"learn":[2],"addresses":{"2":"`+address+`"}}`)

	greet := func(h hello) *websocket.Conn {
		text, _ := json.Marshal(h)
		conn := c.dial(t.Context(), 1, "/v1/peer?from=2")
		if err := conn.Write(t.Context(), websocket.MessageText, text); err != nil {
			t.Fatal(err)
		}
		return conn
	}
	h := c.hello()
	h.Process, h.Level, h.Record = 0, 4, &wire.Record{Machine: "ledger", HasData: true}
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	for range 3 {
		_, _, err := greet(h).Read(ctx)
		closed, _ := errors.AsType[websocket.CloseError](err)
		if !strings.Contains(closed.Reason, advice) {
			t.Fatalf("the connection ends with %v, want a refusal", err)
		}
	}

	c.until("the refusal is logged", func() bool { return len(log.records) > 0 })
	c.until("the status shows the refusal", func() bool {
		return strings.Contains(c.member(1, 2).Unreachable, advice)
	})
	if strings.Contains(c.must(1, "GET", "/metrics", "").body, `feature_level{peer="S2"}`) {
		t.Error("the level in the refused hello was recorded")
	}
	if status := c.must(1, "GET", "/v1/status", "").body; strings.Contains(status, "mismatches") {
		t.Errorf("the record in the refused hello was compared: %s", status)
	}

	greet(c.hello())
	c.until("the upgraded peer is accepted", func() bool { return c.member(1, 2).Unreachable == "" })
	c.shutdown(1)
	if n := len(log.records); n != 1 {
		t.Errorf("three refusals were logged %d times, want once", n)
	}
}

// again is a hello that comes behind the first one.
func (c *cluster) again(spoil func(h *hello)) func() (websocket.MessageType, []byte) {
	h := c.hello()
	spoil(&h)
	b, err := json.Marshal(h)
	if err != nil {
		c.t.Fatal(err)
	}
	return func() (websocket.MessageType, []byte) { return websocket.MessageText, b }
}

func manyNames() map[raft.NodeID]string {
	names := map[raft.NodeID]string{}
	for id := range 600 {
		names[raft.NodeID(id+1)] = "h:1"
	}
	return names
}

func bytesFrame(b []byte) func() (websocket.MessageType, []byte) {
	return func() (websocket.MessageType, []byte) { return websocket.MessageBinary, b }
}

func textFrame() (websocket.MessageType, []byte) { return websocket.MessageText, []byte("x") }

func (c *cluster) spoiled(spoil func(m *msg)) func() (websocket.MessageType, []byte) {
	m := c.message()
	spoil(&m)
	return bytesFrame(trace.AppendMessage(nil, &m))
}

func TestPeersQueryMustNameIt(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1, nil)
	for query, status := range map[string]int{"from=me": http.StatusBadRequest,
		"from=2&to=3": http.StatusMisdirectedRequest} {
		a := c.ask(1, "GET", "/v1/peer?"+query, "", "Authorization", "Bearer members only")
		if a.status != status {
			t.Errorf("%s: %d %s", query, a.status, a.body)
		}
	}
}

func TestOversizedPeerFrameIsRefused(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 2, nil)
	c.shutdown(2)
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	conn := c.dial(ctx, 1, "/v1/peer?from=2")
	hello, err := json.Marshal(c.hello())
	if err != nil {
		t.Fatal(err)
	}
	if err := conn.Write(ctx, websocket.MessageText, hello); err != nil {
		t.Fatal(err)
	}
	// The server may hang up while the frame is still on its way.
	writeErr := conn.Write(ctx, websocket.MessageBinary, make([]byte, 9<<20))
	_, _, err = conn.Read(ctx)
	if ctx.Err() != nil || err == nil {
		t.Errorf("a frame of 9 MiB was taken: %v, %v", writeErr, err)
	}
}

func TestMessageOfAPeerReachesTheCore(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 2, nil)
	c.shutdown(2)
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	conn := c.dial(ctx, 1, "/v1/peer?from=2")
	hello, err := json.Marshal(c.hello())
	if err != nil {
		t.Fatal(err)
	}
	if err := conn.Write(ctx, websocket.MessageText, hello); err != nil {
		t.Fatal(err)
	}
	m := c.message()
	m.Term = 77
	m.Body = &raft.RequestVote{ForTerm: 77}
	if err := conn.Write(ctx, websocket.MessageBinary, trace.AppendMessage(nil, &m)); err != nil {
		t.Fatal(err)
	}
	c.until("its term has arrived", func() bool { return c.servers[1].Status().Term >= 77 })
}

func TestOneWayCutStopsOneWayOnly(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 2, func(cfg *server.Config) { cfg.AllowFaults = true })
	leader, other := c.leader(), c.follower()
	list := "[" + other.String()[1:] + "]"
	// The follower hears nothing any more and asks for pre-votes; what it says still arrives.
	c.cut(leader, `{"to":`+list+`}`)
	c.until("the follower misses its leader", func() bool {
		return c.servers[other].Status().Role == raft.PreCandidate
	})
	heard := c.received(leader)
	c.until("the leader still hears it", func() bool { return c.received(leader) != heard })
	c.cut(leader, `{"from":`+list+`}`)
	before, got := c.metric(leader, `messages_dropped_total{why="cut"}`), c.received(leader)
	c.until("it drops what it hears", func() bool {
		return c.metric(leader, `messages_dropped_total{why="cut"}`) != before
	})
	if now := c.received(leader); now != got {
		t.Errorf("messages came through a cut: %s, before %s", now, got)
	}
	c.cut(leader, `{}`)
	c.leader()
}

// received gives how many messages of each class a server's core got.
func (c *cluster) received(id raft.NodeID) string {
	c.t.Helper()
	var all []string
	for line := range strings.Lines(c.ask(id, "GET", "/metrics", "").body) {
		if strings.HasPrefix(line, "raftarium_messages_received_total{") {
			all = append(all, strings.TrimSpace(line))
		}
	}
	return strings.Join(all, " ")
}

// metric gives the value of one line of /metrics.
func (c *cluster) metric(id raft.NodeID, name string) string {
	c.t.Helper()
	for line := range strings.Lines(c.ask(id, "GET", "/metrics", "").body) {
		if rest, ok := strings.CutPrefix(line, "raftarium_"+name+" "); ok {
			return strings.TrimSpace(rest)
		}
	}
	c.t.Fatalf("there is no metric %s", name)
	return ""
}

func TestNodeThatIsStartedCutOffSendsNothing(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 2, func(cfg *server.Config) { cfg.AllowFaults = true })
	id, other := c.follower(), c.leader()
	c.shutdown(id)
	c.shutdown(other)
	c.start(other)
	adjust := c.adjust
	c.adjust = func(cfg *server.Config) {
		adjust(cfg)
		cfg.Cut = wire.Cut{To: []raft.NodeID{other}}
	}
	s := c.start(id)
	c.until("both have tried to be elected", func() bool {
		return c.metric(id, `messages_dropped_total{why="cut"}`) > "1" &&
			s.Status().Role == raft.PreCandidate &&
			c.servers[other].Status().Role == raft.PreCandidate
	})
	for line := range strings.SplitSeq(c.received(other), " raftarium") {
		if !strings.HasSuffix(line, " 0") {
			t.Errorf("a message came through: %s", line)
		}
	}
	if a := c.ask(id, "GET", "/v1/status", ""); !strings.Contains(a.body, `"cut":{`) {
		t.Errorf("its status says nothing of the cut: %s", a.body)
	}
	c.cut(id, `{}`)
	c.leader()
}

// heard keeps what is logged and tells of each record.
type heard struct {
	slog.Handler
	records chan slog.Record
	text    string
}

func (h heard) Enabled(context.Context, slog.Level) bool { return true }

func (h heard) WithAttrs([]slog.Attr) slog.Handler { return h }

func (h heard) Handle(_ context.Context, r slog.Record) error {
	r.Attrs(func(a slog.Attr) bool {
		if strings.Contains(a.Value.String(), h.text) {
			select {
			case h.records <- r:
			default:
			}
		}
		return true
	})
	return nil
}

// TestShutdownIsNoFaultOfPeers shuts a server down slowly, as it must wait for a client that has
// sent half a request, so that its peers still send to it.
func TestShutdownIsNoFaultOfPeers(t *testing.T) {
	t.Parallel()
	log := heard{records: make(chan slog.Record, 1), text: "the server is shutting down"}
	c := newCluster(t, 3, func(cfg *server.Config) { cfg.Log = slog.New(log) })
	id := c.follower()
	slow, err := net.Dial("tcp", c.members[id])
	if err != nil {
		t.Fatal(err)
	}
	fmt.Fprintf(slow, "PUT /v1/kv/x HTTP/1.1\r\nHost: %s\r\nContent-Length: 1\r\n"+
		"Expect: 100-continue\r\n\r\n", c.members[id])
	_, _ = slow.Read(make([]byte, 1)) // the server is waiting for the body
	var over sync.WaitGroup
	over.Go(func() { c.shutdown(id) })
	select {
	case r := <-log.records:
		if r.Level > slog.LevelInfo {
			t.Errorf("at a shutdown it says %v %q", r.Level, r.Message)
		}
	case <-time.After(patience):
		t.Error("no peer sent anything")
	}
	_ = slow.Close()
	over.Wait()
}
