package gocode

// This file finds the code that can run while the core handles one variant of a message.

import (
	"go/ast"
	"go/token"
	"go/types"
	"slices"
	"strconv"
	"strings"
)

// outcomeFields are the boolean fields that select how a message is handled. The first one that a
// type has splits it into two variants. Package inspect reports the value of the same field.
var outcomeFields = []string{"Success", "Installed", "Granted", "Pre"}

// variant is a type of message, and the value of its outcome field if it has one.
type variant struct {
	typeName string
	field    types.Object // nil if the type has no outcome field
	value    bool
}

// key returns the variant's key in Index.Messages, such as "appendentriesreply/true".
func (v variant) key() string {
	if v.field == nil {
		return strings.ToLower(v.typeName)
	}
	return strings.ToLower(v.typeName) + "/" + strconv.FormatBool(v.value)
}

func (c *core) variants(typeName string) []variant {
	body := c.scope.Lookup(typeName).Type()
	for _, name := range outcomeFields {
		if field, _, _ := types.LookupFieldOrMethod(body, false, nil, name); field != nil {
			return []variant{{typeName, field, true}, {typeName, field, false}}
		}
	}
	return []variant{{typeName: typeName}}
}

// span is a range of source positions, without its end.
type span struct{ start, end token.Pos }

// reach maps each function that can run to its branches that cannot.
type reach map[*function][]span

func (r reach) includes(s step) bool {
	skipped, runs := r[s.in]
	return runs &&
		!slices.ContainsFunc(skipped, func(x span) bool {
			return x.start <= s.pos &&
				s.pos < x.end
		})
}

// reachOf follows all calls from the dispatcher, except those in branches that v excludes.
func (c *core) reachOf(v variant) reach {
	r := reach{}
	var visit func(f *function)
	visit = func(f *function) {
		if _, seen := r[f]; seen {
			return
		}
		r[f] = c.skipped(f, v)
		for call := range nodes[*ast.CallExpr](f.body) {
			if callee := c.callee(call); callee != nil && r.includes(step{f, call.Pos()}) {
				visit(callee)
			}
		}
	}
	visit(c.named(dispatcher))
	return r
}

// branch pairs the body of an if statement or a case with whether its condition holds.
type branch struct {
	body         []ast.Stmt
	holds, known bool
}

// skipped returns the parts of f that do not run for a variant.
func (c *core) skipped(f *function, v variant) (spans []span) {
	for block := range nodes[*ast.BlockStmt](f.body) {
		for _, statement := range block.List {
			certain := true // no earlier branch of this statement may have been taken
			for _, b := range c.branches(statement, v) {
				if len(b.body) == 0 {
					certain = certain && b.known && !b.holds
					continue
				}
				last := b.body[len(b.body)-1]
				_, returns := last.(*ast.ReturnStmt)
				switch {
				case !b.known:
					certain = false
				case !b.holds:
					spans = append(spans, span{b.body[0].Pos(), last.End()})
				case returns && certain:
					spans = append(spans, span{last.End(), block.End()})
				default:
					spans = append(spans, span{last.End(), statement.End()})
				}
			}
		}
	}
	return spans
}

// branches lists the alternatives of a conditional statement in source order, without else and
// default. It returns nil for other statements.
func (c *core) branches(statement ast.Stmt, v variant) (all []branch) {
	switch s := statement.(type) {
	case *ast.IfStmt:
		holds, known := c.evaluate(s.Cond, v)
		return []branch{{s.Body.List, holds, known}}
	case *ast.SwitchStmt:
		for _, item := range s.Body.List {
			b, clause := branch{}, item.(*ast.CaseClause)
			b.body = clause.Body
			if s.Tag == nil && len(clause.List) == 1 {
				b.holds, b.known = c.evaluate(clause.List[0], v)
			}
			all = append(all, b)
		}
	case *ast.TypeSwitchStmt:
		for assertion := range nodes[*ast.TypeAssertExpr](s.Assign) {
			if typeName(assertion.X) != "m.Body" {
				return nil
			}
		}
		for _, item := range s.Body.List {
			clause := item.(*ast.CaseClause)
			listed := slices.ContainsFunc(clause.List,
				func(e ast.Expr) bool { return typeName(e) == v.typeName })
			all = append(all, branch{clause.Body, listed, clause.List != nil})
		}
	}
	return all
}

// evaluate returns the value of a condition, if the variant's outcome field determines it.
func (c *core) evaluate(e ast.Expr, v variant) (value, known bool) {
	switch e := ast.Unparen(e).(type) {
	case *ast.SelectorExpr:
		return v.value, v.field != nil && c.object(e) == v.field
	case *ast.UnaryExpr:
		value, known = c.evaluate(e.X, v)
		return !value, known && e.Op == token.NOT
	case *ast.BinaryExpr:
		if e.Op != token.LAND && e.Op != token.LOR {
			return false, false
		}
		decisive := e.Op == token.LOR // the value of one operand that decides the result
		x, knownX := c.evaluate(e.X, v)
		y, knownY := c.evaluate(e.Y, v)
		if (knownX && x == decisive) || (knownY && y == decisive) {
			return decisive, true
		}
		return !decisive, knownX && knownY
	}
	return false, false
}
