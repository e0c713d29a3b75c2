package board

import (
	"math/rand/v2"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/raft"
)

// randomPosition returns the result of a random history with seven servers and twenty terms.
func randomPosition(r *rand.Rand) *Position {
	p := &Position{Logs: make([]Log, MaxServers), NamedTerm: MaxTerm}
	sharing, appending := 0.05+0.5*r.Float64(), 0.4+0.6*r.Float64()
	for term := raft.Term(1); term <= MaxTerm; term++ {
		leader := r.IntN(MaxServers)
		for !wins(p.Logs, p.Logs[leader]) {
			leader = r.IntN(MaxServers)
		}
		own := &p.Logs[leader]
		for chance := appending; len(*own) < MaxEntries && r.Float64() < chance; chance = 0.4 {
			*own = own.Append(term)
		}
		for i, l := range p.Logs {
			if r.Float64() < sharing {
				p.Logs[i] = appendEntries(l, *own, 0, r.IntN(len(*own)+1))
			}
		}
		p.Leader = serverAt(leader) * raft.NodeID(r.IntN(2))
	}
	return p
}

func TestBudgetSufficesAtTheLimits(t *testing.T) {
	testenv.Slow(t)
	for seed := range uint64(1000) {
		p, budget := randomPosition(rand.New(rand.NewPCG(seed, 0))), mainBudget
		if proof := disprove(p); proof != nil {
			t.Fatalf("seed %d: %#v is possible, but: %s", seed, *p, proof.text)
		}
		if history, found := findHistory(p, &budget); !found || !followsRules(p, history) {
			t.Errorf("seed %d: %#v has the history %#v", seed, *p, history)
		}
	}
}

func TestSearchStopsWhenItsBudgetIsSpent(t *testing.T) {
	p, full := randomPosition(rand.New(rand.NewPCG(1, 0))), mainBudget
	history, _ := findHistory(p, &full)
	small := 100
	if other, found := findHistory(p, &small); found || len(history) == 0 {
		t.Errorf("100 steps found %#v, and the whole budget found %#v", other, history)
	}
}
