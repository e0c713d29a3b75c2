package jsmark

import "github.com/tdewolff/parse/v2/js"

// expression marks the functions in the expression that starts at i, and returns the index after
// it. If single is set, a comma ends the expression.
func (m *marker) expression(i int, single bool) int {
	conditionals := 0 // question marks whose colon has not been reached
	afterArrow := false
	for start := i; ; {
		t, previous := m.token(i), m.token(i-1)
		switch {
		case t.closes(), t.is(js.SemicolonToken, js.ErrorToken, js.TemplateMiddleToken),
			t.is(js.CommaToken) && single, t.is(js.ColonToken) && conditionals == 0:
			return i
		case afterArrow && !t.is(js.CommaToken, js.ColonToken):
			return i
		case i > start && t.newline && newlineEndsExpression(previous, t):
			return i // a semicolon is implied
		case t.is(js.QuestionToken):
			conditionals++
		case t.is(js.ColonToken):
			conditionals--
		}
		afterArrow, i = t.is(js.ArrowToken), m.element(i)
	}
}

// newlineEndsExpression reports whether a line break between the tokens previous and t seems to end
// an expression, by JavaScript's automatic semicolon insertion. It looks only at these two tokens.
func newlineEndsExpression(previous, t *token) bool {
	return previous.is(js.YieldToken) || (previous.endsOperand() && !t.continuesOperand())
}

// element marks the functions in what starts at i: one token, brackets with their contents, a
// function, a class or an await.
func (m *marker) element(i int) int {
	t, next := m.token(i), m.token(i+1)
	isName := next.is(js.ColonToken, js.EqToken, js.SemicolonToken, js.CommaToken) || next.closes()
	switch {
	case t.opens():
		return m.group(i)
	case t.is(js.ArrowToken):
		return m.arrow(i)
	case isName:
	case t.is(js.FunctionToken):
		return m.functionKeyword(i)
	case t.is(js.ClassToken) && !next.is(js.OpenParenToken):
		return m.class(i)
	case t.is(js.AwaitToken):
		return m.await(i)
	}
	return i + 1
}

// group marks the functions between a pair of brackets that contain no statements.
func (m *marker) group(open int) int {
	m.members(open, false)
	return m.token(open).last + 1
}

// members implements group. The brackets may be those of an object or a class, which have methods.
func (m *marker) members(open int, derived bool) {
	for i := open + 1; i < m.token(open).last; {
		t := m.token(i)
		switch {
		case t.is(js.OpenParenToken) && m.token(t.last+1).is(js.OpenBraceToken):
			// The constructor of a derived class has no this until it has called super.
			hasThis := !derived || m.token(i-1).text != "constructor"
			i = m.functionBody(m.group(i), hasThis)
		case t.is(js.StaticToken) && m.token(i+1).is(js.OpenBraceToken):
			i = m.functionBody(i+1, false)
		default:
			i = max(m.element(i), i+1)
		}
	}
}

// await wraps an await expression in hooks that record when its function is suspended and resumed.
// The hooks return their arguments, so they add no turn of the event loop.
func (m *marker) await(keyword int) int {
	end := keyword + 1
	for t := m.token(end); js.IsOperator(t.kind) || t.is(js.NewToken, js.AwaitToken, js.TypeofToken,
		js.VoidToken, js.DeleteToken); t = m.token(end) {
		end++
	}
	if m.token(end).is(js.FunctionToken, js.ClassToken, js.AsyncToken) {
		return keyword + 1
	}

	for end = m.token(end).last + 1; ; {
		t := m.token(end)
		if t.is(js.DotToken, js.OptChainToken) {
			end = m.token(end+1).last + 1
		} else if t.is(js.OpenParenToken, js.OpenBracketToken, js.TemplateToken,
			js.TemplateStartToken) || (t.is(js.IncrToken, js.DecrToken) && !t.newline) {
			end = t.last + 1
		} else {
			break
		}
	}

	m.before(keyword, frameName+".resume(")
	m.after(keyword, " "+frameName+".leave(")
	for i := keyword + 1; i < end; {
		i = max(m.element(i), i+1)
	}
	m.after(end-1, "))")
	return end
}
