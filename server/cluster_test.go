package server_test

import (
	"context"
	"encoding/json"
	"io"
	"log/slog"
	"maps"
	"net"
	"net/http"
	"path/filepath"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/raftarium/raftarium/internal/testenv/apitest"
	"github.com/raftarium/raftarium/internal/testenv/ports"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server"
	"github.com/raftarium/raftarium/server/wire"
)

// patience is how long a wait may go without progress; it is reached only when something is broken.
const patience = 30 * time.Second

// cluster is servers in one process, on loopback, each with a directory of its own.
type cluster struct {
	t       testing.TB
	dir     string
	members map[raft.NodeID]string
	uuid    uuid.UUID
	servers map[raft.NodeID]*server.Server
	adjust  func(*server.Config)
	listen  map[raft.NodeID]net.Listener
	joined  []raft.NodeID // who came later; the others know nothing of it
	ran     map[raft.NodeID]bool
	api     *apitest.Client
}

// newCluster makes a cluster of n servers and starts all of them.
func newCluster(t testing.TB, n int, adjust func(*server.Config)) *cluster {
	t.Helper()
	c := &cluster{t: t, dir: t.TempDir(), members: map[raft.NodeID]string{},
		uuid: uuid.MustParse("6f3b2c1a-0d4e-4f5a-8b6c-7d8e9fa0b1c2"), adjust: adjust,
		servers: map[raft.NodeID]*server.Server{}, listen: map[raft.NodeID]net.Listener{},
		ran: map[raft.NodeID]bool{}, api: apitest.New(t)}
	for i := range n {
		c.listenFor(raft.NodeID(i + 1))
	}
	t.Cleanup(c.stop)
	for i := range n {
		c.start(raft.NodeID(i + 1))
	}
	return c
}

// fixedLeader adjusts a cluster so that S1 is elected and stays the leader however long the machine
// stalls: the others never campaign by themselves, and S1 does not step down. It is for tests that
// look at the state of one leader. All other tests must tolerate an election at any time.
func fixedLeader(cfg *server.Config) {
	cfg.Raft.CheckQuorum = false
	if cfg.ID != 1 {
		rules := *raft.Standard()
		rules.Stands = func(bool) bool { return false }
		cfg.Raft.Rules = &rules
	}
}

// listenFor opens the ports of servers that the cluster begins with.
func (c *cluster) listenFor(ids ...raft.NodeID) {
	c.t.Helper()
	for _, id := range ids {
		l, err := net.Listen("tcp", ports.MustReserve(c.t, 1)[0])
		if err != nil {
			c.t.Fatal(err)
		}
		c.listen[id], c.members[id] = l, l.Addr().String()
	}
}

// config gives the configuration of a server.
func (c *cluster) config(id raft.NodeID) server.Config {
	began, joined := maps.Clone(c.members), map[raft.NodeID]string{}
	for _, later := range c.joined {
		if later == id {
			joined[id] = c.members[id]
		}
		delete(began, later)
	}
	cfg := server.Config{ID: id, Members: began, Joined: joined, Cluster: c.uuid, Secret: "members only",
		Token: "a token", TokenOptional: true, Dir: filepath.Join(c.dir, id.String()), Raft: raft.DefaultConfig(),
		New: !c.ran[id], Log: slog.New(slog.NewTextHandler(io.Discard, nil))}
	if c.adjust != nil {
		c.adjust(&cfg)
	}
	return cfg
}

// build gives a server that is not started, with a port that is open.
func (c *cluster) build(id raft.NodeID) *server.Server {
	c.t.Helper()
	cfg := c.config(id)
	cfg.Listener = c.listen[id]
	if cfg.Listener == nil {
		c.until("the port of "+id.String()+" is free", func() bool {
			l, err := net.Listen("tcp", c.members[id])
			cfg.Listener = l
			return err == nil
		})
	}
	delete(c.listen, id)
	c.ran[id] = true
	useSparseReserve(c.t, &cfg)
	s, err := server.New(cfg)
	if err != nil {
		c.t.Fatal(err)
	}
	return s
}

func (c *cluster) start(id raft.NodeID) *server.Server {
	c.t.Helper()
	s := c.build(id)
	if err := s.Start(context.Background()); err != nil {
		c.t.Fatal(err)
	}
	c.servers[id] = s
	return s
}

