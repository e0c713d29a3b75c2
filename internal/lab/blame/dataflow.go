package blame

// This file follows the values of an expression back to their origins. Unlike slice.go, which looks
// for a decision among everything that preceded a statement, it proposes only the statements that
// computed or checked those values.

import (
	"cmp"
	"slices"
	"strings"
)

// flowFactor is the factor by which the score of a line falls with each step from the expression.
const flowFactor = 0.95

// flow collects the origins of values.
type flow struct {
	*explainer
	// reads are the server's variables from which the values came.
	reads []read
	// messageFields names the fields from which the values came that are not server variables.
	// Most belong to a request or a reply. Their contents are not recorded.
	messageFields []string
	// withChecks makes the flow include the conditions that compared the values.
	withChecks bool
	seen       map[read]bool
}

// read is the use of an operand by a statement.
type read struct {
	by   *event
	path string // such as "rf.nextindex"
}

func (x *explainer) newFlow(withChecks bool) *flow {
	return &flow{explainer: x, withChecks: withChecks, seen: map[read]bool{}}
}

// trace follows the operands of an expression that e evaluated. If field is not empty, it follows
// only that field of the expression's value.
func (f *flow) trace(e *event, expression, field string, score float64) {
	if field != "" && strings.Contains(expression, "{") {
		expression, field = fieldValue(expression, field), ""
	}
	for _, path := range operands(expression) {
		name, isCall := strings.CutSuffix(path, "(")
		switch {
		case isCall:
			f.traceCall(e, name, field, score)
		case field != "":
			f.traceVariable(e, path+"."+field, score)
		default:
			f.traceVariable(e, path, score)
		}
	}
}

// traceCall follows the result of a function that e called. A method without recorded lines, such
// as Map.get, is taken to read its receiver.
func (f *flow) traceCall(e *event, name, field string, score float64) {
	dot, recorded := strings.LastIndexByte(name, '.'), false
	for _, result := range e.results {
		if result.function.name != name[dot+1:] {
			continue
		}
		recorded = true
		if f.visit(result, "return "+field, score) {
			if !f.isAccessor(result) {
				f.add(result, score*flowFactor*plainFactor)
			}
			f.trace(result, result.returnedValue(), field, score*flowFactor)
		}
	}
	if !recorded && dot > 0 && !f.code.isReceiver(e.File, name[:dot]) {
		f.traceVariable(e, name[:dot], score)
	}
}

// visit reports whether an operand of e has yet to be followed.
func (f *flow) visit(e *event, path string, score float64) bool {
	if score < minScore || f.seen[read{e, path}] {
		return false
	}
	f.seen[read{e, path}] = true
	return true
}

// traceVariable follows a local variable, a parameter, a captured variable or a field.
func (f *flow) traceVariable(e *event, path string, score float64) {
	if !f.visit(e, path, score) {
		return
	}
	if f.withChecks {
		f.traceChecks(e, path, score)
	}

	root, field, _ := strings.Cut(path, ".")
	if (field != "" && f.code.isReceiver(e.File, root)) || f.isGlobal(root) {
		f.reads = append(f.reads, read{e, path})
		return
	}

	for d := e.previous; d != nil; d = d.previous {
		if d.declares(root) || (field != "" && strings.HasPrefix(d.text, path+" =")) {
			f.add(d, score*flowFactor)
			if !d.declares(root) {
				root, field = path, ""
			}
			f.trace(d, d.assignedValue(root), field, score*flowFactor)
			if field != "" && fieldValue(d.text, field) == "" {
				f.messageFields = append(f.messageFields, fieldOf(path))
			}
			return
		}
	}

	call, k := cmp.Or(e.caller, e.starter), slices.Index(f.code.parameters(e.function), root)
	switch {
	case call != nil && k >= 0:
		if argument := f.code.argument(call.statement, e.function, k); argument != "" {
			f.add(call, score*flowFactor)
			f.trace(call, argument, field, score*flowFactor)
		}
	case call != nil && e.function.name == "":
		f.traceVariable(call, path, score)
	case field != "":
		f.messageFields = append(f.messageFields, fieldOf(path))
	}
}

// declares reports whether a statement assigns a whole local variable, and not just a field of it.
func (s *statement) declares(name string) bool {
	if len(s.words) > 2 && s.words[0] == "for" && !strings.Contains(s.text, "=") {
		return slices.Contains(s.words[:max(slices.Index(s.words, "in"),
			slices.Index(s.words, "of"), 0)], name)
	}
	return slices.Contains(s.defines, name) && !strings.HasPrefix(s.text, name+".")
}

// isGlobal reports whether a name starts the names of recorded variables, and cannot be a local
// variable. The variables of the MIT lab and of the levels are all fields of the server.
func (f *flow) isGlobal(name string) bool {
	if f.Course || f.Handlers {
		return false
	}
	for variable := range f.roles {
		if isPartOf(strings.ToLower(variable), name) {
			return true
		}
	}
	return false
}

// boundsCheck matches a comparison that can protect an index or a value.
var boundsCheck = pattern(`[^-=]>|<[^-]|[=!]==? *(?:-?\d|nil|null|none|undefined|len\()`)

// traceChecks finds the earlier conditions that compare the variable path, and that enclose e or
// could have skipped it. It adds them as candidate lines, and follows the comparisons' operands.
func (f *flow) traceChecks(e *event, path string, score float64) {
	for c, indent := e.previous, e.indent; c != nil; c = c.previous {
		encloses := c.indent < indent
		indent = min(indent, c.indent)
		if !c.isCondition || (!encloses && !f.code.canSkip(c)) {
			continue
		}
		for _, clause := range conjunction.Split(c.text, -1) {
			if boundsCheck.MatchString(clause) && slices.Contains(operands(clause), path) {
				f.add(c, score*guardFactor)
				f.withChecks = false
				f.trace(c, clause, "", score*guardFactor*plainFactor)
				f.withChecks = true
			}
		}
	}
}
