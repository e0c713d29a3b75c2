package jsmark

// This file adds hooks that report the values that statements assign, test or return. operands.go
// handles subexpressions.

import (
	"fmt"
	"strings"
	"unicode"

	"github.com/tdewolff/parse/v2/js"
)

// SiteKind says what the value of a Site is.
type SiteKind uint8

// The kinds of Site.
const (
	Operand    SiteKind = iota // a part of another site's Formula
	Result                     // the result of a Formula, or the value of a switch
	Returned                   // the value of a return statement
	Condition                  // a value that is tested
	Call                       // a call whose result is not used
	Assigned                   // the value that is assigned to the field Names[0]
	FieldValue                 // the field Names[0] of an object literal
	Variables                  // the variables in Names, after a statement
	Parameters                 // the variables in Names, before the body of a function or loop
	Object                     // an object literal, or an object whose field was assigned
)

// Site is a place at which marked code reports a value.
type Site struct {
	Kind    SiteKind
	Line    int
	Names   []string
	Formula *Formula // how the value is computed, or nil
	Fields  []Field  // of an Object
}

// Field is a field that an Object site sets.
type Field struct {
	Name string `json:"name"`
	Line int    `json:"line"`
	// Site is the FieldValue site that shows the field at its own line, or -1 if the statement's
	// value shows it.
	Site int `json:"site"`
}

// Formula is an expression whose operands are replaced by their values. It is either an operand,
// or a sequence of parts.
type Formula struct {
	Operator      string // between the previous part and this one
	Before, After string // such as parentheses
	Site          int    // if there are no Parts, the index of the Operand site, or -1
	Parts         []*Formula
	IsCall        bool // the parts are arguments
}

// MarkValues is like MarkDetailed, but the frames need these further methods. Their first argument
// is an index in the returned sites.
//
//	value(site, value)          the result must be value
//	object(site, value)         likewise, for a site of the kind Object
//	variables(site, ...values)  the values of the site's Names
//	parameters(site, ...values) likewise, for a site of the kind Parameters
//	assigned(site, object)      a statement has set the field of an Object site
//
// Each expression is still evaluated once, and in the same order.
func MarkValues(source string) (string, []Site, error) {
	m := &marker{details: &Detailed{}, withValues: true}
	code, err := m.mark(source)
	return code, m.sites, err
}

func (m *marker) addSite(s Site) int {
	m.sites = append(m.sites, s)
	return len(m.sites) - 1
}

// wrap passes an expression through a hook, and returns the index of the new site. It must be
// called for an expression before it is called for that expression's parts.
func (m *marker) wrap(s span, kind SiteKind) int {
	first, last := m.token(s.first), m.token(s.end-1)
	hook := "value"
	if kind == Object {
		hook = "object"
	}
	site := m.addSite(Site{Kind: kind, Line: first.line})
	m.insertions = append(m.insertions,
		insertion{first.offset, opensHook, fmt.Sprintf(" %s.%s(%d,(", frameName, hook, site)},
		insertion{last.offset + len(last.text), closesHook, "))"})
	return site
}

// variables returns the statement that reports some variables, or "".
func (m *marker) variables(kind SiteKind, at int, names []string) string {
	if !m.withValues || len(names) == 0 {
		return ""
	}
	site, hook := m.addSite(Site{Kind: kind, Line: m.token(at).line, Names: names}), "variables"
	if kind == Parameters {
		hook = "parameters"
	}
	return fmt.Sprintf(";%s.%s(%d,%s);", frameName, hook, site, strings.Join(names, ","))
}

// parameters returns the statement that reports the parameters of the function whose body starts
// with the brace at open.
func (m *marker) parameters(open int) string {
	last := open - 1
	if m.token(last).is(js.ArrowToken) {
		last--
		if js.IsIdentifier(m.token(last).kind) {
			return m.variables(Parameters, last, []string{m.token(last).text})
		}
	}
	if !m.withValues || !m.token(last).is(js.CloseParenToken) {
		return ""
	}
	first := m.opener(last)
	return m.variables(Parameters, first, m.boundNames(m.inside(first)))
}

