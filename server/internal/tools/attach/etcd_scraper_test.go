package attach

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/server/internal/tools/attach/etcd"
)

func (p *printed) count(part string) int { return strings.Count(p.String(), part) }

func (p *printed) await(t *testing.T, part string) {
	t.Helper()
	eventually(t, fmt.Sprintf("the line %q", part), func() bool { return p.count(part) > 0 })
}

func attachWithMetrics(t *testing.T, cfg Config, urls ...string) (*Cluster, *printed) {
	lines := &printed{}
	cfg.Tell, cfg.MetricsURLs = lines.add, urls
	c, err := Open(t.Context(), cfg)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		c.Close()
		t.Logf("the terminal shows:\n%s", lines)
	})
	return c, lines
}

// The cluster is like that of k3s, and needs a login. No browser is connected until the end.
func TestIncidentsOfARealEtcdAreNamedThroughItsMetricsPorts(t *testing.T) {
	testenv.SkipIfShort(t) // waits for several scrapes
	t.Parallel()
	in := &installation{grpcOnly: true}
	in.start(t)
	in.enableUsers()

	var scrapes atomic.Int64
	first, _ := url.Parse(in.metrics[0])
	proxy := httputil.NewSingleHostReverseProxy(first)
	proxy.Transport = &http.Transport{DisableKeepAlives: true}
	spy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		scrapes.Add(1)
		if r.URL.Path != "/metrics" || r.Header.Get("Authorization")+r.Header.Get("Token") != "" {
			t.Errorf("the metrics port receives %s with %v", r.URL, r.Header)
		}
		proxy.ServeHTTP(w, r)
	}))
	t.Cleanup(spy.Close)

	cfg := Config{URLs: in.clients[:1], User: "root", Password: "secret"}
	_, blind := attachWithMetrics(t, cfg)
	c, lines := attachWithMetrics(t, cfg, in.metrics[2], spy.URL, in.metrics[1])
	blind.await(t, "Without the metrics of S1 (m1), S2 (m2) and S3 (m3)")
	eventually(t, "two rounds", func() bool { return scrapes.Load() > 2 })

	old := in.leader()
	next := (old + 1) % 3
	client := etcd.New(etcd.Options{User: "root", Password: "secret", Trusted: in.clients})
	defer client.Close()
	successor, err := client.Status(t.Context(), in.clients[next])
	if err == nil {
		err = client.MoveLeader(t.Context(), in.clients[old], etcd.ID(successor.Header.Member))
	}
	if err != nil {
		t.Fatal(err)
	}
	lines.await(t, fmt.Sprintf("S%d (m%[1]d) handed over leadership to S%d (m%[2]d) on request", old+1, next+1))

	in.kill(old)
	title := fmt.Sprintf("S%d (m%[1]d) is not responding", old+1)
	lines.await(t, title+". ")
	in.run(old)
	lines.await(t, "no longer seen: "+title)
	lines.await(t, fmt.Sprintf("S%d (m%[1]d) has restarted", old+1))

	awaitAsides(t, c, `"kind":"handsOver"`, `"kind":"notResponding"`, `"kind":"restarted"`, `"memory":`)
	if n := blind.count("Without the metrics"); n != 1 || blind.count("is not responding") > 0 {
		t.Errorf("without metrics, their absence is mentioned %d times, or a cause is guessed", n)
	}
	if n := lines.count(title + ". "); n != 1 || lines.count("Without the metrics") > 0 {
		t.Errorf("the condition is printed %d times, or the metrics are said to be missing", n)
	}
}

func TestAUselessMetricsURLIsExplainedOnce(t *testing.T) {
	t.Parallel()
	m := newMock(t, leader(1, 2, 8, 8, 8, 8), follower(2, 1, 2, 8), follower(3, 1, 2, 8))
	foreign := newMock(t, leader(0x77, 2, 8, 8))
	var scrapes atomic.Int64
	other := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		scrapes.Add(1)
		fmt.Fprintln(w, "<html>")
	}))
	t.Cleanup(other.Close)

	_, lines := attachWithMetrics(t, Config{URLs: []string{m.servers[0].URL}},
		foreign.servers[0].URL, other.URL, "http://"+reservePort(t))
	eventually(t, "two rounds", func() bool { return scrapes.Load() > 2 })
	for _, want := range []string{"from 77, which is not a member", "nothing is listening there",
		"does not contain the metrics of an etcd member"} {
		if n := lines.count(want); n != 1 {
			t.Errorf("%q is printed %d times", want, n)
		}
	}
}
