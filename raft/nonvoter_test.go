package raft_test

import (
	"testing"

	"github.com/raftarium/raftarium/raft"
)

func TestARemovedServerCampaignsOnceForEachRequestOfAMember(t *testing.T) {
	for name, c := range map[string]struct {
		conf raft.Configuration
		want int
	}{
		"removed":                   {raft.Configuration{Voters: []raft.NodeID{1, 2}}, 1},
		"learner":                   {raft.Configuration{Voters: []raft.NodeID{1, 2}, Learners: []raft.NodeID{3}}, 5}, // one per timeout
		"asked by a removed server": {raft.Configuration{Voters: []raft.NodeID{1}}, 0},
	} {
		for _, preVote := range []bool{false, true} {
			r := newRig(t, 3, func(cfg *raft.Config) { cfg.PreVote = preVote })
			r.receive(1, 3, 1, &raft.AppendEntries{Commit: 2,
				Entries: []raft.Entry{{Index: 1, Term: 1}, configEntry(2, 1, c.conf)}})
			r.saveAll()
			r.now += raft.Second
			r.step(3, raft.Wake())
			for _, term := range []raft.Term{10, 20} {
				r.receive(2, 3, term, &raft.RequestVote{ForTerm: term, LastIndex: 1, LastTerm: 1})
				campaigns := 0
				for range 5 {
					r.saveAll()
					r.now += raft.Second
					if r.step(3, raft.Wake()).node.Status().Role != raft.Learner {
						campaigns++
					}
				}
				if campaigns != c.want {
					t.Errorf("%s, pre-vote %v, term %d: %d campaigns, want %d", name, preVote, term,
						campaigns, c.want)
				}
			}
		}
	}
}
