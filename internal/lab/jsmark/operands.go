package jsmark

// This file splits expressions by the precedence of their operators, and adds the hooks for
// operands, arguments and the fields of objects.

import (
	"slices"
	"strings"

	"github.com/tdewolff/parse/v2/js"
)

// showFormula reports an expression's value, and its operands or arguments if it has any.
func (m *marker) showFormula(s span, kind SiteKind) {
	site := m.wrap(s, kind)
	var formula *Formula
	switch {
	case m.isCompound(s):
		formula = m.formula(s)
	case m.hasShownArguments(s):
		formula = m.call(s)
	default:
		m.showParts(s)
	}
	m.sites[site].Formula = formula
}

// showParts reports the comparisons and object literals in an expression, and the arguments of
// Math.min and Math.max, which are comparisons too.
func (m *marker) showParts(s span) {
	if items := m.split(s, js.CommaToken); len(items) > 1 {
		for _, item := range items {
			m.showParts(item)
		}
		return
	}

	operator := m.find(s, func(t *token) bool { return isAssignment(t) || t.is(js.QuestionToken) })
	switch callee := m.text(span{s.first, s.first + 3}); {
	case m.isOpaque(s):
	case m.token(s.first).is(js.EllipsisToken):
		m.showParts(span{s.first + 1, s.end})
	case m.token(operator).is(js.QuestionToken):
		m.showFormula(span{s.first, operator}, Condition)
		for _, branch := range m.split(span{operator + 1, s.end}, js.ColonToken) {
			m.showParts(branch)
		}
	case operator >= 0: // the left side may be a pattern, which must not be wrapped
		m.showParts(span{operator + 1, s.end})
	case m.isCompound(s), (callee == "Math.min" || callee == "Math.max") && m.hasShownArguments(s):
		m.showFormula(s, Result)
	default:
		for i := s.first; i < s.end; i = m.token(i).last + 1 {
			if m.token(i).is(js.OpenParenToken, js.OpenBracketToken) {
				m.showParts(m.inside(i))
			} else if m.token(i).is(js.OpenBraceToken) {
				m.showObject(i)
			}
		}
	}
}

// showObject reports the object literal that starts at open.
func (m *marker) showObject(open int) {
	literal := span{open, m.token(open).last + 1}
	site := m.wrap(literal, Object)
	var fields []Field
	for _, item := range m.split(m.inside(open), js.CommaToken) {
		key, hasValue := m.token(item.first), m.token(item.first+1).is(js.ColonToken)
		switch {
		case item.first == item.end:
			continue
		case key.is(js.EllipsisToken, js.OpenBracketToken):
			fields = nil // it may replace any earlier field
			continue
		case hasValue:
			m.showParts(span{item.first + 2, item.end})
		case item.end > item.first+1: // a method
			continue
		}
		field := Field{strings.Trim(key.text, `"'`), key.line, -1}
		if m.showsFields(literal) {
			field.Site = m.addSite(Site{Kind: FieldValue, Line: key.line,
				Names: []string{field.Name}})
		}
		fields = append(fields, field)
	}
	m.sites[site].Fields = fields
}

// showsFields reports whether an expression is an object literal whose fields are shown one by one,
// because it does not end in the first line of its statement.
func (m *marker) showsFields(s span) bool {
	return m.isEnclosed(s, js.OpenBraceToken) && m.token(s.end-1).line != m.statementLine
}

// operatorLevels lists binary operators, from the lowest precedence up to the comparisons.
var operatorLevels = [][]js.TokenType{
	{js.OrToken, js.NullishToken}, {js.AndToken}, {js.BitOrToken}, {js.BitXorToken},
	{js.BitAndToken}, {js.EqEqToken, js.EqEqEqToken, js.NotEqToken, js.NotEqEqToken},
	{js.LtToken, js.LtEqToken, js.GtToken, js.GtEqToken, js.InToken, js.InstanceofToken},
}

// operands splits an expression at its outermost operators, or returns nil if they are not in
// operatorLevels.
func (m *marker) operands(s span) []span {
	if m.isOpaque(s) || m.token(s.first).is(js.PrivateIdentifierToken) ||
		m.find(s, isAssignment) >= 0 || m.find(s, isKind(js.CommaToken, js.QuestionToken)) >= 0 {
		return nil
	}
	for _, operators := range operatorLevels {
		if parts := m.split(s, operators...); len(parts) > 1 {
			return parts
		}
	}
	return nil
}

func (m *marker) isNegation(s span) bool {
	return m.token(s.first).is(js.NotToken) && m.isChain(span{s.first + 1, s.end})
}

// isCompound reports whether an expression is a comparison or a logical operation.
func (m *marker) isCompound(s span) bool {
	return m.operands(s) != nil || m.isNegation(s) ||
		(m.isEnclosed(s, js.OpenParenToken) && m.isCompound(m.inside(s.first)))
}

// formula adds the hooks for the operands of an expression.
func (m *marker) formula(s span) *Formula {
	switch {
	case !m.isCompound(s):
		return m.operand(s)
	case m.isNegation(s):
		return &Formula{Before: "!", Parts: []*Formula{m.formula(span{s.first + 1, s.end})}}
	case m.isEnclosed(s, js.OpenParenToken):
		return &Formula{Before: "(", After: ")", Parts: []*Formula{m.formula(m.inside(s.first))}}
	}
	f := &Formula{}
	for i, operand := range m.operands(s) {
		part := m.formula(operand)
		if i > 0 {
			part.Operator = " " + m.token(operand.first-1).text + " "
		}
		f.Parts = append(f.Parts, part)
	}
	return f
}

func (m *marker) operand(s span) *Formula {
	f := &Formula{Site: -1}
	if m.token(s.first).is(js.EllipsisToken) {
		f.Before, s.first = "...", s.first+1
	}
	if !m.isOpaque(s) && !m.showsFields(s) {
		f.Site = m.wrap(s, Operand)
	}
	m.showParts(s)
	return f
}

// hasShownArguments reports whether an expression is a call of a named function whose arguments
// are worth showing: they are neither constants nor a callback.
func (m *marker) hasShownArguments(s span) bool {
	if !m.isChain(s) || !m.token(s.end-1).is(js.CloseParenToken) {
		return false
	}
	open := m.opener(s.end - 1)
	return open > s.first && js.IsIdentifier(m.token(open-1).kind) && !m.isOpaque(m.inside(open)) &&
		slices.ContainsFunc(m.tokens[open:s.end], func(t token) bool {
			return js.IsIdentifier(t.kind)
		})
}

// call adds the hooks for the arguments of a call.
func (m *marker) call(s span) *Formula {
	open := m.opener(s.end - 1)
	f := &Formula{Before: m.token(open-1).text + "(", After: ")", IsCall: true}
	for i, argument := range m.split(m.inside(open), js.CommaToken) {
		if argument.first == argument.end { // after a trailing comma
			break
		}
		f.Parts = append(f.Parts, m.operand(argument))
		if i > 0 {
			f.Parts[i].Operator = ", "
		}
	}
	return f
}
