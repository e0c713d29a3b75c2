// Package jsmark inserts line markers into JavaScript source code, without moving any line.
//
// The marked code needs a global object $raftarium with these methods:
//
//	enter(file, self)       a function or a file starts; self is its this, if it has one
//	addClass(class, fields) a class is defined; fields maps each private field to its reader
//
// The result of enter is a frame, with these members:
//
//	at(line)                a statement, or a clause of a loop, is about to run
//	leave(value)            the function returns or awaits; the result must be value
//	resume(value)           an await has ended; the result must be value
//	self(object)            the constructor of a derived class has obtained its this
//	recording               a boolean; watch is called only if it is true
//	watch(line, variables)  variables that outlive the call were declared; maps names to readers
//
// The parser's syntax tree has no positions. The markers are therefore placed by a walk over the
// lexer's tokens (statements.go, expressions.go), and the parser then verifies that the marked code
// has the same tree as the original (verify.go).
//
// The other Go parsers that compile to WebAssembly do not fit: goja's has positions but does not
// read ES modules, and esbuild's is not exported.
package jsmark

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
)

// The names that marked code uses.
const (
	runtimeName = "$raftarium"
	frameName   = runtimeName + "Frame"
)

// MaxSize is the size in bytes of the largest file that Mark accepts.
const MaxSize = 1 << 20

// Mark returns the source of a script or module with markers. They pass file to enter. If Mark
// returns an error, the caller should run the source as it is.
func Mark(source string, file int) (string, error) {
	return (&marker{file: file}).mark(source)
}

func (m *marker) mark(source string) (string, error) {
	switch {
	case len(source) > MaxSize:
		return "", fmt.Errorf("it is larger than %d MiB", MaxSize>>20)
	case strings.Contains(source, runtimeName):
		return "", errors.New("it uses the name " + runtimeName)
	}
	want, err := outline(source)
	if err != nil {
		return "", err
	}
	if m.tokens, err = tokenize(source); err != nil {
		return "", err
	}
	m.function(0, len(m.tokens)-1, false)
	marked := m.apply(source)
	if got, err := outline(marked); err != nil || !slices.Equal(got, want) {
		return "", errors.New("it uses syntax in which the lab cannot place markers")
	}
	return marked, nil
}

// Text returns source as it should be displayed: with the line endings by which the markers count
// lines replaced by "\n".
func Text(source string) string { return lineEndings.Replace(source) }

var lineEndings = strings.NewReplacer("\r\n", "\n", "\r", "\n")

// CleanError removes the markers from an error message in which V8 quotes an expression.
func CleanError(message string) string {
	return strings.ReplaceAll(message, frameName+".resume(...)", "(intermediate value)")
}

// marker collects the insertions for one file. Its methods take and return indexes of tokens.
type marker struct {
	tokens     []token // the last one marks the end of the file
	file       int
	insertions []insertion
	scope      *scope
	details    *Detailed // nil unless MarkDetailed or MarkValues was called

	withValues    bool // MarkValues was called
	sites         []Site
	statementLine int // the first line of the statement whose values are being marked
}

type insertion struct {
	offset int
	order  int // among the insertions at the same offset
	text   string
}

// The hooks for values are closer to their expression than any other insertion.
const closesHook, opensHook = -1, 1

// token returns a token, or the end of the file for an index that is out of range.
func (m *marker) token(i int) *token {
	if i < 0 || i >= len(m.tokens) {
		i = len(m.tokens) - 1
	}
	return &m.tokens[i]
}

func (m *marker) before(i int, text string) {
	m.insertions = append(m.insertions, insertion{m.token(i).offset, 0, text})
}

func (m *marker) after(i int, text string) {
	t := m.token(i)
	m.insertions = append(m.insertions, insertion{t.offset + len(t.text), 0, text})
}

// at returns the call that marks the line of a token.
func (m *marker) at(i int) string {
	if m.details != nil {
		m.details.Statements = append(m.details.Statements, m.token(i).line)
	}
	return fmt.Sprintf("%s.at(%d)", frameName, m.token(i).line)
}

// apply makes the insertions. Those with the same offset and order are made as they were added.
func (m *marker) apply(source string) string {
	slices.SortStableFunc(m.insertions, func(a, b insertion) int {
		return cmp.Or(cmp.Compare(a.offset, b.offset), cmp.Compare(a.order, b.order))
	})
	var b strings.Builder
	done := 0
	for _, in := range m.insertions {
		b.WriteString(source[done:in.offset])
		b.WriteString(in.text)
		done = in.offset
	}
	return b.String() + source[done:]
}
