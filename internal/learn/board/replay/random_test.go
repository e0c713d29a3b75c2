package replay

import (
	"math/rand/v2"
	"testing"

	"github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/internal/learn/board"
	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/raft"
)

// randomPosition returns the result of a random history, in which leaders copy random prefixes.
func randomPosition(r *rand.Rand, servers int, terms raft.Term) *board.Position {
	p := &board.Position{Logs: make([]board.Log, servers), NamedTerm: terms}
	sharing := r.Float64()
	for term := raft.Term(1); term <= terms; term++ {
		p.Leader = raft.NodeID(1 + r.IntN(servers))
		own := p.Log(p.Leader)
		if !facts.ShareOf(p.Servers(), func(voter raft.NodeID) bool {
			return facts.LogBehind(own.Last(), p.Log(voter).Last()) == 0
		}).Enough() {
			p.Leader = 0
			continue
		}
		for len(own) < board.MaxEntries && r.IntN(3) > 0 {
			own = own.Append(term)
		}
		for i, l := range p.Logs {
			if p.Logs[p.Leader-1] = own; r.Float64() < sharing && raft.NodeID(i+1) != p.Leader {
				p.Logs[i] = l.Receive(own[:r.IntN(len(own)+1)])
			}
		}
	}
	p.Leader *= raft.NodeID(r.IntN(2))
	p.Down = facts.Select(p.Servers(), func(raft.NodeID) bool { return r.IntN(5) == 0 })
	return p
}

func TestRandomPositionsHaveRuns(t *testing.T) {
	testenv.Slow(t)
	for seed := range uint64(80) {
		r := rand.New(rand.NewPCG(seed, 0))
		servers, terms := 1+r.IntN(board.MaxServers), raft.Term(1+r.IntN(8))
		if seed%4 == 0 {
			servers, terms = board.MaxServers, board.MaxTerm
		}
		p := randomPosition(r, servers, terms)
		if a, _ := checkHistory(t, p); len(a.Unsafe) > 0 {
			checkErasure(t, p, a, a.Unsafe[r.IntN(len(a.Unsafe))])
		}
	}
}
