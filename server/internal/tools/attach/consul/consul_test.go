package consul

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/server/internal/tools/attach/probe"
	"github.com/raftarium/raftarium/server/internal/tools/attach/probe/probetest"
)

// TestBothProgramsAreRead parses recorded responses of Consul 1.7.3 and Nomad 1.11.3.
func TestBothProgramsAreRead(t *testing.T) {
	for _, test := range []struct{ file, program, member, server string }{
		{"consul", Consul, "{6c77e872-e29e-bd5f-3729-c6bb8abf2392 consul-2 127.0.0.1:31522  yes " +
			"true " +
			"yes 40 2 0s healthy 1.7.3}", "{6c77e872-e29e-bd5f-3729-c6bb8abf2392 127.0.0.1:31522  " +
			"Leader 2 40 40 40 2 0 1.7.3 unknown }"},
		{"nomad", Nomad, "{57f9c34a-53af-29f7-00e7-1e34906409b7 nomad-3.global 127.0.0.1:31613  " +
			"yes " +
			"true yes 11 2 0s healthy 1.11.3}", "{0b4d3bcb-c054-255d-0dbd-070bdb691414 " +
			"127.0.0.1:31612  Follower 2 11 11 11 2 0 1.11.3 unknown }"},
	} {
		c := probetest.Serve(t, 3, probetest.Read(t, "testdata/"+test.file+".json"))
		if got := Recognise(t.Context(), c.URLs[0], nil); got != test.program {
			t.Errorf("%s is recognised as %q", test.program, got)
		}
		client := New(test.program, nil, "secret")
		defer client.Close()
		all, err := client.Cluster(t.Context(), c.URLs[0])
		if err != nil || len(all) != 3 || fmt.Sprint(all[0]) != test.member {
			t.Errorf("%s has the members %v, %v", test.program, all, err)
		}
		s, err := client.Server(t.Context(), c.URLs[1])
		if err != nil || fmt.Sprint(s) != test.server {
			t.Errorf("a server of %s says %v, %v", test.program, s, err)
		}
		if got := c.Header().Get("X-" + test.program + "-Token"); got != "secret" {
			t.Errorf("%s got the token %q", test.program, got)
		}
	}
}

// TestNobodyLeadsWithoutALeader queries a follower whose configuration still names the killed
// leader.
func TestNobodyLeadsWithoutALeader(t *testing.T) {
	c := probetest.Serve(t, 1, probetest.Read(t, "testdata/consul-leaderless.json"))
	client := New(Consul, nil, "")
	defer client.Close()
	all, err := client.Cluster(t.Context(), c.URLs[0])
	if err != nil || len(all) != 3 {
		t.Fatalf("the members are %v, %v", all, err)
	}
	for _, m := range all {
		if m.Leader || m.Reachable != probe.Unknown {
			t.Errorf("%+v is told to lead, or to be heard of", m)
		}
	}
}

// TestTheLeaderAndItsTermComeFromOneResponse gets the configuration from a server that still names
// the old leader, and the health report from the new one, as can happen behind a load balancer.
func TestTheLeaderAndItsTermComeFromOneResponse(t *testing.T) {
	const health = "1 /v1/operator/autopilot/health"
	r := probetest.Read(t, "testdata/consul.json")
	r[health] = probetest.Read(t, "testdata/consul-rejoined.json")[health]
	client := New(Consul, nil, "")
	defer client.Close()
	all, err := client.Cluster(t.Context(), probetest.Serve(t, 1, r).URLs[0])
	if err != nil || len(all) != 3 {
		t.Fatalf("the members are %v, %v", all, err)
	}
	for _, m := range all {
		if m.Leader != (m.Name == "consul-3") || m.LastTerm != 4 {
			t.Errorf("got %+v; consul-3 leads term 4", m)
		}
	}
}

func TestMissingAndNewValuesAreUnknown(t *testing.T) {
	c := probetest.Serve(t, 1, probetest.Read(t, "testdata/consul.json").Edit(`"Voter"`, `"Votes"`,
		`"Healthy"`, `"Well"`, `"alive"`, `"thriving"`))
	client := New(Consul, nil, "")
	defer client.Close()
	all, err := client.Cluster(t.Context(), c.URLs[0])
	if err != nil || len(all) != 3 || all[1].Voter != probe.Unknown ||
		all[1].Reachable != probe.Unknown || all[1].Health != "unknown" {
		t.Errorf("the members are %+v, %v", all, err)
	}
}

func TestRefusalsNameWhatToDo(t *testing.T) {
	for _, test := range []struct {
		program, token, kind, body string
		status                     int
		want                       string
	}{
		{Consul, "", "text/plain", "Permission denied", 403,
			"wants a login: name a token with --token-file or CONSUL_HTTP_TOKEN; it needs " +
				"operator:read"},
		{Nomad, "x", "text/plain", "Permission denied", 403, "or lacks operator:read"},
		{Nomad, "", "text/html", "<!doctype html>", 403, "answers with a web page (403 Forbidden)"},
		{Consul, "", "application/json", "<", 200, "answers, but not as Consul does"},
		{Consul, "", "text/plain", "", 302, "name the address where Consul itself answers"},
	} {
		s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path == publicLists[test.program] {
				_, _ = w.Write([]byte(`["dc1"]`))
				return
			}
			w.Header().Set("Content-Type", test.kind)
			w.WriteHeader(test.status)
			_, _ = w.Write([]byte(test.body))
		}))
		client := New(test.program, nil, test.token)
		_, err := client.Cluster(t.Context(), s.URL)
		client.Close()
		s.Close()
		if err == nil || !strings.HasPrefix(err.Error(), s.URL+" ") ||
			!strings.Contains(err.Error(), test.want) || strings.Contains(err.Error(), "\n") {
			t.Errorf("%d %s is %v; want %s", test.status, test.kind, err, test.want)
		}
	}
}
