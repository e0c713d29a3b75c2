package attach

import (
	"crypto/tls"
	"crypto/x509"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	explainfacts "github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/internal/testenv/worldtest"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/internal/tools/attach/probe"
	"github.com/raftarium/raftarium/server/internal/tools/attach/probe/probetest"
)

// hidden lists the members that are not visible.
func hidden(s *trace.State) string {
	var ids []string
	for i := range s.Nodes {
		if explainfacts.NotVisible(&s.Nodes[i]) {
			ids = append(ids, s.Nodes[i].ID.String())
		}
	}
	return strings.Join(ids, " ")
}

// printed collects the lines for the terminal.
type printed struct {
	mu    sync.Mutex
	lines []string
}

func (p *printed) add(line string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.lines = append(p.lines, line)
}

func (p *printed) String() string {
	p.mu.Lock()
	defer p.mu.Unlock()
	return strings.Join(p.lines, "\n")
}

// staysCalm waits until the cluster reaches the wanted state. It then checks that the state does
// not change and no problem is reported while the servers receive the given number of further
// requests.
func staysCalm(t *testing.T, c *Cluster, played *probetest.Cluster, requests int, want,
	unseen string) {
	t.Helper()
	drawn := func(s *trace.State) bool { return summarize(s) == want && hidden(s) == unseen }
	until(t, c, want+" without "+unseen, drawn)
	end := played.Requests() + requests
	until(t, c, "more requests", func(s *trace.State) bool {
		if title, text, _ := worldtest.Why(s); !drawn(s) || worldtest.Summarize(s).Trouble ||
			!worldtest.TakesWrites(s) || len(s.Broken) > 0 {
			t.Fatalf("viewers see %s without %q: %s. %s", summarize(s), hidden(s), title, text)
		}
		return played.Requests() >= end
	})
}

func announcing(r probetest.Recording, at func(server string) string) probetest.Recording {
	var pairs []string
	for _, server := range []string{"1", "2", "3", "4"} {
		pairs = append(pairs, "http://server-"+server, at(server))
	}
	return r.Edit(pairs...)
}

func elsewhere(server string) string { return "http://node" + server + ".invalid" }

// TestHealthyProductsAreDrawnWholeAndStayCalm runs all setups concurrently, because they spend most
// of their time waiting.
func TestHealthyProductsAreDrawnWholeAndStayCalm(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	balancer := func(string) string { return "http://balancer" }
	var all sync.WaitGroup
	defer all.Wait()
	for _, test := range []struct {
		name, file string
		announces  func(string) string
		through    int // the server whose port is forwarded; 0 for the load balancer
		want       string
		unseen     string
	}{
		{"Vault announces its balancer", "vault/testdata/vault", balancer, 0, "Lff", "S1 S2 S3"},
		{"Vault behind a balancer", "vault/testdata/vault", elsewhere, 0, "Lff", "S1 S2 S3"},
		{"Vault through the active node", "vault/testdata/vault", elsewhere, 1, "Lff", "S2 S3"},
		{"Vault through a standby", "vault/testdata/vault", elsewhere, 2, "Lff", "S1 S2 S3"},
		{"Consul behind a balancer", "consul/testdata/consul", elsewhere, 0, "fLf", "S1 S2 S3"},
		{"Consul through a follower", "consul/testdata/consul", elsewhere, 1, "fLf", "S2 S3"},
		{"Nomad behind a balancer", "consul/testdata/nomad", elsewhere, 0, "ffL", "S1 S2 S3"},
		{"rqlite announces its balancer", "rqlite/testdata/rqlite10", balancer, 0, "Lfff",
			"S1 S2 S3 S4"},
		{"rqlite through a follower", "rqlite/testdata/rqlite10", elsewhere, 2, "Lfff", "S1 S3 S4"},
	} {
		all.Go(func() {
			t.Run(test.name, func(t *testing.T) {
				r := announcing(recorded(t, test.file), test.announces)
				played := probetest.Serve(t, len(test.want), r)
				at := slices.Concat([]string{played.Balancer(t)}, played.URLs)[test.through]
				var out printed
				c := begin(t, Config{URLs: []string{at}, Tell: out.add})
				staysCalm(t, c, played, 8, test.want, test.unseen)
				if text := out.String(); strings.Count(text, " leads ") != 1 ||
					strings.Contains(text, "answers") || strings.Contains(text, "not respond") {
					t.Errorf("the terminal says:\n%s", text)
				}
			})
		})
	}
}

