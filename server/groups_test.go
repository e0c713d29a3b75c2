package server_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server"
	"github.com/raftarium/raftarium/server/wire"
)

// groups returns a server's response to GET /v1/groups.
func (c *cluster) groups(id raft.NodeID) []wire.GroupStatus {
	c.t.Helper()
	var all wire.Groups
	a := c.ask(id, "GET", "/v1/groups", "")
	if err := json.Unmarshal([]byte(a.body), &all); err != nil {
		c.t.Fatalf("GET /v1/groups: %d %s", a.status, a.body)
	}
	return all.Groups
}

// The same key holds a different value in each group, on every server and across a restart.
func TestGroupsHoldDataOfTheirOwn(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	for _, kind := range []string{"file", "memory"} {
		t.Run(kind, func(t *testing.T) {
			c := newCluster(t, 3, func(cfg *server.Config) {
				cfg.Store, cfg.Groups = kind, []string{"b", "a"}
			})
			paths := []string{"/v1/kv/", "/v1/groups/a/kv/", "/v1/groups/b/kv/"}
			write := func(key string) {
				for i, path := range paths {
					for id := range c.servers {
						c.must(id, "PUT", fmt.Sprint(path, key, id), fmt.Sprint(i, key))
					}
				}
			}
			read := func(key string) {
				for i, path := range append(paths, "/v1/groups/first/kv/") {
					for id := range c.servers {
						want := fmt.Sprint(i%len(paths), key)
						if a := c.must(id, "GET", fmt.Sprint(path, key, id%3+1), ""); a.body != want {
							t.Errorf("%v reads %q at %s%s, not %q", id, a.body, path, key, want)
						}
					}
				}
			}
			write("x//y")
			read("x//y")
			if kind == "memory" {
				return
			}
			for id := range c.members {
				c.shutdown(id)
			}
			for id := range c.members {
				c.start(id)
			}
			read("x//y")
			write("z")
			read("z")
		})
	}
}

// Requests for an unknown group, and for server-wide paths within a group, fail with 404.
func TestAnUnknownGroupIsNamed(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1, func(cfg *server.Config) { cfg.Groups = []string{"a"} })
	c.must(1, "PUT", "/v1/groups/a/kv/x", "1")
	a := c.ask(1, "GET", "/v1/groups/b/kv/x", "")
	if p := a.problem(t); a.status != http.StatusNotFound ||
		p.Error != `there is no group "b"; there are: first, a` {
		t.Errorf("%d %s", a.status, a.body)
	}
	if a := c.ask(1, "GET", "/v1/groups/a/peer", ""); a.status != http.StatusNotFound {
		t.Errorf("a group answers %d to peers", a.status)
	}
	for _, names := range [][]string{{"A"}, {"a", "a"}, {""}, {"-a"}, {strings.Repeat("a", 33)},
		make([]string, wire.MaxGroups)} {
		cfg := c.config(1)
		cfg.Groups = names
		if _, err := server.New(cfg); err == nil || !strings.Contains(err.Error(), "Groups") {
			t.Errorf("%.80q: %v", names, err)
		}
	}
}

// A group can be added through any server. It then exists on all servers, including a server that
// was down at the time, and survives a restart.
func TestAGroupIsAddedWhileTheClusterRuns(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	c := newCluster(t, 3, nil)
	add := func(id raft.NodeID, body string) answer {
		return c.ask(id, "POST", "/v1/groups", body, "Authorization", "Bearer a token")
	}
	if a := c.ask(1, "POST", "/v1/groups", `{"name":"a"}`); a.status != http.StatusUnauthorized {
		t.Errorf("without the token: %d %s", a.status, a.body)
	}
	away := c.follower()
	c.shutdown(away)
	asked := away%3 + 1
	c.until("the group is added", func() bool { return add(asked, `{"name":"a"}`).status == 200 })
	a := c.request(asked, "PUT", "/v1/groups/a/kv/x", "1") // the group is usable immediately
	if a.status != http.StatusOK {
		t.Errorf("after it was added: %d %s", a.status, a.body)
	}
	if a := add(asked, `{"name":"a"}`); a.status != http.StatusOK {
		t.Errorf("again: %d %s", a.status, a.body)
	}
	for body, want := range map[string]int{`{"name":"a","machine":"ledger"}`: http.StatusConflict,
		`{"name":"first"}`: http.StatusConflict, `{"name":"A"}`: http.StatusBadRequest,
		`{"name":"b","machine":"x"}`: http.StatusBadRequest} {
		if a := add(asked, body); a.status != want || a.problem(t).Error == "" {
			t.Errorf("%s: %d %s", body, a.status, a.body)
		}
	}
	c.start(away)
	if a := c.must(away, "GET", "/v1/groups/a/kv/x", ""); a.body != "1" {
		t.Errorf("a server that was away reads %q", a.body)
	}
	for id := range c.members {
		c.shutdown(id)
	}
	for id := range c.members {
		c.start(id)
	}
	for id := range c.members {
		if a := c.must(id, "GET", "/v1/groups/a/kv/x", ""); a.body != "1" {
			t.Errorf("after a restart %v reads %q", id, a.body)
		}
		// The catalog of groups is hidden from key listings.
		if a := c.must(id, "GET", "/v1/kv", ""); a.body != "{\"keys\":[]}\n" {
			t.Errorf("%v lists %q", id, a.body)
		}
	}
	a = c.ask(1, "PUT", "/v1/kv/%00groups%2Fa", "x")
	if a.status != http.StatusBadRequest {
		t.Errorf("a client writes the list: %d %s", a.status, a.body)
	}
}

