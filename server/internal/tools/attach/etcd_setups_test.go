package attach

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	explainfacts "github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/internal/testenv/worldtest"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/internal/tools/attach/etcd"
)

// setup describes one way to attach to an installation, and the expected result.
type setup struct {
	name    string
	urls    []string
	user    string
	visible int  // the number of members that can be reached
	limited bool // expect a terminal line saying that some detail is unavailable
	// balanced makes the test run for more than maxMissed polling rounds, to check that members
	// behind a load balancer stay visible.
	balanced bool
}

// TestAttachToRealInstallations attaches to real etcd clusters in common production setups. With -v
// it logs how long each setup took to show the leader.
func TestAttachToRealInstallations(t *testing.T) {
	testenv.SkipIfShort(t) // starts many etcd clusters
	testenv.Etcd(t)
	// not t.Parallel: the tests mostly wait, so -parallel should not limit them
	var wait sync.WaitGroup
	for name, test := range map[string]func(*testing.T){"plain": testPlain, "hidden": testHidden,
		"tls": testTLS, "grpc-only": testGRPCOnly} {
		wait.Go(func() { t.Run(name, test) })
	}
	wait.Wait()
}

func testPlain(t *testing.T) {
	in := &installation{}
	in.start(t)
	first, _ := url.Parse(in.clients[0])
	proxy := httputil.NewSingleHostReverseProxy(first)
	proxy.Transport = &http.Transport{DisableKeepAlives: true}
	proxy.ErrorHandler = func(w http.ResponseWriter, _ *http.Request, _ error) {
		w.WriteHeader(http.StatusBadGateway)
	}
	http1 := httptest.NewServer(proxy)
	defer http1.Close()
	in.healthy(
		setup{name: "one URL", urls: in.clients[:1], visible: 3},
		setup{name: "all URLs", urls: in.clients[:3], visible: 3},
		setup{name: "HTTP/1 proxy", urls: []string{http1.URL}, visible: 3},
		setup{name: "a user although authentication is off", urls: in.clients[:1], user: "watcher",
			visible: 3})
	if in.servesStatus(in.peers[0]) { // older versions also serve gRPC on the peer port
		in.healthy(setup{name: "the peer port", urls: in.peers[:1], visible: 3})
	} else {
		in.refused(Config{URLs: in.peers[:1]}, "is the peer port of an etcd", in.clients[0])
	}
	in.refused(Config{URLs: in.metrics[:1]}, "is the metrics port of an etcd", "2379")
	in.refused(Config{URLs: in.clients[:1], Members: map[string]string{"M2": in.clients[1]}},
		"--member M2", "its members are m1, m2, m3")

	in.enableUsers()
	in.healthy(
		setup{name: "users", urls: in.clients[:1], user: "watcher", visible: 3},
		setup{name: "users and HTTP/1 proxy", urls: []string{http1.URL}, user: "watcher",
			visible: 3})
	if in.servesStatus(in.clients[0]) { // older versions need no login for the status
		in.healthy(setup{name: "users without a login", urls: in.clients[:1], visible: 3})
	} else {
		in.refused(Config{URLs: in.clients[:1]}, "wants a login")
	}
	in.refused(Config{URLs: in.clients[:1], User: "watcher", Password: "wrong"},
		"the name or the password is wrong")

	in.loseMajority()
	grpcOnly := listen(t)
	grpcOnly.grpcOnly = true
	in.leaderless(setup{name: "no majority with users", urls: in.clients[:1], user: "watcher"},
		setup{name: "no majority with users at a gRPC-only port", user: "watcher",
			urls: []string{grpcOnly.to(in.clients[0])}})
}

