package jsmark

import "github.com/tdewolff/parse/v2/js"

// statements marks the statements in the tokens from i to end, which it excludes.
func (m *marker) statements(i, end int) {
	for i < end {
		i = max(m.statement(i), i+1)
	}
}

// statement marks a statement in a list of statements, and returns the index after it.
func (m *marker) statement(i int) int {
	t, next := m.token(i), m.token(i+1)
	switch {
	case t.is(js.SemicolonToken):
		return i + 1
	case t.is(js.OpenBraceToken):
		return m.block(i)
	case t.is(js.CaseToken, js.DefaultToken):
		return m.expression(i+1, false) + 1
	case t.is(js.IfToken):
		return m.ifStatement(i)
	case t.is(js.TryToken):
		return m.tryStatement(i)
	case t.is(js.ImportToken) && !next.is(js.OpenParenToken, js.DotToken),
		t.is(js.ExportToken) && next.is(js.OpenBraceToken, js.MulToken):
		return m.skipImport(i)
	}

	first := i
	for m.token(first).is(js.ExportToken, js.DefaultToken) {
		first++
	}
	if m.token(first).is(js.AsyncToken) && m.token(first+1).is(js.FunctionToken) {
		first++
	}
	switch m.token(first).kind {
	case js.FunctionToken:
		return m.functionKeyword(first)
	case js.ClassToken:
		return m.class(first)
	}

	m.before(i, m.at(i)+";")
	if m.token(first - 1).is(js.DefaultToken) {
		return m.semicolon(m.expression(first, false))
	}
	for js.IsIdentifier(m.token(first).kind) && m.token(first+1).is(js.ColonToken) {
		first += 2 // a label must stay attached to its statement
	}
	return m.markedStatement(first)
}

// markedStatement handles a statement whose own marker is already in place.
func (m *marker) markedStatement(i int) int {
	t, next := m.token(i), m.token(i+1)
	endsHere := next.newline || next.is(js.SemicolonToken, js.CloseBraceToken, js.ErrorToken)
	switch {
	case t.is(js.OpenBraceToken, js.IfToken, js.TryToken):
		return m.statement(i)
	case t.is(js.ForToken) && next.is(js.AwaitToken): // the loop waits after each iteration
		body := m.forHeader(i)
		m.before(body, "{")
		end := m.body(body)
		m.after(end-1, ";"+frameName+".leave()}")
		return end
	case t.is(js.ForToken):
		return m.loopBody(i, m.forHeader(i))
	case t.is(js.WhileToken):
		return m.loopBody(i, m.condition(i))
	case t.is(js.DoToken):
		return m.semicolon(m.condition(m.loopBody(i, i+1)))
	case t.is(js.SwitchToken, js.WithToken):
		m.showValue(m.inside(i+1), Result)
		return m.body(m.group(i + 1))
	case t.is(js.ReturnToken) && endsHere:
		m.before(i, frameName+".leave();")
		return m.semicolon(i + 1)
	case t.is(js.ReturnToken):
		m.after(i, " "+frameName+".leave((")
		end := m.expression(i+1, false)
		m.showValue(span{i + 1, end}, Returned)
		m.after(end-1, "))")
		return m.semicolon(end)
	case t.is(js.BreakToken, js.ContinueToken, js.DebuggerToken) && endsHere:
		return m.semicolon(i + 1)
	case t.is(js.BreakToken, js.ContinueToken):
		return m.semicolon(i + 2)
	case t.is(js.VarToken, js.ConstToken), t.is(js.LetToken) && !next.is(js.DotToken, js.EqToken):
		end := m.declaration(i)
		m.showDeclaration(span{i, end})
		return end
	}

	end := m.semicolon(m.expression(i, false))
	m.showStatement(span{i, end})
	// The constructor of a derived class cannot use "this" until it has called super(...). So the
	// frame receives "this" after that call, and not when the constructor starts.
	if t.is(js.SuperToken) && next.is(js.OpenParenToken) {
		m.after(end-1, ";"+frameName+".self(this);")
	}
	return end
}

// semicolon skips the semicolon at i, if there is one.
func (m *marker) semicolon(i int) int {
	if m.token(i).is(js.SemicolonToken) {
		return i + 1
	}
	return i
}

func (m *marker) block(i int) int {
	m.scope.blocks++
	m.statements(i+1, m.token(i).last)
	m.scope.blocks--
	return m.token(i).last + 1
}

// body marks the body of a loop or a branch, and adds braces if it has none.
func (m *marker) body(i int) int {
	if m.token(i).is(js.OpenBraceToken, js.SemicolonToken, js.IfToken) {
		return m.statement(i)
	}
	m.scope.blocks++
	m.before(i, "{")
	end := m.statement(i)
	m.after(end-1, "}")
	m.scope.blocks--
	return end
}

// condition instruments the condition after the keyword at i, so that each evaluation is recorded.
func (m *marker) condition(i int) int {
	m.after(i+1, m.at(i)+",")
	if m.details == nil {
		return m.group(i + 1)
	}
	m.after(i+1, frameName+".test((")
	end := m.group(i + 1)
	m.showValue(m.inside(i+1), Condition)
	m.before(end-1, "))")
	return end
}

func (m *marker) ifStatement(i int) int {
	i = m.body(m.condition(i))
	if m.token(i).is(js.ElseToken) {
		return m.body(i + 1)
	}
	return i
}

func (m *marker) tryStatement(i int) int {
	for i = m.block(i + 1); m.token(i).is(js.CatchToken, js.FinallyToken); i = m.block(i) {
		i++
		if m.token(i).is(js.OpenParenToken) {
			i = m.group(i)
		}
	}
	return i
}

// forHeader marks the test and the update of a for loop.
func (m *marker) forHeader(keyword int) int {
	open := keyword + 1
	if m.token(open).is(js.AwaitToken) {
		open++
	}
	end := m.group(open)
	if clauses := m.split(m.inside(open), js.SemicolonToken); len(clauses) == 3 {
		m.showValue(clauses[1], Condition)
	}
	for i := open + 1; i < end; i = m.token(i).last + 1 {
		if m.token(i).is(js.SemicolonToken) &&
			!m.token(i+1).is(js.SemicolonToken, js.CloseParenToken) {
			m.after(i, m.at(keyword)+",")
		}
	}
	return end
}

// skipImport skips an import, or an export of a list of names.
func (m *marker) skipImport(i int) int {
	if after := m.token(i+1).last + 1; m.token(i).is(js.ExportToken) &&
		m.token(i+1).is(js.OpenBraceToken) && !m.token(after).is(js.FromToken) {
		return after
	}
	for !m.token(i).is(js.StringToken, js.ErrorToken) {
		i = m.token(i).last + 1
	}
	if word := m.token(i + 1).text; (word == "with" || word == "assert") &&
		m.token(i+2).is(js.OpenBraceToken) {
		i = m.token(i + 2).last
	}
	return i + 1
}
