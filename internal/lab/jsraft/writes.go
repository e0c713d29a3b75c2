package jsraft

// This file finds the fields of the server that each statement may change, so that the recorder
// need not compare all of them after each statement.

import (
	"slices"

	"github.com/tdewolff/parse/v2/js"
)

// mutators are the built-in methods that change an object.
var mutators = []string{"push", "pop", "shift", "unshift", "splice", "sort", "reverse", "fill",
	"copyWithin", "set", "add", "delete", "clear", "assign", "defineProperty"}

// write is something that a statement may change.
type write struct {
	// Field is a field of the server, or "" if the statement may change anything.
	Field string `json:"field"`
	// Depth is the number of steps from the field to what changes. It is 0 for "this.log = []",
	// and 1 for "this.log.push(entry)".
	Depth int `json:"depth"`
}

// writes returns the writes of the statement at each line, or nil if it has none.
func (c *code) writes() [][]write {
	all := make([][]write, c.lineCount+1)
	for i, t := range c.tokens {
		k, _ := slices.BinarySearch(c.marked.Statements, t.Line+1)
		if w, ok := c.writeAt(i); ok && k > 0 {
			if line := c.marked.Statements[k-1]; !slices.Contains(all[line], w) {
				all[line] = append(all[line], w)
			}
		}
	}
	return all
}

// writeAt returns the write that a token makes, and reports whether it may change an object.
func (c *code) writeAt(i int) (write, bool) {
	t := c.token(i)
	previous, next := c.token(i-1), c.token(i+1)
	isPrefix := t.Is(js.IncrToken, js.DecrToken) && (previous.Line != t.Line ||
		!previous.Is(js.IdentifierToken, js.PrivateIdentifierToken, js.CloseBracketToken))
	switch {
	case isPrefix:
		return write{}, !next.Is(js.IdentifierToken) ||
			!c.token(i+2).Is(js.SemicolonToken, js.CloseParenToken)
	case isAssignment(t):
		isVariable := previous.Is(js.IdentifierToken) && !c.token(i-2).Is(js.DotToken)
		declares := c.token(c.opener(i-1)-1).Is(js.ConstToken, js.LetToken, js.VarToken)
		return c.writeTo(i - 1), !isVariable && !declares
	case !slices.Contains(mutators, t.Text):
		return write{}, false
	case next.Is(js.OpenParenToken):
		return c.writeTo(i), true
	}
	return write{}, true
}

// writeTo returns the write to the path that ends at a token, such as this.nextIndex[peer].
func (c *code) writeTo(last int) write {
	for depth := 0; ; depth++ {
		switch {
		case c.token(last).Is(js.CloseBracketToken):
			last = c.opener(last) - 1
		case !c.token(last - 1).Is(js.DotToken):
			return write{}
		case c.isServer(last - 2):
			return write{c.token(last).Text, depth}
		default:
			last -= 2
		}
	}
}

// opener returns the bracket that a token closes. For any other token, it returns that token.
func (c *code) opener(i int) int {
	if !c.token(i).Is(js.CloseBracketToken, js.CloseBraceToken, js.CloseParenToken) {
		return i
	}
	first := i - 1
	for first > 0 && c.tokens[first].Last != i {
		first--
	}
	return first
}

// isServer reports whether a token is the "this" of a method of the class Raft, and not that of a
// function, object or class inside the method.
func (c *code) isServer(i int) bool {
	if !c.token(i).Is(js.ThisToken) || !c.inClass(i) {
		return false
	}
	for p := c.parents[i]; p != c.class && c.parents[p] != c.class; p = c.parents[p] {
		if c.token(p).Is(js.OpenBraceToken) && c.token(p-1).Is(js.CloseParenToken) &&
			!c.token(c.opener(p-1)-1).Is(js.IfToken, js.ForToken, js.WhileToken, js.SwitchToken) {
			return false
		}
	}
	return true
}
