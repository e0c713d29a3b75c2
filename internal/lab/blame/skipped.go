package blame

// This file finds out why a line of the program did not run: a condition skipped it, its thread
// waits before it, or its function was not called.

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/raft"
)

// window is a part of a server's timeline in which every executed statement was recorded. Only
// within a window does a missing event show that a line did not run.
type window struct {
	events []*event // without debug output
	// final is true if the window lasts until the end of the run.
	final bool
}

// window returns the events from index from to index end, or up to the first gap in the record.
func (x *explainer) window(from, end int) (w window) {
	limit := min(end, maxRetained/2) // History drops idle steps after this many lines
	for _, s := range x.history.steps[raft.NodeID(x.marked.Server)] {
		if s.Result.Trace.Omitted > 0 && x.since(s.At+1) > from {
			limit = min(limit, x.since(s.At))
			break
		}
	}
	w.events = slices.DeleteFunc(slices.Clone(x.events[from:max(from, limit)]),
		func(e *event) bool { return e.statement == nil || e.onlyPrints() })
	w.final = x.complete && limit == len(x.events)
	return w
}

// waits matches a statement at which a thread may block.
var waits = pattern(`\.wait\(|<-|^select\b|sleep\(|\bawait\b`)

// rest returns the window from the index from to the end of the run. It starts with the statements
// at which threads have been waiting since before then.
func (x *explainer) rest(from int) window {
	w := x.window(from, len(x.events))
	var waiting []*event
	for _, e := range x.lastOfThreads(len(x.events)) {
		if e.index < from && waits.MatchString(e.text) &&
			x.window(e.index, len(x.events)).final {
			waiting = append(waiting, e)
		}
	}
	w.events = append(waiting, w.events...)
	return w
}

// lastOfThreads returns the last event before the index end of each thread that then exists.
func (x *explainer) lastOfThreads(end int) (all []*event) {
	seen := map[int]bool{0: true} // 0 is an unknown thread
	for _, e := range slices.Backward(x.events[:end]) {
		if e.boot == x.events[end-1].boot && e.statement != nil && !seen[e.Thread] {
			seen[e.Thread], all = true, append(all, e)
		}
	}
	return all
}

// linesThat returns the matching lines of the files that have run, in lower case and without
// comments, strings and debug output.
func (c *sourceCode) linesThat(match func(text string) bool) (all []position) {
	for _, file := range slices.Sorted(maps.Keys(c.files)) {
		for i, line := range c.files[file] {
			p, text := position{file, i + 1}, strings.ToLower(strings.TrimSpace(line))
			if !c.prints[p] && !declaration.MatchString(text) && match(text) {
				all = append(all, p)
			}
		}
	}
	return all
}

// callers returns the lines that may call f, judging by its name. For a function literal, which has
// no name, it returns the line on which the literal starts.
func (c *sourceCode) callers(f *function) []position {
	switch {
	case f.start.line == 0:
		return nil
	case f.name == "":
		return []position{f.start}
	}
	return slices.DeleteFunc(c.linesThat(pattern(`\b`+f.name+`\(`).MatchString),
		func(p position) bool { return p == f.start })
}

// obstacle is an executed statement that kept a line from running.
type obstacle struct {
	*event
	remark string // what the record proves about it; may be empty
}

// obstacles returns why the given lines did not run in a window. If their functions did not run
// either, it looks at the calls of these functions instead.
func (x *explainer) obstacles(targets []position, w window) (all []obstacle) {
	const maxDepth = 4
	byFunction := map[*function][]*event{}
	for _, e := range w.events {
		byFunction[e.function] = append(byFunction[e.function], e)
	}
	for depth := 0; depth < maxDepth && all == nil; depth++ {
		var calls []position
		for _, p := range targets {
			f := x.code.enclosing(p.file, p.line)
			if ran := byFunction[f]; ran == nil {
				calls = append(calls, x.code.callers(f)...)
			} else if o := x.obstacleTo(p.line, ran, w.final); o.event != nil {
				all = append(all, o)
			}
		}
		targets = calls
	}
	return all
}

// obstacleTo returns what stopped the execution that came closest to a line. ran holds the events
// of the line's function. The result is empty if the line ran, or if the record shows no reason.
func (x *explainer) obstacleTo(line int, ran []*event, final bool) obstacle {
	var closest *event
	for _, e := range ran {
		switch {
		case e.Number <= line && line < e.nextLine:
			return obstacle{}
		case e.Number < line && (closest == nil || e.Number > closest.Number):
			closest = e
		}
	}
	if closest == nil {
		return obstacle{}
	}

	skipped := fmt.Sprintf("so line %d did not run", line)
	c := x.branchAround(closest, line)
	if c == nil && leaves.MatchString(closest.text) && closest.Condition != "false" {
		c = closest
		if !c.isCondition && guard(c) != nil {
			c = guard(c)
		}
	}

	switch last := ran[len(ran)-1]; {
	case c == nil && waits.MatchString(closest.text) && last.statement == closest.statement:
		if final && slices.Contains(x.lastOfThreads(len(x.events)), last) {
			return obstacle{last, "waits here until the run ends"}
		}
		return obstacle{event: last}
	case c == nil || (routine.MatchString(c.text) && c.isCondition):
		return obstacle{}
	case c.outcome() != "" && !waits.MatchString(c.text):
		return obstacle{c, skipped}
	case c == closest && loop.MatchString(c.text) && !iteration.MatchString(c.text):
		return obstacle{c, "runs no iteration, " + skipped}
	}
	return obstacle{event: c}
}

var (
	loop = pattern(`^(?:for|while)\b`)
	// nextBranch matches the start of a further branch of an if, switch or select statement.
	nextBranch = pattern(`^\s*(?:\} *)?(?:else|elif|case|default)\b`)
)

// branchAround returns the condition whose body or other branch holds a line, and which led the
// execution to e instead. It returns nil if e is in the same branch as the line.
func (x *explainer) branchAround(e *event, line int) *event {
	lines := x.code.lines(e.File)
	for c := e; c != nil; c = c.previous {
		inside, elsewhere := c.isCondition, c == e
		for n := c.nextLine; n <= line && inside; n++ {
			if text := lines[n-1]; text != "" && indentOf(text) <= c.indent {
				inside = indentOf(text) == c.indent && nextBranch.MatchString(text)
				elsewhere = elsewhere || n > e.Number
			}
		}
		if inside && elsewhere {
			return c
		}
	}
	return nil
}

// showObstacle makes the statement of o the story's main line, and proposes the conditions, calls
// and assignments on which it depended.
func (x *explainer) showObstacle(o obstacle) {
	x.follow(x.remarked(o.event, o.remark), 1, aboutAnything)
	x.main = o.event
}

// noteUncalled adds a note to the story if a function never ran on this server. It considers only
// the functions that contain one of the target lines and whose names match name.
func (x *explainer) noteUncalled(targets []position, name topic) {
	w := x.window(0, len(x.events))
	for _, p := range targets {
		f := x.code.enclosing(p.file, p.line)
		if w.final && name.MatchString(f.name) && x.latest(len(x.events),
			func(e *event) bool { return e.statement != nil && e.function == f }) == nil {
			x.note("The function at %s never runs on this server.",
				fmt.Sprintf("%s:%d", p.file, f.start.line))
			return
		}
	}
}
