package blame

import (
	"regexp"
	"slices"
)

// topic matches the statements that concern a rule, such as those that mention votes.
type topic = *regexp.Regexp

// The factors by which the score of a line falls with each dependency between it and a cause.
const (
	guardFactor      = 0.92 // a condition that encloses a statement
	earlierFactor    = 0.75 // a condition that was evaluated before it, and might have returned
	callerFactor     = 0.7
	definitionFactor = 0.88 // the assignment of a local variable that it uses
	resultFactor     = 0.92 // the last statement of a function that it calls
	offTopicFactor   = 0.55
	// plainFactor applies to definitions and results that compute nothing, such as getters.
	plainFactor = 0.7
)

var (
	// routine matches statements that are never the decision: locks and error checks.
	routine = regexp.MustCompile(`^(?:defer |await |with )?[\w.]*(?:lock|mutex)[\w.]*(?:\(|:$)|` +
		`^(?:for|while true|select)\W*$|` +
		`^(?:if|for|while)\W*(?:[\w.]*(?:killed|dead|stopped)[\w.]*(?:\(\))?(?: *== *\w+)?|ok|` +
		`debug\w*|err != nil)\W*$|^(?:return|break|continue)\W*$`)
	comparison = regexp.MustCompile(`[^-=]>|<[^-]|[=!]=|\b(?:min|max)\w*\(`)
	arithmetic = regexp.MustCompile(`\w\)? ?[+/] ?\w`)
	// decides matches a statement that returns a truth value.
	decides = regexp.MustCompile(`\breturn\b[^?]*(?:true|false|[<>]|[=!]=)[^?]*$`)
	// iteration matches a loop over all elements of something.
	iteration = regexp.MustCompile(`^for\b.*\b(?:range|in|of)\b|^for .*< *len\(`)
)

// follow proposes a cause with a score, and with lower scores the statements that led to it.
func (x *explainer) follow(cause *event, score float64, about topic) {
	if cause == nil || cause.statement == nil {
		return
	}
	if c := x.scores[cause.statement]; !c.isCause {
		x.scores[cause.statement] = candidate{event: cause, score: c.score, isCause: true}
	}
	x.add(cause, score)
	slicer{x, about}.context(cause, score)
}

// followChecks proposes the comparisons that match a pattern and were evaluated during x.focus. If
// a check is missing or too weak, nothing may depend on it, but the similar checks show where it
// is.
func (x *explainer) followChecks(score float64, pattern *regexp.Regexp) {
	for _, e := range slices.Backward(x.events[x.start():x.end()]) {
		if e.statement != nil && pattern.MatchString(e.text) && comparison.MatchString(e.text) &&
			!routine.MatchString(e.text) {
			x.add(e, score)
			score *= 0.98
		}
	}
}

// slicer computes a backward slice: the statements on which a statement depended when it ran.
type slicer struct {
	*explainer
	about topic
}

func (s slicer) propose(e *event, score float64) {
	if !s.about.MatchString(e.text) {
		score *= offTopicFactor
	}
	if iteration.MatchString(e.text) {
		score *= plainFactor
	}
	if !routine.MatchString(e.text) {
		s.add(e, score)
	}
}

// context proposes what e depended on in its function and in the functions that called it.
func (s slicer) context(e *event, score float64) {
	for cause, end := e, len(s.events); score >= minScore; end = cause.index {
		s.inputs(e, end, score)
		s.conditions(e, score)
		if e.caller == nil {
			if e.starter != nil { // its conditions held when it started, but perhaps no longer do
				s.conditions(e.starter, score*callerFactor)
			}
			return
		}
		e = e.caller
		// The call is often the decision itself, as in becomeFollower(term), so it is proposed even
		// if it does not mention the topic.
		s.propose(e, score*callerFactor)
		s.add(e, score*callerFactor*0.85)
		score *= guardFactor
	}
}

// conditions proposes the conditions that were evaluated before e in the same call.
func (s slicer) conditions(e *event, score float64) {
	indent, earlier := e.indent, score*earlierFactor
	for c := e.previous; c != nil; c = c.previous {
		if !c.isCondition || routine.MatchString(c.text) {
			continue
		}
		own := earlier
		if c.indent < indent {
			indent, score = c.indent, score*guardFactor
			own = score
		} else {
			earlier *= 0.98 // the last conditions come first
		}
		s.propose(c, own)
		s.inputs(c, len(s.events), own)
	}
}

// inputs proposes the assignments of the local variables that e uses, and the results of the
// functions that it called and that returned before the index end.
func (s slicer) inputs(e *event, end int, score float64) {
	if score < minScore {
		return
	}
	for _, result := range e.results {
		if result.index < end && !s.isAccessor(result) {
			s.input(result, score*resultFactor)
			if returns(result) && e.defines != nil {
				s.add(result, score*resultFactor)
			}
		}
	}
	for _, d := range definitions(e) {
		s.input(d, score*definitionFactor)
	}
}

// definitions returns the last assignment of each local variable that e uses, the latest first.
func definitions(e *event) (all []*event) {
	wanted := slices.Clone(e.uses)
	for d := e.previous; d != nil; d = d.previous {
		before := len(wanted)
		wanted = slices.DeleteFunc(wanted, func(v string) bool { return d.feeds(e.statement, v) })
		if len(wanted) < before {
			all = append(all, d)
		}
	}
	return all
}

// input proposes a statement that provided a value, and the conditions that selected it.
func (s slicer) input(e *event, score float64) {
	if routine.MatchString(e.text) {
		return
	}
	if comparison.MatchString(e.text) || calculatesValue(e) {
		s.propose(e, score)
	} else {
		s.propose(e, score*plainFactor)
	}
	score *= definitionFactor
	if score > s.followed[e] {
		s.followed[e] = score
		s.inputs(e, len(s.events), score)
		s.conditions(e, score/definitionFactor)
	}
}

// calculatesValue reports whether the statement of e seems to add or divide, and then to return the
// result or assign it to a variable or a field.
func calculatesValue(e *event) bool {
	return (e.defines != nil || returns(e)) && arithmetic.MatchString(e.text)
}

// isAccessor reports whether e is the result of a short function that several statements use for a
// value, such as the last index or a minimum. Its body would take the place of a relevant line.
func (x *explainer) isAccessor(e *event) bool {
	const linesPerCall, maxLines = 6, 16
	return len(e.Changes) == 0 && !decides.MatchString(e.text) &&
		max(x.code.length(e.function), 1) <=
			min(linesPerCall*(x.code.callSites(e.function)-1), maxLines)
}
