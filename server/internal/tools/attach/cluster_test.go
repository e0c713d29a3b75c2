package attach

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"path"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"go.uber.org/goleak"

	explainfacts "github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/internal/tools/attach/etcd"
)

// testTimeout limits every wait in these tests.
const testTimeout = 30 * time.Second

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// mock is a fake etcd cluster whose responses are modelled on those of a real cluster.
type mock struct {
	t       *testing.T
	servers []*httptest.Server

	mu    sync.Mutex
	found []etcd.Raft
	hangs []bool
	gone  etcd.ID  // this member is missing from the member list
	asked []string // the administrative requests received
	over  chan struct{}
	// statusOnly disables /debug/vars, which a gRPC-only port does not serve.
	statusOnly atomic.Bool
}

func newMock(t *testing.T, found ...etcd.Raft) *mock {
	m := &mock{t: t, found: found, hangs: make([]bool, len(found)), over: make(chan struct{})}
	for i := range found {
		m.servers = append(m.servers, httptest.NewServer(http.HandlerFunc(
			func(w http.ResponseWriter, r *http.Request) { m.answer(i, w, r) })))
	}
	t.Cleanup(func() {
		close(m.over)
		for _, s := range m.servers {
			s.Close()
		}
	})
	return m
}

func (m *mock) answer(i int, w http.ResponseWriter, r *http.Request) {
	m.mu.Lock()
	found, hangs := m.found[i], m.hangs[i]
	m.mu.Unlock()
	if hangs {
		select {
		case <-m.over:
		case <-r.Context().Done():
		}
		return
	}
	switch r.URL.Path {
	case "/debug/vars":
		if m.statusOnly.Load() {
			http.NotFound(w, r)
			return
		}
		_, _ = io.WriteString(w, `{"cmdline":["etcd"],"raft.status":`+debugVars(&found)+`}`)
	case "/v3/maintenance/status":
		fmt.Fprintf(w, `{"header":{"cluster_id":"9", "member_id":"%d", "revision":"1", `+
			`"raft_term":"2"}, "version":"3.7.4", "dbSize":"20480", "leader":"%d", "raftIndex":"%d", `+
			`"raftTerm":"%d", "raftAppliedIndex":"%d", "dbSizeInUse":"16384"}`, found.ID,
			found.Lead,
			found.Commit, found.Term, found.Applied)
	case "/metrics":
		fmt.Fprintf(w, "etcd_server_id{server_id=\"%v\"} 1\nprocess_resident_memory_bytes 5e7\n",
			found.ID)
	case "/v3/cluster/member/list":
		_, _ = io.WriteString(w, `{"header":{"cluster_id":"9"}, "members":[`+m.members()+`]}`)
	case "/v3/maintenance/transfer-leadership", "/v3/cluster/member/add",
		"/v3/cluster/member/promote", "/v3/cluster/member/remove":
		body, _ := io.ReadAll(r.Body)
		m.mu.Lock()
		m.asked = append(m.asked, fmt.Sprintf("infra%d %s %s", i+1, path.Base(r.URL.Path), body))
		m.mu.Unlock()
		_, _ = io.WriteString(w, "{}")
	default:
		w.WriteHeader(http.StatusNotFound)
		_, _ = io.WriteString(w, `{"code":5, "message":"Not Found"}`)
	}
}

// debugVars encodes r in the format of etcd's /debug/vars.
func debugVars(r *etcd.Raft) string {
	var progress []string
	for id, g := range r.Progress {
		progress = append(progress, fmt.Sprintf(`"%v":{"match":%d,"next":%d,"state":"%s"}`, id,
			g.Match,
			g.Next, g.State))
	}
	return fmt.Sprintf(`{"id":"%v","term":%d,"vote":"%v","commit":%d,"lead":"%v","raftState":"%s",`+
		`"applied":%d,"progress":{%s},"leadtransferee":"0"}`, r.ID, r.Term, r.Vote, r.Commit,
		r.Lead,
		r.State, r.Applied, strings.Join(progress, ","))
}

