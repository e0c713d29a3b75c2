package gocode

import (
	"go/ast"
	"go/constant"
	"go/token"
	"go/types"
	"slices"
)

// noteSite is a place where the core creates a note.
type noteSite struct {
	in      *function
	pos     token.Pos
	kind    ast.Expr
	reasons []ast.Expr // everything that is assigned to the note's field Why
}

// noteSites finds the composite literals of type Note, and the calls of newNote.
func (c *core) noteSites() (sites []noteSite) {
	for _, f := range c.functions {
		for e := range nodes[ast.Expr](f.body) {
			site := noteSite{in: f, pos: e.Pos()}
			if call, ok := e.(*ast.CallExpr); ok && c.callee(call) != nil &&
				c.callee(call).name == "Node.newNote" {
				site.kind = call.Args[0]
			}
			if literal, ok := e.(*ast.CompositeLit); ok && typeName(literal.Type) == "Note" {
				site.kind = fieldValue(literal, "Kind")
				if why := fieldValue(literal, "Why"); why != nil {
					site.reasons = []ast.Expr{why}
				}
			}
			if site.kind != nil {
				site.reasons = append(site.reasons, c.laterReasons(f, e)...)
				sites = append(sites, site)
			}
		}
	}
	return sites
}

func fieldValue(literal *ast.CompositeLit, name string) ast.Expr {
	for _, element := range literal.Elts {
		if field, ok := element.(*ast.KeyValueExpr); ok && types.ExprString(field.Key) == name {
			return field.Value
		}
	}
	return nil
}

// laterReasons returns what f assigns to the field Why of the variable that holds a note.
func (c *core) laterReasons(f *function, note ast.Expr) (reasons []ast.Expr) {
	var variable types.Object
	for a := range nodes[*ast.AssignStmt](f.body) {
		for i, target := range a.Lhs[:len(a.Rhs)] {
			if a.Rhs[i] == note {
				variable = c.object(target)
			} else if field, ok := target.(*ast.SelectorExpr); ok && field.Sel.Name == "Why" &&
				variable != nil && c.object(field.X) == variable {
				reasons = append(reasons, a.Rhs[i])
			}
		}
	}
	return reasons
}

// step is a source location on a value's data-flow path.
type step struct {
	in  *function
	pos token.Pos
}

// origin is a value that an expression can have, and the data-flow path back to the
// expression that produces it.
type origin struct {
	value int64
	known bool // false if the value is not a constant of the package, such as a message's field
	path  []step
}

// functions returns the number of different functions on the path.
func (o origin) functions() int {
	all := map[*function]bool{}
	for _, s := range o.path {
		all[s.in] = true
	}
	return len(all)
}

// origins returns the values that result number result of an expression can have. The expression
// is in the function of the last step of path. seen holds the variables that are being followed.
//
// The analysis ignores conditions, so it can find values that never reach the expression.
func (c *core) origins(e ast.Expr, result int, path []step, seen []types.Object) (found []origin) {
	here := path[len(path)-1].in
	then := func(in *function, pos token.Pos) []step {
		return append(slices.Clip(path), step{in, pos})
	}

	if value := c.info.Types[e].Value; value != nil {
		n, _ := constant.Int64Val(value)
		return []origin{{n, true, path}}
	}

	if call, ok := e.(*ast.CallExpr); ok && c.callee(call) != nil {
		callee := c.callee(call)
		for r := range nodes[*ast.ReturnStmt](callee.body) {
			if result < len(r.Results) && !inLiteral(callee, r) {
				found = append(found,
					c.origins(r.Results[result], 0, then(callee, r.Pos()), seen)...)
			}
		}
		return found
	}

	variable := c.object(e)
	if _, isName := e.(*ast.Ident); !isName || variable == nil {
		return []origin{{path: path}}
	}
	if slices.Contains(seen, variable) {
		return nil
	}
	seen = append(slices.Clip(seen), variable)

	for a := range nodes[*ast.AssignStmt](here.body) {
		for i, target := range a.Lhs {
			if c.object(target) != variable || a.Pos() > e.Pos() {
				continue
			}
			from, result := a.Rhs[0], i // one call with several results
			if len(a.Rhs) == len(a.Lhs) {
				from, result = a.Rhs[i], 0
			}
			found = append(found, c.origins(from, result, then(here, a.Pos()), seen)...)
		}
	}

	for _, caller := range c.callersOn(path) {
		if i := c.parameter(here, variable); i >= 0 {
			found = append(found,
				c.origins(caller.expr.Args[i], 0, then(caller.in, caller.expr.Pos()), seen)...)
		}
	}

	if c.isZeroed(here, variable) {
		found = append(found, origin{known: true, path: path})
	}
	return found
}

// callersOn returns the calls of the last function on a path. If the path has entered that function
// from one of its callers, only the calls in that caller count.
func (c *core) callersOn(path []step) []call {
	all := c.calls[path[len(path)-1].in]
	for _, s := range slices.Backward(path) {
		if s.in == path[len(path)-1].in {
			continue
		}
		own := slices.DeleteFunc(slices.Clone(all), func(c call) bool { return c.in != s.in })
		if len(own) > 0 {
			return own
		}
		break
	}
	return all
}

// parameter returns the position of a variable among the parameters of f, or -1.
func (c *core) parameter(f *function, variable types.Object) int {
	var names []*ast.Ident
	for _, field := range f.signature.Params.List {
		names = append(names, field.Names...)
	}
	return slices.IndexFunc(names, func(n *ast.Ident) bool { return c.info.Defs[n] == variable })
}

// isZeroed reports whether f declares a variable without a value.
func (c *core) isZeroed(f *function, variable types.Object) bool {
	for spec := range nodes[*ast.ValueSpec](f.body) {
		if len(spec.Values) == 0 && spec.Pos() <= variable.Pos() && variable.Pos() < spec.End() {
			return true
		}
	}
	return false
}

// inLiteral reports whether a statement of f belongs to a function literal inside f.
func inLiteral(f *function, s ast.Stmt) bool {
	for literal := range nodes[*ast.FuncLit](f.body) {
		if literal.Pos() <= s.Pos() && s.End() <= literal.End() {
			return true
		}
	}
	return false
}
