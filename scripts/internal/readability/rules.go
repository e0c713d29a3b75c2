package main

import (
	"go/ast"
	"go/token"
	"strings"
)

const (
	missingBrackets = "&& is inside || without brackets; add them, or name the parts (see STYLE.md)"
	changeInHeader  = "this header changes state; move the statement to a line of its own " +
		"(see STYLE.md)"
)

// finding is a place that breaks a rule.
type finding struct {
	position token.Pos
	message  string
}

// check returns the findings in a file.
func check(file *ast.File) []finding {
	var findings []finding
	for node := range ast.Preorder(file) {
		if or := asBinary(node, token.LOR); or != nil {
			// An operand in brackets is an ast.ParenExpr, so it does not match here.
			for _, operand := range []ast.Expr{or.X, or.Y} {
				if asBinary(operand, token.LAND) != nil {
					findings = append(findings, finding{operand.Pos(), missingBrackets})
				}
			}
		}

		if statement := headerStatement(node); statement != nil && !isAllowedInHeader(statement) {
			findings = append(findings, finding{statement.Pos(), changeInHeader})
		}
	}
	return findings
}

// asBinary returns node if it is a binary expression with the given operator, and otherwise nil.
func asBinary(node ast.Node, operator token.Token) *ast.BinaryExpr {
	expression, ok := node.(*ast.BinaryExpr)
	if !ok || expression.Op != operator {
		return nil
	}
	return expression
}

// headerStatement returns the statement before the semicolon of an if or a switch, or nil.
func headerStatement(node ast.Node) ast.Stmt {
	switch node := node.(type) {
	case *ast.IfStmt:
		return node.Init
	case *ast.SwitchStmt:
		return node.Init
	case *ast.TypeSwitchStmt:
		return node.Init
	}
	return nil
}

// isAllowedInHeader reports whether a statement declares variables, or is one of the idioms
// "err = f()" and "value, ok = m[key]".
func isAllowedInHeader(statement ast.Stmt) bool {
	assignment, ok := statement.(*ast.AssignStmt)
	if !ok {
		return false
	}
	if assignment.Tok == token.DEFINE {
		return true
	}

	switch last := assignment.Lhs[len(assignment.Lhs)-1].(type) {
	case *ast.Ident:
		return isErrOrOK(last.Name)
	case *ast.SelectorExpr:
		return isErrOrOK(last.Sel.Name)
	}
	return false
}

// isErrOrOK reports whether the last word of a name is "err" or "ok", as in closeErr.
func isErrOrOK(name string) bool {
	if name == "err" || name == "ok" {
		return true
	}
	return strings.HasSuffix(name, "Err") || strings.HasSuffix(name, "OK")
}
