package scenario

// This file describes the state of servers, for the message of a condition that does not hold.

import (
	"fmt"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/internal/text/wordlist"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// A description must fit at the end of a line, so it names a limited number of servers and values.
const (
	maxNamed  = 7
	maxGroups = 4
)

// listServers returns a list such as "S1, S2 and S5".
func listServers(ids []raft.NodeID) string {
	if len(ids) <= maxNamed {
		return wordlist.Servers(ids)
	}
	return fmt.Sprintf("%v, %v, %v and %d other servers", ids[0], ids[1], ids[2], len(ids)-3)
}

// grouped returns one clause for each value that the servers have. clause receives the value and
// the servers that have it.
func grouped(nodes []*trace.NodeState, valueOf func(*trace.NodeState) string,
	clause func(value string, ids []raft.NodeID) string) string {
	var values []string
	var groups [][]raft.NodeID
	for _, n := range nodes {
		value := valueOf(n)
		k := slices.Index(values, value)
		if k < 0 {
			k = len(values)
			values = append(values, value)
			groups = append(groups, nil)
		}
		groups[k] = append(groups[k], n.ID)
	}
	var clauses []string
	for k := range min(len(values), maxGroups) {
		clauses = append(clauses, clause(values[k], groups[k]))
	}
	if last := len(clauses) - 1; len(values) > maxGroups {
		clauses = append(clauses, "and so on")
	} else if last > 0 {
		clauses[last] = "and " + clauses[last]
	}
	return strings.Join(clauses, ", ")
}

// valuesOn returns a text such as "1 on S2 and S3, and 0 on S4".
func valuesOn(nodes []*trace.NodeState, valueOf func(*trace.NodeState) string) string {
	return grouped(nodes, valueOf, func(value string, ids []raft.NodeID) string {
		return value + " on " + listServers(ids)
	})
}

func notStarted(id raft.NodeID) string { return fmt.Sprintf("the state of %v is not known", id) }

func describeLeaders(v *view) string {
	all := leaders(v.state)
	if len(all) == 0 {
		return "there is no leader"
	}
	slices.SortStableFunc(all, func(a, b *trace.NodeState) int { return int(b.Term) - int(a.Term) })
	text := describeRole(all[0])
	for _, n := range all[1:min(len(all), maxGroups)] {
		text += fmt.Sprintf(", and %s of term %d", nameOf(n), n.Term)
	}
	return text
}

func nameOf(n *trace.NodeState) string {
	if n.Paused {
		return n.ID.String() + " (paused)"
	}
	return n.ID.String()
}

func describeRole(n *trace.NodeState) string {
	switch {
	case !n.Alive:
		return fmt.Sprintf("%v is down", n.ID)
	case n.Role == raft.Leader:
		return fmt.Sprintf("%s is the leader of term %d", nameOf(n), n.Term)
	}
	return fmt.Sprintf("%s is a %v in term %d", nameOf(n), n.Role, n.Term)
}

func describeLiveness(nodes []*trace.NodeState) string {
	return grouped(nodes, func(n *trace.NodeState) string {
		switch {
		case !n.Alive:
			return "down"
		case n.Paused:
			return "paused"
		}
		return "running"
	}, func(liveness string, ids []raft.NodeID) string {
		if len(ids) == 1 {
			return listServers(ids) + " is " + liveness
		}
		return listServers(ids) + " are " + liveness
	})
}

func describeVotes(nodes []*trace.NodeState) string {
	return grouped(nodes, func(n *trace.NodeState) string {
		if n.Vote == 0 {
			return fmt.Sprintf("did not vote in term %d", n.Term)
		}
		return fmt.Sprintf("voted for %v in term %d", n.Vote, n.Term)
	}, func(vote string, ids []raft.NodeID) string { return listServers(ids) + " " + vote })
}

// describeEquality reports how the servers' logs or commit indexes differ, or that they are equal.
func describeEquality(nodes []*trace.NodeState) string {
	if len(nodes) == 0 {
		return "no server is running"
	}

	end := func(n *trace.NodeState) string {
		return fmt.Sprintf("%d@%d", n.Log.Last().Index, n.Log.Last().Term)
	}
	commit := func(n *trace.NodeState) string { return fmt.Sprintf("%d", n.Commit) }
	differs := func(of func(*trace.NodeState) string) bool {
		return slices.ContainsFunc(nodes, func(n *trace.NodeState) bool {
			return of(n) != of(nodes[0])
		})
	}

	for _, n := range nodes {
		if !n.Known {
			return notStarted(n.ID)
		}
	}

	if differs(end) {
		return "the log ends at " + valuesOn(nodes, end)
	}
	for _, n := range nodes {
		if n.Log.Last() != nodes[0].Log.Last() {
			return fmt.Sprintf("the logs of %v and %v both end at %s, but have different entries",
				nodes[0].ID, n.ID, end(n))
		}
	}
	return "the logs are equal, and the commit index is " + valuesOn(nodes, commit)
}

// describeViolation rewords a result of brokenBy.
func describeViolation(broken string) string {
	return strings.TrimSuffix(strings.Replace(broken, ": ", " is broken: ", 1), ".")
}
