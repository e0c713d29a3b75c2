package server_test

import (
	"encoding/json"
	"errors"
	"net/http"
	"strconv"
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server"
	"github.com/raftarium/raftarium/server/internal/transport/multiplex"
	"github.com/raftarium/raftarium/server/wire"
)

// fewSessions is the size of the session table in these tests.
const fewSessions = 16

// startWith starts a server with the given state machine.
func (c *cluster) startWith(id raft.NodeID, m machine.StateMachine) {
	c.t.Helper()
	s := c.build(id)
	if err := errors.Join(s.RegisterStateMachine(m), s.Start(c.t.Context())); err != nil {
		c.t.Fatal(err)
	}
	c.servers[id] = s
}

// smallSessionCluster starts three servers with small session tables. S1 is the leader.
func smallSessionCluster(t *testing.T) *cluster {
	c := newCluster(t, 0, fixedLeader)
	c.listenFor(1, 2, 3)
	for id := range c.members {
		kv := machine.NewKV()
		kv.LimitSessions(fewSessions)
		c.startWith(id, kv)
	}
	c.leader()
	c.must(1, "PUT", "/v1/kv/levels-are-known?ttl=1h", "")
	return c
}

// evictSessions fills the session table with new sessions, which evicts all earlier ones.
func (c *cluster) evictSessions() {
	c.t.Helper()
	var crowd []multiplex.Request
	for i := range uint64(2 * fewSessions) {
		crowd = append(crowd, multiplex.Request{ID: i + 1, Kind: multiplex.Command, Body: machine.Command{
			Op: machine.OpPut, Key: "crowd", Session: uuid.New(), Seq: 1}.Encode()})
	}
	conn := c.dial(c.t.Context(), 1, multiplex.Path)
	defer conn.CloseNow()
	for _, a := range c.roundTrip(conn, crowd...) {
		if a.Status != http.StatusOK {
			c.t.Fatalf("a write of the crowd: %d %s", a.Status, a.Body)
		}
	}
}

// attempt sends one request that sets a key to "first". since is the retry guard: the commit index
// that the client knew before its first attempt, or "" for no guard.
type attempt func(id raft.NodeID, cmd machine.Command, since string) (status int, index, body string)

// attempts returns an attempt function for each way in which a write with a session can be sent.
func (c *cluster) attempts() map[string]attempt {
	send := func(id raft.NodeID, cmd machine.Command, since, method, path, body string,
		more ...string) (int, string, string) {
		a := c.ask(id, method, path, body, append(more, wire.HeaderSession,
			uuid.UUID(cmd.Session).String(), wire.HeaderSeq, "2", wire.HeaderSince, since)...)
		return a.status, a.header.Get(wire.HeaderIndex), a.body
	}
	encode := func(cmd machine.Command, since string) []byte {
		if index, err := strconv.Atoi(since); err == nil {
			return machine.Guard(raft.Index(index), cmd.Encode())
		}
		return cmd.Encode()
	}
	piped := func(id raft.NodeID, cmd machine.Command, since string) (int, string, string) {
		conn := c.dial(c.t.Context(), id, multiplex.Path)
		defer conn.CloseNow()
		a := c.roundTrip(conn, multiplex.Request{ID: 1, Kind: multiplex.Command, Body: encode(cmd, since)})[1]
		return a.Status, strconv.FormatUint(uint64(a.Index), 10), string(a.Body)
	}
	return map[string]attempt{
		"put": func(id raft.NodeID, cmd machine.Command, since string) (int, string, string) {
			return send(id, cmd, since, "PUT", "/v1/kv/"+cmd.Key, cmd.Value)
		},
		"put with a TTL": func(id raft.NodeID, cmd machine.Command, since string) (int, string, string) {
			return send(id, cmd, since, "PUT", "/v1/kv/"+cmd.Key+"?ttl=1h", cmd.Value)
		},
		"JSON": func(id raft.NodeID, cmd machine.Command, since string) (int, string, string) {
			return send(id, cmd, since, "POST", "/v1/kv",
				`{"writes":[{"key":"`+cmd.Key+`","value":"first"}]}`)
		},
		"encoded": func(id raft.NodeID, cmd machine.Command, since string) (int, string, string) {
			return send(id, cmd, "", "POST", "/v1/kv", string(encode(cmd, since)), "Content-Type",
				"application/octet-stream")
		},
		"pipe": piped,
		"large on a pipe": func(id raft.NodeID, cmd machine.Command, since string) (int, string,
			string) {
			// Make the value so large that a follower forwards it over HTTP.
			cmd.Value = strings.Repeat("first", 20_000)
			return piped(id, cmd, since)
		},
	}
}

