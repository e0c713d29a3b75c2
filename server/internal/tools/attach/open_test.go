package attach

import (
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// intercept serves mock member i, but lets override handle each request first.
func intercept(t *testing.T, m *mock, i int,
	override func(http.ResponseWriter, *http.Request) bool) string {
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !override(w, r) {
			m.answer(i, w, r)
		}
	}))
	t.Cleanup(s.Close)
	return s.URL
}

func refuse(w http.ResponseWriter, text string) bool {
	w.WriteHeader(http.StatusForbidden)
	_, _ = io.WriteString(w, `{"code":7, "message":"etcdserver: `+text+`"}`)
	return true
}

// TestADeniedStatusOnlyReducesTheDetail mimics the etcd versions in which only root may read the
// status.
func TestADeniedStatusOnlyReducesTheDetail(t *testing.T) {
	m := newMock(t, leader(1, 2, 8, 8, 8, 8), follower(2, 1, 2, 8), follower(3, 1, 2, 8))
	at := intercept(t, m, 0, func(w http.ResponseWriter, r *http.Request) bool {
		return r.URL.Path == "/v3/maintenance/status" && refuse(w, "permission denied")
	})
	v := view(t, Config{URLs: []string{at}})
	until(t, v.Cluster, "the leader and its followers", func(s *trace.State) bool {
		return headline(s) == "S1 leads term 2" && following(s, 1) == 2
	})
	if !v.printed("permission denied; continuing with less detail") {
		t.Error("the terminal does not say why detail is missing")
	}
}

func TestThePasswordIsNotSentToAnUnknownProgram(t *testing.T) {
	s := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		if strings.Contains(strings.ToLower(r.URL.Path), "authenticate") ||
			strings.Contains(string(body), "secret") || r.Header.Get("Authorization") != "" {
			t.Errorf("%s %s has credentials", r.Method, r.URL)
		}
		w.WriteHeader(http.StatusUnauthorized)
		_, _ = io.WriteString(w, `{"code":16, "message":"please log in"}`)
	}))
	s.Config.Protocols = &http.Protocols{}
	s.Config.Protocols.SetHTTP1(true)
	s.Config.Protocols.SetUnencryptedHTTP2(true)
	s.Start()
	defer s.Close()
	_, err := Open(t.Context(), Config{URLs: []string{s.URL}, User: "ann", Password: "secret"})
	if err == nil || !strings.Contains(err.Error(), "please log in") {
		t.Errorf("got %v", err)
	}
}

// TestThePasswordIsNotSentToAnotherCluster uses a member whose advertised URL leads to a different
// etcd cluster that also requires a login.
func TestThePasswordIsNotSentToAnotherCluster(t *testing.T) {
	m := newMock(t, leader(1, 2, 8, 8, 8), follower(2, 1, 2, 8))
	var polls atomic.Int64
	other := intercept(t, m, 1, func(w http.ResponseWriter, r *http.Request) bool {
		if strings.Contains(r.URL.Path, "authenticate") {
			t.Error("the other cluster has received the password")
		}
		if r.URL.Path == "/v3/maintenance/status" {
			polls.Add(1)
		}
		return refuse(w, "user name is empty")
	})
	at := intercept(t, m, 0, func(w http.ResponseWriter, r *http.Request) bool {
		switch r.URL.Path {
		case "/v3/auth/authenticate":
			return refuse(w, "authentication is not enabled")
		case "/v3/cluster/member/list":
			_, _ = io.WriteString(w, `{"header":{"cluster_id":"9"}, "members":[`+
				strings.Replace(m.members(), m.servers[1].URL, other, 1)+`]}`)
			return true
		}
		return false
	})
	begin(t, Config{URLs: []string{at}, User: "ann", Password: "secret"})
	eventually(t, "three polls of the other cluster", func() bool { return polls.Load() >= 3 })
}

func TestAnEmptyPortIsTheDefaultPort(t *testing.T) {
	for written, want := range map[string]string{
		"localhost":       "http://localhost:2379",
		"localhost:":      "http://localhost:2379",
		"https://[::1]":   "https://[::1]:2379",
		"https://[::1]:/": "https://[::1]:2379",
	} {
		if got, err := ReadURL(written, false); err != nil || got != want {
			t.Errorf("%q is read as %q, %v; want %q", written, got, err, want)
		}
	}
}

