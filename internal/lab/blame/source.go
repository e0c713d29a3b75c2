package blame

import (
	"regexp"
	"slices"
	"strings"
)

// The patterns below cover the usual formatting of Go, Python and JavaScript.
var (
	// declaration matches the first line of a function declaration, and captures the name.
	declaration = regexp.MustCompile(
		`^(?:export |async )*(?:func(?: *\([^)]*\))?|def|function\*?) +(\w+)`)
	// namedBlock matches a function that is assigned to a variable, or a method of a class.
	namedBlock = regexp.MustCompile(`^(?:const |let |var )?(\w+) *:?= *(?:async )?` +
		`(?:func(?:tion)?\b.*|.*=> *)\{$|^(?:static |async )*#?(\w+) *\([^()]*\) *\{$`)
	// emptyMethod matches the first line of a method. Only if it has no statements does it run.
	emptyMethod     = regexp.MustCompile(`^\s+(\w+) *\([^()]*\) *\{ *\}?$`)
	oneLineFunction = regexp.MustCompile(`^(?:const|let) \w+ = (?:\w+|\([^()]*\)) => `)
	anonymousBlock  = regexp.MustCompile(`(?:\bfunc(?:tion)? *\(.*|=> *)\{$`)
	condition       = regexp.MustCompile(`^(?:\} *)?(?:else )?(?:if|elif|case|switch|for|while)\b`)
	// assignment captures the local variables on the left side of an assignment.
	assignment = regexp.MustCompile(`^(?:\} *)?(?:else )?(?:if |for |var |let |const )?` +
		`(\w+(?:, *\w+)*)(?:\.\w+| +[\w.\[\]*]+)? *(?:[:+-]?=[^=]|\+\+|--)`)
	leftSide  = regexp.MustCompile(`^[\w.\[\], ]+(?:= |=\b|<-|\.(?:reset|stop|cancel)\()`)
	anyName   = regexp.MustCompile(`[a-z_]\w*`)
	localName = regexp.MustCompile(`(?:^|[^.\w])([A-Za-z_]\w*)`)
	literal   = regexp.MustCompile(`"(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'|//.*|(?:^|\s)#(?:\s.*|$)`)
	// printCall matches a logging call, by the function's name or by a string argument that
	// contains a space.
	printCall = regexp.MustCompile(`(?i)^\s*(?:defer )?(?:[\w.]*(?:print|debug|logger|logging|` +
		`console\.|stderr)[\w.]*\(|[\w.]+\((?:[\w.]+, *)*f?["'\x60][^"']* )`)
	ignored = regexp.MustCompile(`^(?:$|[)}]|/?\*|\w+:$)`)
)

const (
	maxStatementLines = 64
	maxLineBytes      = 1000
)

// statement is the source of one statement, without comments and the contents of strings.
type statement struct {
	text     string // in lower case
	indent   int
	nextLine int // the number of the first line after it that is not blank
	function *function
	// isCondition is true for the head of an if statement, a loop, a switch or a case.
	isCondition     bool
	isPrint         bool
	hasIndentedBody bool     // the next line is indented further
	defines         []string // the local variables that it assigns
	words, targets  []string // all names in it, and those on the left side of its assignment
	uses            []string // the names in it, except for fields and methods
}

// function is a function of the program, or the top level of a file.
type function struct {
	name        string // in lower case; empty if it has none
	start       position
	occurrences int // of its name before a parenthesis; 0 until they are counted
}

// calls reports whether a statement may have called a function directly.
func (s *statement) calls(f *function) bool { return strings.Contains(s.text, f.name+"(") }

type position struct {
	file string
	line int
}

// sourceCode analyses the statements of a program on demand.
type sourceCode struct {
	source     func(string) (string, bool)
	files      map[string][]string
	prints     map[position]bool
	statements map[position]*statement
	functions  map[position]*function // by their first lines
}

func newSourceCode(source func(string) (string, bool)) *sourceCode {
	return &sourceCode{source: source, files: map[string][]string{}, prints: map[position]bool{},
		statements: map[position]*statement{}, functions: map[position]*function{}}
}

func (c *sourceCode) lines(file string) []string {
	lines, known := c.files[file]
	if !known {
		text, _ := c.source(file)
		for line := range strings.Lines(text) {
			line = line[:min(len(line), maxLineBytes)]
			c.prints[position{file, len(lines) + 1}] = printCall.MatchString(line)
			line = literal.ReplaceAllStringFunc(line, blankLiteral)
			lines = append(lines, strings.TrimRight(line, " \t\r\n"))
		}
		c.files[file] = lines
	}
	return lines
}

var word = regexp.MustCompile(`^["']\w+["']$`)

// blankLiteral removes a comment or a string. It keeps strings of one word, which are often the
// keys of a message.
func blankLiteral(text string) string {
	if word.MatchString(text) {
		return text
	}
	return ""
}

