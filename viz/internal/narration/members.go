package narration

import (
	"slices"

	"github.com/raftarium/raftarium/internal/explain/assessment"
	"github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/internal/explain/status"
	"github.com/raftarium/raftarium/raft"
)

// While the members change, more than one list of voters can be in use. This file counts a majority
// of each.

// Electorate is a set of voters. A leader or a candidate needs a majority of them.
type Electorate struct {
	Name    string
	Voters  []raft.NodeID
	counter *assessment.Server // nil if no server leads or campaigns
}

// Electorates returns the lists of voters that are in use: those of two servers that disagree about
// the members, the two halves of a joint configuration, or a single list.
func (t *Narrator) Electorates() (all [2]Electorate, count int) {
	var newest, rival *assessment.Server
	for i := range t.nodes {
		if n := t.server(t.nodes[i]); !n.Campaigns() && !n.Leads() {
			continue
		} else if newest == nil || n.Term > newest.Term {
			newest, rival = n, newest
		} else if rival == nil || n.Term > rival.Term {
			rival = n
		}
	}

	conf := t.Assessment.Config
	if newest != nil {
		conf = newest.Config
	}
	if conf.Joint() {
		return jointElectorates(&conf, newest), 2
	}

	all[0] = Electorate{"Voters", conf.Voters, newest}
	if rival == nil {
		return all, 1
	}
	if newest.Campaigns() && t.Assessment.Leader.Leads() {
		// Without a name, the count would seem to be the leader's.
		all[0].Name = t.Pair("Voters for", " ", t.Name(newest.ID))
	}

	other := rival.Config
	if other.Joint() || slices.Equal(other.Voters, conf.Voters) {
		return all, 1
	}
	all[0].Name = t.Pair("Voters for", " ", t.Name(newest.ID))
	all[1] = Electorate{t.Pair("Voters for", " ", t.Name(rival.ID)), other.Voters, rival}
	return all, 2
}

func jointElectorates(conf *raft.Configuration, counter *assessment.Server) [2]Electorate {
	return [2]Electorate{{"Old members", conf.Outgoing, counter},
		{"New members", conf.Voters, counter}}
}

// Agrees reports whether the counting server has counted a voter; see status.Agrees.
func (e *Electorate) Agrees(id raft.NodeID) bool {
	return e.counter != nil && status.Agrees(e.counter, id)
}

// CountText returns a text such as "1 of 3, needs 2", or "" while a question is open.
func (t *Narrator) CountText(e *Electorate) string {
	if t.Spotlight.question {
		return ""
	}
	s := status.First(t.Assessment, status.Subject{Server: e.counter, Side: e.Voters},
		status.VotersAgree, status.VotersTooFew)
	if s.Kind == nil {
		return t.Around("majority: ", uint64(facts.Majority(len(e.Voters))), "")
	}
	return t.word(s).Long
}
