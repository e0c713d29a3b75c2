package dialect

import (
	"fmt"
	"slices"
)

// guard is a further field of a reply that may contradict the field ReplyShape.OK. For example, a
// program may set Success if the term is current, and Conflict if the log does not match.
type guard struct {
	path string
	// The accepted field is the value in all replies of the trial run that had to be acceptances.
	accepted any
	// The refused field is the value in a reply that had to be a rejection although its OK field
	// said yes. It is nil if there was no such reply.
	refused any
}

// statusStems occur in the names of fields that hold a status code.
var statusStems = stems{"err", "status", "state", "code", "result", "flag", "type", "msg", "reason"}

// calibrateGuards finds the guards of a reply among the fields that never vary in its acceptances.
func (c *calibration) calibrateGuards(name string, f fields, accepted, refused []*Sample) {
	s := c.Mapping[name]
	saysNo := func(m *Sample) bool { return !s.Reply.accepts(m.Raw) }
	accepted = slices.DeleteFunc(slices.Clone(accepted), saysNo)
	refused = slices.DeleteFunc(slices.Clone(refused), saysNo)

	for _, p := range f.paths() {
		if len(accepted) == 0 || p == s.Reply.OK || p == s.Reply.Term || !isScalar(f[p]) {
			continue
		}

		g := guard{path: p, accepted: lookup(accepted[0].Body, p)}
		differs := func(m *Sample) bool { return !sameValue(lookup(m.Body, p), g.accepted) }
		if slices.ContainsFunc(accepted, differs) {
			continue
		}

		_, isFlag := f[p].(bool)
		isStatus := isFlag || (statusStems.match(p) && !isTerm(p))
		// A hint for the leader, such as conflictIndex, is 0 or -1 while it is unused.
		looksUnused := sameValue(g.accepted, nil) || g.accepted == -1.0
		isHint := s.Is == Append && len(accepted) > 2 && mayNameHint(p) && looksUnused

		if k := slices.IndexFunc(refused, differs); k >= 0 && isStatus {
			g.refused = lookup(refused[k].Body, p)
		}
		if isStatus || isHint {
			c.guards[name] = append(c.guards[name], g)
		}
	}
}

// mayNameHint reports whether the field at the path p may be a hint for the leader, such as
// conflictIndex. It rules out names that seem to refer to a term, an ID, a leader or a commit
// index.
func mayNameHint(p string) bool {
	return !isTerm(p) && !stems{"id"}.ends(p) && !stems{"leader", "commit"}.match(p)
}

// answer returns the meaning of a reply whose OK field says yes. A combination of values that the
// trial run has not shown is Unknown, from which the judge concludes nothing.
func answer(m *Raw, guards []guard) Answer {
	result := Yes
	for _, g := range guards {
		switch v := lookup(m.Body, g.path); {
		case sameValue(v, g.accepted):
		case g.refused != nil && sameValue(v, g.refused):
			return No
		default:
			result = Unknown
		}
	}
	return result
}

// describeGuards continues the description of a reply with the guards that the trial run confirmed.
func describeGuards(guards []guard) (text string) {
	for _, g := range guards {
		if g.refused != nil {
			text += fmt.Sprintf(" and %s is not %v", g.path, g.refused)
		}
	}
	return text
}

func isScalar(v any) bool {
	switch v.(type) {
	case bool, float64, string:
		return true
	}
	return false
}

// sameValue compares two JSON scalars. A missing value equals every zero value, because encoders
// omit zeros.
func sameValue(a, b any) bool {
	isZero := func(v any) bool { return v == nil || v == false || v == 0.0 || v == "" }
	return (isZero(a) && isZero(b)) || (isScalar(a) && a == b)
}