func (m *mock) members() string {
	m.mu.Lock()
	defer m.mu.Unlock()
	var all []string
	for i, s := range m.servers {
		if m.found[i].ID == m.gone {
			continue
		}
		all = append(all,
			fmt.Sprintf(`{"ID":"%d", "name":"infra%d", "peerURLs":[], "clientURLs":["%s"]}`,
				m.found[i].ID, i+1, s.URL))
	}
	return strings.Join(all, ", ")
}

// set changes the Raft status that member i reports, and whether it hangs instead of responding.
func (m *mock) set(i int, hangs bool, r etcd.Raft) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.hangs[i], m.found[i] = hangs, r
}

func begin(t *testing.T, cfg Config) *Cluster {
	t.Helper()
	c, err := Open(t.Context(), cfg)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	return c
}

// until waits until the state that the UI would show satisfies ok.
func until(t *testing.T, c *Cluster, what string, ok func(*trace.State) bool) {
	t.Helper()
	for end := time.Now().Add(testTimeout); !ok(c.hub.State()); time.Sleep(time.Millisecond) {
		if time.Now().After(end) {
			t.Fatalf("viewers never see this: %s; they see %+v", what, c.hub.State().Nodes)
		}
	}
}

func TestARemovedMemberIsNotShownAsAFault(t *testing.T) {
	t.Parallel()
	m := newMock(t, leader(1, 2, 8, 8, 8, 8), follower(2, 1, 2, 8), follower(3, 1, 2, 8))
	c := begin(t, Config{URLs: []string{m.servers[0].URL}})
	setGone := func(id etcd.ID) {
		m.mu.Lock()
		m.gone = id
		m.mu.Unlock()
		if !c.list([]string{m.servers[0].URL}) {
			t.Fatal("the member list was not read")
		}
	}
	until(t, c, "three members", func(s *trace.State) bool { return summarize(s) == "Lff" })
	setGone(3)
	until(t, c, "that S3 was removed", func(s *trace.State) bool {
		n, voters := s.Node(3), s.Node(1).Configuration().Voters
		return !n.Alive && n.Down == "removed" && !n.Silent && hidden(s) == "" && len(voters) == 2
	})
	setGone(0)
	until(t, c, "that S3 has joined again", func(s *trace.State) bool { return s.Node(3).Alive })
	if broken := c.hub.State().Broken; len(broken) > 0 {
		t.Errorf("violations: %v", broken)
	}
}

func TestAMemberThatHangsKeepsNobodyWaiting(t *testing.T) {
	m := newMock(t, leader(1, 2, 8, 8, 8, 8), follower(2, 1, 2, 8), follower(3, 1, 2, 8))
	m.set(2, true, follower(3, 1, 2, 8))
	c := begin(t, Config{URLs: []string{m.servers[0].URL}})
	until(t, c, "two members, and a third of which nothing is known", func(s *trace.State) bool {
		return node(s, 1).Role == raft.Leader && node(s, 2).Leader == 1 && notSeen(s, 3)
	})
	m.set(2, false, follower(3, 1, 2, 8))
	until(t, c, "all three", func(s *trace.State) bool {
		return node(s, 3).Leader == 1 &&
			!notSeen(s, 3)
	})
	m.set(0, true, leader(1, 2, 8, 8, 8, 8))
	m.set(1, false, leader(2, 3, 9, 8, 9, 9))
	until(t, c, "the old leader as not visible, and the next one", func(s *trace.State) bool {
		return notSeen(s, 1) && node(s, 2).Role == raft.Leader && node(s, 2).Term == 3
	})
}

func TestTheErrorOfEachAddressIsTold(t *testing.T) {
	none := httptest.NewServer(http.NotFoundHandler())
	defer none.Close()
	_, err := Open(t.Context(), Config{URLs: []string{none.URL}})
	if err == nil || !strings.HasPrefix(err.Error(), none.URL+" answers \"404 Not Found\"") {
		t.Errorf("got %v", err)
	}
}

func notSeen(s *trace.State, id raft.NodeID) bool {
	n := node(s, id)
	return explainfacts.NotVisible(&n)
}

// node returns the state of a member in s, or the zero value if the member is missing.
func node(s *trace.State, id raft.NodeID) trace.NodeState {
	if n := s.Node(id); n != nil {
		return *n
	}
	return trace.NodeState{}
}