func TestARetryIsNeverAppliedTwice(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	c := smallSessionCluster(t)
	for form, try := range c.attempts() {
		for _, id := range []raft.NodeID{1, 2} {
			expired := func(what string, cmd machine.Command, since string) (fresh string) {
				status, fresh, body := try(id, cmd, since)
				var p wire.ErrorBody
				if json.Unmarshal([]byte(body), &p) != nil || status != http.StatusConflict ||
					p.Why != wire.WhySessionExpired || p.Outcome != "unknown" {
					t.Errorf("%s at %v, %s: %d %s", form, id, what, status, body)
				}
				return fresh
			}
			cmd := machine.Command{Op: machine.OpPut, Key: "owner", Value: "first",
				Session: uuid.New(), Seq: 2}
			since := c.must(1, "PUT", "/v1/kv/owner", "").header.Get(wire.HeaderIndex)
			_, first, _ := try(id, cmd, since)
			c.must(1, "PUT", "/v1/kv/owner", "second")
			if status, index, body := try(id, cmd, since); status != 200 || index != first {
				t.Errorf("%s at %v, a prompt retry of index %s: %d at %s, %s", form, id, first, status,
					index, body)
			}
			c.evictSessions()
			expired("a late retry", cmd, since)
			expired("a late retry without an index", cmd, "")
			// No server remembers evicting this new session, so the write can be rejected only
			// because of the old index in its retry guard.
			cmd.Session = uuid.New()
			fresh := expired("a write that may be a retry", cmd, since)
			if got := c.must(1, "GET", "/v1/kv/owner", "").body; got != "second" {
				t.Errorf("%s at %v: the key has %.20q", form, id, got)
			}
			if status, _, body := try(id, cmd, fresh); status != http.StatusOK {
				t.Errorf("%s at %v, with the fresh index %q: %d %s", form, id, fresh, status, body)
			}
		}
	}
	for _, header := range [][]string{{wire.HeaderSince, "1"}, {wire.HeaderSince, "-1",
		wire.HeaderSession, uuid.NewString(), wire.HeaderSeq, "1"}} {
		if a := c.ask(2, "PUT", "/v1/kv/x", "1", header...); a.status != http.StatusBadRequest {
			t.Errorf("%v: %d %s", header, a.status, a.body)
		}
	}
}

func TestAGuardIsEnforcedWhileAMemberHasNeverConnected(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 0, fixedLeader)
	c.listenFor(1, 2, 3)
	for _, id := range []raft.NodeID{1, 2} {
		kv := machine.NewKV()
		kv.LimitSessions(fewSessions)
		c.startWith(id, kv)
	}
	c.leader()
	c.evictSessions()
	for _, form := range []string{"put", "encoded", "pipe", "large on a pipe"} {
		for _, id := range []raft.NodeID{1, 2} {
			cmd := machine.Command{Op: machine.OpPut, Key: "x", Session: uuid.New(), Seq: 2}
			status, _, body := c.attempts()[form](id, cmd, "1")
			if status != http.StatusConflict || !strings.Contains(body, wire.WhySessionExpired) {
				t.Errorf("%s at %v: %d %s", form, id, status, body)
			}
		}
	}
	c.until("the bodies of all requests are released", func() bool {
		return c.metric(1, "request_body_bytes") == "0"
	})
}

func TestGuardsAndTTLsDoNotCountTowardsSizeLimits(t *testing.T) {
	testenv.SkipIfShort(t)
	// Not parallel: moving megabytes takes seconds of CPU time under the race detector.
	c := newCluster(t, 2, func(cfg *server.Config) { fixedLeader(cfg); cfg.Store = "memory" })
	c.leader()
	value := strings.Repeat("v", machine.MaxValue)
	b := machine.Batch{Writes: []machine.Write{{Key: "a", Value: value}, {Key: "b", Value: value}},
		Session: uuid.New(), Seq: 1}
	excess := len("a") + len("b") + 2*len(value) - machine.MaxBatchBytes
	b.TTL = machine.MaxTTL
	for cut, want := range map[int]int{excess: 200, excess - 1: 413} {
		b.Writes[1].Value = value[cut:]
		a := c.ask(2, "POST", "/v1/kv", string(machine.Guard(1<<40, b.Encode())), "Content-Type",
			"application/octet-stream")
		if a.status != want {
			t.Errorf("a batch of %d bytes too many: %d %s", excess-cut, a.status, a.body)
		}
	}
}
