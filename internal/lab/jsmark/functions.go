package jsmark

import (
	"fmt"
	"slices"
	"strings"

	"github.com/tdewolff/parse/v2/js"
)

// scope describes the function or file that is being marked.
type scope struct {
	parent       *scope
	blocks       int             // how many of its blocks enclose the current statement
	captured     map[string]bool // the identifiers that occur in its nested functions
	declarations []declaration   // those outside its blocks
}

type declaration struct {
	line      int
	names     []string
	insertion int // the index of the insertion that follows the declaration
}

// enter returns the statement that declares a function's frame.
func (m *marker) enter(hasThis bool) string {
	self := ""
	if hasThis {
		self = ",this"
	}
	return fmt.Sprintf("const %s=%s.enter(%d%s);", frameName, runtimeName, m.file, self)
}

// function marks the statements of a function or file, from i to end, which it excludes.
func (m *marker) function(i, end int, hasThis bool) {
	first := i
	for m.token(i).is(js.StringToken) { // directives such as "use strict" must stay first
		next := m.token(i + 1)
		if !next.is(js.SemicolonToken, js.CloseBraceToken) &&
			(!next.newline || next.continuesOperand()) {
			break
		}
		i = m.semicolon(i + 1)
	}
	if i >= end {
		return
	}
	m.before(i, ";"+m.enter(hasThis)+m.parameters(first-1))
	m.scope = &scope{parent: m.scope, captured: map[string]bool{}}
	m.statements(i, end)
	m.after(end-1, ";"+frameName+".leave();")
	m.closeScope(first, end)
}

// closeScope ends the scope of the tokens from i to end. Its variables are watched if they outlive
// the call: all variables of a file, and those of a function that a nested function mentions.
func (m *marker) closeScope(i, end int) {
	s := m.scope
	for _, d := range s.declarations {
		var readers []string
		for _, name := range d.names {
			if s.parent == nil || s.captured[name] {
				readers = append(readers, name+":()=>"+name)
			}
		}
		if len(readers) > 0 {
			m.insertions[d.insertion].text = fmt.Sprintf(";%s.recording&&%[1]s.watch(%d,{%s});",
				frameName, d.line, strings.Join(readers, ","))
		}
	}
	for m.scope = s.parent; m.scope != nil && i < end; i++ {
		if t := m.token(i); js.IsIdentifier(t.kind) && !m.token(i-1).is(js.DotToken) {
			m.scope.captured[t.text] = true
		}
	}
}

func (m *marker) functionBody(open int, hasThis bool) int {
	if m.details != nil && m.token(open).last == open+1 {
		// An empty function runs its first line, so that a trace shows that it was called.
		m.after(open, m.enter(hasThis)+m.parameters(open)+m.at(open)+";"+frameName+".leave();")
	}
	m.function(open+1, m.token(open).last, hasThis)
	return m.token(open).last + 1
}

// functionKeyword marks the function that starts with the keyword at i.
func (m *marker) functionKeyword(i int) int {
	for !m.token(i).is(js.OpenParenToken, js.ErrorToken) {
		i++
	}
	return m.functionBody(m.group(i), true)
}

// arrow marks the body after the arrow at i. It turns an expression into a block.
func (m *marker) arrow(i int) int {
	if m.token(i + 1).is(js.OpenBraceToken) {
		return m.functionBody(i+1, false)
	}
	m.before(i+1, "{"+m.enter(false)+m.at(i+1)+";return "+frameName+".leave(")
	m.scope = &scope{parent: m.scope, captured: map[string]bool{}}
	end := m.expression(i+1, true)
	if m.withValues {
		m.statementLine = m.token(i + 1).line
		m.showParts(span{i + 1, end})
	}
	m.after(end-1, ")}")
	m.closeScope(i+1, end)
	return end
}

// class marks the class that starts with the keyword at i. It adds a static block that registers
// the class, because only code inside a class can read its private fields.
func (m *marker) class(i int) int {
	derived := false
	for i++; !m.token(i).is(js.OpenBraceToken, js.ErrorToken); i = max(m.element(i), i+1) {
		derived = derived || m.token(i).is(js.ExtendsToken)
	}
	var readers []string
	for j := i + 1; j < m.token(i).last; j = m.token(j).last + 1 {
		t := m.token(j)
		if t.is(js.PrivateIdentifierToken) && !m.token(j+1).is(js.OpenParenToken, js.InToken) &&
			!m.token(j-1).is(js.DotToken, js.OptChainToken, js.StaticToken) {
			readers = append(readers, fmt.Sprintf("%q:o=>o.%[1]s", t.text))
		}
	}
	m.after(i, fmt.Sprintf("static{%s.addClass(this,{%s})}", runtimeName,
		strings.Join(readers, ",")))
	m.members(i, derived)
	return m.token(i).last + 1
}

// declaration marks the var, let or const statement at i, and notes the variables that it declares
// without destructuring.
func (m *marker) declaration(i int) int {
	d := declaration{line: m.token(i).line}
	for more := true; more; more = m.token(i).is(js.CommaToken) {
		name := m.token(i + 1)
		if js.IsIdentifier(name.kind) && !m.requiresPackage(i+3) && name.text != "__proto__" &&
			!slices.Contains(d.names, name.text) {
			d.names = append(d.names, name.text)
		}
		if next := m.token(i + 2); js.IsIdentifier(name.kind) && !next.is(js.EqToken) {
			i += 2
		} else {
			i = m.expression(i+1, true)
		}
	}
	i = m.semicolon(i)
	if m.scope.blocks == 0 {
		d.insertion = len(m.insertions)
		m.after(i-1, "")
		m.scope.declarations = append(m.scope.declarations, d)
	}
	return i
}

// requiresPackage reports whether the tokens at i load a module that is not one of the user's.
func (m *marker) requiresPackage(i int) bool {
	path := m.token(i + 2)
	return m.token(i).text == "require" && path.is(js.StringToken) && path.text[1] != '.'
}
