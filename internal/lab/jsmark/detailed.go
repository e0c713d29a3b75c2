package jsmark

import (
	"fmt"
	"slices"

	"github.com/tdewolff/parse/v2/js"
)

// RuntimeName is the name of the object that marked code calls. No source may contain it, so it is
// also a safe prefix for the names in an Insertion.
const RuntimeName = runtimeName

// Token is a token other than white space or a comment.
type Token struct {
	Kind   js.TokenType // a keyword after a dot is an IdentifierToken
	Text   string
	Offset int
	Line   int // from 1
	// Last is the index of the closing token if this token opens brackets or a template, and
	// otherwise its own index.
	Last int
}

// Is reports whether the token is of one of the kinds.
func (t Token) Is(kinds ...js.TokenType) bool { return slices.Contains(kinds, t.Kind) }

// Tokens splits a source into tokens. With an error, it returns the tokens before the error.
func Tokens(source string) ([]Token, error) {
	tokens, err := tokenize(source)
	var all []Token
	for _, t := range tokens {
		if !t.is(js.ErrorToken) {
			all = append(all, Token{t.kind, t.text, t.offset, t.line, t.last})
		}
	}
	return all, err
}

// Insertion is text to insert at a byte offset of the source. It must not contain a line break.
type Insertion struct {
	Offset int
	Text   string
}

// Detailed is the result of MarkDetailed.
type Detailed struct {
	Code       string
	Statements []int // the lines that have a marker, in ascending order
	Loops      []Loop
}

// Loop describes a loop statement.
type Loop struct {
	First, Last int  // its lines
	HasElements bool // it is a for...of or for...in loop
}

// MarkDetailed is like Mark, but the frames need two more methods:
//
//	test(value)  value is the condition of an if or while; the result must be value
//	loop(line)   an iteration of the loop at line starts
//
// It also makes the caller's insertions, after any markers at the same offset. It does not verify
// them.
func MarkDetailed(source string, insertions []Insertion) (*Detailed, error) {
	d := &Detailed{}
	m := &marker{details: d}
	if _, err := m.mark(source); err != nil {
		return nil, err
	}
	for _, in := range insertions {
		m.insertions = append(m.insertions, insertion{in.Offset, 0, in.Text})
	}
	slices.Sort(d.Statements)
	d.Code, d.Statements = m.apply(source), slices.Compact(d.Statements)
	return d, nil
}

// loopBody marks the body of the loop that starts at keyword.
func (m *marker) loopBody(keyword, body int) int {
	if m.details == nil {
		return m.body(body)
	}
	line := m.token(keyword).line
	m.before(body, fmt.Sprintf("{%s.loop(%d);", frameName, line))
	hasElements := m.token(keyword).is(js.ForToken) &&
		!slices.ContainsFunc(m.tokens[keyword:body], func(t token) bool {
			return t.is(js.SemicolonToken)
		})
	if hasElements {
		m.before(body, m.loopVariables(keyword))
	}
	end := m.body(body)
	m.after(end-1, "}")
	m.details.Loops = append(m.details.Loops, Loop{line, m.token(end - 1).line, hasElements})
	return end
}
