package decision

// This file reconstructs a server's variables from the recorded changes, and adds their values to
// the lines that they explain.

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/internal/lab/step"
	"github.com/raftarium/raftarium/raft"
)

// values holds the variables of one process, each as its latest change.
type values struct {
	boot   int
	byName map[string]step.Change
}

// apply adds the changes of an event. The first event of a new process removes all variables.
func (v *values) apply(e *event) {
	if v.byName == nil || e.boot != v.boot {
		v.boot, v.byName = e.boot, map[string]step.Change{}
	}
	for _, c := range e.Changes {
		if c.New != "" {
			v.byName[c.Name] = c
		} else if v.byName[c.Name].Length == c.Length { // a number may have replaced a list
			delete(v.byName, c.Name)
		}
	}
}

// valuesBefore returns the variables that existed before the event with an index, sorted by name.
func (t *timeline) valuesBefore(end int) []step.Change {
	var v values
	for _, e := range t.events[:end] {
		v.apply(e)
	}
	return slices.SortedFunc(maps.Values(v.byName),
		func(a, b step.Change) int { return cmp.Compare(a.Name, b.Name) })
}

// showProgress adds the values from which a leader computes its commit index to the remark of a
// proposed event.
func (x *explainer) showProgress(e *event) {
	const maxValues = 8
	var parts []string
	for _, c := range x.valuesBefore(e.index) {
		switch role := x.roleOf(c); {
		case role == Log && c.Length && !strings.Contains(c.Name, "["):
			parts = append(parts, fmt.Sprintf("%s is %s", c.Name+".length", c.New))
		case role == match && !c.Length && c.New == fmt.Sprint(number(c.New)):
			parts = append(parts, fmt.Sprintf("%s is %s", c.Name, c.New))
		}
	}
	if len(parts) == 0 || len(parts) > maxValues {
		return
	}
	if earlier := x.scores[e.statement].remark; earlier != "" {
		parts = slices.Insert(parts, 0, earlier)
	}
	x.remark(e, strings.Join(parts, ", "))
}

// staleVotes returns a remark if the server had the votes of others when it entered a term in the
// event term. Otherwise it returns "".
func (x *explainer) staleVotes(term *event) string {
	for _, c := range x.valuesBefore(x.since(term.at)) {
		if strings.HasSuffix(strings.ToLower(c.Name), "votes") && number(c.New) > 1 &&
			x.earliest(x.since(term.at), x.end(), func(e *event) bool {
				return slices.ContainsFunc(e.Changes,
					func(o step.Change) bool { return o.Name == c.Name && falls(o) })
			}) == nil {
			return fmt.Sprintf("%s still holds votes from an earlier term", "this."+c.Name)
		}
	}
	return ""
}

// dropMiscount corrects the marked step if the judge has inferred from the messages that the leader
// counted a reply for too much. It is called when the match indexes do not confirm that.
func (x *explainer) dropMiscount() {
	if x.marked.Inferred && x.marked.From != 0 && x.tracks(match) {
		x.corrected = fmt.Sprintf("%v gets a reply from %v.", raft.NodeID(x.marked.Server),
			raft.NodeID(x.marked.From))
	}
}
