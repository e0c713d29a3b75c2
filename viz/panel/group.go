package panel

import (
	"slices"

	"github.com/raftarium/raftarium/internal/explain/assessment"
	"github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/internal/text/wordlist"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// Group says who takes part in the cluster.
type Group struct {
	Config raft.Configuration
	Index  raft.Index // the entry that made it; 0 for the one that the group began with
	Text   string

	// The page reads the following facts instead of deriving them.
	Leader      raft.NodeID // of the highest term, even if it is paused; 0 for none
	Outdated    bool        // a later term than the leader's has had a leader
	LeaderRuns  bool        // some leader is running, or is reported to be
	Majority    int         // of the voters
	OldMajority int         // of the outgoing voters; 0 unless the configuration is joint
}

func (g *Group) build(a *assessment.Assessment) {
	*g = Group{Config: a.Config, Index: a.ConfigIndex, Text: configText(&a.Config),
		Majority: facts.Majority(len(a.Voters().Voters))}
	if a.Source.Polled {
		g.Index = 0 // nobody knows the entry, only when the members were found
	}
	if g.Config.Joint() {
		g.OldMajority = facts.Majority(len(g.Config.Outgoing))
	}
	if a.Leader != nil {
		g.Leader, g.Outdated = a.Leader.ID, a.Outdated(a.Leader)
		g.LeaderRuns = a.Leader.MayRun() || a.Find((*assessment.Server).Leads) != nil
	}
}

// gone reports whether a server is down or was never seen, and is no longer a member, so that only
// the past tells of it.
func gone(a *assessment.Assessment, s *assessment.Server) bool {
	neverResponded := a.Source.Observes && !s.Known
	return (s.IsDown() || neverResponded) && !s.Member()
}

// present returns the state without the servers that are gone.
func present(a *assessment.Assessment, s *trace.State) *trace.State {
	if a.Find(func(s *assessment.Server) bool { return gone(a, s) }) == nil {
		return s
	}
	left := *s
	left.Nodes = slices.DeleteFunc(slices.Clone(s.Nodes), func(n trace.NodeState) bool {
		return gone(a, a.Server(n.ID))
	})
	return &left
}

// mostNames is how many servers a list names; more are counted.
const mostNames = 5

func someNames(ids []raft.NodeID) string {
	if len(ids) > mostNames {
		return count(len(ids), "server")
	}
	return wordlist.Servers(ids)
}

// configText says in one line who votes and who learns.
func configText(c *raft.Configuration) string {
	if len(c.Voters) == 0 {
		return ""
	}
	text := someNames(c.Voters) + " vote"
	if len(c.Voters) == 1 {
		text = "only " + wordlist.Servers(c.Voters) + " votes"
	}
	if c.Joint() {
		text = "joint: a majority of " + someNames(c.Outgoing) + " and a majority of " +
			someNames(c.Voters) + " are needed"
	}
	switch len(c.Learners) {
	case 0:
		return text
	case 1:
		return text + "; " + wordlist.Servers(c.Learners) + " is a learner"
	}
	return text + "; " + someNames(c.Learners) + " are learners"
}

func equal(a, b raft.Configuration) bool {
	return slices.Equal(a.Voters, b.Voters) && slices.Equal(a.Outgoing, b.Outgoing) &&
		slices.Equal(a.Learners, b.Learners)
}
