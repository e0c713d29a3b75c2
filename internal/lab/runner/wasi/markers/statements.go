package markers

import (
	"bytes"
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"slices"
)

// function marks the statements of one function body. Markers are separate statements and
// conditions are never wrapped, so the compiler still removes branches such as "if debug".
type function struct {
	*editor
	id int
}

// markFunctions marks all functions and function literals of the file.
func (e *editor) markFunctions() {
	ast.Inspect(e.syntax, func(node ast.Node) bool {
		var body *ast.BlockStmt
		switch f := node.(type) {
		case *ast.FuncDecl:
			body = f.Body
		case *ast.FuncLit:
			body = f.Body
		}
		if body != nil {
			e.functions++
			function{e, e.functions}.list(body.List)
		}
		return true
	})
}

// site adds a node to the table, and returns its index.
func (f function) site(node ast.Node) int {
	s := Site{File: f.Name, Line: f.positions.PositionFor(node.Pos(), false).Line, Function: f.id}
	if n, ok := node.(*ast.ReturnStmt); ok {
		s.Returns = !slices.ContainsFunc(n.Results, isCall)
	}
	f.Sites = append(f.Sites, s)
	return len(f.Sites) - 1
}

func event(site int, kind Kind) Event { return Event(Kind(site)*kinds + kind) }

func marker(site int, kind Kind) string {
	if kind == Begins {
		return fmt.Sprintf("%s.Begin(%d);", hooks, event(site, kind))
	}
	return fmt.Sprintf("%s.Note(%d);", hooks, event(site, kind))
}

func (f function) list(statements []ast.Stmt) {
	for i, s := range statements {
		f.statement(s, s.Pos(), i == len(statements)-1)
	}
}

// statement marks s and the statements in it. The first marker is inserted at start, which is the
// position of s or of its labels. isLast is true for the last statement of a block.
func (f function) statement(s ast.Stmt, start token.Pos, isLast bool) {
	switch s := s.(type) {
	case *ast.LabeledStmt:
		f.statement(s.Stmt, start, isLast)
		return
	case *ast.BlockStmt:
		f.list(s.List)
		return
	case *ast.ForStmt, *ast.RangeStmt, *ast.SwitchStmt, *ast.TypeSwitchStmt, *ast.SelectStmt:
		// A label must stay directly before these statements, because break and continue name it.
	default:
		start = s.Pos() // after the labels, so that goto reaches the marker
	}

	if f.isSkipped(s) {
		return
	}

	site := f.site(s)
	f.insert(start, "%s", marker(site, Begins))
	if needsFinished(s, isLast) || slices.Contains(f.declarations, s) {
		f.insert(s.End(), ";%s.Note(%d)", hooks, event(site, Finished))
	}

	switch s := s.(type) {
	case *ast.SendStmt:
		f.offer(s, start, event(site, Sends))
	case *ast.IfStmt:
		f.branches(s, site)
	case *ast.ForStmt:
		f.post(s.Post)
		f.list(s.Body.List)
	case *ast.RangeStmt:
		f.list(s.Body.List)
	case *ast.SwitchStmt:
		f.clauses(s.Body, start)
	case *ast.TypeSwitchStmt:
		f.clauses(s.Body, start)
	case *ast.SelectStmt:
		f.clauses(s.Body, start)
	}
}

// isSkipped reports whether a statement does nothing at run time, or is one of the other hooks.
func (f function) isSkipped(s ast.Stmt) bool {
	switch s := s.(type) {
	case *ast.EmptyStmt:
		return true
	case *ast.DeclStmt:
		return s.Decl.(*ast.GenDecl).Tok != token.VAR
	}
	return bytes.HasPrefix(bytes.TrimPrefix(f.source(s), []byte("if ")), []byte("raftarium"))
}

// branches marks both outcomes of an if statement, and adds an else branch if there is none.
func (f function) branches(s *ast.IfStmt, site int) {
	f.insert(s.Body.Lbrace+1, "%s", marker(site, True))
	f.list(s.Body.List)
	switch other := s.Else.(type) {
	case nil:
		f.insert(s.End(), " else {%s}", marker(site, False))
	case *ast.BlockStmt:
		f.insert(other.Lbrace+1, "%s", marker(site, False))
		f.list(other.List)
	default:
		f.insert(other.Pos(), "{%s", marker(site, False))
		f.statement(other, other.Pos(), true)
		f.insert(other.End(), "}")
	}
}

