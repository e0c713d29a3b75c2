package narration

import (
	"slices"

	"github.com/raftarium/raftarium/internal/explain/assessment"
	"github.com/raftarium/raftarium/internal/explain/status"
	"github.com/raftarium/raftarium/raft"
)

// Side describes one side of a partition.
type Side struct {
	Running assessment.Tally // its running voters
	Can     bool             // it has a majority
	Text    string           // S1 S2 · 2 of 5
	Short   string           // 2 of 5 (S3 is down)
	Verdict string           // cannot commit; empty if that is not known
}

// SideOf describes the side that consists of the given servers, which are sorted. Bridges reach
// several sides, and count for each if they vote. SideOf appends the servers that the label names
// to named: the side's running voters, or all its servers if there are none.
func (t *Narrator) SideOf(ids, bridges, named []raft.NodeID) (Side, []raft.NodeID) {
	a := t.Assessment
	assessed := a.Side(ids)
	config := assessed.Config
	shared, stopped := make([]raft.NodeID, 0, MaxDetailed), make([]raft.NodeID, 0, MaxDetailed)
	for _, id := range ids {
		if config.Voter(id) && a.Server(id).MayRun() {
			named = append(named, id)
		} else if config.Voter(id) {
			stopped = append(stopped, id)
		}
	}

	for _, id := range bridges {
		linked := func(own raft.NodeID) bool { return a.Linked(a.Server(id), a.Server(own)) }
		if (config.Voter(id) || a.Server(id).Leads()) && a.Server(id).MayRun() &&
			slices.ContainsFunc(named, linked) {
			shared = append(shared, id)
		}
	}

	t.counted = append(append(t.counted[:0], ids...), shared...)
	slices.Sort(t.counted)
	s := status.First(a, status.Subject{Side: t.counted}, status.SideCommits,
		status.SideHasMajority, status.SideCannotCommit, status.SideLacksMajority, status.SideRuns)
	hasMajority := s.Kind == status.SideCommits || s.Kind == status.SideHasMajority
	if hasMajority && len(bridges) > 0 && !s.Count.Enough() {
		// The majority is that of a bridge, which also counts the voters on other sides.
		s, hasMajority = status.SideRuns.About(a, status.Subject{Side: t.counted}), false
	}

	w := t.word(s)
	side := Side{Running: s.Count, Short: w.Detail, Verdict: w.Short, Can: hasMajority}
	if t.Spotlight.question {
		side.Verdict = ""
	}
	if assessed.IsOutdated && !config.Joint() { // the other sides count different voters
		side.Short = t.Pair(side.Short, " ", "old voters")
	}
	if len(shared) > 0 {
		side.Short = t.Pair(side.Short, " with ", t.someNames(shared))
	}

	if len(named) == 0 {
		side.Short = t.stoppedText(stopped)
		side.Text = side.Short
		return side, append(named, ids...)
	}
	side.Text = t.Join(t.someNames(named), side.Short)
	if len(stopped) > 0 {
		side.Short = t.Pair(side.Short, " ", t.Pair("(", t.stoppedText(stopped), ")"))
	}
	return side, named
}

// stoppedText explains why some voters of a side are not counted.
func (t *Narrator) stoppedText(ids []raft.NodeID) string {
	if len(ids) == 0 {
		return "no voters"
	}
	verb, condition := " is ", "inactive"
	if len(ids) > 1 {
		verb = " are "
	}
	up := func(id raft.NodeID) bool { return !t.Assessment.Server(id).IsDown() }
	awake := func(id raft.NodeID) bool {
		return t.Assessment.Server(id).Liveness != assessment.Paused
	}
	if !slices.ContainsFunc(ids, up) {
		condition = "down"
	} else if !slices.ContainsFunc(ids, awake) {
		condition = "paused"
	}
	return t.Pair(t.someNames(ids), verb, condition)
}

// someNames lists the first few servers, and counts the rest.
func (t *Narrator) someNames(ids []raft.NodeID) string {
	maxNames := 5
	if len(t.nodes) > MaxDetailed {
		maxNames = 2
	}
	names := t.ServerList(ids[:min(len(ids), maxNames)], asNames)
	if more := len(ids) - maxNames; more > 0 {
		names = t.Pair(names, " ", t.Number(MoreOf, uint64(more)))
	}
	return names
}