// statement returns the statement that starts at a line, or nil if there is no such line.
func (c *sourceCode) statement(file string, number int) *statement {
	if s := c.statements[position{file, number}]; s != nil || file == "" {
		return s
	}
	lines := c.lines(file)
	if number < 1 || number > len(lines) {
		return nil
	}

	text, length := joinStatement(lines[number-1:])
	s := &statement{text: strings.ToLower(text), indent: indentOf(lines[number-1]),
		function: c.enclosing(file, number), nextLine: number + length}
	for s.nextLine <= len(lines) && lines[s.nextLine-1] == "" {
		s.nextLine++
	}
	s.hasIndentedBody = s.nextLine <= len(lines) && indentOf(lines[s.nextLine-1]) > s.indent

	s.isCondition, s.isPrint = condition.MatchString(s.text), c.prints[position{file, number}]
	if m := assignment.FindStringSubmatch(s.text); m != nil {
		s.defines = strings.Fields(strings.ReplaceAll(m[1], ",", " "))
	}
	for _, m := range localName.FindAllStringSubmatch(s.text, -1) {
		s.uses = append(s.uses, m[1])
	}
	s.words = anyName.FindAllString(s.text, -1)
	s.targets = anyName.FindAllString(leftSide.FindString(s.text), -1)

	c.statements[position{file, number}] = s
	return s
}

// joinStatement returns the first of the lines together with its continuation lines, and the
// number of these lines. It does not include the body of a compound statement or of a function
// literal.
func joinStatement(lines []string) (text string, length int) {
	text, length = strings.TrimSpace(lines[0]), 1
	for _, line := range lines[1:min(len(lines), maxStatementLines)] {
		open := 0
		for _, pair := range []string{"()", "[]", "{}"} {
			open += strings.Count(text, pair[:1]) - strings.Count(text, pair[1:])
		}
		opensBody := anonymousBlock.MatchString(text) ||
			(condition.MatchString(text) && strings.HasSuffix(text, "{") && open <= 1)
		if opensBody || (open <= 0 && strings.TrimRight(text, `&|,\`) == text) {
			break
		}
		text, length = text+" "+strings.TrimSpace(line), length+1
	}
	return text, length
}

// enclosing returns the innermost function that contains a line.
func (c *sourceCode) enclosing(file string, number int) *function {
	lines := c.lines(file)
	start, name, limit := 0, "", indentOf(lines[number-1])
	if m := declaration.FindStringSubmatch(lines[number-1]); m != nil && limit == 0 &&
		strings.HasSuffix(lines[number-1], "}") {
		start, name = number, m[1] // a function of one line
	}
	if m := emptyMethod.FindStringSubmatch(lines[number-1]); m != nil &&
		!condition.MatchString(m[1]) && m[1] != "func" {
		start, name = number, m[1]
	}

	for i := number - 2; i >= 0 && start == 0; i-- {
		text := strings.TrimSpace(lines[i])
		if (indentOf(lines[i]) >= limit && !strings.HasPrefix(lines[i], "func ")) ||
			ignored.MatchString(text) {
			continue
		}
		limit = indentOf(lines[i])
		if header, ok := functionName(text); ok {
			start, name = i+1, header
		}
	}

	key := position{file, start}
	if c.functions[key] == nil {
		c.functions[key] = &function{name: strings.ToLower(name), start: key}
	}
	return c.functions[key]
}

// handlesException matches a line at which a function continues after an exception.
var handlesException = regexp.MustCompile(`^\W*(?:except|catch|finally|(?:async )?with)\b`)

// unwinds reports whether an exception can lead from one line of a function to another.
func (c *sourceCode) unwinds(file string, from, to int) bool {
	lines := c.lines(file)
	return slices.ContainsFunc(lines[min(from, to-1):to], func(line string) bool {
		return handlesException.MatchString(line) && indentOf(line) < indentOf(lines[from-1])
	})
}

// length returns the number of lines in the body of a function.
func (c *sourceCode) length(f *function) (n int) {
	lines := c.lines(f.start.file)
	for _, line := range lines[f.start.line:] {
		if line == "" {
			continue
		}
		if f.start.line > 0 && indentOf(line) <= indentOf(lines[f.start.line-1]) {
			break
		}
		n++
	}
	return n
}

// callSites returns the number of calls of a function in the files that have run.
func (c *sourceCode) callSites(f *function) int {
	if f.occurrences == 0 && f.name != "" {
		name := pattern(`(?i)\b` + f.name + `\(`)
		for _, lines := range c.files {
			f.occurrences += len(name.FindAllString(strings.Join(lines, "\n"), -1))
		}
	}
	return f.occurrences - 1 // the declaration
}

// feeds reports whether s assigns a local variable that another statement uses. The assignment of a
// field counts only if that field or the whole variable is used.
func (s *statement) feeds(user *statement, name string) bool {
	field, isField := strings.CutPrefix(s.text, name+".")
	return slices.Contains(s.defines, name) && (!isField ||
		user.mentions(anyName.FindString(field)) || !strings.Contains(user.text, name+"."))
}

// functionName reports whether a line starts a function, and returns the function's name if it has
// one.
func functionName(line string) (string, bool) {
	if m := declaration.FindStringSubmatch(line); m != nil {
		return m[1], true
	}
	if m := namedBlock.FindStringSubmatch(line); m != nil && !condition.MatchString(line) &&
		!slices.Contains([]string{"catch", "func", "function"}, m[2]) {
		return m[1] + m[2], true
	}
	return "", anonymousBlock.MatchString(line)
}

func indentOf(line string) int {
	const tabWidth = 4
	space := line[:len(line)-len(strings.TrimLeft(line, " \t"))]
	return len(space) + (tabWidth-1)*strings.Count(space, "\t")
}
