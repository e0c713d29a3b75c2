package etcd

import (
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/server/internal/tools/attach/probe"
)

// TestMembersAreKnownWhereTheyListenForEachOther parses responses recorded from the peer port of
// etcd 3.7.4.
func TestMembersAreKnownWhereTheyListenForEachOther(t *testing.T) {
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("X-Etcd-Cluster-Id", "a51aff00125c2a16")
		if r.URL.Path == "/version" {
			_, _ = io.WriteString(w, `{"etcdserver":"3.7.4","etcdcluster":"3.7.0","storage":""}`)
			return
		}
		_, _ = io.WriteString(w, `[{"id":12059072498374719296,"peerURLs":["http://127.0.0.1:21001"],`+
			`"name":"S2","clientURLs":["http://127.0.0.1:21021"]},{"id":7897869321412086334,`+
			`"peerURLs":["http://127.0.0.1:21002"],"isLearner":true}]`)
	}))
	defer s.Close()
	c := New(Options{})
	defer c.Close()
	cluster, all, version, err := c.Peer(t.Context(), s.URL)
	if err != nil || cluster.String() != "a51aff00125c2a16" || version != "3.7.4" || len(all) != 2 {
		t.Fatalf("got %v, %+v, %q, %v", cluster, all, version, err)
	}
	if m := all[0]; m.ID != 12059072498374719296 || m.Name != "S2" ||
		m.Clients[0] != "http://127.0.0.1:21021" || m.Learner || !all[1].Learner {
		t.Errorf("the members are %+v", all)
	}
}

// TestAWrongPeerAddressIsExplained calls Peer with URLs that are not etcd peer ports.
func TestAWrongPeerAddressIsExplained(t *testing.T) {
	encrypted := httptest.NewTLSServer(http.NotFoundHandler())
	defer encrypted.Close()
	client := httptest.NewServer(http.NotFoundHandler())
	defer client.Close()
	gone := httptest.NewServer(http.NotFoundHandler())
	gone.Close()
	for at, want := range map[string]string{
		encrypted.Listener.Addr().String(): "speaks TLS: messages between members",
		client.Listener.Addr().String():    "name the address of --listen-peer-urls",
		gone.Listener.Addr().String():      "is the member running",
	} {
		c := New(Options{})
		_, _, _, err := c.Peer(t.Context(), "http://"+at)
		c.Close()
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v; want %s", err, want)
		}
		if away := strings.Contains(want, "running"); err != nil && probe.Unreachable(err) != away {
			t.Errorf("%v: away is %v", err, !away)
		}
	}
}
