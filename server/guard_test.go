package server_test

import (
	"strings"
	"testing"

	"github.com/raftarium/raftarium/server"
)

func TestServerIsGuarded(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1, nil)
	c.leader()
	auth := []string{"Authorization", "Bearer a token"}
	foreign := []string{"Origin", "http://evil.example"}
	for _, test := range []struct {
		name, method, path, body string
		header                   []string
		want                     int
	}{
		{"a foreign origin reads", "GET", "/v1/status", "", foreign, 403},
		{"a foreign origin writes", "PUT", "/v1/kv/x", "1", foreign, 403},
		{"a rebound name reads", "GET", "/v1/kv/x", "", []string{"Host", "evil.example"}, 403},
		{"a foreign origin listens", "GET", "/v1/stream", "",
			[]string{"Origin", "http://evil.example", "Authorization", "Bearer members only"}, 403},
		{"a stranger listens", "GET", "/v1/stream", "", nil, 401},
		{"a stranger sends", "GET", "/v1/peer?from=2", "", nil, 401},
		{"the token is no secret", "GET", "/v1/peer?from=2", "", auth, 401},
		{"a stranger profiles", "GET", "/debug/pprof/cmdline", "", nil, 401},
		{"a stranger cuts", "POST", "/v1/admin/cut", "{}", nil, 401},
		{"faults are not let in", "POST", "/v1/admin/cut", "{}", auth, 403},
		{"nor elections forced", "POST", "/v1/admin/campaign", "", auth, 403},
		{"a snapshot needs the token", "POST", "/v1/admin/snapshot", "", nil, 401},
		{"a snapshot needs --allow-faults", "POST", "/v1/admin/snapshot", "", auth, 403},
		{"the token profiles", "GET", "/debug/pprof/", "", auth, 200},
	} {
		a := c.ask(1, test.method, test.path, test.body, test.header...)
		if a.status != test.want {
			t.Errorf("%s: %d, not %d: %s", test.name, a.status, test.want, a.body)
		}
	}
}

func TestFaultsAreCheckedBeforeTheyAreLetIn(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 3, func(cfg *server.Config) { cfg.AllowFaults = true })
	c.leader()
	auth := []string{"Authorization", "Bearer a token"}
	for body, want := range map[string]int{
		`{"from":[2],"to":[3]}`: 200, `{}`: 200, `{"to":[1]}`: 400, `{"to":[9]}`: 400,
		`{"two":[2]}`: 400,
		`[`:           400, ``: 400, `{"to":"` + strings.Repeat("x", 1<<17) + `"}`: 413,
	} {
		if a := c.ask(1, "POST", "/v1/admin/cut", body, auth...); a.status != want {
			t.Errorf("cut %.40s: %d, not %d: %s", body, a.status, want, a.body)
		}
	}
	if a := c.ask(1, "POST", "/v1/admin/cut", `{}`); a.status != 401 {
		t.Errorf("a cut without the token: %d", a.status)
	}
	if a := c.ask(1, "POST", "/v1/admin/cut", `{}`, auth...); a.status != 200 {
		t.Fatalf("healing the cuts: %d %s", a.status, a.body)
	}
	id := c.follower()
	term := c.servers[id].Status().Term
	if a := c.ask(id, "POST", "/v1/admin/campaign", "", auth...); a.status != 202 {
		t.Errorf("a campaign: %d %s", a.status, a.body)
	}
	c.until("there was an election", func() bool { return c.servers[id].Status().Term > term })
}
