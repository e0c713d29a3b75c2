package scenario

import (
	"fmt"
	"strconv"

	"github.com/raftarium/raftarium/raft/trace"
)

// quantity is a number that every server has.
type quantity struct {
	name  string
	text  string
	topic topic
	of    func(*trace.NodeState) uint64
}

var quantities = [...]quantity{
	{"term", "term", aboutElections, func(n *trace.NodeState) uint64 { return uint64(n.Term) }},
	{"commit", "commit index", aboutReplication,
		func(n *trace.NodeState) uint64 { return uint64(n.Commit) }},
	{"applied", "last applied index", aboutReplication,
		func(n *trace.NodeState) uint64 { return uint64(n.Applied) }},
	{"last", "last log index", aboutReplication,
		func(n *trace.NodeState) uint64 { return uint64(n.Log.Last().Index) }},
	{"saved", "last durable index", aboutReplication,
		func(n *trace.NodeState) uint64 { return uint64(n.SavedLast.Index) }},
	{"snapshot", "snapshot index", aboutOther,
		func(n *trace.NodeState) uint64 { return uint64(n.Snapshot.Index) }},
	{"boot", "number of starts", aboutOther,
		func(n *trace.NodeState) uint64 { return uint64(n.Boot) }},
}

var comparisons = [...]struct {
	sign string
	is   func(a, b uint64) bool
}{
	{"=", func(a, b uint64) bool { return a == b }},
	{">=", func(a, b uint64) bool { return a >= b }},
	{"<=", func(a, b uint64) bool { return a <= b }},
	{">", func(a, b uint64) bool { return a > b }},
	{"<", func(a, b uint64) bool { return a < b }},
}

// comparison parses a text such as ">= 4", and returns its test. Errors name the subject.
func (l *line) comparison(subject string) (func(uint64) bool, error) {
	sign := l.next()
	for _, c := range comparisons {
		if c.sign == sign {
			want, err := l.uint()
			return func(actual uint64) bool { return c.is(actual, want) }, err
		}
	}
	if sign == "!=" {
		return nil, l.errorf(`there is no "!="; write "no %s = %s"`, subject, l.next())
	}
	return nil, l.expected(fmt.Sprintf("=, >=, <=, > or < after %q", subject), sign)
}

// read parses a comparison with a number, and optionally the servers that it is about.
func (q quantity) read(l *line, _ *Scenario) (predicate, error) {
	is, err := l.comparison(q.name)
	if err != nil {
		return predicate{}, err
	}
	ids, err := l.on()
	if ids != nil || err != nil {
		return everywhere(ids, func(n *trace.NodeState) bool { return is(q.of(n)) },
			q.describe), err
	}
	return predicate{holds: func(v *view) bool { return is(highest(v.state, q.of)) },
		actual: q.describeHighest}, nil
}

func (q quantity) describe(nodes []*trace.NodeState) string {
	return "the " + q.text + " is " + valuesOn(nodes, func(n *trace.NodeState) string {
		return strconv.FormatUint(q.of(n), 10)
	})
}

func (q quantity) describeHighest(v *view) string {
	text := fmt.Sprintf("the highest %s is %d", q.text, highest(v.state, q.of))
	up := false
	for i := range v.state.Nodes {
		up = up || v.state.Nodes[i].Alive
	}
	for i := range v.state.Nodes {
		if up && q.of(&v.state.Nodes[i]) > highest(v.state, q.of) {
			return text + " among the servers that are not down"
		}
	}
	if !up {
		return "all servers are down"
	}
	return text
}

// highest gives the highest of a quantity among those who are up.
func highest(s *trace.State, of func(*trace.NodeState) uint64) (most uint64) {
	for i := range s.Nodes {
		if n := &s.Nodes[i]; n.Known && n.Alive {
			most = max(most, of(n))
		}
	}
	return most
}