// join starts a server that was not there at the beginning, with nothing.
func (c *cluster) join(id raft.NodeID) *server.Server {
	c.t.Helper()
	l, err := net.Listen("tcp", ports.MustReserve(c.t, 1)[0])
	if err != nil {
		c.t.Fatal(err)
	}
	c.joined = append(c.joined, id)
	c.listen[id], c.members[id] = l, l.Addr().String()
	return c.start(id)
}

func (c *cluster) shutdown(id raft.NodeID) {
	c.t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	if err := c.servers[id].Shutdown(ctx); err != nil {
		c.t.Error(err)
	}
	delete(c.servers, id)
}

func (c *cluster) stop() {
	if c.t.Failed() {
		for id, s := range c.servers {
			if s != nil {
				c.t.Logf("%v ends with the error %v and the status %+v", id, s.Err(), s.Status())
			}
		}
	}
	for id := range c.members {
		if c.servers[id] != nil {
			c.shutdown(id)
		}
		if l := c.listen[id]; l != nil {
			_ = l.Close()
		}
	}
	c.api.HTTP.CloseIdleConnections()
}

// until waits for a state.
func (c *cluster) until(what string, so func() bool) {
	c.t.Helper()
	until(c.t, what, so)
}

// until waits for a state that is one step away. For more work use untilDone.
func until(t testing.TB, what string, so func() bool) {
	t.Helper()
	untilDone(t, what, func() int { return 0 }, so)
}

// untilDone waits for work whose duration depends on the machine. It fails only when progress has
// not changed for the length of patience, so progress must be finite. Without progress it polls less
// and less often, to leave the processors to the servers.
func untilDone(t testing.TB, what string, progress func() int, done func() bool) {
	t.Helper()
	for last, since := progress(), time.Now(); ; {
		stalled := time.Since(since) // before the poll, which may itself take long
		if done() {
			return
		}
		if now := progress(); now != last {
			last, since = now, time.Now()
			continue
		}
		if stalled > patience {
			t.Fatalf("waited in vain until %s: no progress for %v", what, patience)
		}
		time.Sleep(min(2*time.Millisecond+stalled/16, 100*time.Millisecond))
	}
}

// leader waits until all that run follow one of them, which has committed in its term.
func (c *cluster) leader() raft.NodeID {
	c.t.Helper()
	var leader raft.NodeID
	c.until("all follow one leader", func() bool {
		leader = 0
		for _, s := range c.servers {
			st := s.Status()
			if st.Leader == 0 || leader != 0 && st.Leader != leader || c.servers[st.Leader] == nil {
				return false
			}
			leader = st.Leader
		}
		st := c.servers[leader].Status()
		return st.Role == raft.Leader && st.Commit == st.Last.Index
	})
	return leader
}

// follower gives one that does not lead.
func (c *cluster) follower() raft.NodeID {
	c.t.Helper()
	leader := c.leader()
	for id := range c.servers {
		if id != leader {
			return id
		}
	}
	c.t.Fatal("there is no follower")
	return 0
}

// answer is what came of a request.
type answer struct {
	status int
	body   string
	header http.Header
}

// problem reads the body of an answer that is no success.
func (a answer) problem(t testing.TB) wire.ErrorBody {
	t.Helper()
	var b wire.ErrorBody
	if err := json.Unmarshal([]byte(a.body), &b); err != nil || b.Error == "" {
		t.Fatalf("%d with body %q is no JSON error: %v", a.status, a.body, err)
	}
	return b
}

// duringElection reports whether a change of leader explains why a request did not succeed.
func (a answer) duringElection() bool {
	r := apitest.Response{Status: a.status, Body: a.body}
	return r.Refused() || r.Unknown()
}

// ask sends one request to a server. Headers come in pairs. In a cluster of several servers it may
// meet an election, so use request unless the test is about such a response.
func (c *cluster) ask(id raft.NodeID, method, path, body string, header ...string) answer {
	c.t.Helper()
	return answerOf(c.api.Once(method, "http://"+c.members[id]+path, body, header...))
}

// request is ask with the retries of a real client across an election; see apitest.Client.Do.
func (c *cluster) request(id raft.NodeID, method, path, body string, header ...string) answer {
	c.t.Helper()
	return answerOf(c.api.Do(method, "http://"+c.members[id]+path, body, header...))
}

// must is request, and fails the test unless the status is 200.
func (c *cluster) must(id raft.NodeID, method, path, body string, header ...string) answer {
	c.t.Helper()
	return answerOf(c.api.Must(method, "http://"+c.members[id]+path, body, header...))
}

func answerOf(r apitest.Response) answer { return answer{r.Status, r.Body, r.Header} }
