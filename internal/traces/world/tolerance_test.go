package world_test

import (
	"fmt"
	"math/bits"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv/worldtest"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// members gives a state of n servers at work that go by a configuration.
func members(n int, c raft.Configuration) *trace.State {
	s := &trace.State{}
	for i := range n {
		s.Nodes = append(s.Nodes, trace.NodeState{ID: raft.NodeID(i + 1), Known: true, Alive: true,
			Boot: 1, Config: c.Pack()})
	}
	return s
}

func severs(s *trace.State, a, b raft.NodeID) {
	for _, l := range [][2]raft.NodeID{{a, b}, {b, a}} {
		s.Links = append(s.Links, trace.LinkState{From: l[0], To: l[1], Link: trace.Link{Cut: true}})
	}
	slices.SortFunc(s.Links, func(x, y trace.LinkState) int {
		return int(x.From)*1000 + int(x.To) - int(y.From)*1000 - int(y.To)
	})
}

func TestBears(t *testing.T) {
	five := raft.Configuration{Voters: nodes(1, 2, 3, 4, 5)}
	joint := raft.Configuration{Voters: nodes(3, 4, 5), Outgoing: nodes(1, 2, 3)}
	down := func(ids ...raft.NodeID) func(*trace.State) {
		return func(s *trace.State) {
			for _, id := range ids {
				s.Node(id).Alive = false
			}
		}
	}
	for _, c := range []struct {
		what string
		conf raft.Configuration
		n    int
		make func(*trace.State)
		more int
		text string
		need []raft.NodeID
	}{
		{"all are well", five, 5, down(), 2,
			"The cluster can survive 2 more failures: 5 of 5 servers are connected, and 3 " +
				"are needed.", nil},
		{"one is down", five, 5, down(2), 1,
			"The cluster can survive one more failure: 4 of 5 servers are connected, and 3 " +
				"are needed.", nil},
		{"two are down", five, 5, down(2, 3), 0,
			"The cluster cannot survive another failure: 3 of 5 servers are connected, and 3 are " +
				"needed.", nodes(1, 4, 5)},
		{"three are down", five, 5, down(1, 2, 3), -1,
			"At most 2 of 5 servers are connected, " +
				"and 3 are needed.", nil},
		{"all are down", five, 5, down(1, 2, 3, 4, 5), -1,
			"At most 0 of 5 servers are connected, " +
				"and 3 are needed.", nil},
		{"one is alone", raft.Configuration{Voters: nodes(1)}, 1, down(), 0,
			"S1 must not fail: without it nothing can be committed.", nodes(1)},
		{"a learner does not count", raft.Configuration{Voters: nodes(1, 2, 3), Learners: nodes(4)},
			4, down(3), 0, "The cluster cannot survive another failure: 2 of 3 voters are " +
				"connected, and 2 are needed.",
			nodes(1, 2)},
		{"a star hangs on its middle", five, 5, func(s *trace.State) {
			for _, l := range [][2]raft.NodeID{{2, 3}, {2, 4}, {2, 5}, {3, 4}, {3, 5}, {4, 5}} {
				severs(s, l[0], l[1])
			}
		}, 0, "S1 must not fail: without it nothing can be committed.", nodes(1)},
		{"a side has just enough", five, 5, func(s *trace.State) {
			for _, a := range nodes(1, 2) {
				for _, b := range nodes(3, 4, 5) {
					severs(s, a, b)
				}
			}
		}, 0, "The cluster cannot survive another failure: 3 of 5 servers are connected, and 3 " +
			"are needed.",
			nodes(3, 4, 5)},
		{"both halves are whole", joint, 5, down(), 1,
			"The cluster can survive one more failure: 3 of 3 old and 3 of 3 new voters " +
				"are connected, and majorities of both are needed.", nil},
		{"one half is at its limit", joint, 5, down(1), 0,
			"The cluster cannot survive another failure: 2 of 3 old and 3 of 3 new voters are " +
				"connected, and majorities of both are needed.",
			nodes(2, 3)},
		{"one half is lost", joint, 5, down(1, 2), -1,
			"At most 1 of 3 old and 3 of 3 new " +
				"voters are connected, and majorities of both are " +
				"needed.",
			nil},
	} {
		s := members(c.n, c.conf)
		c.make(s)
		got := worldtest.Bears(s)
		if got.More != c.more || got.Text != c.text || !slices.Equal(got.Critical, c.need) {
			t.Errorf("%s: %d %v %q", c.what, got.More, got.Critical, got.Text)
		}
	}
	if got := worldtest.Bears(&trace.State{}); !got.Unknown ||
		got.Text != "It is not known how many failures the cluster can survive." {
		t.Errorf("of nothing: %+v", got)
	}
}

// slowly tells what Bears does, by trying every set of failures on the state itself.
func slowly(s *trace.State, voters []raft.NodeID) int {
	works := func(gone uint) bool {
		for i, id := range voters {
			if gone&(1<<i) != 0 || !s.Node(id).Alive {
				continue
			}
			n := 0
			for j, to := range voters {
				if gone&(1<<j) == 0 && s.Node(to).Alive && !s.Link(id, to).Cut && !s.Link(to, id).Cut {
					n++
				}
			}
			if n > len(voters)/2 {
				return true
			}
		}
		return false
	}
	least := len(voters) + 1
	for gone := uint(0); gone < 1<<len(voters); gone++ {
		down := 0
		for i, id := range voters {
			if gone&(1<<i) != 0 && !s.Node(id).Alive {
				down++ // no failure of one at work
			}
		}
		if size := bits.OnesCount(gone); down == 0 && size < least && !works(gone) {
			least = size
		}
	}
	return least - 1
}

func TestBearsAsTryingAllDoes(t *testing.T) {
	seed := rand.Uint64()
	rnd := rand.New(rand.NewPCG(seed, 2))
	for range 200 {
		n := 1 + rnd.IntN(7)
		var all []raft.NodeID
		for i := range n {
			all = append(all, raft.NodeID(i+1))
		}
		s := members(n, raft.Configuration{Voters: all})
		for _, id := range all {
			s.Node(id).Alive = rnd.IntN(5) > 0
			for _, to := range all {
				if to < id && rnd.IntN(4) == 0 {
					severs(s, id, to)
				}
			}
		}
		got, want := worldtest.Bears(s), slowly(s, all)
		if got.More != want || (got.More == 0) != (len(got.Critical) > 0) {
			t.Fatalf("seed %d: %+v, but trying all gives %d:\n%s", seed, got, want,
				fmt.Sprint(worldtest.Describe(s, nil)))
		}
	}
}
