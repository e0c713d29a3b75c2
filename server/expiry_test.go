package server_test

import (
	"errors"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server"
	"github.com/raftarium/raftarium/server/internal/transport/multiplex"
)

// awaitExpiry waits until a key has expired on every server, and checks that it did not expire
// before sent+ttl. It uses stale reads, which do not wake a quiescent group.
func (c *cluster) awaitExpiry(path string, sent time.Time, ttl time.Duration) {
	c.t.Helper()
	for id := range c.servers {
		c.until(path+" expires at "+id.String(), func() bool {
			return c.ask(id, "GET", path+"?stale", "").status == http.StatusNotFound
		})
		if took := time.Since(sent); took < ttl {
			c.t.Errorf("%s expired at %v after %v of its %v", path, id, took, ttl)
		}
	}
}

// awaitApplied waits until every server has applied all acknowledged writes of a group.
func (c *cluster) awaitApplied(prefix string) {
	c.t.Helper()
	for id := range c.servers {
		c.request(id, "GET", prefix+"/kv?limit=1", "")
	}
}

func TestTTLsAndRenewalsOverHTTP(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 2, fixedLeader)
	c.leader()
	const batch = `"writes":[{"key":"batch","value":"1"}]}`
	for _, test := range []struct {
		request, body string
		status        int
		says          string
	}{
		{"PUT /put?ttl=1ms", "1", 200, ""},
		{"PUT /upper?TTL=1MS", "1", 200, ""},
		{"PUT /create?if-absent&ttl=1ms", "1", 200, ""},
		{"PUT /cas", "1", 200, ""},
		{"PATCH /cas", "", 409, "has no TTL"},
		{"PUT /cas?ttl=1ms&if-value=1", "2", 200, ""},
		{"POST ", `{"ttl":"1ms",` + batch, 200, ""},
		{"PUT /renewed?ttl=1h", "1", 200, ""},
		{"PATCH /renewed", "", 200, ""},
		{"PATCH /renewed?ttl=1ms&if-value=1", "", 200, ""},
		{"PUT /kept?ttl=7d", "1", 200, ""},
		{"PATCH /kept?ttl=1ms&if-value=2", "", 412, `"value":"1"`},
		{"PUT /permanent?ttl=1h", "1", 200, ""},
		{"PUT /permanent", "2", 200, ""},
		{"PATCH /permanent", "", 409, "has no TTL"},
		{"PATCH /none?ttl=1s", "", 404, "no key"},
		{"PATCH /none?if-value=1", "", 412, "has no value"},
		{"PATCH /kept?if-absent", "", 400, "only condition"},
		{"PATCH /kept?if-value=", "", 400, "not empty"},
		{"PATCH /kept", `{"ttl":"1ms"}`, 400, "takes no body"},
		{"DELETE /kept?ttl=1s", "", 400, "cannot have a TTL"},
		{"PUT /bad?ttl=10", "1", 400, "with a unit"},
		{"PUT /bad?ttl", "1", 400, "with a unit"},
		{"PUT /bad?ttl=0", "1", 400, "must be positive"},
		{"PUT /bad?ttl=-1s", "1", 400, "must be positive"},
		{"PUT /bad?ttl=100000h", "1", 400, "ten years"},
		{"PUT /bad?ttl=9999999999h", "1", 400, "ten years"},
		{"PUT /bad?ttl=1s&ttl=2s", "1", 400, "one TTL"},
		{"PUT /bad?ttl=1s;x", "1", 400, "malformed"},
		{"POST ?ttl=1s", "{" + batch, 400, "belongs in the JSON"},
		{"POST ", `{"ttl":"",` + batch, 400, "with a unit"},
		{"POST ", `{"ttl":10,` + batch, 400, "ttl"},
	} {
		method, path, _ := strings.Cut(test.request, " ")
		a := c.ask(2, method, "/v1/kv"+path, test.body)
		if a.status != test.status || !strings.Contains(a.body, test.says) {
			t.Errorf("%s %s: %d %s", test.request, test.body, a.status, a.body)
		}
	}
	c.until("only the keys without a short TTL are left", func() bool {
		return strings.TrimSpace(c.must(2, "GET", "/v1/kv?keys-only", "").body) ==
			`{"keys":[{"key":"kept"},{"key":"permanent"}]}`
	})
}

