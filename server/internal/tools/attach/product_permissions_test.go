package attach

import (
	"net/http"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/internal/tools/attach/consul"
	"github.com/raftarium/raftarium/server/internal/tools/attach/probe/probetest"
)

const (
	configurationPath = "/v1/operator/raft/configuration"
	healthPath        = "/v1/operator/autopilot/health"
)

// requiredPermissions lists what each endpoint checks in the product's source: Nomad's
// nomad/operator_endpoint.go and command/agent/agent_endpoint.go, and Consul's
// agent/consul/operator_*_endpoint.go and agent/agent_endpoint.go.
var requiredPermissions = map[string]map[string]string{
	consul.Nomad: {configurationPath: "management", healthPath: "operator:read",
		"/v1/agent/self": "agent:read"},
	consul.Consul: {configurationPath: "operator:read", healthPath: "operator:read",
		"/v1/agent/self": "agent:read"},
}

// serveWithACLs replays a cluster that enforces requiredPermissions. A token is the list of its
// permissions. refused counts the requests that were denied.
func serveWithACLs(t *testing.T, product string) (c *probetest.Cluster, refused *atomic.Int32) {
	c = probetest.Serve(t, 3, recorded(t, "consul/testdata/"+strings.ToLower(product)))
	refused = new(atomic.Int32)
	c.Restrict(func(r *http.Request) bool {
		token := r.Header.Get("X-" + product + "-Token")
		if token == "management" || strings.Contains(token, requiredPermissions[product][r.URL.Path]) {
			return true
		}
		refused.Add(1)
		return false
	})
	return c, refused
}

func withToken(urls []string, token string) Config {
	return Config{URLs: urls, Token: func(string) string { return token }}
}

func TestTheDocumentedPermissionsAreEnough(t *testing.T) {
	for product, want := range map[string]string{consul.Nomad: "ffL", consul.Consul: "fLf"} {
		t.Run(product, func(t *testing.T) {
			t.Parallel()
			played, _ := serveWithACLs(t, product)
			c := begin(t, withToken(played.URLs, "operator:read,agent:read"))
			until(t, c, "each server's own status", func(s *trace.State) bool {
				return summarize(s) == want && hidden(s) == "" &&
					len(s.Nodes[0].Configuration().Voters) == 3
			})

			var hinted atomic.Bool
			cfg := withToken(played.URLs, "operator:read")
			cfg.Tell = func(line string) {
				if strings.HasSuffix(line, "use a token with the permission agent:read") {
					hinted.Store(true)
				}
			}
			until(t, begin(t, cfg), "the leader's report and a hint", func(s *trace.State) bool {
				return summarize(s) == want && hinted.Load()
			})

			client := consul.New(product, nil, "agent:read")
			defer client.Close()
			_, err := client.Cluster(t.Context(), played.URLs[0])
			if err == nil || !strings.HasSuffix(err.Error(), "lacks operator:read") {
				t.Errorf("without operator:read, the error is %v", err)
			}
		})
	}
}

func TestOnlyAManagementTokenListsALeaderlessNomad(t *testing.T) {
	played, refused := serveWithACLs(t, consul.Nomad)
	reader := consul.New(consul.Nomad, nil, "operator:read")
	defer reader.Close()
	for range 3 {
		if all, err := reader.Cluster(t.Context(), played.URLs[0]); len(all) != 3 {
			t.Fatalf("the members are %v, %v", all, err)
		}
	}
	if n := refused.Load(); n != 1 {
		t.Errorf("%d requests were refused, want only the first", n)
	}

	leaderless := recorded(t, "consul/testdata/nomad")
	leaderless["1 "+healthPath] = probetest.Answer{Status: 500, Body: []byte(`"No cluster leader"`)}
	played.Play(leaderless)
	_, err := reader.Cluster(t.Context(), played.URLs[0])
	if err == nil || !strings.HasSuffix(err.Error(), "has a leader, or use a management token") {
		t.Errorf("without a leader, the error is %v", err)
	}
	manager := consul.New(consul.Nomad, nil, "management")
	defer manager.Close()
	if all, err := manager.Cluster(t.Context(), played.URLs[0]); len(all) != 3 || hasLeader(all) {
		t.Errorf("with a management token, the members are %v, %v", all, err)
	}
}
