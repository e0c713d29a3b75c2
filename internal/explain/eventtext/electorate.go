package eventtext

import (
	"strings"

	"github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/internal/explain/status"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// electorate is who elects and commits: the voters of a configuration and, while it is joint, those
// of the old one too. Each of the two halves decides by itself (section 6).
type electorate struct{ raft.Configuration }

// electorateFor gives the electorate as a server knows it, by which it counts; the newest one where
// it knows none.
func electorateFor(s *trace.State, n *trace.NodeState) electorate {
	return electorate{facts.ConfigFor(s, n)}
}

// share says how many of the voters some servers are: 2 of 5 votes, where plain is the noun or
// empty; of a joint configuration, 2 of 3 old and 1 of 3 new voters.
func (e electorate) share(ids []raft.NodeID, plain string) string {
	return status.Share(facts.Among(e.Configuration, ids), strings.TrimRight(" "+plain, " "))
}
