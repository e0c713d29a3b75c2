package jsmark

import (
	"strings"

	"github.com/tdewolff/parse/v2/js"
)

// span is the tokens from first to end, which it excludes.
type span struct{ first, end int }

// inside returns the tokens between the bracket at open and its closing bracket.
func (m *marker) inside(open int) span { return span{open + 1, m.token(open).last} }

// opener returns the bracket that the token at last closes.
func (m *marker) opener(last int) int {
	first := last - 1
	for first > 0 && m.token(first).last != last {
		first--
	}
	return first
}

// text returns the source of a span without white space.
func (m *marker) text(s span) string {
	var b strings.Builder
	for i := s.first; i < s.end; i++ {
		b.WriteString(m.token(i).text)
	}
	return b.String()
}

// find returns the first matching token of a span that is not inside brackets, or -1.
func (m *marker) find(s span, matches func(*token) bool) int {
	for i := s.first; i < s.end; i = max(m.token(i).last, i) + 1 {
		if matches(m.token(i)) {
			return i
		}
	}
	return -1
}

// split splits a span at the separators that are not inside brackets.
func (m *marker) split(s span, separators ...js.TokenType) (parts []span) {
	for {
		i := m.find(s, isKind(separators...))
		if i < 0 {
			return append(parts, s)
		}
		parts, s.first = append(parts, span{s.first, i}), i+1
	}
}

// isEnclosed reports whether a span is one pair of brackets with their contents.
func (m *marker) isEnclosed(s span, bracket js.TokenType) bool {
	return m.token(s.first).is(bracket) && m.token(s.first).last == s.end-1
}

// isOpaque reports whether a span must get no hook. A function or class would lose the name that it
// takes from its variable, and has markers of its own.
func (m *marker) isOpaque(s span) bool {
	if m.isEnclosed(s, js.OpenParenToken) {
		return m.isOpaque(m.inside(s.first))
	}
	return s.first >= s.end || m.find(s, isKind(js.ArrowToken, js.FunctionToken, js.ClassToken,
		js.YieldToken, js.AwaitToken, js.ThrowToken)) >= 0
}

// isChain reports whether a span has no operators other than fields, indexes and calls.
func (m *marker) isChain(s span) bool {
	return m.find(s, func(t *token) bool {
		return !t.opens() && !js.IsIdentifier(t.kind) &&
			!t.is(js.ThisToken, js.DotToken, js.OptChainToken, js.PrivateIdentifierToken)
	}) < 0
}

func isKind(kinds ...js.TokenType) func(*token) bool {
	return func(t *token) bool { return t.is(kinds...) }
}

func isAssignment(t *token) bool {
	return js.IsOperator(t.kind) && strings.HasSuffix(t.text, "=") && !t.is(js.EqEqToken,
		js.EqEqEqToken, js.NotEqToken, js.NotEqEqToken, js.LtEqToken, js.GtEqToken)
}
