package blame

// This file explains an election timer that is not reset, in a program that implements its own
// timers. An election that did start shows which conditions and fields make up the timer.

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/internal/lab/dialect"
	"github.com/raftarium/raftarium/raft"
)

// notTimer matches the names of fields that are often tested in the same condition as the election
// timer, but are not part of it.
var notTimer = pattern(`^(?:me|id|node_?id)$|peer|nodes|dead$|kill|stop|done|quit|shut|vote`)

var timerName = pattern(`time|deadline|heart|beat|hear|elect|tick|expir|alarm|re(?:cv|ceiv)`)

// startsElection reports whether e raises the term although no message has arrived.
func (x *explainer) startsElection(e *event) bool {
	return x.changesIf(Term, rises)(e) && !e.startup && x.stepAt(e.at, "").From == 0
}

// electionPath returns the result of pathTo for the first election of the lowest-numbered server
// that started one. It returns nil if no server did.
func (x *explainer) electionPath() []*event {
	for _, id := range slices.Sorted(maps.Keys(x.history.steps)) {
		o := *x
		o.timeline, o.marked.Server = newTimeline(x.history.steps[id], x.code), uint32(id)
		if e := o.earliest(0, len(o.events), o.startsElection); e != nil {
			return pathTo(e)
		}
	}
	return nil
}

// pathTo returns the calls, conditions and channel operations that led to e, from the inside out.
func pathTo(e *event) (path []*event) {
	// Stop at a caller that ran at an earlier time, because it only started the timer's loop.
	for ; e != nil && (path == nil || e.at == path[0].at); e = cmp.Or(e.caller, e.starter) {
		for c := e; c != nil; c = c.previous {
			if (c.isCondition && c.at == e.at) || c == e || strings.Contains(c.text, "<-") {
				path = append(path, c)
			}
		}
	}
	return path
}

func testsNothing(e *event) bool {
	return (!e.isCondition && !strings.Contains(e.text, "<-")) || routine.MatchString(e.text)
}

// testedFields returns the fields that the conditions and channel operations of a path use.
func testedFields(path []*event) (fields []string) {
	for _, p := range slices.DeleteFunc(slices.Clone(path), testsNothing) {
		fields = append(fields, inputFields(p, 3)...)
	}
	return fields
}

// inputFields returns the fields that e uses, also through local variables and results of calls.
func inputFields(e *event, depth int) []string {
	fields := e.fields()
	if depth > 0 {
		for _, input := range slices.Concat(definitions(e), e.results) {
			fields = append(fields, inputFields(input, depth-1)...)
		}
	}
	return fields
}

// timerFields returns the fields that a path tests and that may be part of the timer, as the
// program spells them. It includes the channels of the other cases of a select statement.
func (x *explainer) timerFields(path []*event) (names []string) {
	fields := testedFields(path)
	for _, p := range path {
		for _, line := range x.code.linesThat(pattern(`^case .*<-`).MatchString) {
			if s := x.code.statement(line.file, line.line); strings.HasPrefix(p.text, "case ") &&
				s.function == p.function && s.indent == p.indent {
				fields = append(fields, s.fields()...)
			}
		}
	}
	for _, field := range slices.Compact(slices.Sorted(slices.Values(fields))) {
		lines := x.code.linesThat(setsAny([]string{field}))
		if lines == nil || (!timerName.MatchString(field) && guess(field) != other) {
			continue
		}
		text := x.code.lines(lines[0].file)[lines[0].line-1]
		if m := pattern(`(?i)\.(` + field + `)\b`).FindStringSubmatch(text); m != nil &&
			!notTimer.MatchString(field) {
			names = append(names, m[1])
		}
	}
	return names
}

// timerNotReset explains a follower that starts an election after the append of x.marked. It
// proposes nothing if the leader's next append was overdue by then.
func (x *explainer) timerNotReset() {
	election := x.earliest(x.start(), len(x.events), x.startsElection)
	handler := x.window(x.start(), x.end())
	if election == nil || len(handler.events) == 0 || x.appendIsOverdue(election.at) {
		return
	}

	path := pathTo(election)
	fields := x.timerFields(path)
	uses := slices.DeleteFunc(slices.Clone(handler.events), func(e *event) bool {
		return !slices.ContainsFunc(fields, e.mentions)
	})

	for _, p := range slices.DeleteFunc(path, testsNothing) {
		tests := func(f string) bool { return slices.Contains(inputFields(p, 3), fieldOf(f)) }
		if p.at == election.at && (fields == nil || strings.Contains(p.text, "<-") ||
			slices.ContainsFunc(fields, tests)) {
			x.remarked(p, "")
			slicer{x, aboutAnything}.inputs(p, election.index, 0.8)
		}
	}

	for _, field := range fields {
		x.showLastWrite(field, election)
	}

	if len(uses) > 0 {
		x.showObstacle(obstacle{event: uses[len(uses)-1]})
		return
	}

	if fields != nil && len(handler.events) == len(x.ran()) { // the record has no gap
		x.note("No line that handles this message uses %s.", strings.Join(fields, ", "))
	}
	for _, o := range x.obstacles(x.code.linesThat(setsAny(fields)), handler) {
		if o.caller == nil { // a helper may skip the timer for reasons of its own
			x.showObstacle(o)
			return
		}
	}
	x.main = x.remarked(responsible(handler.events, acceptingEntries.function), "")
}

// setsAny returns a function that matches the text of a line that sets one of the fields.
func setsAny(fields []string) func(string) bool {
	names := strings.ToLower(strings.Join(fields, "|"))
	p := regexp.MustCompile(`\.(?:` + names + `) *(?:=[^=]|<-|\.(?:reset|store|set)\()|` +
		`store\w*\(&[\w.]*\.(?:` + names + `)\b`)
	return func(text string) bool { return fields != nil && p.MatchString(text) }
}

// showLastWrite proposes the statement that last set a field of the timer before an election.
func (x *explainer) showLastWrite(field string, election *event) {
	sets := setsAny([]string{field})
	e := x.latest(x.since(election.at),
		func(e *event) bool { return e.statement != nil && sets(e.text) })
	if e == nil {
		return
	}
	x.remarked(e, fmt.Sprintf("ran %d ms before the election", (election.at-e.at)/raft.Millisecond))
}

// appendIsOverdue reports whether, at the given time, the leader of x.marked has been silent for
// clearly longer than between any two of its earlier requests in this term.
func (x *explainer) appendIsOverdue(now raft.Time) bool {
	const minSilence = 100 * raft.Millisecond
	var last, longest, termStart raft.Time
	if e := x.latest(x.end(), x.changes(Term)); e != nil {
		termStart = e.at
	}
	for _, m := range x.received {
		if m.at < termStart || int64(m.at) > x.marked.At || !isRequest(m) ||
			dialect.Parse(m.text).Src != fmt.Sprint("n", x.marked.From-1) {
			continue
		}
		if last != 0 {
			longest = max(longest, m.at-last)
		}
		last = m.at
	}
	return now-raft.Time(x.marked.At) >= max(minSilence, longest+longest/4)
}