// loopVariables returns the statement that reports the variables of a for...of or for...in loop.
func (m *marker) loopVariables(keyword int) string {
	if !m.token(keyword+2).is(js.ConstToken, js.LetToken, js.VarToken) {
		return ""
	}
	return m.variables(Parameters, keyword, m.boundNames(span{keyword + 3, keyword + 4}))
}

// boundNames returns the variables in a list of parameters, declarations or elements of a pattern.
func (m *marker) boundNames(list span) (names []string) {
	for _, item := range m.split(list, js.CommaToken) {
		i := item.first
		if next := m.token(i).last + 1; m.token(i).is(js.EllipsisToken) {
			i++
		} else if m.token(next).is(js.ColonToken) {
			i = next + 1
		}
		switch t := m.token(i); {
		case i >= item.end: // a hole in an array, or a trailing comma
		case t.opens():
			names = append(names, m.boundNames(m.inside(i))...)
		case js.IsIdentifier(t.kind):
			names = append(names, t.text)
		}
	}
	return names
}

// showValue reports a condition or a returned value.
func (m *marker) showValue(s span, kind SiteKind) {
	m.statementLine = m.token(s.first).line
	switch {
	case !m.withValues || m.isOpaque(s):
	case m.showsFields(s):
		m.showParts(s)
	default:
		m.showFormula(s, kind)
	}
}

// showDeclaration reports the variables of a declaration. The span includes its semicolon.
func (m *marker) showDeclaration(s span) {
	if !m.withValues {
		return
	}
	m.statementLine = m.token(s.first).line
	var names []string
	list := m.split(span{s.first + 1, s.end}, js.SemicolonToken)[0]
	for _, item := range m.split(list, js.CommaToken) {
		value := span{m.token(item.first).last + 2, item.end}
		m.showParts(value)
		if !m.isOpaque(value) && !m.showsFields(value) {
			names = append(names, m.boundNames(item)...)
		}
	}
	m.after(s.end-1, m.variables(Variables, s.first, names))
}

// showStatement reports what an expression statement assigns or passes to a function. The span
// includes its semicolon.
func (m *marker) showStatement(statement span) {
	if !m.withValues {
		return
	}

	m.statementLine = m.token(statement.first).line
	s := m.split(statement, js.SemicolonToken)[0]
	if m.isOpaque(s) || m.find(s, isKind(js.CommaToken)) >= 0 {
		return
	}

	root, operator := s.first, m.find(s, isAssignment)
	if m.token(root).is(js.IncrToken, js.DecrToken) {
		root++
	}
	name, value := m.token(root).text, span{operator + 1, s.end}
	isPlainAssignment := m.token(operator).is(js.EqToken) && m.isChain(span{s.first, operator})
	switch {
	case js.IsIdentifier(m.token(root).kind) && !m.token(root+1).is(js.OpenParenToken) &&
		name != "console" && !unicode.IsUpper(rune(name[0])):
		m.showParts(s)
		m.after(statement.end-1, m.variables(Variables, root, []string{name}))
		if isPlainAssignment && operator == root+3 && m.token(root+1).is(js.DotToken) {
			field := Field{m.token(root + 2).text, m.token(root).line, -1}
			site := m.addSite(Site{Kind: Object, Fields: []Field{field}})
			m.after(statement.end-1, fmt.Sprintf("%s.assigned(%d,%s);", frameName, site, name))
		}
	case isPlainAssignment && !m.showsFields(value):
		site := m.wrap(value, Assigned)
		m.sites[site].Names = []string{strings.TrimPrefix(m.text(span{root, operator}), "this.")}
		m.showParts(value)
	case m.hasShownArguments(s):
		m.showFormula(s, Call)
	default:
		m.showParts(s)
	}
}
