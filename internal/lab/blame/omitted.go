package blame

// This file finds the line at which an action did not happen, among the lines that ran in one step.

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// omitted proposes the lines that show why the step x.focus did not take an action. In order of
// preference, that is a statement that tried, a condition that skipped it, or the end of the
// function that is responsible for it.
func (x *explainer) omitted(a *action) {
	ran := x.ran()
	if a.precedesReply {
		ran = x.beforeReply(ran)
	}
	if len(ran) == 0 {
		return
	}
	for _, e := range slices.Backward(ran) {
		if matches(a.attempt, e.text) && e.Condition != "false" {
			x.show(e, a, "")
			return
		}
	}
	for _, e := range ran {
		if line := x.skippedBy(e, ran, a.statement); line != 0 && (!a.local || e.caller == nil) {
			x.show(e, a, "")
			if line != e.Number && x.provesSkip(e, line) {
				x.remark(e, fmt.Sprintf("so line %d did not run", line))
			}
			return
		}
	}
	last := responsible(ran, a.function)
	x.show(last, a, x.missing(a))
}

// beforeReply removes the events that the replying thread ran after the statement that sent the
// reply of x.focus. An event loop may go on to its timers in the same step.
func (x *explainer) beforeReply(ran []*event) []*event {
	reply := x.reply()
	if reply == nil || reply.sender == nil {
		return ran
	}
	return slices.DeleteFunc(ran, func(e *event) bool {
		return e.Thread == reply.sender.Thread && e.index > reply.sender.index &&
			!calledBy(e, reply.sender)
	})
}

// missing returns the remark for the last line of a function that did not take an action, or "" if
// the record cannot prove it. Only a program with Handlers must act before its handler returns. Any
// other may leave the action to another thread, or to a later step.
func (x *explainer) missing(a *action) string {
	if !x.Handlers || (a.variable != other && !x.tracks(a.variable)) {
		return ""
	}
	return a.missing
}

// provesSkip reports whether the outcome of the condition e is the reason why a line did not run in
// x.focus: the line is in the body that e skipped, or follows a return to which e led.
func (x *explainer) provesSkip(e *event, line int) bool {
	if e.outcome() == "" || e.truncated ||
		x.during(func(o *event) bool {
			return o.statement != nil && o.File == e.File && o.Number <= line && line < o.nextLine
		}) != nil {
		return false
	}
	body := x.code.lines(e.File)[min(e.nextLine-1, line):line]
	endsBody := func(l string) bool { return l != "" && indentOf(l) <= e.indent }
	if !slices.ContainsFunc(body, endsBody) {
		return e.outcome() == "false"
	}
	for c := e; c != nil && c.at == e.at && (c == e || c.indent > e.indent); c = c.next {
		if returnsEarly.MatchString(c.text) && c.Condition != "false" {
			return true
		}
	}
	return false
}

// returnsEarly matches a return statement, and an if statement of one line that has one.
var returnsEarly = regexp.MustCompile(`(?:^|\) \{? *)return\b`)

func matches(p *regexp.Regexp, text string) bool { return p != nil && p.MatchString(text) }

// show proposes e and what it depended on. If it only passes on what another statement has
// decided, that statement gets the highest score.
func (x *explainer) show(e *event, a *action, remark string) {
	x.follow(e, 0.98, aboutAnything)
	x.remark(e, remark)
	if d := decider(e, a.decider); d != nil {
		x.follow(d, 1, aboutAnything)
	}
}

// responsible returns the last event of the innermost function whose name matches, or else the last
// event of the outermost function.
func responsible(ran []*event, name *regexp.Regexp) *event {
	var best *event
	bestRank := -maxCalls - 1
	for _, e := range ran {
		depth := 0
		for c := e.caller; c != nil && depth < maxCalls; c = c.caller {
			depth++
		}
		rank := -depth
		if matches(name, e.function.name) {
			rank = depth + 1
		}
		if rank >= bestRank {
			best, bestRank = e, rank
		}
	}
	return best
}

// plainCondition matches a condition that only tests a local variable.
var plainCondition = regexp.MustCompile(`^if \(?!?\w+\)? *(?:\{|:|return\b|$)`)

// decider returns the statement that computed what e or its callers used: the result of a function
// whose name matches, or the variable that e tests. It returns nil if there is none.
func decider(e *event, name *regexp.Regexp) *event {
	for user, depth := e, 0; user != nil && depth < 2; user, depth = user.caller, depth+1 {
		for _, source := range append([]*event{user}, definitions(user)...) {
			for _, result := range slices.Backward(source.results) {
				if (result.index < e.index || user == e) && matches(name, result.function.name) {
					return result
				}
			}
		}
	}
	if all := definitions(e); len(all) > 0 && plainCondition.MatchString(e.text) {
		return all[0]
	}
	return nil
}

// skippedBy returns the number of a line that matches a pattern, and that did not run in this step
// because of the condition e. It returns 0 if there is none.
func (x *explainer) skippedBy(e *event, ran []*event, pattern *regexp.Regexp) int {
	if !e.isCondition || routine.MatchString(e.text) {
		return 0
	}
	executed := func(number int) bool {
		return slices.ContainsFunc(ran, func(o *event) bool {
			return o.Number == number && o.File == e.File && o.Condition != "false"
		})
	}
	if _, body, _ := strings.Cut(e.text, ") "); e.Condition == "false" &&
		pattern.MatchString(body) && !executed(e.Number) {
		return e.Number // an if statement of one line
	}
	lines := x.code.lines(e.File)
	for number, end := e.Number+1, x.skipEnd(e); number < end; number++ {
		if pattern.MatchString(strings.ToLower(lines[number-1])) && !executed(number) {
			return number
		}
	}
	return 0
}

// leaves matches a statement that leaves a function or an iteration.
var leaves = regexp.MustCompile(`(?:^|\) \{? *|: )(?:return|continue|break)\b`)

// skipEnd returns the number of the line after those that the condition e may have skipped. If the
// condition led to a return, that is the end of the function. Otherwise it is the next line that
// ran, or the end of the statement.
func (x *explainer) skipEnd(e *event) int {
	lines := x.code.lines(e.File)
	blockEnd := func(indent int) int {
		end := e.nextLine
		for end <= len(lines) && (lines[end-1] == "" || indentOf(lines[end-1]) > indent) {
			end++
		}
		return min(end, len(lines)+1)
	}
	last := e
	for last.next != nil && last.next.at == e.at &&
		(last.next.statement == last.statement || last.next.indent > e.indent) {
		last = last.next
		if last.isCondition && last.statement != e.statement {
			return 0 // the body was entered, and a later condition decides
		}
	}
	if start := e.function.start.line; start > 0 && leaves.MatchString(last.text) &&
		last.Condition != "false" {
		return blockEnd(indentOf(lines[start-1]))
	}
	if last.statement != e.statement && last.Number < blockEnd(e.indent) {
		return 0 // the body ran
	}
	return blockEnd(e.indent)
}