// testHidden uses members with the JSON gateway disabled and with unusable advertised URLs: m1's
// URL leads to another cluster, and those of m2 and m3 are unreachable. All members also advertise
// a load balancer.
func testHidden(t *testing.T) {
	stranger := newMock(t, leader(7, 9, 8, 8)).servers[0].URL
	own := []string{stranger, "http://" + reservePort(t), "http://" + reservePort(t)}
	service := listen(t)
	in := &installation{flags: []string{"--enable-grpc-gateway=false"},
		announce: func(i int) string { return "http://" + service.Addr().String() + "," + own[i] }}
	in.start(t)
	all, l := in.clients[:3], in.leader()
	forward := func(grpcOnly bool, to ...string) []string {
		f := listen(t)
		f.grpcOnly = grpcOnly
		return []string{f.to(to...)}
	}
	proxy := reservePort(t)
	runEtcd(t, "grpc-proxy", "start", "--listen-addr", proxy, "--advertise-client-url", proxy,
		"--endpoints", strings.Join(all, ","), "--data-dir", t.TempDir())
	eventually(t, "the gRPC proxy", func() bool { return in.page("http://"+proxy+"/health") != "" })
	in.healthy(
		setup{name: "gateway off", urls: all, visible: 3},
		setup{name: "announced balancer", urls: []string{service.to(all...)}, visible: 3,
			balanced: true},
		setup{name: "balancer", urls: forward(false, all...), visible: 3, balanced: true},
		setup{name: "balancer for gRPC", urls: forward(true, all...), visible: 3, balanced: true},
		setup{name: "grpc-proxy", urls: []string{"http://" + proxy}, visible: 3, balanced: true,
			limited: true},
		setup{name: "forward to the leader", urls: forward(false, all[l]), visible: 1},
		setup{name: "forward to a follower", urls: forward(false, all[(l+1)%3]), visible: 1},
		setup{name: "gRPC forward to the leader", urls: forward(true, all[l]), visible: 1},
		setup{name: "gRPC forward to a follower", urls: forward(true, all[(l+2)%3]), visible: 1})

	in.loseMajority()
	in.leaderless(setup{name: "no majority", urls: all},
		setup{name: "no majority behind a gRPC forward", urls: forward(true, all[0])})
}

func testTLS(t *testing.T) {
	in := &installation{tls: true}
	in.start(t)
	in.healthy(setup{name: "client certificates", urls: in.clients[:1], visible: 3})
	in.enableUsers()
	in.healthy(
		setup{name: "certificates and users", urls: in.clients[:1], user: "watcher", visible: 3},
		setup{name: "the common name as the user", urls: in.clients[:1], visible: 3})
	testAdministration(t, in)
}

// testAdministration runs each command that --allow-admin enables, through a load balancer.
func testAdministration(t *testing.T, in *installation) {
	target := raft.NodeID((in.leader()+1)%3 + 1)
	v := in.attach(t, setup{urls: []string{listen(t).to(in.clients[:3]...)}, user: "root"})
	act := func(cmd trace.Command) {
		t.Helper()
		// etcd refuses changes until its members have been connected for 5 seconds, and a promotion
		// until the learner has caught up.
		eventually(t, fmt.Sprintf("etcd to accept %+v", cmd), func() bool {
			err := v.act(t.Context(), cmd)
			if err != nil && !regexp.MustCompile("unhealthy|in sync|no leader answers|not leader").
				MatchString(err.Error()) {
				t.Fatal(err)
			}
			return err == nil
		})
	}
	fourth := []raft.NodeID{4}
	act(trace.Command{Kind: trace.CommandTransfer, Node: target})
	until(t, v.Cluster, "the new leader", func(s *trace.State) bool {
		return node(s, target).Role == raft.Leader
	})
	act(trace.Command{Kind: trace.CommandChange, Change: raft.Change{Learn: fourth},
		Value: in.peers[3]})
	in.run(3, "--initial-cluster-state", "existing")
	until(t, v.Cluster, "the learner", func(s *trace.State) bool {
		return node(s, 4).Role == raft.Learner
	})
	// A learner serves neither the member list nor a login.
	in.healthy(setup{name: "a learner", urls: in.clients[3:], user: "watcher", visible: 1,
		limited: true})
	act(trace.Command{Kind: trace.CommandChange, Change: raft.Change{Vote: fourth}})
	eventually(t, "the promotion", func() bool {
		return strings.Contains(in.page(in.webs[3]+"/metrics"), "\netcd_server_is_learner 0")
	})
	act(trace.Command{Kind: trace.CommandChange, Change: raft.Change{Remove: fourth}})
	eventually(t, "the removal", func() bool { return v.printed("is no member any more") })
}