func TestClientsCannotSubmitAnExpiry(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 2, fixedLeader)
	c.leader()
	put := machine.Command{Op: machine.OpPut, Key: "x", TTL: 3600 * raft.Second}
	at, _, err := c.servers[2].Propose(t.Context(), put.Encode())
	if err != nil {
		t.Fatal(err)
	}
	expire := machine.ExpireCommand([]machine.Expiry{{Key: "x", Renewed: at.Index}})
	for name, command := range map[string][]byte{"plain": expire,
		"guarded":       machine.Guard(1, expire),
		"guarded twice": machine.Guard(1, machine.Guard(1, expire)),
		"with a TTL":    append([]byte{byte(machine.OpTTL), 1}, expire...)} {
		for id, s := range c.servers {
			_, _, err := s.Propose(t.Context(), command)
			var p *server.Problem
			if !errors.As(err, &p) || p.Status != http.StatusBadRequest {
				t.Errorf("%s, proposed at %v: %v", name, id, err)
			}
			conn := c.dial(t.Context(), id, multiplex.Path)
			piped := c.roundTrip(conn, multiplex.Request{ID: 1, Kind: multiplex.Command, Body: command})[1]
			_ = conn.CloseNow()
			posted := c.ask(id, "POST", "/v1/kv", string(command), "Content-Type",
				"application/octet-stream")
			forwarded := c.ask(id, "POST", "/v1/propose", string(command), "Authorization",
				"Bearer members only")
			if piped.Status != 400 || posted.status != 400 || forwarded.status != 400 {
				t.Errorf("%s at %v: %d, %d and %d", name, id, piped.Status, posted.status,
					forwarded.status)
			}
		}
	}
	c.must(1, "GET", "/v1/kv/x", "")
}

// embeddedKV is a custom state machine that embeds machine.KV.
type embeddedKV struct{ *machine.KV }

func TestATTLIsRefusedWhereNothingWouldExpireIt(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 0, nil)
	c.listenFor(1)
	c.startWith(1, embeddedKV{machine.NewKV()})
	c.must(1, "PUT", "/v1/kv/x", "1")
	for _, method := range []string{"PUT", "PATCH"} {
		if a := c.ask(1, method, "/v1/kv/x?ttl=1s", ""); a.status != http.StatusConflict ||
			!strings.Contains(a.body, "cannot expire") {
			t.Errorf("%s: %d %s", method, a.status, a.body)
		}
	}
}

func TestKeysExpireAfterAFailoverAndARestart(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	const ttl = time.Second
	c := newCluster(t, 3, nil)
	leader := c.leader()
	sent := time.Now()
	c.must(leader, "PUT", "/v1/kv/failover?ttl=1s", "1")
	c.shutdown(leader)
	c.awaitApplied("/v1")
	c.awaitExpiry("/v1/kv/failover", sent, ttl)

	sent = time.Now()
	c.must(c.leader(), "PUT", "/v1/kv/restart?ttl=1s", "1")
	for id := range c.servers {
		c.shutdown(id)
	}
	for id := range c.members {
		c.start(id)
	}
	c.awaitApplied("/v1")
	c.awaitExpiry("/v1/kv/restart", sent, ttl)
}

func TestKeysExpireInAQuiescentGroup(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	c := newCluster(t, 3, quiescingSoon("a"))
	c.must(1, "PUT", "/v1/groups/a/kv/x?ttl=1h", "1")
	c.awaitQuiescent(1) // a pending expiry does not keep the group awake
	// Only stale reads follow this write, and they do not wake the group. Whether the group is
	// quiescent again before the key expires depends on the machine's speed, so package raft/host
	// has a deterministic test for that case.
	sent := time.Now()
	c.must(1, "PATCH", "/v1/groups/a/kv/x?ttl=1500ms", "")
	c.awaitExpiry("/v1/groups/a/kv/x", sent, 1500*time.Millisecond)
}

func TestReadsShowTheTTLOfAKey(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 2, fixedLeader)
	c.leader()
	for _, step := range []struct{ method, query, body, want string }{
		{"PUT", "?ttl=90m", "1", "1h30m"},
		{"PATCH", "", "", "1h30m"},
		{"PATCH", "?ttl=2d", "", "48h"},
		{"PUT", "", "1", ""},
	} {
		c.must(2, step.method, "/v1/kv/x"+step.query, step.body)
		for _, read := range []string{"GET /v1/kv/x", "HEAD /v1/kv/x", "GET /v1/kv/x?stale"} {
			method, path, _ := strings.Cut(read, " ")
			if got := c.must(2, method, path, "").header.Get("X-Raftarium-TTL"); got != step.want {
				t.Errorf("after %+v, %s shows the TTL %q", step, read, got)
			}
		}
	}
}
