package upstream

import (
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/internal/cluster/endpoint"
	"github.com/raftarium/raftarium/server/internal/node/cutlease"
	"github.com/raftarium/raftarium/server/wire"
)

// leaseServers serves the lease tables of three servers without a network.
type leaseServers struct {
	mu       sync.Mutex
	tables   [4]cutlease.Table // by ID
	received [4][]*wire.ExpiringCutRequest
	paused   raft.NodeID
}

func (s *leaseServers) RoundTrip(r *http.Request) (*http.Response, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	id := raft.NodeID(r.URL.Port()[0] - '0')
	if id == s.paused {
		return nil, errors.New("paused")
	}
	if r.Method == http.MethodPost {
		var request wire.ExpiringCutRequest
		err := errors.Join(json.NewDecoder(r.Body).Decode(&request), s.tables[id].Update(&request, time.Now()))
		if err != nil {
			return nil, err
		}
		s.received[id] = append(s.received[id], &request)
	}
	m := wire.Metadata{ID: id, Cluster: "11111111-1111-1111-1111-111111111111", AllowFaults: new(true),
		Nodes: []wire.NodeStatus{{ID: id}}, Members: []wire.MemberStatus{{ID: 1}, {ID: 2}, {ID: 3}}}
	m.CutState = s.tables[id].State(time.Now())
	w := httptest.NewRecorder()
	w.Header().Set(wire.HeaderCluster, m.Cluster)
	err := json.NewEncoder(w).Encode(m)
	return w.Result(), err
}

func (s *leaseServers) attach() *controller {
	pool := endpoint.New([]string{"127.0.0.1:1", "127.0.0.1:2", "127.0.0.1:3"}, endpoint.Options{})
	pool.HTTP.Transport = s
	return &controller{cluster: &Cluster{}, pool: pool, owner: fmt.Sprint(rand.Uint64()),
		allowsFaults: map[raft.NodeID]bool{1: true, 2: true, 3: true}}
}

var cutCommand = trace.Command{Kind: trace.CommandCut, From: 2, To: 3}

// To repeat a seed, pass its subtest to -run.
func TestACutLastsWhileItHasAnOwnerAndNeverReturnsAfterAHeal(t *testing.T) {
	for seed := range uint64(20) {
		t.Run(fmt.Sprint("seed", seed), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) { searchCuts(t, rand.New(rand.NewPCG(seed, 0))) })
		})
	}
}

// searchCuts runs rounds of random steps. In each round, one random server is neither paused nor
// restarted, and a controller is paused unless a step chooses it.
func searchCuts(t *testing.T, random *rand.Rand) {
	s, link := &leaseServers{}, wire.Direction{From: 2, To: 3}
	controllers := []*controller{s.attach(), s.attach(), s.attach()}
	owners := map[*controller]bool{}
	isCut := func(id raft.NodeID) bool { return s.tables[id].Deadlines()[link].After(time.Now()) }
	pollAll := func() {
		for _, g := range controllers {
			g.poll(t.Context())
		}
	}
	for range 5 {
		stable := 1 + raft.NodeID(random.IntN(3))
		mustExpire := false // an owner has left without releasing its cut on all servers
		for range 10 {
			time.Sleep(time.Millisecond)
			i, other := random.IntN(3), 1+(stable+raft.NodeID(random.IntN(2)))%3
			g, wasCut := controllers[i], [4]bool{false, isCut(1), isCut(2), isCut(3)}
			steps := []string{"cut", "cut", "heal", "HTTP heal", "poll", "poll", "stop", "kill", "pause",
				"resume", "restart", "late requests"}
			step := steps[random.IntN(len(steps))]
			t.Log(step, "controller", i, "server", other, "stable", stable)
			var err error
			switch step {
			case "cut":
				owners[g], err = true, g.act(t.Context(), nil, cutCommand)
			case "heal":
				clear(owners)
				err = g.act(t.Context(), nil, trace.Command{Kind: trace.CommandHealAll})
			case "HTTP heal":
				clear(owners)
				err = s.tables[stable].Update(&wire.ExpiringCutRequest{Heal: []wire.Direction{link}}, time.Now())
			case "poll":
				g.poll(t.Context())
			case "stop", "kill":
				if step == "stop" {
					g.close()
				}
				mustExpire = mustExpire || owners[g] && (step == "kill" || s.paused != 0)
				delete(owners, g)
				controllers[i] = s.attach()
			case "pause":
				s.paused = other
			case "resume":
				s.paused = 0
			case "restart":
				s.tables[other] = cutlease.Table{}
			case "late requests":
				if all := s.received[other]; len(all) > 0 {
					err = s.tables[other].Update(all[random.IntN(len(all))], time.Now())
				}
			}
			if err != nil {
				t.Fatal(err)
			}
			for id := raft.NodeID(1); id <= 3; id++ {
				if len(owners) == 0 && !wasCut[id] && isCut(id) {
					t.Fatalf("the cut has returned on %v", id)
				}
			}
		}
		s.paused = 0
		pollAll()
		for i := 0; mustExpire && i < 2; i++ {
			time.Sleep(cutlease.Lifetime / 2)
			clear(s.received[:])
			pollAll()
		}
		if want := len(owners) > 0; isCut(2) != want || isCut(3) != want {
			t.Fatalf("with %d owners, S2 cuts: %v, S3 cuts: %v", len(owners), isCut(2), isCut(3))
		}
	}
}

func TestAControllerEndsWithoutViewersAndCuts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := &Cluster{ctx: t.Context(), controllers: map[string]*controller{}}
		g := c.controller(t.Context(), "other", new(leaseServers).attach().pool)
		g.users.Add(-1)
		for i, cmd := range []trace.Command{cutCommand, {Kind: trace.CommandHealAll}} {
			err := g.act(t.Context(), nil, cmd)
			time.Sleep(2 * idleTimeout)
			synctest.Wait()
			c.mu.Lock()
			if err != nil || len(c.controllers) != 1-i {
				t.Errorf("%d controllers after %v: %v", len(c.controllers), cmd.Kind, err)
			}
			c.mu.Unlock()
		}
	})
}
