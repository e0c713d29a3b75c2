package jsraft

import (
	"encoding/json"
	"errors"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/tdewolff/parse/v2/js"

	"github.com/raftarium/raftarium/internal/lab/quickjs"
	"github.com/raftarium/raftarium/internal/lab/step"
)

// The patterns match the messages of QuickJS.
var (
	undeclaredName = regexp.MustCompile(`^ReferenceError: (\S+) is not defined$`)
	earlyUse       = regexp.MustCompile(`^ReferenceError: (\S+) is not initialized$`)
	constantName   = regexp.MustCompile(`^TypeError: '(\S+)' is read-only$`)
	fieldOfNothing = regexp.MustCompile(`^TypeError: cannot \w+ property '(\S+)' of undefined$`)
	backtraceLine  = regexp.MustCompile(regexp.QuoteMeta(scriptName) + `:(\d+):`)
)

// explainException explains an exception that a handler did not catch. The fields of its record are
// the message, the latest failed guard, and the latest missing field.
func (c *code) explainException(r *record) *problem {
	var message string
	if json.Unmarshal([]byte(r.fields[0]), &message) != nil {
		return unreadable.problem()
	}

	m := newMissing(r.line, r.fields[4:])
	site, hasSite := wholeNumber(r.fields[1], 0, int64(len(c.sites)-1))
	named := func(pattern *regexp.Regexp) string { return pattern.ReplaceAllString(message, "$1") }
	switch {
	case strings.HasPrefix(message, "TypeError") && hasSite:
		return c.explainAbsent(&c.sites[site], r.fields[2], r.fields[3], m)
	case strings.HasPrefix(message, "TypeError") && strings.HasSuffix(message, "not a function"):
		if i := c.findRead(m); i >= 0 && c.token(i+1).Is(js.OpenParenToken) {
			return c.explainMissing(m, i)
		}
		return notAFunction.problem()
	case fieldOfNothing.MatchString(message) && c.usesThis(r.line, named(fieldOfNothing)):
		return thisIsLost.problem(codeOf("peer => this.replicate(peer)"))
	case undeclaredName.MatchString(message):
		mistake := c.explainUndeclared(named(undeclaredName))
		mistake.line = c.lineOfKey(r.line, named(undeclaredName))
		return mistake
	case message == "ReferenceError: this is not initialized":
		return noSuper.problem()
	case earlyUse.MatchString(message):
		return usedTooEarly.problem(codeOf(named(earlyUse)))
	case constantName.MatchString(message):
		return readOnly.problem(codeOf(named(constantName)))
	case strings.HasSuffix(message, "Symbol.iterator' of undefined"),
		strings.HasSuffix(message, "is not iterable"):
		return c.explainNotIterable(r.line)
	case strings.EqualFold(message, "TypeError: cannot convert undefined or null to object"):
		return nothingToUnpack.problem()
	case message == "RangeError: invalid array length":
		return badLength.problem()
	case strings.HasSuffix(message, "circular reference"):
		return circular.problem()
	case strings.HasSuffix(message, "out of memory"), strings.HasSuffix(message, "string too long"):
		return outOfMemory.limit(step.Memory, quickjs.MaxMemory>>20)
	}
	return thrown.problem(quoted(message, 200))
}

// explainNotIterable explains that the statement at a line needed a list. It names new Set(x) if
// nothing else in the statement goes through a value.
func (c *code) explainNotIterable(line int) *problem {
	var sets []int // the parenthesis after each "new Set" whose argument may not be a list
	for i, t := range c.tokens {
		switch {
		case !c.inStatement(i, line):
		case t.Is(js.OfToken, js.EllipsisToken), t.Text == "Map",
			t.Is(js.OpenBracketToken) && c.isPattern(i):
			return notIterable.problem()
		case t.Text == "Set" && c.token(i+1).Is(js.OpenParenToken) &&
			!c.token(i+2).Is(js.OpenBracketToken, js.CloseParenToken):
			sets = append(sets, i+1)
		}
	}
	if len(sets) != 1 {
		return notIterable.problem()
	}
	open := c.token(sets[0])
	argument := c.text[open.Offset+1 : c.token(open.Last).Offset]
	return setOfValue.problem(codeOf(argument), codeOf("new Set(["+argument+"])"))
}

// usesThis reports whether the statement at a line uses a field of this.
func (c *code) usesThis(line int, name string) bool {
	return slices.ContainsFunc(slices.Concat(c.reads[name], c.assignments[name]), func(i int) bool {
		return c.token(i-2).Is(js.ThisToken) && c.inStatement(i, line)
	})
}