// testGRPCOnly uses a gRPC-only client port, as k3s and RKE2 do, first without and then with
// authentication.
func testGRPCOnly(t *testing.T) {
	in := &installation{tls: true, grpcOnly: true}
	in.start(t)
	in.healthy(setup{name: "gRPC-only port", urls: in.clients[:1], visible: 3},
		setup{name: "HTTP-only port", urls: in.webs[:1], visible: 3})
	trustOnly := in.certificate.Clone()
	trustOnly.Certificates, trustOnly.GetClientCertificate = nil, nil
	in.refused(Config{URLs: in.clients[:1], TLS: trustOnly}, "--tls-cert")

	in.enableUsers()
	users := setup{name: "gRPC-only port with users", urls: in.clients[:1], user: "watcher",
		visible: 3}
	in.healthy(users)
	t.Run("token renewal", func(t *testing.T) {
		v := in.attach(t, users)
		in.watchWrites(t, v, 1, 3, func(*trace.State) {})
		root := in.post("auth/authenticate", "", `{"name":"root","password":"secret"}`)
		// Setting a password revokes the user's tokens.
		in.post("auth/user/changepw", root, `{"name":"watcher","password":"secret"}`)
		in.watchWrites(t, v, 2, 3, func(*trace.State) {})
		if v.printed("not visible") {
			t.Error("the renewal was noticeable")
		}
	})
	in.loseMajority()
	in.leaderless(setup{name: "no majority", urls: in.clients[:1], user: "watcher"})
}

// attached is an attached cluster together with its terminal output.
type attached struct {
	*Cluster
	mu    sync.Mutex
	lines []string
}

func (v *attached) terminal() []string {
	v.mu.Lock()
	defer v.mu.Unlock()
	return slices.Clone(v.lines)
}

func (v *attached) printed(text string) bool {
	return strings.Contains(strings.Join(v.terminal(), "\n"), text)
}

func view(t *testing.T, cfg Config) *attached {
	t.Helper()
	v := &attached{}
	cfg.Tell = func(line string) {
		v.mu.Lock()
		defer v.mu.Unlock()
		v.lines = append(v.lines, line)
	}
	t.Cleanup(func() {
		t.Logf("the terminal:\n%s", strings.Join(slices.Compact(v.terminal()),
			"\n"))
	})
	v.Cluster = begin(t, cfg)
	return v
}

// attach uses a long timeout, so that a busy machine does not look like a member that hangs.
func (in *installation) attach(t *testing.T, s setup) *attached {
	t.Helper()
	return view(t, Config{URLs: s.urls, TLS: in.certificate, User: s.user, Password: "secret",
		AllowAdmin: true, CommandTimeout: testTimeout})
}

// each runs check concurrently for all setups.
func (in *installation) each(setups []setup, check func(*testing.T, setup)) {
	var wait sync.WaitGroup
	for _, s := range setups {
		wait.Go(func() { in.t.Run(s.name, func(t *testing.T) { check(t, s) }) })
	}
	wait.Wait()
}

func headline(s *trace.State) string {
	title, _, _ := worldtest.Why(s)
	return title
}

// healthy checks that each setup shows the correct leader. The only warning that it accepts is that
// members respond slowly.
func (in *installation) healthy(setups ...setup) {
	l := in.leader()
	id := regexp.MustCompile(`etcd_server_id\{server_id="(\w+)"\}`).FindStringSubmatch(
		in.page(in.webs[l] + "/metrics"))[1]
	leads := regexp.MustCompile(fmt.Sprintf(`(S\d) \((m%d|%s)\) leads term`, l+1, id))
	in.each(setups, func(t *testing.T, s setup) {
		start := time.Now()
		v := in.attach(t, s)
		until(t, v.Cluster, "a leader", func(state *trace.State) bool {
			if title := headline(state); !quiet.MatchString(title) && !slowMember.MatchString(title) {
				t.Fatalf("a healthy cluster gets the headline %q", title)
			}
			leader, _ := worldtest.ReportedLeader(state)
			return leader != 0
		})
		t.Logf("the leader was shown after %v", time.Since(start).Round(time.Millisecond))
		eventually(t, "a line that matches "+leads.String(), func() bool {
			return slices.ContainsFunc(v.terminal(), leads.MatchString)
		})
		leader := leads.FindStringSubmatch(strings.Join(v.terminal(), "\n"))[1]
		writes := 3
		if s.balanced {
			writes += maxMissed
		}
		in.watchWrites(t, v, writes, s.visible, func(state *trace.State) {
			title := headline(state)
			namesLeader := quiet.MatchString(title) && strings.HasPrefix(title, leader)
			if !namesLeader && !slowMember.MatchString(title) {
				t.Fatalf("%s leads a healthy cluster, and the headline is %q", leader, title)
			}
		})
		t.Logf("the headline is %q", headline(v.hub.State()))
		eventually(t, "a line for each member that is not visible", func() bool {
			return s.limited ||
				strings.Count(strings.Join(v.terminal(), "\n"), "not visible") >= 3-s.visible
		})
		hidden := 0
		for _, line := range v.terminal() {
			switch {
			case leads.MatchString(line), s.limited && strings.Contains(line, "less detail"):
			case strings.Contains(line, "Without the metrics of"): // load balancers and gRPC-only ports
			case slowMember.MatchString(line):
			case s.visible < 3 && strings.Contains(line, "is not visible from here") &&
				(s.limited || strings.Contains(line, "--member m")):
				hidden++
			default:
				t.Errorf("a healthy cluster gets the line %q", line)
			}
		}
		if !s.limited && hidden > 3-s.visible {
			t.Errorf("%d lines about members that are not visible; want %d", hidden, 3-s.visible)
		}
	})
}

