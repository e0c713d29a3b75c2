package sim_test

import (
	"fmt"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/check"
	"github.com/raftarium/raftarium/raft/sim"
	"github.com/raftarium/raftarium/raft/trace"
)

// This example checks a custom property on many random clusters: no term may have two leaders. Each
// seed determines the size of a cluster, its settings, its clients and its faults.
func Example() {
	const end = 10 * raft.Second
	for seed := range uint64(20) {
		cluster, err := sim.New(sim.Swarm(seed, end))
		if err != nil {
			panic(err)
		}
		leaders := map[raft.Term]raft.NodeID{}
		for happened := true; happened; {
			_, happened = cluster.Step(end, nil)
			for id := raft.NodeID(1); int(id) <= cluster.Servers(); id++ {
				s, runs := cluster.Status(id)
				if !runs || s.Role != raft.Leader {
					continue
				}
				if other := leaders[s.Term]; other != 0 && other != id {
					fmt.Printf("seed %d: %v and %v lead in term %d\n", seed, other, id, s.Term)
					return
				}
				leaders[s.Term] = id
			}
		}
	}
	fmt.Println("no term had two leaders")
	// Output: no term had two leaders
}

// This example shows package check detecting a broken rule: servers vote for every candidate, even
// for a second one in the same term. The same seed always produces the same run.
func Example_brokenRule() {
	const end = 10 * raft.Second
	cfg := sim.DefaultConfig()
	cfg.Nodes, cfg.Seed = 5, 2
	cfg.Nemesis = sim.AllFaults(500*raft.Millisecond, end)
	cfg.Raft.Rules = raft.Standard()
	cfg.Raft.Rules.MayVote = func(vote, leader, candidate raft.NodeID) raft.Reason {
		return raft.WhyNone
	}
	cluster, err := sim.New(cfg)
	if err != nil {
		panic(err)
	}
	watched := check.Watch(cluster)
	for cluster.Now() < end {
		events, _, err := watched.Next(end, nil)
		if err != nil {
			panic(err)
		}
		for _, e := range events {
			if v, ok := e.Body.(trace.Violation); ok {
				fmt.Printf("%s, section %s: %s\n", v.Check, v.Section, v.Text)
				return
			}
		}
	}
	// Output: votesKept, section 5.2: S4 voted in term 1 for S4 and for S3.
}
