package blame

import (
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/raftarium/raftarium/internal/lab/step"
)

// Role is the part of Raft's state that a variable holds.
type Role uint8

// The roles of variables.
const (
	other Role = iota
	Term
	Vote
	Log
	Commit
	match     // the match index of one follower, or all of them
	nextIndex // the next index of one follower, or all of them
	applied   // the index of the last applied entry
	status    // follower, candidate or leader
	snapshot  // the snapshot, its index or its term
)

// roleNames recognises a variable by the last part of its name, in lower case and without
// underscores. The first match counts.
var roleNames = []struct {
	role Role
	name *regexp.Regexp
}{
	{other, regexp.MustCompile(`time|count|granted|received|^votes|num|lastlog|^pre`)},
	{nextIndex, regexp.MustCompile(`next`)},
	{snapshot, regexp.MustCompile(`snap|includ|^base|offset|^(?:first|start)`)},
	{match, regexp.MustCompile(`match|acked`)},
	{Commit, regexp.MustCompile(`commit`)},
	{applied, regexp.MustCompile(`appl(?:ied|y)`)},
	{Vote, regexp.MustCompile(`vot`)},
	{Term, regexp.MustCompile(`^(?:cur\w*|my)?(?:term|epoch)(?:id)?$`)},
	{status, regexp.MustCompile(`state$|role|status|identity|isleader|^lead(?:s|ing)$|^mode$`)},
}

var (
	logName = regexp.MustCompile(
		`(?i)(?:^|\.)_?(?:\w*log(?:s|_?entr\w+|_?list)?|entries)(?:[.\[]|$)`)
	subscript = regexp.MustCompile(`\[[^\]]*\]|\.n?\d+$`)
	peerIndex = regexp.MustCompile(`(?:\[["']?|\.)n?(\d+)["']?(?:\]|$)`)
)

// roleOf returns the role of the variable that a change concerns. The elements of a list have the
// role of the list.
func (x *explainer) roleOf(c step.Change) Role { return x.roles[c.Name] }

func (x *explainer) identify(name string) Role {
	for _, role := range []Role{Term, Vote, Log, Commit} {
		if known := x.Variables[role]; known != "" && isPartOf(name, known) {
			return role
		}
	}
	if role := guess(name); x.Variables[role] == "" {
		return role
	}
	return other
}

func guess(name string) Role {
	inLog := logName.MatchString(name)
	if inLog && strings.Contains(name, "[") {
		return Log
	}
	plain := subscript.ReplaceAllString(name, "")
	last := strings.ToLower(strings.ReplaceAll(plain[strings.LastIndexByte(plain, '.')+1:], "_",
		""))
	for _, r := range roleNames {
		if r.name.MatchString(last) && (plain == name || r.role == match || r.role == nextIndex) {
			return r.role
		}
	}
	if inLog {
		return Log
	}
	return other
}

// isPartOf reports whether a name is that of a variable, or of one of its fields or elements.
func isPartOf(name, variable string) bool {
	rest, ok := strings.CutPrefix(name, variable)
	return ok && (rest == "" || rest[0] == '[' || rest[0] == '.')
}

// changes returns a condition that holds for the events that change a variable with a role.
func (x *explainer) changes(role Role) func(*event) bool {
	return x.changesIf(role, func(step.Change) bool { return true })
}

func (x *explainer) changesIf(role Role, matches func(step.Change) bool) func(*event) bool {
	return func(e *event) bool {
		return e.statement != nil && slices.ContainsFunc(e.Changes, func(c step.Change) bool {
			return x.roleOf(c) == role && matches(c)
		})
	}
}

func number(text string) int64 {
	n, _ := strconv.ParseInt(text, 10, 64)
	return n
}

func rises(c step.Change) bool { return c.New != "" && number(c.New) > number(c.Old) }

func falls(c step.Change) bool { return c.New != "" && number(c.New) < number(c.Old) }

// removesEntries reports whether a change of the log shortens it or overwrites an entry.
func removesEntries(c step.Change) bool {
	if c.Length {
		return falls(c)
	}
	return c.Old != "" && c.New != "" && strings.Contains(c.Name, "[")
}

// paperNames matches the last part of the names that leave no doubt about a variable's role.
var paperNames = map[Role]*regexp.Regexp{
	Term:      pattern(`^(?:cur(?:r|rent)?)?term$`),
	Vote:      pattern(`^voted?for$`),
	Log:       pattern(`^(?:logs?|(?:log)?entries)$`),
	Commit:    pattern(`^commit(?:t?ed)?(?:index|idx)$`),
	match:     pattern(`^match(?:ed)?(?:index|indexe?s|idx)?$`),
	nextIndex: pattern(`^next(?:index|indexe?s|idx)?$`),
}

// holds reports whether the variable that e changes is known to have the given role: the trial run
// has confirmed it, or it has the name that the Raft paper uses. A role that is guessed from any
// other name is enough to select a line, but the story's text must not rely on it.
func (x *explainer) holds(e *event, role Role) bool {
	name := strings.ReplaceAll(fieldOf(x.changeOf(e, role).Name), "_", "")
	return x.Variables[role] != "" || matches(paperNames[role], name)
}

// tracks reports whether the record has a variable with a role. If not, the absence of a change
// shows nothing.
func (x *explainer) tracks(role Role) bool {
	return slices.Contains(slices.Collect(maps.Values(x.roles)), role)
}