func TestOnlyAURLWithASchemeAndNoPortHasAFallback(t *testing.T) {
	for written, want := range map[string]string{
		"https://vault.example":  "https://vault.example:443",
		" HTTP://[::1]/ ":        "http://[::1]:80",
		"https://etcd.example:1": "",
		"etcd.example":           "",
		"2379":                   "",
	} {
		var cfg Config
		at, err := cfg.ReadURL(written, false)
		if err != nil || cfg.Fallbacks[at] != want || want != "" && !strings.HasSuffix(at,
			":2379") {
			t.Errorf("%q is %s, %v with the fallback %q; want %q", written, at, err,
				cfg.Fallbacks[at], want)
		}
	}
}

func TestTheFallbackIsUsedIfTheFirstPortHasNoKnownProgram(t *testing.T) {
	ours := newMock(t, leader(1, 2, 8, 8)).servers[0].URL
	another := newMock(t, leader(1, 7, 8, 8)).servers[0].URL
	web := httptest.NewServer(http.NotFoundHandler())
	defer web.Close()
	closed := "http://" + reservePort(t)
	for first, fallback := range map[string]string{closed: ours, web.URL: ours, ours: another} {
		c := begin(t, Config{URLs: []string{first}, Fallbacks: map[string]string{first: fallback}})
		until(t, c, "the leader of term 2", func(s *trace.State) bool {
			return node(s, 1).Role == raft.Leader && node(s, 1).Term == 2
		})
	}
	second := "http://" + reservePort(t)
	_, err := Open(t.Context(), Config{URLs: []string{closed},
		Fallbacks: map[string]string{closed: second}})
	if err == nil || !strings.Contains(err.Error(), closed) || !strings.Contains(err.Error(),
		second) {
		t.Errorf("got %v; want an error about both ports", err)
	}
}

// TestAMemberThatDiesBehindALoadBalancerIsReportedOnce also checks that the surviving members stay
// visible while the connections to the dead member fail.
func TestAMemberThatDiesBehindALoadBalancerIsReportedOnce(t *testing.T) {
	t.Parallel()
	m := newMock(t, leader(1, 2, 8, 8, 8, 8), follower(2, 1, 2, 8), follower(3, 1, 2, 8))
	var requests, dead atomic.Int64
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		i := int(requests.Add(1) % 3)
		switch {
		case r.URL.Path == "/v3/cluster/member/list":
			list := strings.ReplaceAll(m.members(), "127.0.0.1", "pod.example")
			_, _ = io.WriteString(w, `{"header":{"cluster_id":"9"}, "members":[`+list+`]}`)
		case i == 2 && dead.Load() == 1:
			w.WriteHeader(http.StatusBadGateway)
		default:
			m.answer(i, w, r)
		}
	}))
	t.Cleanup(s.Close)
	v := view(t, Config{URLs: []string{s.URL}, CommandTimeout: testTimeout})
	all := func(s *trace.State) bool {
		return headline(s) == "S1 leads term 2" && !notSeen(s, 2) &&
			!notSeen(s, 3)
	}
	until(t, v.Cluster, "all members", all)
	dead.Store(1)
	until(t, v.Cluster, "S3 as not visible", func(s *trace.State) bool { return notSeen(s, 3) })
	dead.Store(0)
	until(t, v.Cluster, "all members again", all)
	want := []string{"S1 (infra1) leads term 2", "S3 (infra3) is not visible from here: it does " +
		"not answer through the load balancer at " + s.URL, "S3 (infra3) answers"}
	// A load balancer serves no usable metrics, and the line about that follows the second scrape.
	lines := slices.DeleteFunc(v.terminal(), func(line string) bool {
		return strings.Contains(line, "Without the metrics of")
	})
	if !slices.EqualFunc(lines, want, strings.HasSuffix) {
		t.Errorf("want the lines %q", want)
	}
}