// explainAbsent explains that an expression whose field was needed is null or undefined.
func (c *code) explainAbsent(s *site, value, index string, m *missing) *problem {
	expression, value := c.sourceOf(s.first, s.last), codeOf(value)
	needed := c.sourceOf(s.last+2, s.last+2)
	if next := c.token(s.last + 1); next.Is(js.OpenBracketToken) {
		needed = c.sourceOf(s.last+1, next.Last)
	}
	var mistake *problem
	switch isField := m.name == c.token(s.last).Text; {
	case s.origin != nil:
		mistake = absentFromIndex.problem(expression, value, needed,
			c.sourceOf(s.origin.first, s.origin.last), codeOf(index))
	case s.hasIndex:
		mistake = absentElement.problem(expression, value, needed, codeOf(index))
	case isField && m.kind == "server" && c.onServer[m.name]:
		mistake = notSetYet.problem(expression)
	case isField:
		return c.explainMissing(m, s.last)
	default:
		mistake = absentValue.problem(expression, value, needed)
	}
	mistake.line = c.token(s.last).Line
	return mistake
}

func (c *code) explainUndeclared(name string) *problem {
	switch name {
	case "setTimeout", "setInterval", "clearTimeout", "clearInterval", "setImmediate",
		"requestAnimationFrame":
		return noTimeouts.problem(codeOf(name))
	case "require", "module", "exports":
		return noModules.problem(codeOf(name))
	case "Promise", "queueMicrotask":
		return noAsync.problem(codeOf(name))
	case "performance", "crypto":
		return noClock.problem(codeOf(name))
	case "fetch", "XMLHttpRequest", "WebSocket", "window", "document", "localStorage", "indexedDB",
		"process", "navigator", "alert", "postMessage", "importScripts", "eval":
		return notAvailable.problem(codeOf(name))
	case "follower", "candidate", "leader":
		return misspelledVariable.problem(codeOf(name), codeOf(strconv.Quote(name)))
	}

	if c.onServer[name] || name == "id" || name == "peers" || slices.Contains(callNames(), name) {
		return misspelledVariable.problem(codeOf(name), codeOf("this."+name))
	}

	variables := []string{"true", "false", "null", "this", "Math", "Date", "Set", "Map", "Server",
		"console", "structuredClone"}
	for i, t := range c.tokens {
		if js.IsIdentifier(t.Kind) && !c.token(i-1).Is(js.DotToken) &&
			!c.token(i+1).Is(js.ColonToken) {
			variables = append(variables, t.Text)
		}
	}
	if meant := misspelled(name, variables); meant != "" {
		return misspelledVariable.problem(codeOf(name), codeOf(meant))
	}
	return undeclared.problem(codeOf(name))
}

// explainLimit explains an error of a VM. The prelude catches the program's exceptions, so this is
// one of QuickJS's own limits, and only its backtrace says where the program was.
func (c *code) explainLimit(err error) *problem {
	e, ok := errors.AsType[*quickjs.Error](err)
	if !ok {
		return thrown.problem(quoted(err.Error(), 200))
	}

	var lines []int
	for _, m := range backtraceLine.FindAllStringSubmatch(e.Stack, -1) {
		line, _ := strconv.Atoi(m[1])
		lines = append(lines, line)
	}

	mistake := thrown.problem(quoted(e.Message, 200))
	switch e.Kind {
	case quickjs.Steps:
		if line := c.enclosingLoop(lines); line != 0 {
			mistake = endlessLoop.limit(step.BusyLoop)
			lines = []int{line}
		} else {
			mistake = tooMuchWork.limit(step.BusyLoop)
		}
	case quickjs.Memory:
		mistake = outOfMemory.limit(step.Memory, quickjs.MaxMemory>>20)
	case quickjs.Stack:
		mistake = endlessRecursion.problem()
		for i, line := range lines { // the innermost calls may be outside the cycle
			if slices.Contains(lines[i+1:], line) {
				lines = lines[i:]
				break
			}
		}
	}

	if len(lines) > 0 {
		mistake.line = lines[0]
	}
	return mistake
}

// enclosingLoop returns the line of the outermost loop around the lines of a backtrace, or 0. It
// ignores loops over the elements of a value, which are rarely endless.
func (c *code) enclosingLoop(backtrace []int) (found int) {
	for _, line := range backtrace {
		for _, loop := range c.marked.Loops { // an inner loop precedes the loop around it
			if !loop.HasElements && loop.First <= line && line <= loop.Last {
				found = loop.First
			}
		}
	}
	return found
}