// quiet matches the UI headlines that are not warnings.
var quiet = regexp.MustCompile(`^(S\d leads term \d+|` +
	`No server is visible from here|Nothing is known yet)$`)

// slowMember matches the warning that members respond slowly. That warning is correct when a busy
// machine leaves the members too little CPU time. TestRecordedIncidentsAreNamed, which does not
// depend on the machine's speed, checks that a cluster without delays never gets it.
var slowMember = regexp.MustCompile(`responds? slowly`)

// watchWrites writes keys sequentially, and waits after each write until the given number of
// members show it. It calls check with every intermediate state.
func (in *installation) watchWrites(t *testing.T, v *attached, writes, visible int,
	check func(*trace.State)) {
	t.Helper()
	client := etcd.New(etcd.Options{TLS: in.certificate, User: "root", Password: "secret",
		Trusted: in.clients})
	defer client.Close()
	for range writes {
		if err := client.Put(t.Context(), in.clients[0], "key", "value"); err != nil {
			t.Fatal(err)
		}
		status, err := client.Status(t.Context(), in.clients[0])
		if err != nil {
			t.Fatal(err)
		}
		until(t, v.Cluster, fmt.Sprintf("a write at %d members", visible),
			func(s *trace.State) bool {
				check(s)
				shown := 0
				for i := range s.Nodes {
					if n := &s.Nodes[i]; !explainfacts.NotVisible(n) &&
						n.Commit >= raft.Index(status.Committed) {
						shown++
					}
				}
				return shown == visible
			})
	}
}

// leaderless checks that each setup shows that there is no leader, and shows the whole cluster
// again once quorum is restored.
func (in *installation) leaderless(setups ...setup) {
	var viewers []*attached
	for _, s := range setups {
		start := time.Now()
		v := in.attach(in.t, s)
		until(in.t, v.Cluster, s.name+": that there is no leader", func(state *trace.State) bool {
			leader, _ := worldtest.ReportedLeader(state)
			title, text, _ := worldtest.Why(state)
			return leader == 0 && strings.Contains(title+text, "no leader")
		})
		in.t.Logf("%s: %q after %v", s.name, headline(v.hub.State()),
			time.Since(start).Round(time.Millisecond))
		viewers = append(viewers, v)
	}
	in.run(1)
	for _, v := range viewers {
		until(in.t, v.Cluster, "a leader and the three members", func(s *trace.State) bool {
			leader, _ := worldtest.ReportedLeader(s)
			return leader != 0 && len(s.Nodes) == 3 && slices.ContainsFunc(s.Nodes,
				func(n trace.NodeState) bool { return len(n.Configuration().Voters) == 3 })
		})
	}
}

// servesStatus reports whether the status call succeeds at a URL without a login.
func (in *installation) servesStatus(at string) bool {
	client := etcd.New(etcd.Options{})
	defer client.Close()
	_, err := client.Status(in.t.Context(), at)
	return err == nil
}

// refused checks that Open fails with an error that has all the given parts.
func (in *installation) refused(cfg Config, parts ...string) {
	in.t.Helper()
	c, err := Open(in.t.Context(), cfg)
	if err == nil {
		c.Close()
	}
	for _, part := range parts {
		if err == nil || !strings.Contains(err.Error(), part) {
			in.t.Errorf("%v: got %v; want an error with %q", cfg.URLs, err, part)
		}
	}
}
