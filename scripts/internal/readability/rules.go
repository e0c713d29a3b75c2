package main

import (
	"go/ast"
	"go/token"
	"strings"
)

const (
	missingParentheses = "&& inside || needs parentheses; add them, or extract named booleans " +
		"(see STYLE.md)"
	sideEffectInInit = "side effect in the init statement of an if or a switch; move it to its " +
		"own line (see STYLE.md)"
)

// finding is a violation of a rule, with its position in the source.
type finding struct {
	position token.Pos
	message  string
}

func check(file *ast.File) []finding {
	var findings []finding
	for node := range ast.Preorder(file) {
		if or := asBinary(node, token.LOR); or != nil {
			// An operand in parentheses is an ast.ParenExpr, so asBinary returns nil for it.
			for _, operand := range []ast.Expr{or.X, or.Y} {
				if asBinary(operand, token.LAND) != nil {
					findings = append(findings, finding{operand.Pos(), missingParentheses})
				}
			}
		}

		if statement := initStatement(node); statement != nil && !isAllowedAsInit(statement) {
			findings = append(findings, finding{statement.Pos(), sideEffectInInit})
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

// initStatement returns the statement before the semicolon of an if or a switch, or nil.
func initStatement(node ast.Node) ast.Stmt {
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

// isAllowedAsInit reports whether a statement may be the init statement of an if or a switch. It
// allows a declaration with :=, and an assignment whose last target is a variable or field with a
// name that isErrOrOK accepts, such as "err = f()" or "value, ok = m[key]".
func isAllowedAsInit(statement ast.Stmt) bool {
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

// isErrOrOK reports whether a name is "err" or "ok", or ends in "Err" or "OK".
func isErrOrOK(name string) bool {
	if name == "err" || name == "ok" {
		return true
	}
	return strings.HasSuffix(name, "Err") || strings.HasSuffix(name, "OK")
}