func TestAKilledNodeOfRqliteThatIsNotPolledIsReported(t *testing.T) {
	t.Parallel()
	played := probetest.Serve(t, 2, announcing(recorded(t, "rqlite/testdata/rqlite10"), elsewhere))
	var out printed
	c := begin(t, Config{URLs: played.URLs[1:], Tell: out.add})
	until(t, c, "three voters and a learner", func(s *trace.State) bool {
		return summarize(s) == "Lfff" && s.Nodes[3].Role == raft.Learner &&
			len(s.Nodes[1].Configuration().Voters) == 3
	})
	played.Play(announcing(recorded(t, "rqlite/testdata/rqlite10-elected"), elsewhere))
	until(t, c, "the next leader", func(s *trace.State) bool {
		return summarize(s) == "-fLf" && s.Nodes[2].Term == 3 &&
			worldtest.Reported(s, &s.Nodes[0]) == trace.ReportedInactive
	})
	for _, want := range []string{"S1 (node1) does not respond to the other members",
		"S3 (node3) leads term 3", "add http://node1.invalid:80 to the command"} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("the terminal lacks %q:\n%s", want, &out)
		}
	}
}

// TestAnUnhealthyServerIsNotCalledActive uses an unhealthy server that the gossip protocol still
// reports as alive, as happens for a while after a server is killed.
func TestAnUnhealthyServerIsNotCalledActive(t *testing.T) {
	t.Parallel()
	played := probetest.Serve(t, 1, recorded(t, "consul/testdata/consul").Edit(`"Healthy":true`,
		`"Healthy":false`))
	var out printed
	until(t, begin(t, Config{URLs: played.URLs, Tell: out.add}), "trouble",
		func(s *trace.State) bool {
			return summarize(s) == "fLf" && worldtest.Reported(s, &s.Nodes[2]) == trace.ReportedBehind
		})
	if !strings.Contains(out.String(), "S3 (consul-3) is unhealthy") {
		t.Errorf("the terminal says:\n%s", &out)
	}
}

func TestALongWriteOfRqliteChangesNothing(t *testing.T) {
	t.Parallel()
	played := probetest.Serve(t, 4, recorded(t, "rqlite/testdata/rqlite10"))
	c := begin(t, Config{URLs: played.URLs})
	staysCalm(t, c, played, 0, "Lfff", "")
	played.HangAt("/status")
	staysCalm(t, c, played, 20, "Lfff", "") // each server times out twice
}

func TestUnknownSuffrageCountsNoVoters(t *testing.T) {
	t.Parallel()
	played := probetest.Serve(t, 4, recorded(t, "rqlite/testdata/rqlite10").Edit(`"voter":`,
		`"votes":`, `"suffrage"`, `"role"`))
	c := begin(t, Config{URLs: played.URLs})
	staysCalm(t, c, played, 0, "Lfff", "")
	s := c.hub.State()
	title, text, _ := worldtest.Why(s)
	if !strings.HasPrefix(title, "S1 leads") || strings.Contains(text, " of 4") ||
		s.Nodes[3].Role == raft.Learner || factOf(&s.Nodes[3], trace.FactSuffrage) != "unknown" {
		t.Errorf("viewers read %q, %q, and see %+v", title, text, s.Nodes[3])
	}
}

func TestAnUnknownStateIsNotDrawnAsAFollower(t *testing.T) {
	t.Parallel()
	played := probetest.Serve(t, 1, recorded(t, "consul/testdata/consul-leaderless").Edit(
		`"Follower"`, `"Observer"`))
	c := begin(t, Config{URLs: played.URLs})
	until(t, c, "that the state of S1 is unknown", func(s *trace.State) bool {
		return summarize(s) == "???" &&
			strings.Contains(factOf(&s.Nodes[0], trace.FactNotVisible), "state")
	})
}

// TestANewLeaderOfVaultIsNotDrawnInTheOldTerm makes a node report itself as the leader while the
// member list still shows the previous leader.
func TestANewLeaderOfVaultIsNotDrawnInTheOldTerm(t *testing.T) {
	t.Parallel()
	const self = "2 /v1/sys/leader"
	r := recorded(t, "vault/testdata/vault")
	played := probetest.Serve(t, 3, r)
	c := begin(t, Config{URLs: played.URLs})
	staysCalm(t, c, played, 0, "Lff", "")
	r = r.Edit()
	r[self] = recorded(t, "vault/testdata/vault-elected")[self]
	played.Play(r)
	until(t, c, "that the term of S2 is unknown", func(s *trace.State) bool {
		if strings.Count(summarize(s), "L") > 1 {
			t.Fatalf("viewers see %s", summarize(s))
		}
		return factOf(&s.Nodes[1], trace.FactNotVisible) == reasonNoTerm
	})
}

