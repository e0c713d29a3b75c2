package blame

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/internal/lab/engine"
	"github.com/raftarium/raftarium/internal/lab/step"
	"github.com/raftarium/raftarium/internal/lab/verdict"
	"github.com/raftarium/raftarium/raft"
)

// stoppedHere is the effect of the line at which a program crashed, or was stopped by a limit.
const stoppedHere = "stopped here"

// The scores of the lines that a crash depends on. A setter has the score 1.
const (
	operandScore = 0.95 // the lines that computed or checked the operands of the failed statement
	setterScore  = 0.8  // the lines that computed the value of a setter
)

// ExplainCrash returns a copy of the story of a crash, with the line of the crash and the lines
// on which it depends. It adds the steps in which the values that caused it were set. The argument
// where is a location such as "raft.go:217".
func (h *History) ExplainCrash(v *Violation, where string) []verdict.Step {
	story := slices.Clone(v.Story)
	k := slices.IndexFunc(story, func(s verdict.Step) bool { return s.Wrong })
	if k < 0 || v.Source == nil {
		return story
	}

	x := h.newExplainer(v, story[k])
	colon := strings.LastIndexByte(where, ':')
	file, line := where[:max(colon, 0)], int(number(where[colon+1:]))
	at := raft.Time(story[k].At) - 1 // the simulator crashes a server just after its last step
	x.main = x.latest(len(x.events), func(e *event) bool {
		// The statement must have run in the server's last step. A deadlock is the exception,
		// because the blocked statement may have been waiting since an earlier step.
		if e.statement == nil || (e.at != at && !h.Deadlocked) {
			return false
		}
		spansLine := e.Number <= line && line < e.nextLine
		return spansLine && path.Base(e.File) == path.Base(file)
	})

	if x.main == nil {
		if x.code.statement(file, line) != nil { // the recording of lines has stopped earlier
			story[k].Lines = []verdict.Line{{File: file, Number: line, At: int64(at),
				Effect: stoppedHere, Main: true}}
		}
		return story
	}

	story[k].Lines = nil
	failed, steps := x.main, h.steps[raft.NodeID(x.marked.Server)]
	var setters []setter
	if f := steps[len(steps)-1].Result.Failure; f != nil &&
		(f.Kind == step.Panicked || f.Kind == step.Exited) {
		setters = bestSetters(x.followFailure(failed, line, f.Text))
		story = x.withoutUnrelatedMessage(story, failed)
	} else {
		x.followLoops(failed)
	}

	for _, s := range setters {
		story = x.addCause(story, s, at)
		if s.at == at && x.changesIf(Log, removesEntries)(s.event) {
			x.main = s.event
		}
	}

	// A statement can span several lines, so use the line that the error reports. addLines raises
	// the score of x.main, which is this statement unless another one has just shortened the log.
	x.scores[failed.statement] = candidate{event: failed, score: 1, remark: stoppedHere, line: line}
	return x.addLines(story)
}

var (
	// deliberate matches a statement with which a program stops itself.
	deliberate = pattern(`^(?:[\w.]*(?:panic|fatal|exit)\w*\(|throw\b|raise\b)`)
	assertion  = pattern(`^[\w.]*assert`)
	// outOfRange matches the errors for a wrong index. In JavaScript that yields undefined.
	outOfRange = pattern(`out of range|out of bounds|undefined`)
	badLength  = pattern(`len out of range`) // Go's panic in make
	// wrongResult matches the error that a level reports when a handler returns an invalid value.
	wrongResult = pattern(`^on\w+ returns `)
)

// followFailure proposes the statements that computed and checked the values with which a statement
// failed at the given line. It returns the changes of the server's variables among those values.
func (x *explainer) followFailure(failed *event, line int, message string) []setter {
	// The timeline links a result when its caller continues, which a failed statement never does.
	for _, e := range x.events[failed.index+1:] {
		if e.caller == failed && e.next == nil {
			failed.results = append(failed.results, e)
		}
	}

	values, text := x.newFlow(true), failed.text
	if line > failed.Number {
		text = strings.ToLower(x.code.lines(failed.File)[line-1])
	} else if body := failed.returnedValue(); body != "" {
		text = body
	}

	lists, indexes := subscripts(text)
	switch g := guard(failed); {
	case wrongResult.MatchString(message):
		values.trace(failed, text, "", operandScore)
		return append(x.valueSetters(values.reads, false), x.lengthSetters(values.reads)...)
	case assertion.MatchString(failed.text):
		values.trace(failed, text, "", operandScore)
	case deliberate.MatchString(failed.text) && g != nil:
		x.add(g, operandScore)
		values.trace(g, g.text, "", operandScore)
	case deliberate.MatchString(failed.text):
		x.add(failed.caller, operandScore)
	case outOfRange.MatchString(message) && lists != nil:
		containers := x.newFlow(false)
		containers.trace(failed, strings.Join(lists, " "), "", operandScore)
		values.trace(failed, strings.Join(indexes, " "), "", operandScore)
		return x.rangeSetters(message, values.reads, containers.reads)
	case strings.Contains(message, "makeslice"):
		_, arguments, _ := strings.Cut(text, "make(")
		values.trace(failed, strings.Join(splitList(arguments)[1:], " "), "", operandScore)
		if !badLength.MatchString(message) {
			return nil // the capacity may be negative, or the length too large for it
		}
		return x.rangeSetters(message, values.reads, values.reads)
	default:
		return x.followNamed(failed, text, message)
	}
	return x.valueSetters(values.reads, false)
}

