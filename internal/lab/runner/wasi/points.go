package wasi

import (
	_ "embed"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"path/filepath"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/internal/lab/step"
)

//go:embed guest/pauses.go
var pausesSource []byte

// saveMethods are the methods with which the versions of the MIT lab's persister save Raft's state.
var saveMethods = []string{"Save", "SaveRaftState", "SaveStateAndSnapshot"}

// pointHooks inserts a call of the hook Point before each statement that takes a lock or saves
// state. It recognises these statements by their syntax alone. A mistake cannot cause a false
// verdict, because on a real machine a goroutine can be preempted before any statement.
type pointHooks struct {
	importPath string
	fset       *token.FileSet
	// wrappers are the names of the functions that return with a lock held. The points are at their
	// callers, because a point inside would be the same for all lock sections.
	wrappers map[string]bool
	points   []step.Point
}

// addPoints instruments the user's files in the overlay, and returns the points by their number.
func (b *builder) addPoints(packages []listedPackage, overlay map[string][]byte) []step.Point {
	h := pointHooks{importPath: b.hooksPath, fset: token.NewFileSet(), wrappers: map[string]bool{}}
	var files []*ast.File
	var texts [][]byte
	for _, p := range packages {
		for _, name := range p.GoFiles {
			path := filepath.Join(p.Dir, name)
			text := overlay[path]
			if text == nil {
				text, _ = b.read(path) // instrument has already read and parsed each file
			}
			file, err := parser.ParseFile(h.fset, path, text, parser.SkipObjectResolution)
			if err == nil && b.Support[path] == nil {
				files, texts = append(files, file), append(texts, text)
				h.findWrappers(file)
			}
		}
	}
	for i, file := range files {
		path := h.fset.File(file.Pos()).Name()
		if changed := h.insert(file, filepath.ToSlash(b.relative(path)), texts[i]); changed != nil {
			overlay[path] = changed
		}
	}
	return h.points
}

// findWrappers records the functions that have "lock" in their name, and take a lock without
// releasing it.
func (h *pointHooks) findWrappers(file *ast.File) {
	for _, declaration := range file.Decls {
		f, ok := declaration.(*ast.FuncDecl)
		if !ok || f.Body == nil || !strings.Contains(strings.ToLower(f.Name.Name), "lock") {
			continue
		}
		if names := calledNames(f.Body); slices.ContainsFunc(names, isLock) &&
			!slices.Contains(names, "Unlock") && !slices.Contains(names, "RUnlock") {
			h.wrappers[f.Name.Name] = true
		}
	}
}

func isLock(name string) bool { return name == "Lock" || name == "RLock" }

// insert returns the instrumented text of a file, or nil if the file has no points. It adds no
// lines.
func (h *pointHooks) insert(file *ast.File, name string, text []byte) []byte {
	var found []ast.Stmt
	ast.Inspect(file, func(node ast.Node) bool {
		switch n := node.(type) {
		case *ast.FuncDecl:
			// The persister's own lock would be a second point for each save.
			return !h.wrappers[n.Name.Name] && (n.Recv == nil || len(n.Recv.List) == 0 ||
				types.ExprString(n.Recv.List[0].Type) != "*Persister")
		case *ast.BlockStmt:
			found = append(found, n.List...)
		case *ast.CaseClause:
			found = append(found, n.Body...)
		case *ast.CommClause:
			found = append(found, n.Body...)
		}
		return true
	})
	found = slices.DeleteFunc(found, func(s ast.Stmt) bool { return !h.locks(s) && !saves(s) })
	if len(found) == 0 {
		return nil
	}
	slices.SortFunc(found, func(a, b ast.Stmt) int { return int(a.Pos() - b.Pos()) })

	source := h.fset.File(file.Pos())
	done := source.Offset(file.Name.End())
	out := fmt.Appendf(slices.Clone(text[:done]), "; import raftariumPauses %q", h.importPath)
	for _, s := range found {
		at := source.Offset(s.Pos())
		out = fmt.Appendf(append(out, text[done:at]...), "raftariumPauses.Point(%d);",
			len(h.points))
		h.points = append(h.points, step.Point{File: name, Save: !h.locks(s),
			Line: source.PositionFor(s.Pos(), false).Line})
		done = at
	}
	return append(out, text[done:]...)
}

func (h *pointHooks) locks(s ast.Stmt) bool {
	return slices.ContainsFunc(calledNames(runsNow(s)), func(name string) bool {
		return isLock(name) || h.wrappers[name]
	})
}

// saves reports whether a statement calls the MIT lab's persister, or passes the name of the node
// "disk", to which a Maelstrom program sends its state.
func saves(s ast.Stmt) (found bool) {
	inspectNow(runsNow(s), func(node ast.Node) {
		literal, ok := node.(*ast.BasicLit)
		found = found || (ok && namesDisk(literal))
	})
	names := calledNames(runsNow(s))
	return (found && len(names) > 0) || slices.ContainsFunc(names, func(name string) bool {
		return slices.Contains(saveMethods, name)
	})
}

// namesDisk reports whether a literal seems to name the node "disk". Two examples are the literal
// "disk" itself, and JSON in a raw string, such as `{"dest": "disk"}`.
func namesDisk(literal *ast.BasicLit) bool {
	return literal.Value == `"disk"` ||
		(strings.HasPrefix(literal.Value, "`") && strings.Contains(literal.Value, `"disk"`))
}

// runsNow returns the part of a simple statement that runs when the statement is reached, or nil.
func runsNow(statement ast.Stmt) ast.Node {
	switch s := statement.(type) {
	case *ast.ExprStmt, *ast.AssignStmt, *ast.ReturnStmt:
		return s
	case *ast.DeferStmt:
		return s.Call.Fun // as in: defer rf.lock()()
	case *ast.IfStmt:
		return runsNow(s.Init)
	}
	return nil
}

// inspectNow visits the nodes below root, except for those in function literals.
func inspectNow(root ast.Node, visit func(ast.Node)) {
	if root == nil {
		return
	}
	ast.Inspect(root, func(node ast.Node) bool {
		_, isLiteral := node.(*ast.FuncLit)
		visit(node)
		return !isLiteral
	})
}

// calledNames returns the unqualified names of the functions and methods that root calls.
func calledNames(root ast.Node) (names []string) {
	inspectNow(root, func(node ast.Node) {
		if call, ok := node.(*ast.CallExpr); ok {
			switch f := call.Fun.(type) {
			case *ast.Ident:
				names = append(names, f.Name)
			case *ast.SelectorExpr:
				names = append(names, f.Sel.Name)
			}
		}
	})
	return names
}
