package scenario

// This file has the conditions about what a leader knows of a follower: nextIndex and matchIndex.
// They compare the values that the page shows. The core also advances nextIndex when it pipelines
// entries, but records that only with the follower's next reply.

import (
	"cmp"
	"fmt"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

func readNextIndex(l *line, _ *Scenario) (predicate, error) {
	return l.progress("nextIndex", func(p trace.Progress) raft.Index { return p.Next })
}

func readMatchIndex(l *line, _ *Scenario) (predicate, error) {
	return l.progress("matchIndex", func(p trace.Progress) raft.Index { return p.Match })
}

// progress parses "S2 >= 4 [on S1]". If no leader has the variable, then neither the condition nor
// its negation holds.
func (l *line) progress(name string, of func(trace.Progress) raft.Index) (predicate, error) {
	if !l.atServer() {
		return predicate{}, l.expected(`the follower, as in "`+name+` S2 = 4"`, l.peek())
	}
	follower, err := l.server()
	if err != nil {
		return predicate{}, err
	}
	is, err := l.comparison(name + " " + follower.String())
	var leader raft.NodeID
	if err == nil && l.accept("on") {
		leader, err = l.server()
	}
	value := func(v *view) uint64 {
		p, _ := v.progress(leader, follower)
		return uint64(of(p))
	}
	return predicate{server: follower, holds: func(v *view) bool { return is(value(v)) },
		actual: func(v *view) string {
			return fmt.Sprintf("the %s for %v is %d on %v", name, follower, value(v),
				cmp.Or(leader, leaderOf(v.state)))
		}, undecidable: func(v *view) string {
			_, whyNot := v.progress(leader, follower)
			return whyNot
		}}, err
}

// progress returns what a leader knows of a follower, or why there is no such record. If leader is
// 0, it uses the running leader with the highest term.
func (v *view) progress(leader, follower raft.NodeID) (p trace.Progress, whyNot string) {
	leader = cmp.Or(leader, leaderOf(v.state))
	if leader == 0 {
		return p, "no leader is running"
	}
	n := v.state.Node(leader)
	if n == nil || !n.Alive || n.Role != raft.Leader {
		return p, fmt.Sprintf("%v is not a leader", leader)
	}
	for _, p := range n.Progress {
		if p.Peer == follower {
			return p, ""
		}
	}
	return p, fmt.Sprintf("%v is not a follower of the leader %v", follower, leader)
}
