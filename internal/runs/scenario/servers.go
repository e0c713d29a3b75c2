package scenario

// This file has the conditions about the state of servers, messages and properties.

import (
	"fmt"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/internal/explain/eventtext"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/check"
	"github.com/raftarium/raftarium/raft/trace"
)

// everywhere returns the predicate that all the given servers pass a test. Its description is about
// the servers that fail the test, or about all of them if none does.
func everywhere(ids []raft.NodeID, is func(*trace.NodeState) bool,
	describe func([]*trace.NodeState) string) predicate {
	p := predicate{holds: func(v *view) bool {
		return !slices.ContainsFunc(ids, func(id raft.NodeID) bool {
			n := v.state.Node(id)
			return n == nil || !n.Known || !is(n)
		})
	}}
	p.actual = func(v *view) string {
		var nodes []*trace.NodeState
		all := p.holds(v)
		for _, id := range ids {
			switch n := v.state.Node(id); {
			case n == nil || !n.Known:
				return notStarted(id)
			case all || !is(n):
				nodes = append(nodes, n)
			}
		}
		return describe(nodes)
	}
	if len(ids) == 1 {
		p.server = ids[0]
	}
	return p
}

// runs reports whether a server is up and not paused.
func runs(n *trace.NodeState) bool { return n.Known && n.Alive && !n.Paused }

// leaderOf returns the running leader with the highest term, or 0 if there is none.
func leaderOf(s *trace.State) raft.NodeID {
	leader, term := raft.NodeID(0), raft.Term(0)
	for i := range s.Nodes {
		if n := &s.Nodes[i]; runs(n) && n.Role == raft.Leader && n.Term > term {
			leader, term = n.ID, n.Term
		}
	}
	return leader
}

func readLeader(l *line, _ *Scenario) (p predicate, err error) {
	if l.atServer() {
		p.server, err = l.server()
	}
	p.leads, p.actual = true, describeLeaders
	p.holds = func(v *view) bool {
		leader := leaderOf(v.state)
		return leader != 0 && (p.server == 0 || leader == p.server)
	}
	return p, err
}

// leaders returns the servers that are leaders, including paused ones.
func leaders(s *trace.State) (all []*trace.NodeState) {
	for i := range s.Nodes {
		if n := &s.Nodes[i]; n.Known && n.Alive && n.Role == raft.Leader {
			all = append(all, n)
		}
	}
	return all
}

func readTwo(l *line, _ *Scenario) (predicate, error) {
	if !l.accept("leaders") {
		return predicate{}, l.expected(`"leaders" after "two"`, l.peek())
	}
	return predicate{leads: true, holds: func(v *view) bool { return len(leaders(v.state)) >= 2 },
		actual: func(v *view) string {
			if all := leaders(v.state); len(all) == 1 {
				return fmt.Sprintf("%s is the only leader, in term %d", nameOf(all[0]), all[0].Term)
			}
			return describeLeaders(v)
		}}, nil
}

func roleNames() (names []string) {
	for r := raft.Follower; r <= raft.Learner; r++ {
		names = append(names, r.String())
	}
	return names
}

func readRole(l *line, _ *Scenario) (predicate, error) {
	id, err := l.server()
	if err != nil {
		return predicate{}, err
	}
	role := l.next()
	if !slices.Contains(roleNames(), role) {
		return predicate{}, l.choice("role", role, roleNames())
	}
	p := everywhere([]raft.NodeID{id},
		func(n *trace.NodeState) bool { return n.Alive && n.Role.String() == role },
		func(nodes []*trace.NodeState) string { return describeRole(nodes[0]) })
	p.leads = role == raft.Leader.String()
	return p, nil
}

func readUp(l *line, _ *Scenario) (predicate, error) {
	ids, err := l.mustOn()
	return everywhere(ids, runs, describeLiveness), err
}

func readVote(l *line, _ *Scenario) (predicate, error) {
	var id raft.NodeID
	var err error
	if !l.accept("nobody") {
		if id, err = l.server(); err != nil {
			return predicate{}, err
		}
	}
	ids, err := l.mustOn()
	p := everywhere(ids, func(n *trace.NodeState) bool { return n.Vote == id }, describeVotes)
	p.server = id
	return p, err
}

