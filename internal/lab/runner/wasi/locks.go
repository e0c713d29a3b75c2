package wasi

import (
	"go/ast"
	"go/token"
	"go/types"
	"maps"
	"strings"
)

// lockedLines maps each line that appears to run while its function holds a lock to the line that
// acquired the lock. Go does not record the holder of a mutex, so this static estimate helps to
// explain a deadlock. It is never used to detect a deadlock.
func lockedLines(fset *token.FileSet, file *ast.File) map[int]int {
	w := lockWalker{fset: fset, lockedAt: map[int]int{}}
	// Outer functions are visited first, so a function literal overwrites the marks of its lines.
	ast.Inspect(file, func(node ast.Node) bool {
		switch f := node.(type) {
		case *ast.FuncDecl:
			if f.Body != nil {
				w.block(f.Body.List, heldLocks{})
			}
		case *ast.FuncLit:
			w.block(f.Body.List, heldLocks{})
		}
		return true
	})
	return w.lockedAt
}

// heldLocks maps the expression that names a lock, such as "rf.mu", to the line that acquired it.
type heldLocks map[string]int

type lockWalker struct {
	fset     *token.FileSet
	lockedAt map[int]int
}

// block records the held locks for each line of a list of statements. Lock operations in a nested
// block are assumed not to affect the code after that block, because the block usually returns:
//
//	if done { mu.Unlock(); return }
func (w *lockWalker) block(statements []ast.Stmt, held heldLocks) {
	held = maps.Clone(held)
	for _, statement := range statements {
		first := w.fset.Position(statement.Pos()).Line
		w.mark(first, w.fset.Position(statement.End()).Line, held)

		switch lock, method := methodCall(statement); {
		case strings.HasSuffix(method, "unlock"):
			delete(held, lock)
		case strings.HasSuffix(method, "lock"):
			held[lock] = first
		}

		ast.Inspect(statement, func(node ast.Node) bool {
			switch n := node.(type) {
			case *ast.BlockStmt:
				w.block(n.List, held)
			case *ast.CaseClause:
				w.block(n.Body, held)
			case *ast.CommClause:
				w.block(n.Body, held)
			case *ast.FuncLit:
			default:
				return true
			}
			return false
		})
	}
}

func (w *lockWalker) mark(first, last int, held heldLocks) {
	acquired := 0
	for _, line := range held {
		acquired = max(acquired, line)
	}
	for line := first; line <= last; line++ {
		delete(w.lockedAt, line)
		if acquired != 0 {
			w.lockedAt[line] = acquired
		}
	}
}

// methodCall returns the receiver and the lower-case method name of a Lock or Unlock statement. It
// returns empty strings for any other statement.
func methodCall(statement ast.Stmt) (receiver, method string) {
	expression, ok := statement.(*ast.ExprStmt)
	if !ok {
		return "", ""
	}
	call, ok := expression.X.(*ast.CallExpr)
	if !ok {
		return "", ""
	}
	selector, ok := call.Fun.(*ast.SelectorExpr)
	if !ok {
		return "", ""
	}
	switch name := strings.ToLower(selector.Sel.Name); name {
	case "lock", "rlock", "unlock", "runlock":
		return types.ExprString(selector.X), name
	}
	return "", ""
}
