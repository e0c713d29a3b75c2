package endpoint

import (
	"encoding/json"
	"errors"
	"net/http"
	"net/http/httptest"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/uuid"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/protocol/catalog"
	"github.com/raftarium/raftarium/server/wire"
)

// servers is a transport that responds to every request with the status of the server at the
// request's host. A server with the zero status refuses connections, and any other host never
// responds.
type servers map[string]wire.Metadata

func (s servers) RoundTrip(r *http.Request) (*http.Response, error) {
	st, found := s[r.URL.Host]
	if !found {
		<-r.Context().Done()
		return nil, r.Context().Err()
	}
	if st.Cluster == "" {
		return nil, errors.New("connection refused")
	}
	w := httptest.NewRecorder()
	w.Header().Set(wire.HeaderCluster, st.Cluster)
	err := json.NewEncoder(w).Encode(st)
	return w.Result(), err
}

func (s servers) pool(opt Options, seeds ...string) *Pool {
	p := New(seeds, opt)
	p.HTTP.Transport = s
	return p
}

// status returns the status of a member of a cluster whose leader is S2.
func status(cluster string, id raft.NodeID) wire.Metadata {
	return wire.Metadata{Cluster: cluster, ID: id, Leader: new(raft.NodeID(2)),
		Members: []wire.MemberStatus{{ID: 1, Address: "s1:1"}, {ID: 2, Address: "s2:1"},
			{ID: 3, Address: "s3:1"}}}
}

var testRound = Round{Timeout: time.Minute, Grace: time.Second, Decisive: (*View).HasStatus}

func TestTheLeaderComesFirstAndAHungServerLast(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := servers{"s1:1": status("a", 1), "s2:1": status("a", 2)}.pool(Options{}, "s3:1", "s1:1",
			"s2:1")
		for _, want := range []time.Duration{testRound.Grace, shortGrace} {
			begun := time.Now()
			views := p.ProbeAll(t.Context(), p.Seeds(), testRound)
			if took := time.Since(begun); took != want || Newest(views).ID != 2 {
				t.Errorf("after %v instead of %v: %+v", took, want, views)
			}
		}
		if got := p.Order(p.Seeds()); !slices.Equal(got, []string{"s2:1", "s1:1", "s3:1"}) {
			t.Errorf("the order is %q", got)
		}
		if got := p.StreamOrder("s2:1"); !slices.Equal(got, []string{"s1:1", "s2:1", "s3:1"}) {
			t.Errorf("after a stream from the leader has ended, the order is %q", got)
		}
	})
}

// Behind a tunnel, the members' own addresses lead nowhere, or to an unrelated cluster.
func TestOnlyTheTunnelIsUsedEvenWhileItIsDown(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		network := servers{"tunnel:1": status("a", 1), "s2:1": status("unrelated", 2),
			"s1:1": {}, "s3:1": {}}
		p := network.pool(Options{}, "tunnel:1")
		p.Probe(t.Context(), "tunnel:1") // learns the members' addresses
		for _, state := range []string{"up", "down"} {
			p.ProbeAll(t.Context(), p.Addresses(), testRound)
			for range p.Addresses() {
				if addr, _ := p.Target(false); addr != "tunnel:1" {
					t.Errorf("%s: a request goes to %s", state, addr)
				}
			}
			if order, err := p.StreamOrder("tunnel:1"), p.Settle(); len(order) != 1 || err != nil {
				t.Errorf("%s: a stream tries %q, and the error is %v", state, order, err)
			}
			network["tunnel:1"] = wire.Metadata{}
		}
	})
}

func TestAPoolStaysWithItsFirstCluster(t *testing.T) {
	network := servers{"s1:1": status("a", 1)}
	p := network.pool(Options{}, "s1:1")
	if err := p.Identify(t.Context(), "s1:1"); err != nil {
		t.Fatal(err)
	}
	network["s1:1"] = status("b", 1)
	_, err := p.Open(t.Context(), "s1:1", &Request{Method: http.MethodGet, Path: "/v1/kv/k"})
	if e, ok := errors.AsType[*ClusterError](err); !ok || e.Want != "a" || e.Got != "b" {
		t.Errorf("got %v, want a cluster error", err)
	}
}

func TestAGroupIsNamedByItsOwnUUIDOrByTheClusters(t *testing.T) {
	cluster := uuid.New()
	group := catalog.ID(cluster, "g")
	for _, c := range []struct {
		want, reported uuid.UUID
		accepted       bool
	}{
		{cluster, group, true}, {group, group, true}, {group, cluster, true},
		{cluster, catalog.ID(cluster, "other"), false}, {uuid.New(), group, false},
	} {
		p := servers{"s1:1": status(c.reported.String(), 1)}.pool(Options{Cluster: c.want,
			Group: "g"}, "s1:1")
		if err := p.Identify(t.Context(), "s1:1"); (err == nil) != c.accepted {
			t.Errorf("%+v: %v", c, err)
		}
	}
}