// A membership change in the first group is copied to the additional groups.
func TestGroupsHaveTheMembersOfTheFirstOne(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	c := newCluster(t, 3, func(cfg *server.Config) { cfg.Groups = []string{"a"} })
	c.must(1, "PUT", "/v1/groups/a/kv/x", "1")
	c.join(4)
	c.changed(1, fmt.Sprintf(`{"vote":[4],"remove":[1],"addresses":{"4":%q}}`, c.members[4]))
	c.until("the group has the same members", func() bool {
		all := c.groups(4)
		return len(all) == 2 && slices.Equal(all[1].Configuration.Voters, []raft.NodeID{2, 3, 4})
	})
	c.shutdown(1)
	c.shutdown(2)
	if a := c.must(4, "GET", "/v1/groups/a/kv/x", ""); a.body != "1" {
		t.Errorf("the new member reads %q", a.body)
	}
}

// Only the metrics of additional groups have the label "group".
func TestMetricsOfOtherGroupsHaveTheirName(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1, func(cfg *server.Config) { cfg.Groups = []string{"a"} })
	c.must(1, "PUT", "/v1/groups/a/kv/x", "1")
	for query, want := range map[string][3]int{"": {1, 1, 1}, "?group=first": {1, 0, 1},
		"?group=a": {0, 1, 1}} {
		text := c.ask(1, "GET", "/metrics"+query, "").body
		for i, line := range []string{"\nraftarium_term 1\n", "\nraftarium_term{group=\"a\"} 1\n",
			"\nprocess_open_fds "} {
			if has := strings.Count(text, line); has != want[i] {
				t.Errorf("with %q there are %d lines %q, not %d", query, has, line, want[i])
			}
		}
	}
}

// quiescingSoon configures additional groups that quiesce after 200 ms instead of the default 3 s.
func quiescingSoon(groups ...string) func(*server.Config) {
	return func(cfg *server.Config) {
		cfg.Groups, cfg.Raft.QuiesceAfter = groups, 200*raft.Millisecond
	}
}

// awaitQuiescent waits until every running server has the given number of additional groups, and
// all of those are quiescent.
func (c *cluster) awaitQuiescent(groups int) {
	c.t.Helper()
	c.until("the groups rest", func() bool {
		for id := range c.servers {
			all := c.groups(id)
			if len(all) != groups+1 || slices.ContainsFunc(all[1:], func(g wire.GroupStatus) bool {
				return !g.Resting
			}) {
				return false
			}
		}
		return true
	})
}

// A quiescent group serves requests without an election. When its leader shuts down, it elects a
// new leader even though it receives no requests.
func TestAQuiescentGroupServesRequestsAndFailsOver(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	names := []string{"a", "b", "c", "d", "e", "f"}
	c := newCluster(t, 3, quiescingSoon(names...))
	for _, name := range names {
		c.must(1, "PUT", "/v1/groups/"+name+"/kv/x", name)
	}
	c.awaitQuiescent(len(names))
	terms := map[string]raft.Term{}
	for _, g := range c.groups(1) {
		terms[g.Name] = g.Term
	}
	for id := range c.servers { // each request wakes the group, but must not cause an election
		if a := c.ask(id, "PUT", "/v1/groups/a/kv/y", "1"); a.status != http.StatusOK {
			t.Errorf("%v answers %d %s to a write in a group at rest", id, a.status, a.body)
		}
		c.awaitQuiescent(len(names))
		if a := c.ask(id, "GET", "/v1/groups/a/kv/y", ""); a.body != "1" {
			t.Errorf("%v reads %d %s in a group at rest", id, a.status, a.body)
		}
		c.awaitQuiescent(len(names))
	}
	for _, g := range c.groups(1) {
		if g.Term != terms[g.Name] {
			t.Errorf("the group %s has gone from term %d to %d", g.Name, terms[g.Name], g.Term)
		}
	}
	gone := *c.groups(1)[1].Leader
	c.shutdown(gone)
	for id := range c.servers {
		c.until("all groups have leaders", func() bool {
			return !slices.ContainsFunc(c.groups(id), func(g wire.GroupStatus) bool {
				return g.Leader == nil || *g.Leader == gone
			})
		})
	}
	c.start(gone)
	c.awaitQuiescent(len(names))
}

// The network silently drops all traffic to the leader of a quiescent group. The followers must
// notice that and elect a new leader.
func TestAQuiescentGroupReplacesAnUnreachableLeader(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	c, links := newProxiedCluster(t, 3, quiescingSoon("a"))
	c.must(1, "PUT", "/v1/groups/a/kv/x", "1")
	c.awaitQuiescent(1)
	silent := *c.groups(1)[1].Leader
	links[silent].blackhole(true)
	for id := range c.servers {
		c.until("another server leads", func() bool {
			now := c.groups(id)[1].Leader
			return id == silent || now != nil && *now != silent
		})
	}
}
