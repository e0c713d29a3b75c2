package worldtest

import (
	"github.com/raftarium/raftarium/internal/explain/assessment"
	"github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/internal/explain/status"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// The functions in this file return parts of the assessment of a state.

// Reported returns the leader's view of a server that the observer cannot reach:
// trace.ReportedActive, ReportedBehind or ReportedInactive. It returns an empty string if there is
// no such report.
func Reported(s *trace.State, n *trace.NodeState) string {
	if !facts.NotVisible(n) || s.Node(n.ID) == nil {
		return n.Fact(trace.FactReported)
	}
	return [...]string{assessment.ReportedActive: trace.ReportedActive,
		assessment.ReportedBehind:   trace.ReportedBehind,
		assessment.ReportedInactive: trace.ReportedInactive}[assessment.Of(s).Server(n.ID).Report]
}

// ReportedLeader returns the leader of the highest term according to the current reports of the
// members, or 0 if none of them reports a leader. The leader itself need not be visible.
func ReportedLeader(s *trace.State) (leader raft.NodeID, term raft.Term) {
	if l := assessment.Of(s).Leader; l != nil && l.Liveness != assessment.Paused {
		return l.ID, l.Term
	}
	return 0, 0
}

// TakesWrites reports whether the cluster can currently commit a write: a leader is running, has a
// working disk with free space, has no alarm, and can reach a quorum with working disks. If the
// observer cannot reach some members, it is enough that the other members report a leader and no
// outage.
func TakesWrites(s *trace.State) bool { return assessment.Of(s).Service == assessment.Available }

// Outage reports whether the cluster is known to be unable to commit writes. If the state of some
// members is not known, Outage and TakesWrites can both be false.
func Outage(s *trace.State) bool { return assessment.Of(s).Service.Out() }

// Side is a group of servers that can talk to each other and to nobody else.
type Side struct {
	Nodes []raft.NodeID // sorted
	Up    int           // of Nodes, how many are running
	Of    int           // voters in the cluster
	Can   bool          // one of them reaches a majority, of both halves while joint
}

// Sides returns the groups into which cut links divide the voters, that with the lowest ID first.
// It returns nil while all are connected.
func Sides(s *trace.State) []Side {
	a := assessment.Of(s)
	ids := facts.Voters(a.Voters())
	var split facts.Sides
	split.Split(s, ids)
	if split.Count < 2 {
		return nil
	}
	sides := make([]Side, split.Count)
	for i, id := range ids {
		side := &sides[split.Of[i]]
		side.Nodes, side.Of = append(side.Nodes, id), len(ids)
		if a.Server(id).Runs() {
			side.Up++
		}
	}
	for i := range sides {
		sides[i].Can = a.Side(sides[i].Nodes).Majority == assessment.Yes
	}
	return sides
}

// Tolerance says how many more failures a cluster bears.
type Tolerance struct {
	// More is how many more of the running voters may fail, whichever they are, so that the rest
	// still elects and commits; -1 if they cannot as it is.
	More int
	// Least says that it may be more than More: links are cut among too many to try all sets.
	Least bool
	// Unknown says that the answer depends on voters that are not visible, or that the servers
	// disagree about the voters. More is 0 then.
	Unknown bool
	// Critical are those whose loss alone ends it, sorted; none unless More is 0.
	Critical []raft.NodeID
	// Text says that and why, in one sentence.
	Text string
}

// Bears returns how many more failures a cluster can tolerate, given which servers run, which reach
// each other, and the newest configuration. A server that merely has no leader at the moment still
// counts as an available voter.
func Bears(s *trace.State) Tolerance {
	a := assessment.Of(s)
	t, statement := a.Tolerance(), status.Tolerance(a)
	return Tolerance{t.More, t.Least, t.Unknown, t.Critical, statement.Sentence()}
}