var quotedName = pattern("[`'\"]([\\w.]+)[`'\"(]")

// followNamed is followFailure for an error of any other kind. Any operand may have caused it, so
// it follows only those that the message names, and the variables that have been set to null.
func (x *explainer) followNamed(failed *event, text, message string) []setter {
	values := x.newFlow(false)
	names := quotedName.FindAllStringSubmatch(strings.ToLower(message), -1)
	for _, path := range operands(text) {
		root, _, _ := strings.Cut(path, ".")
		if slices.ContainsFunc(names, func(m []string) bool {
			return strings.Contains("."+path+".", "."+m[1]+".")
		}) {
			values.trace(failed, path, "", operandScore)
		} else if x.code.isReceiver(failed.File, root) {
			values.reads = append(values.reads, read{failed, path})
		}
	}
	return x.valueSetters(values.reads, true)
}

// withoutUnrelatedMessage removes the last message from the story, if the thread that failed did
// not run when that message arrived. addCause adds it again if it set one of the values.
func (x *explainer) withoutUnrelatedMessage(story []verdict.Step, failed *event) []verdict.Step {
	k := slices.IndexFunc(story, func(s verdict.Step) bool {
		return s.Server == x.marked.Server && s.From != 0 && !s.Wrong &&
			len(x.deliveryAt(raft.Time(s.At))) > 0 && s.Text == x.stepAt(raft.Time(s.At), "").Text
	})
	if k < 0 {
		return story
	}
	arrived := raft.Time(story[k].At)
	for call := failed; call != nil; call = cmp.Or(call.caller, call.starter) {
		for e := call; e != nil; e = e.previous {
			if e.at == arrived {
				return story
			}
		}
	}
	delivery := x.deliveryAt(arrived)
	return slices.DeleteFunc(story,
		func(s verdict.Step) bool { return slices.ContainsFunc(delivery, isStep(s)) })
}

// deliveryAt returns the steps of the message that the server handled at a time, if there was one.
func (x *explainer) deliveryAt(at raft.Time) []verdict.Step {
	if x.history.Messages == nil {
		return nil
	}
	return x.history.Messages.DeliveryAt(raft.NodeID(x.marked.Server), at)
}

// isStep returns a condition that holds for s, even after sentences have been appended to it.
func isStep(s verdict.Step) func(verdict.Step) bool {
	return func(o verdict.Step) bool {
		return o.At == s.At && o.Server == s.Server && strings.HasPrefix(o.Text, s.Text)
	}
}

// addCause adds a setter to the story: its line, the lines that computed its value, and the steps
// of the message that the server was handling.
func (x *explainer) addCause(story []verdict.Step, s setter, crashAt raft.Time) []verdict.Step {
	x.remarked(s.event, "")
	value := x.newFlow(false)
	if !s.change.Length {
		value.trace(s.event, s.assignedValue(s.change.Name), "", setterScore)
	}

	delivery := x.deliveryAt(s.at)
	for i, d := range delivery {
		k := slices.IndexFunc(story, isStep(d))
		if k < 0 {
			story = insertStep(story, d, d.At+1)
			k = slices.IndexFunc(story, isStep(d))
		}
		if isReply := i < len(delivery)-1 && d.From != 0; isReply && story[k].Lines == nil {
			story[k].Lines = x.replyLine(d, value.messageFields)
		}
	}

	if s.at == crashAt {
		return story
	}
	k := slices.IndexFunc(story, func(o verdict.Step) bool {
		return o.Server == x.marked.Server && o.At == int64(s.at) &&
			(len(delivery) == 0 || o.From != 0)
	})
	if k < 0 {
		return insertStep(story, x.stepAt(s.at, s.sentence()), int64(s.at)+1)
	}
	story[k].Text += " " + raft.NodeID(x.marked.Server).String() + " " + s.sentence()
	return story
}

// replyLine returns the line in which another server last set one of the given fields of its reply,
// or nil if it set none of them. The argument sent is the step in which it replied.
func (x *explainer) replyLine(sent verdict.Step, fields []string) []verdict.Line {
	steps := slices.DeleteFunc(slices.Clone(x.history.steps[raft.NodeID(sent.Server)]),
		func(s *engine.Execution) bool { return int64(s.At) != sent.At })
	t := newTimeline(steps, x.code)
	e := t.latest(len(t.events), func(e *event) bool {
		return e.statement != nil && len(e.targets) > 1 &&
			!x.code.isReceiver(e.File, e.targets[0]) && slices.ContainsFunc(fields, e.assigns)
	})
	if e == nil {
		return nil
	}
	return []verdict.Line{{File: e.File, Number: e.Number, At: sent.At}}
}
