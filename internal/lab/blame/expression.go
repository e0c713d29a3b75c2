package blame

// This file takes the text of a statement apart. It uses no parser, because it serves all
// languages. Where it does not recognise a construct, it returns fewer operands and not more.

import (
	"slices"
	"strings"
)

var (
	quotedKey     = pattern(`\[["'](\w+)["']\]`)
	element       = pattern(`\[[^\[\]]*\](?:\.\w+)*`)
	operand       = pattern(`\b[a-z_]\w*(?:\.\w+)*[(:]?`)
	subscriptBase = pattern(`([a-z_][\w.]*)\[`)
	plainAssign   = pattern(`^(?:\} *)?(?:else )?(?:if |var |let |const )?([^=(<>!]*?):?=([^=].*)`)
	conjunction   = pattern(`&&|\|\||\band\b|\bor\b|;`)
)

// operands returns the variables and fields in an expression, such as "rf.log" for
// "rf.log[i].term", and its calls, which end with a parenthesis. It leaves out subscripts and the
// keys of literals.
func operands(expression string) []string {
	expression = quotedKey.ReplaceAllString(expression, ".$1")
	for element.MatchString(expression) {
		expression = element.ReplaceAllString(expression, " ")
	}
	return slices.DeleteFunc(operand.FindAllString(expression, -1),
		func(name string) bool { return strings.HasSuffix(name, ":") })
}

// splitList splits a text at the commas outside brackets. It stops at a bracket that closes the
// list.
func splitList(text string) (items []string) {
	depth, start := 0, 0
	for i, c := range text {
		switch {
		case strings.ContainsRune("([{", c):
			depth++
		case depth > 0 && strings.ContainsRune(")]}", c):
			depth--
		case strings.ContainsRune(")]}", c):
			return append(items, strings.TrimSpace(text[start:i]))
		case depth == 0 && c == ',':
			items, start = append(items, strings.TrimSpace(text[start:i])), i+1
		}
	}
	return append(items, strings.TrimSpace(text[start:]))
}

// subscripts returns the lists that an expression indexes or slices, and their indexes. It leaves
// out the subscripts inside an index.
func subscripts(expression string) (lists, indexes []string) {
	expression = quotedKey.ReplaceAllString(expression, ".$1")
	for {
		m := subscriptBase.FindStringSubmatchIndex(expression)
		if m == nil {
			return lists, indexes
		}
		index := splitList(expression[m[1]:])[0]
		lists = append(lists, expression[m[2]:m[3]])
		indexes = append(indexes, strings.ReplaceAll(index, ":", " "))
		expression = expression[m[1]+len(index):]
	}
}

// fieldValue returns the expression that a literal has for a field, or "" if it has none.
func fieldValue(literal, field string) string {
	_, body, _ := strings.Cut(literal, "{")
	for _, item := range splitList(body) {
		key, value, hasValue := strings.Cut(item, ":")
		if strings.Trim(key, `"' `) == field && hasValue {
			return value
		}
	}
	return ""
}

// assignedValue returns the expression that a statement assigns to a variable. For a loop, an
// increment and the like, that is the whole statement.
func (s *statement) assignedValue(variable string) string {
	m := plainAssign.FindStringSubmatch(s.text)
	if m == nil || strings.HasPrefix(s.text, "for") {
		return s.text
	}
	hasArithmeticOnLeft := strings.ContainsAny(m[1], "+-") && !strings.Contains(m[1], "[")
	isCompoundAssignment := strings.HasSuffix(m[1], "+") || strings.HasSuffix(m[1], "-")
	if hasArithmeticOnLeft || isCompoundAssignment {
		return s.text
	}

	right, _, _ := strings.Cut(m[2], ";")
	targets, values := splitList(m[1]), splitList(right)
	k := slices.IndexFunc(targets, func(target string) bool {
		return target == variable || fieldOf(target) == fieldOf(variable)
	})
	if k < 0 || len(targets) != len(values) {
		return right
	}
	return values[k]
}

// returnedValue returns the expression that a statement or a function of one line returns, or "".
func (s *statement) returnedValue() string {
	_, value, _ := strings.Cut(s.text, "return ")
	return value
}

// parameters returns the names of a function's parameters, without its receiver.
func (c *sourceCode) parameters(f *function) (names []string) {
	if f.start.line == 0 {
		return nil
	}
	lines := c.lines(f.start.file)[f.start.line-1:]
	head := strings.ToLower(strings.Join(lines[:min(len(lines), maxStatementLines)], " "))
	_, list, found := strings.Cut(head, f.callText())
	if !found {
		return nil
	}
	for _, parameter := range splitList(list) {
		if name := anyName.FindString(parameter); name != "self" {
			names = append(names, name)
		}
	}
	return names
}

// callText returns the text that precedes the parameters of a function, and the arguments in a call
// of a named function.
func (f *function) callText() string {
	if f.name == "" {
		return "func("
	}
	return f.name + "("
}

// argument returns the expression that a call passes for a parameter of f, or "" if that is
// unknown. The arguments of a function literal follow its body.
func (c *sourceCode) argument(call *statement, f *function, parameter int) string {
	_, list, found := strings.Cut(call.text, f.callText())
	if f.name == "" {
		lines := c.lines(f.start.file)
		end := slices.IndexFunc(lines[f.start.line:], func(line string) bool {
			return line != "" && indentOf(line) <= indentOf(lines[f.start.line-1])
		})
		_, list, found = strings.Cut(strings.ToLower(lines[f.start.line+end]), "}(")
	}
	if arguments := splitList(list); found && parameter < len(arguments) {
		return arguments[parameter]
	}
	return ""
}

var receiver = pattern(`^func \((\w+) `)

// isReceiver reports whether the methods in a file use a name for their receiver.
func (c *sourceCode) isReceiver(file, name string) bool {
	return name == "self" || name == "this" ||
		slices.ContainsFunc(c.lines(file), func(line string) bool {
			m := receiver.FindStringSubmatch(line)
			return m != nil && strings.EqualFold(m[1], name)
		})
}

var jump = pattern(`^\s*(?:return|continue|break)\b`)

// canSkip reports whether the body of a condition leaves the function or the loop.
func (c *sourceCode) canSkip(e *event) bool {
	for _, line := range c.lines(e.File)[e.nextLine-1:] {
		if line != "" && indentOf(line) <= e.indent {
			break
		}
		if jump.MatchString(line) {
			return true
		}
	}
	return slices.Contains(e.words, "return")
}
