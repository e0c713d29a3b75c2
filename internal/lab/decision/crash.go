package decision

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/internal/lab/step"
	"github.com/raftarium/raftarium/internal/lab/verdict"
	"github.com/raftarium/raftarium/raft"
)

// stoppedHere is the effect of the line at which a program crashed, or was stopped by a limit.
const stoppedHere = "stopped here"

// ExplainCrash returns a copy of the story of a crash, with the line of the crash and the lines
// that set its values. The argument where is a location such as "raft.go:217".
func (h *History) ExplainCrash(v *Violation, where string) []verdict.Step {
	story := slices.Clone(v.Story)
	k := slices.IndexFunc(story, func(s verdict.Step) bool { return s.Wrong })
	if k < 0 || v.Source == nil {
		return story
	}
	x := h.newExplainer(v, story[k])
	if h.Deadlocked && x.followLock() {
		return x.addLines(markStep(story, x.marked))
	}
	colon := strings.LastIndexByte(where, ':')
	file, line := where[:max(colon, 0)], int(number(where[colon+1:]))
	at := raft.Time(story[k].At) - 1 // the simulator crashes a server just after its last step
	x.main = x.latest(len(x.events), func(e *event) bool {
		return e.statement != nil && (e.at == at || h.Deadlocked) &&
			path.Base(e.File) == path.Base(file) && e.Number <= line && line < e.nextLine
	})
	if x.main == nil {
		if x.code.statement(file, line) != nil { // the recording of lines has stopped earlier
			story[k].Lines = []verdict.Line{{File: file, Number: line, At: int64(at),
				Effect: stoppedHere, Main: true}}
		}
		return story
	}
	story[k].Lines = nil
	x.follow(x.main, 0.9, aboutAnything)
	x.add(x.main.caller, 0.9)
	set := x.followValues(x.main)
	if set != nil && set.at < at && !slices.ContainsFunc(story,
		func(s verdict.Step) bool { return s.Server == x.marked.Server && s.At == int64(set.at) }) {
		s := x.stepAt(set.at, "sets a value that the failing line uses.")
		story = insertStep(story, s, s.At+1)
	}
	// A statement can span several lines, so use the line that the error reports.
	x.scores[x.main.statement] = candidate{event: x.main, score: 1, remark: stoppedHere, line: line}
	if set != nil && set.at == at && x.changesIf(Log, removesEntries)(set) {
		x.main = set
	}
	return x.addLines(story)
}

// followValues proposes the statements that last changed the variables which a failed statement
// used, and returns the most relevant one or nil. Variables with a number that the error names come
// first, and then those that changed last.
func (x *explainer) followValues(failed *event) *event {
	steps := x.history.steps[raft.NodeID(x.marked.Server)]
	failure := steps[len(steps)-1].Result.Failure
	if failure == nil || failure.Kind != step.Panicked && failure.Kind != step.Exited {
		return nil
	}
	users, numbers := x.valueSources(failed), integer.FindAllString(failure.Text, -1)
	var named, others []*event
	seen := map[string]bool{}
	for _, e := range slices.Backward(x.events[min(x.restart.index, failed.index):failed.index]) {
		for _, c := range e.Changes {
			if seen[c.Name] || e.statement == nil || x.roleOf(c) == Log && !c.Length ||
				!slices.ContainsFunc(users, func(u *event) bool { return u.mentions(c.Name) }) {
				continue
			}
			seen[c.Name] = true
			if x.roleOf(c) != Term && integer.FindString(c.New) == c.New && c.Old != "" &&
				slices.ContainsFunc(numbers, func(n string) bool {
					return number(c.New) == number(n) || number(c.New)-1 == number(n)
				}) {
				named = append(named, e)
			} else if x.roleOf(c) != Term && (e.boot > 1 || !e.startup) {
				others = append(others, e)
			}
		}
	}
	setters := slices.CompactFunc(append(named, others...),
		func(a, b *event) bool { return a.statement == b.statement })
	for _, e := range setters[:min(len(setters), 2)] {
		x.follow(x.remarked(e, ""), 0.85, aboutAnything)
		if e.startup {
			x.add(x.latest(x.restart.index, saves), 0.88)
		}
	}
	return cmp.Or(setters...)
}

var integer = pattern(`-?\d+`)

// valueSources returns a statement and those from which its values came: the assignments of its
// local variables, the results of its calls, the loop around it, and the call of a short helper.
func (x *explainer) valueSources(e *event) []*event {
	const maxSources, maxHelperLines = 16, 6
	all := []*event{e}
	for ; e.caller != nil && x.code.length(e.function) <= maxHelperLines; e = e.caller {
		all = append(all, e.caller)
	}
	if g := guard(e); g != nil && !slices.Contains(g.words, "if") {
		all = append(all, g)
	}
	for i := 0; i < min(len(all), maxSources); i++ {
		all = slices.Concat(all, all[i].results, definitions(all[i]))
	}
	return all
}