// readLog parses a log in the notation of eventtext.LogText.
func readLog(l *line, _ *Scenario) (predicate, error) {
	var words []string
	for len(l.words) > 0 && l.peek() != "on" {
		words = append(words, l.next())
	}
	if len(words) == 0 {
		return predicate{}, l.expected(`a log such as "1-3@1 4@2" or "empty"`, l.peek())
	}
	ids, err := l.mustOn()
	want, of := strings.Join(words, " "), func(n *trace.NodeState) string {
		return eventtext.LogText(&n.Log)
	}
	return everywhere(ids, func(n *trace.NodeState) bool { return of(n) == want },
		func(nodes []*trace.NodeState) string { return "the log is " + valuesOn(nodes, of) }), err
}

func readEqual(l *line, _ *Scenario) (predicate, error) {
	ids, err := l.on()
	compared := func(v *view) (nodes []*trace.NodeState) {
		for i := range v.state.Nodes {
			if n := &v.state.Nodes[i]; (ids == nil && runs(n)) || slices.Contains(ids, n.ID) {
				nodes = append(nodes, n)
			}
		}
		return nodes
	}
	return predicate{holds: func(v *view) bool {
		nodes := compared(v)
		return !slices.ContainsFunc(nodes, func(n *trace.NodeState) bool {
			return !n.Known || n.Log.Last() != nodes[0].Log.Last() || n.Commit != nodes[0].Commit
		})
	}, actual: func(v *view) string { return describeEquality(compared(v)) }}, err
}

// activity returns a message or a request that keeps the cluster from being quiet, if there is one.
func activity(s *trace.State) (*raft.Message, *trace.Request) {
	for i := range s.Flights {
		f := &s.Flights[i]
		class := trace.ClassOf(&f.Message)
		if f.Fate == trace.Flying && class != trace.ClassHeartbeat &&
			class != trace.ClassAppendReply {
			return &f.Message, nil
		}
	}
	for i := range s.Requests {
		if s.Requests[i].Outcome == 0 {
			return nil, &s.Requests[i]
		}
	}
	return nil, nil
}

func readQuiet(*line, *Scenario) (predicate, error) {
	return predicate{holds: func(v *view) bool {
		m, r := activity(v.state)
		return m == nil && r == nil
	}, actual: func(v *view) string {
		switch m, r := activity(v.state); {
		case m != nil:
			return fmt.Sprintf("a message (%v) from %v to %v is in flight",
				trace.ClassOf(m), m.From,
				m.To)
		case r != nil:
			return fmt.Sprintf("a request to %v has no response yet", r.Node)
		}
		return "no request is open, and at most heartbeats and append replies are in flight"
	}}, nil
}

func readHolds(l *line, s *Scenario) (predicate, error) {
	if l.accept("all") {
		return predicate{holds: func(v *view) bool { return brokenBy(v.checker) == "" },
			actual: func(v *view) string {
				if broken := brokenBy(v.checker); broken != "" {
					return describeViolation(broken)
				}
				return "no property is broken"
			}}, nil
	}
	p, err := readBroken(l, s)
	return predicate{holds: func(v *view) bool { return !p.holds(v) }, actual: p.actual}, err
}

func readBroken(l *line, _ *Scenario) (predicate, error) {
	name := l.next()
	if !slices.Contains(check.Names(), name) {
		return predicate{}, l.choice("property", name, check.Names())
	}
	violation := func(v *view) string {
		for _, r := range v.checker.Report() {
			if r.Name == name && r.Status == check.Broken {
				return r.Name + ": " + r.First.Text
			}
		}
		return ""
	}
	return predicate{holds: func(v *view) bool { return violation(v) != "" },
		actual: func(v *view) string {
			if broken := violation(v); broken != "" {
				return describeViolation(broken)
			}
			if other := brokenBy(v.checker); other != "" {
				return name + " is not broken, but " + describeViolation(other)
			}
			return name + " is not broken"
		}}, nil
}

// brokenBy describes the first violated property, with its name, or returns "" if all hold.
func brokenBy(c *check.Checker) string {
	for _, r := range c.Report() {
		if r.Status == check.Broken {
			return r.Name + ": " + r.First.Text
		}
	}
	return ""
}
