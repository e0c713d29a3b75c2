package blame

// This file decides which step is marked, and whether a step or a line may be called wrong.

import (
	"fmt"
	"slices"
	"sort"
	"strings"

	"github.com/raftarium/raftarium/internal/lab/verdict"
	"github.com/raftarium/raftarium/raft"
)

// decide records that the change made by an event violates the rule, so that its step is wrong. The
// step's text is the server's name, followed by the formatted text.
func (x *explainer) decide(e *event, format string, args ...any) {
	x.decided, x.decidedStory = e, fmt.Sprintf(format, args...)
}

// decideFor is like decide for a text about the variable with a role. If that role is only a guess,
// e just becomes the main line.
func (x *explainer) decideFor(role Role, e *event, format string, args ...any) {
	x.main = e
	if x.holds(e, role) {
		x.decide(e, format, args...)
	}
}

// convict marks a statement as wrong, if it has been passed to decide. It leaves it unmarked if the
// mistake could also be in a condition around the statement or its inputs, or in one of several
// callers. The statement becomes the main line in either case.
func (x *explainer) convict(e *event) {
	x.main = e
	if x.decided != e {
		return
	}
	for c := e; c != nil; c = c.caller {
		if guard(c) != nil || (c.caller != nil && x.code.callSites(c.function) > 1) {
			return
		}
	}
	if !slices.ContainsFunc(definitions(e), func(d *event) bool {
		return guard(d) != nil || arithmetic.MatchString(d.text) || d.results != nil
	}) {
		x.culprit = e
	}
}

// guard returns the innermost condition or loop that encloses e in its function, or nil.
func guard(e *event) *event {
	for c, indent := e.previous, e.indent; c != nil; c = c.previous {
		if c.isCondition && c.indent < indent {
			return c
		}
		indent = min(indent, c.indent)
	}
	return nil
}

// enclosingLoops returns the loops around e in its function, the innermost first.
func enclosingLoops(e *event) (loops []*event) {
	for g := guard(e); g != nil; g = guard(g) {
		if slices.Contains(g.words, "for") || slices.Contains(g.words, "while") {
			loops = append(loops, g)
		}
	}
	return loops
}

// stepAt returns a step of the server that starts with the message which it handled at that time,
// if there is one. The text, which may be empty, follows the server's name.
func (x *explainer) stepAt(at raft.Time, text string) (s verdict.Step) {
	id := raft.NodeID(x.marked.Server)
	if x.history.Messages != nil {
		s, _ = x.history.Messages.ArrivalAt(id, at)
	}
	s.At, s.Server = int64(at), x.marked.Server
	if text != "" {
		s.Text = strings.TrimSpace(s.Text + " " + id.String() + " " + text)
	}
	return s
}

// insertStep adds a step to a story before its first step at or after the given time.
func insertStep(story []verdict.Step, s verdict.Step, before int64) []verdict.Step {
	i := sort.Search(len(story), func(i int) bool { return story[i].At >= before })
	return slices.Insert(story, i, s)
}

// moveMark marks x.decided as the wrong step instead of story[k]. It reuses the arrival of a
// message at that time or the server's restart, and otherwise inserts a step.
func (x *explainer) moveMark(story []verdict.Step, k int) []verdict.Step {
	x.focus = x.marked
	if x.marked.From != 0 && x.inFocus(x.decided) {
		if !x.unproven {
			story[k].Inferred, story[k].Neutral = false, false // the record confirms it
		}
		return story
	}

	story[k].Wrong = false
	if i := slices.IndexFunc(story, func(o verdict.Step) bool {
		return o.Restart && o.Server == x.marked.Server && x.decided.startup
	}); i >= 0 {
		story[i].Wrong, story[i].Inferred, story[i].Neutral = true, false, x.unproven
		return story
	}

	s := x.stepAt(x.decided.at, x.decidedStory)
	s.Wrong, s.Neutral = true, x.unproven
	if i := slices.IndexFunc(story, func(o verdict.Step) bool {
		return o.Server == s.Server && o.At == s.At && o.From != 0
	}); i >= 0 {
		s.Text = story[i].Text + " " + raft.NodeID(s.Server).String() + " " + x.decidedStory
		story[i].Text, story[i].Wrong = s.Text, true
		story[i].Neutral = story[i].Neutral || x.unproven
		return story
	}
	return insertStep(story, s, s.At)
}

// markMain moves the mark to the step at which x.main ran, if the story has that step. Nothing
// shows that this step is wrong, so the mark becomes neutral.
func (x *explainer) markMain(story []verdict.Step) {
	ranIn := func(s verdict.Step) bool {
		return x.main != nil && s.Server == x.marked.Server && s.At == int64(x.main.at)
	}
	wrong := slices.IndexFunc(story, func(s verdict.Step) bool { return s.Wrong })
	if k := slices.IndexFunc(story, ranIn); k >= 0 && !ranIn(story[wrong]) {
		story[wrong].Wrong, story[k].Wrong, story[k].Neutral = false, true, true
	}
}
