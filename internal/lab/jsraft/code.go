package jsraft

import (
	"cmp"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/tdewolff/parse/v2/js"

	"github.com/raftarium/raftarium/internal/lab/jsmark"
	"github.com/raftarium/raftarium/internal/lab/quickjs"
)

// code is a program's source and the results of its static analysis. It is immutable after
// analyze returns. Its methods take and return indexes of tokens.
type code struct {
	text      string
	lineCount int
	tokens    []jsmark.Token
	parents   []int // for each token, the bracket that encloses it, or -1
	marked    *jsmark.Detailed

	class   int   // the brace that opens the class Raft, or -1
	members []int // the names of its methods and fields
	names
	sites          []site
	guardVariables []string
}

// analyze checks a source, and inserts the markers and guards.
func analyze(engine quickjs.Engine, source string) (*code, error) {
	if len(source) > MaxSource {
		return nil, &SourceError{Line: 1, Text: sourceTooLarge.format(MaxSource >> 10)}
	}

	c := &code{text: strings.ToValidUTF8(jsmark.Text(source), "\ufffd"), class: -1}
	c.lineCount = strings.Count(c.text, "\n") + 1
	if v, ok := version(c.text); ok && v != Version {
		return nil, &SourceError{Line: 1, Text: otherVersion.format(v, Version)}
	}
	if i := strings.Index(c.text, jsmark.RuntimeName); i >= 0 {
		return nil, c.errorAtOffset(i, reservedName.format(codeOf(jsmark.RuntimeName)))
	}

	var err error
	c.tokens, err = jsmark.Tokens(c.text)
	if mistake := c.checkPasted(); mistake != nil {
		return nil, mistake
	}
	if err != nil {
		return nil, c.syntaxError(engine, err)
	}

	c.findParents()
	if mistake := c.checkKeywords(); mistake != nil {
		return nil, mistake
	}
	if c.marked, err = jsmark.MarkDetailed(c.text, c.guards()); err != nil {
		return nil, c.syntaxError(engine, err)
	}

	c.findClass()
	c.findNames()
	if mistake := cmp.Or(c.checkMembers(), c.checkAssignments(), c.checkUses()); mistake != nil {
		return nil, mistake
	}
	return c, nil
}

// token returns a token, or the zero Token for an index that is out of range.
func (c *code) token(i int) jsmark.Token {
	if i < 0 || i >= len(c.tokens) {
		return jsmark.Token{Last: i}
	}
	return c.tokens[i]
}

func (c *code) findParents() {
	parent := -1
	for i, t := range c.tokens {
		if parent >= 0 && c.tokens[parent].Last == i {
			parent = c.parents[parent]
		}
		c.parents = append(c.parents, parent)
		if t.Last > i {
			parent = i
		}
	}
}

func (c *code) findClass() {
	for i, t := range c.tokens {
		if t.Is(js.ClassToken) && (c.token(i+1).Text == "Raft" || c.token(i-2).Text == "Raft") {
			c.class = i + slices.IndexFunc(c.tokens[i:], func(t jsmark.Token) bool {
				return t.Is(js.OpenBraceToken)
			})
		}
	}
	for i := c.class + 1; c.class >= 0 && i < c.token(c.class).Last; i = c.token(i).Last + 1 {
		t, previous := c.token(i), c.token(i-1)
		if js.IsIdentifierName(t.Kind) && c.token(i+1).Is(js.OpenParenToken, js.EqToken) &&
			previous.Is(js.OpenBraceToken, js.CloseBraceToken, js.SemicolonToken) {
			c.members = append(c.members, i)
		}
	}
}

// inClass reports whether the innermost class around a token is Raft.
func (c *code) inClass(i int) bool {
	for i = c.parents[i]; i >= 0 && i != c.class; i = c.parents[i] {
		if c.token(i).Is(js.OpenBraceToken) && c.isClassBody(i) {
			return false
		}
	}
	return i >= 0
}

// memberAround returns the index in c.members of the member that contains a token, or -1.
func (c *code) memberAround(i int) int {
	if k, _ := slices.BinarySearch(c.members, i+1); c.inClass(i) {
		return k - 1
	}
	return -1
}

// methodAround returns the name of the member of the class Raft that contains a token, or "".
func (c *code) methodAround(i int) string {
	if k := c.memberAround(i); k >= 0 {
		return c.token(c.members[k]).Text
	}
	return ""
}

// lineOfMethod returns the line of a method of the class Raft, or else of the class, or else 1.
func (c *code) lineOfMethod(name string) int {
	for _, i := range slices.Backward(c.members) {
		if c.token(i).Text == name {
			return c.token(i).Line
		}
	}
	return max(c.token(c.class).Line, 1)
}

// inStatement reports whether a token is between the statement at a line and the next statement.
func (c *code) inStatement(i, line int) bool {
	next, _ := slices.BinarySearch(c.marked.Statements, line+1)
	at := c.token(i).Line
	return line > 0 && at >= line &&
		(next == len(c.marked.Statements) || at < c.marked.Statements[next])
}

// lineOfKey returns the line at which the statement at a line mentions a name, or else that line.
// It does not count the names of fields that the statement reads.
func (c *code) lineOfKey(line int, name string) int {
	for i, t := range c.tokens {
		if t.Text == name && c.inStatement(i, line) && !c.token(i-1).Is(js.DotToken) {
			return t.Line
		}
	}
	return line
}

func isAssignment(t jsmark.Token) bool {
	if t.Is(js.IncrToken, js.DecrToken) {
		return true
	}
	endsWithEquals := js.IsOperator(t.Kind) && strings.HasSuffix(t.Text, "=")
	return endsWithEquals && !isEquality(t) && !t.Is(js.LtEqToken, js.GtEqToken)
}

func isEquality(t jsmark.Token) bool {
	return t.Is(js.EqEqToken, js.EqEqEqToken, js.NotEqToken, js.NotEqEqToken)
}

// sourceOf returns the source of the tokens from first to last, for a text.
func (c *code) sourceOf(first, last int) string {
	return codeOf(c.text[c.token(first).Offset : c.token(last).Offset+len(c.token(last).Text)])
}

func (c *code) errorAt(i int, text string) *SourceError {
	return c.errorAtOffset(c.token(i).Offset, text)
}

func (c *code) errorAtOffset(offset int, text string) *SourceError {
	before := c.text[:offset]
	return &SourceError{Line: strings.Count(before, "\n") + 1, Text: text,
		Column: utf8.RuneCountInString(before[strings.LastIndexByte(before, '\n')+1:]) + 1}
}