func TestMembersOfAProductCanBeMapped(t *testing.T) {
	t.Parallel()
	played := probetest.Serve(t, 3, announcing(recorded(t, "vault/testdata/vault"), elsewhere))
	cfg := Config{URLs: played.URLs[:1], Members: map[string]string{"vault-2": played.URLs[1]}}
	staysCalm(t, begin(t, cfg), played, 0, "Lff", "S3")
	cfg.Members = map[string]string{"valut-2": played.URLs[1]}
	_, err := Open(t.Context(), cfg)
	if err == nil || !strings.Contains(err.Error(), "valut-2") ||
		!strings.Contains(err.Error(), "vault-2") {
		t.Errorf("a mistyped member gives %v", err)
	}
}

// TestNoLoginGoesToAnotherProgram attaches to two URLs, only one of which belongs to the product.
// The other URL must not receive the credentials.
func TestNoLoginGoesToAnotherProgram(t *testing.T) {
	t.Parallel()
	for _, file := range []string{"vault/testdata/vault", "consul/testdata/consul",
		"consul/testdata/nomad", "rqlite/testdata/rqlite10"} {
		var leaked atomic.Bool
		other := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			request, _ := httputil.DumpRequest(r, true)
			if strings.Contains(string(request), "secret") || r.Header.Get("Authorization") != "" {
				leaked.Store(true)
			}
			_, _ = io.WriteString(w, "{}")
		}))
		t.Cleanup(other.Close)
		played := probetest.Serve(t, 1, announcing(recorded(t, file), elsewhere))
		c := begin(t, Config{URLs: []string{other.URL, played.URLs[0]}, User: "ann",
			Password: "secret", Token: func(string) string { return "secret" }})
		until(t, c, "a leader", func(s *trace.State) bool {
			return strings.Contains(summarize(s),
				"L")
		})
		if leaked.Load() {
			t.Errorf("%s: another program has received the login", file)
		}
	}
}

// The server names in this test are chosen for httptest's certificate, which is valid for
// example.com.
func TestTheServerNameOfAProductIsVerified(t *testing.T) {
	t.Parallel()
	played := probetest.Serve(t, 1, recorded(t, "consul/testdata/consul"))
	target, err := url.Parse(played.URLs[0])
	if err != nil {
		t.Fatal(err)
	}
	s := httptest.NewUnstartedServer(httputil.NewSingleHostReverseProxy(target))
	s.Config.ErrorLog = log.New(io.Discard, "", 0)
	s.StartTLS()
	t.Cleanup(s.Close)
	roots := x509.NewCertPool()
	roots.AddCert(s.Certificate())
	cfg := Config{URLs: []string{strings.Replace(s.URL, "127.0.0.1", "localhost", 1)},
		TLS: &tls.Config{RootCAs: roots}}
	if _, err := Open(t.Context(), cfg); err == nil ||
		!strings.Contains(err.Error(), "--tls-server-name") {
		t.Errorf("without the name the error is %v", err)
	}
	cfg.TLS = &tls.Config{RootCAs: roots, ServerName: "example.com"}
	staysCalm(t, begin(t, cfg), played, 0, "fLf", "S2 S3")
}

func TestAnnouncedURLsHaveTheDefaultPortOfTheirScheme(t *testing.T) {
	for written, want := range map[string]string{
		"https://vault.example.com": "https://vault.example.com:443",
		"HTTP://vault.example.com/": "http://vault.example.com:80",
		"vault.example.com":         "http://vault.example.com:80",
		"https://[::1]":             "https://[::1]:443",
		"https://example.com:2379":  "https://example.com:2379",
		"example.com:4001":          "http://example.com:4001",
		"":                          "",
	} {
		if got, _ := announcedURL(written); got != want {
			t.Errorf("%q is read as %q, want %q", written, got, want)
		}
	}
}

func TestOneChangeOfTheServerAtAURLIsForgotten(t *testing.T) {
	var s productServer
	answer := func(id string, times int) {
		for range times {
			s.record(&productSample{found: probe.Server{ID: id, State: probe.Follower}})
		}
	}
	answer("a", 1)
	answer("b", settlePolls+2)
	if s.switches != 0 {
		t.Error("one change makes a load balancer for good")
	}
	answer("a", 1)
	answer("b", 2*settlePolls)
	if s.switches == 0 {
		t.Error("a load balancer that seldom switches is forgotten")
	}
}