// post marks the post statement of a loop if it assigns to a field, as rf.lastApplied++ does. Only
// one simple statement is allowed there, so it is wrapped in a function literal.
func (f function) post(s ast.Stmt) {
	if slices.ContainsFunc(targets(s), func(x ast.Expr) bool { return identifier(x) == "" }) {
		site := f.site(s)
		f.insert(s.Pos(), "func() {%s", marker(site, Begins))
		f.insert(s.End(), ";%s}()", marker(site, Finished))
	}
}

// clauses marks the cases of a switch or select statement whose first marker is at start.
func (f function) clauses(body *ast.BlockStmt, start token.Pos) {
	for _, clause := range body.List {
		site := f.site(clause)
		switch c := clause.(type) {
		case *ast.CaseClause:
			f.insert(c.Colon+1, "%s", marker(site, Begins))
			if c.List != nil {
				f.insert(c.Colon+1, "%s", marker(site, True))
			}
			f.list(c.Body)
		case *ast.CommClause:
			if send, ok := c.Comm.(*ast.SendStmt); ok {
				f.offer(send, start, event(site, MaySend))
			}
			if len(targets(c.Comm)) > 0 {
				f.insert(c.Colon+1, "%s", marker(site, Finished))
			}
			f.insert(c.Colon+1, "%s", marker(site, Begins))
			f.list(c.Body)
		}
	}
}

// offer reports the channel of a send statement, if evaluating it twice has no effect.
func (f function) offer(s *ast.SendStmt, at token.Pos, e Event) {
	if f.Constructor != "" && isFieldPath(s.Chan) {
		f.insert(at, "%s.Offer(%d, %s);", hooks, e, types.ExprString(s.Chan))
	}
}

// targets returns the existing variables to which a statement assigns.
func targets(s ast.Stmt) []ast.Expr {
	switch s := s.(type) {
	case *ast.AssignStmt:
		if s.Tok != token.DEFINE {
			return s.Lhs
		}
	case *ast.IncDecStmt:
		return []ast.Expr{s.X}
	}
	return nil
}

// isFieldPath reports whether x is a name followed by any number of selectors.
func isFieldPath(x ast.Expr) bool {
	if selector, ok := ast.Unparen(x).(*ast.SelectorExpr); ok {
		return isFieldPath(selector.X)
	}
	return identifier(x) != ""
}

// identifier returns the name that x consists of, or "".
func identifier(x ast.Expr) string {
	if name, ok := ast.Unparen(x).(*ast.Ident); ok {
		return name.Name
	}
	return ""
}

func isCall(x ast.Expr) bool {
	_, ok := ast.Unparen(x).(*ast.CallExpr)
	return ok
}

// needsFinished reports whether a statement needs a marker after it. Changes are attributed to the
// statement of the previous marker, which may otherwise belong to another function or goroutine.
func needsFinished(s ast.Stmt, isLast bool) bool {
	switch s := s.(type) {
	case *ast.AssignStmt, *ast.IncDecStmt:
		if len(targets(s)) > 0 {
			return isLast || countCalls(s) > 0
		}
	case *ast.ExprStmt:
		if call, ok := ast.Unparen(s.X).(*ast.CallExpr); ok && identifier(call.Fun) == "panic" {
			return false // it must remain the last statement
		}
	default:
		return false
	}
	return countCalls(s) > 1 // as in copy(rf.log[rf.offset():], entries)
}

// countCalls returns the number of calls and receives in a statement. Built-in functions count,
// because many programs declare their own min and max.
func countCalls(s ast.Stmt) (count int) {
	ast.Inspect(s, func(node ast.Node) bool {
		switch n := node.(type) {
		case *ast.CallExpr:
			count++
		case *ast.UnaryExpr:
			if n.Op == token.ARROW {
				count++
			}
		case *ast.FuncLit:
			return false
		}
		return true
	})
	return count
}
