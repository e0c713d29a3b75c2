package etcd

import (
	"encoding/json"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"go.uber.org/goleak"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// quiet discards the test servers' log lines about TLS handshakes that are meant to fail.
var quiet = log.New(io.Discard, "", 0)

// Responses recorded from an etcd 3.7.4 member.
const (
	statusAnswer = `{"header":{"cluster_id":"18041969736767078982", ` +
		`"member_id":"14858702658190426598", "revision":"1", "raft_term":"2"}, "version":"3.7.4", ` +
		`"dbSize":"20480", "leader":"10101413036177112355", "raftIndex":"8", "raftTerm":"2", ` +
		`"raftAppliedIndex":"8", "dbSizeInUse":"16384", "storageVersion":"3.7.0", ` +
		`"dbSizeQuota":"2147483648", "downgradeInfo":{}}`
	leaderAnswer = `{"cmdline":["etcd"],"memstats":{"Alloc":1},"raft.status":{"id":` +
		`"8c2f6da306d63d23","term":2,"vote":"8c2f6da306d63d23","commit":8,"lead":` +
		`"8c2f6da306d63d23","raftState":"StateLeader","applied":8,"progress":{"8c2f6da306d63d23":` +
		`{"match":8,"next":9,"state":"StateReplicate"},"ce34b757c497c1e6":{"match":7,"next":9,` +
		`"state":"StateProbe"}},"leadtransferee":"0"}}`
	membersAnswer = `{"header":{"cluster_id":"18041969736767078982", ` +
		`"member_id":"14858702658190426598", "raft_term":"2"}, "members":[{"ID":` +
		`"2806441610683884092", "name":"infra3", "peerURLs":["http://127.0.0.1:23713"], ` +
		`"clientURLs":["http://127.0.0.1:23703"]}, {"ID":"10101413036177112355", ` +
		`"peerURLs":["http://127.0.0.1:23712"], "isLearner":true}]}`
	noUser     = `{"code":3, "message":"etcdserver: user name is empty"}`
	wrongLogin = `{"code":3, "message":"etcdserver: authentication failed, invalid user ID or ` +
		`password"}`
	oldToken = `{"code":16, "message":"etcdserver: invalid auth token"}`
)

// serve starts a server with a fixed response for each given path, and etcd's 404 response for
// other paths.
func serve(t *testing.T, answers map[string]string) *httptest.Server {
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		text, ok := answers[r.URL.Path]
		if !ok {
			w.WriteHeader(http.StatusNotFound)
			text = `{"code":5, "message":"Not Found"}`
		} else if strings.HasPrefix(text, `{"code"`) {
			w.WriteHeader(http.StatusBadRequest)
		}
		_, _ = w.Write([]byte(text))
	}))
	t.Cleanup(s.Close)
	return s
}

func newClient(t *testing.T, opt Options) *Client {
	c := New(opt)
	t.Cleanup(c.Close)
	return c
}

func TestTheAnswersOfAMemberAreRead(t *testing.T) {
	s := serve(t, map[string]string{"/v3/maintenance/status": statusAnswer,
		"/debug/vars": leaderAnswer, "/v3/cluster/member/list": membersAnswer})
	c := newClient(t, Options{})
	st, err := c.Status(t.Context(), s.URL)
	if err != nil || st.Version != "3.7.4" || st.Size != 20480 || st.Quota != 2147483648 ||
		ID(st.Header.Member).String() != "ce34b757c497c1e6" {
		t.Errorf("the status is %+v, %v", st, err)
	}
	r, err := c.Raft(t.Context(), s.URL)
	if err != nil || r.ID.String() != "8c2f6da306d63d23" || r.Lead != r.ID || r.Term != 2 ||
		r.Commit != 8 || r.State != "StateLeader" || r.Transferee != 0 || len(r.Progress) != 2 {
		t.Errorf("the status of Raft is %+v, %v", r, err)
	}
	if p := r.Progress[ID(st.Header.Member)]; p != (Progress{7, 9, "StateProbe"}) {
		t.Errorf("of the follower the leader knows %+v", p)
	}
	cluster, members, err := c.Members(t.Context(), s.URL)
	if err != nil || cluster.String() != "fa61f3e298598246" || len(members) != 2 ||
		members[0].Name != "infra3" || members[0].Clients[0] != "http://127.0.0.1:23703" ||
		!members[1].Learner {
		t.Errorf("the members of %v are %+v, %v", cluster, members, err)
	}
}

// TestOneLoginServesUntilItsTokenEnds checks that the client logs in once, and again only when the
// token is rejected. This matters because each login appends to etcd's Raft log.
func TestOneLoginServesUntilItsTokenEnds(t *testing.T) {
	logins, valid := 0, "token 1"
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch {
		case r.URL.Path == "/v3/auth/authenticate":
			logins++
			var ask struct{ Name, Password string }
			if json.NewDecoder(r.Body).Decode(&ask) != nil || ask.Name != "ann" || ask.Password != "x" {
				t.Errorf("the login is %+v", ask)
			}
			_, _ = w.Write([]byte(`{"token":"` + valid + `"}`))
		case r.Method != http.MethodPost: // the HTTP/2 connection preface
			http.NotFound(w, r)
		case r.Header.Get("Authorization") == "":
			w.WriteHeader(http.StatusBadRequest)
			_, _ = w.Write([]byte(noUser))
		case r.Header.Get("Authorization") != valid:
			w.WriteHeader(http.StatusUnauthorized)
			_, _ = w.Write([]byte(oldToken))
		default:
			_, _ = w.Write([]byte(statusAnswer))
		}
	}))
	defer s.Close()
	c := newClient(t, Options{User: "ann", Password: "x", Trusted: []string{s.URL}})
	for i, want := range []int{1, 1, 2, 2} {
		if i == 2 {
			valid = "token 2"
		}
		if _, err := c.Status(t.Context(), s.URL); err != nil || logins != want {
			t.Fatalf("request %d: %v after %d logins, want %d", i, err, logins, want)
		}
	}
}

// TestAMemberThatLagsGetsItsOwnLogin has a member reject a token that a concurrent call has just
// obtained from another member.
func TestAMemberThatLagsGetsItsOwnLogin(t *testing.T) {
	other := serve(t, map[string]string{"/v3/auth/authenticate": `{"token":"of the other"}`,
		"/v3/maintenance/status": noUser})
	var c *Client
	lagging := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch token := r.Header.Get("Authorization"); {
		case r.URL.Path == "/v3/auth/authenticate":
			_, _ = w.Write([]byte(`{"token":"its own"}`))
		case r.Method != http.MethodPost: // the HTTP/2 connection preface
			http.NotFound(w, r)
		case token == "":
			fork := c.Fork()
			defer fork.Close()
			_, _ = fork.Status(r.Context(), other.URL) // logs in there
			w.WriteHeader(http.StatusBadRequest)
			_, _ = w.Write([]byte(noUser))
		case token != "its own":
			w.WriteHeader(http.StatusUnauthorized)
			_, _ = w.Write([]byte(oldToken))
		default:
			_, _ = w.Write([]byte(statusAnswer))
		}
	}))
	defer lagging.Close()
	c = newClient(t, Options{User: "ann", Password: "x", Trusted: []string{other.URL, lagging.URL}})
	if _, err := c.Status(t.Context(), lagging.URL); err != nil {
		t.Error(err)
	}
}
