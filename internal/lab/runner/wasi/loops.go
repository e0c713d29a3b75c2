package wasi

import (
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"slices"
)

// loopHooks instruments the loops in the user's files with calls to the hooks package. It adds no
// lines, so stack traces keep their line numbers.
//
// Many working programs have a goroutine that polls without sleeping, such as
//
//	for !rf.killed() { rf.mu.Lock(); ...; rf.mu.Unlock() }
//
// On a real machine that only wastes CPU time, but here it would keep virtual time from advancing.
// Such a loop calls Poll, through which the host can put the goroutine to sleep. All other loops
// call Count, which only lets the host get a stack trace when the process has exceeded a limit.
//
// Seeds for math/rand are passed through Salt. A program that seeds with a constant or with its
// server number would otherwise choose the same timeouts on all servers, or in all runs.
type loopHooks struct {
	importPath string
	sites      []string // the locations of the loops that may poll, by the argument of Poll
}

// insert returns the instrumented text of a file, or nil if the file needs no instrumentation.
// name is the file's name in messages.
func (h *loopHooks) insert(fset *token.FileSet, file *ast.File, name string, text []byte) []byte {
	type insertion struct {
		offset int
		text   string
	}
	var insertions []insertion
	add := func(at token.Pos, text string) {
		insertions = append(insertions, insertion{fset.File(at).Offset(at), text})
	}
	const count = "raftariumHooks.Count();"

	ast.Inspect(file, func(node ast.Node) bool {
		switch s := node.(type) {
		case *ast.RangeStmt:
			add(s.Body.Lbrace+1, count)
		case *ast.CallExpr:
			if isSeeding(file, s) {
				add(s.Lparen+1, "raftariumHooks.Salt(")
				add(s.Args[0].End(), ")")
			}
		case *ast.SelectorExpr:
			if s.Sel.Name == "LoadLocation" { // there are no files from which to load time zones
				add(file.Name.End(), `; import _ "time/tzdata"`)
			}
		case *ast.BranchStmt:
			if s.Tok == token.GOTO {
				add(s.Pos(), count)
			}
		case *ast.ForStmt:
			if !mayPoll(s) {
				add(s.Body.Lbrace+1, count)
				break
			}

			// The counter is local to each execution of the loop, so short loops never call Poll.
			poll := fmt.Sprintf("raftariumHooks.Poll(%d)", len(h.sites))
			h.sites = append(h.sites, fmt.Sprintf("%s:%d", name, fset.Position(s.For).Line))
			if hasClauses(fset, s, text) {
				add(s.Body.Lbrace+1, "if raftariumHooks.Due() {"+poll+"};")
				break
			}

			add(s.For+token.Pos(len("for")), " raftariumCount := 1;")
			add(s.Body.Lbrace, "; raftariumCount++ ")
			add(s.Body.Lbrace+1, "if raftariumCount%64 == 0 {"+poll+"};")
		}
		return true
	})
	if len(insertions) == 0 {
		return nil
	}

	add(file.Name.End(), fmt.Sprintf("; import raftariumHooks %q", h.importPath))
	// An unused import is a compile error, so refer to raftariumHooks at least once. This is needed
	// if the only insertion so far was the import of time/tzdata.
	add(file.FileEnd, "\nvar _ = raftariumHooks.Count\n")

	slices.SortStableFunc(insertions, func(a, b insertion) int { return a.offset - b.offset })
	var out []byte
	done := 0
	for _, i := range insertions {
		out = append(append(out, text[done:i.offset]...), i.text...)
		done = i.offset
	}
	return append(out, text[done:]...)
}

// isSeeding reports whether a call is rand.Seed(x) or rand.NewSource(x) of package math/rand.
func isSeeding(file *ast.File, call *ast.CallExpr) bool {
	selector, ok := call.Fun.(*ast.SelectorExpr)
	if !ok || len(call.Args) != 1 ||
		(selector.Sel.Name != "Seed" && selector.Sel.Name != "NewSource") {
		return false
	}
	return slices.ContainsFunc(file.Imports, func(spec *ast.ImportSpec) bool {
		name := "rand"
		if spec.Name != nil {
			name = spec.Name.Name
		}
		return spec.Path.Value == `"math/rand"` && types.ExprString(selector.X) == name
	})
}

// hasClauses reports whether the header of a loop is written with semicolons.
func hasClauses(fset *token.FileSet, loop *ast.ForStmt, text []byte) bool {
	file := fset.File(loop.For)
	header := text[file.Offset(loop.For):file.Offset(loop.Body.Lbrace)]
	return loop.Init != nil || loop.Post != nil || slices.Contains(header, ';')
}

// mayPoll reports whether a loop could be waiting for another goroutine or for the clock. It
// assumes so if the loop calls a function or uses a channel, unless the loop has a bounded counter.
func mayPoll(loop *ast.ForStmt) bool {
	communicates := false
	counters := map[string]bool{}
	ast.Inspect(loop, func(node ast.Node) bool {
		switch n := node.(type) {
		case *ast.CallExpr:
			name, isName := n.Fun.(*ast.Ident)
			communicates = communicates || !isName || types.Universe.Lookup(name.Name) == nil
		case *ast.SelectStmt, *ast.SendStmt:
			communicates = true
		case *ast.UnaryExpr:
			communicates = communicates || n.Op == token.ARROW
		}
		return true
	})

	// Only unconditional statements count: a loop that sometimes increments may still be waiting.
	for _, statement := range append([]ast.Stmt{loop.Post}, loop.Body.List...) {
		switch s := statement.(type) {
		case *ast.IncDecStmt:
			counters[types.ExprString(s.X)] = true
		case *ast.AssignStmt:
			if s.Tok == token.ADD_ASSIGN || s.Tok == token.SUB_ASSIGN {
				counters[types.ExprString(s.Lhs[0])] = true
			}
		}
	}

	return communicates && !isBounded(loop.Cond, counters)
}

// isBounded reports whether a loop condition can be true only while a comparison with a counter
// holds.
func isBounded(condition ast.Expr, counters map[string]bool) bool {
	binary, ok := ast.Unparen(condition).(*ast.BinaryExpr)
	if !ok {
		return false
	}
	switch binary.Op {
	case token.LAND:
		return isBounded(binary.X, counters) || isBounded(binary.Y, counters)
	case token.LSS, token.LEQ, token.GTR, token.GEQ, token.NEQ:
		return counters[types.ExprString(binary.X)] || counters[types.ExprString(binary.Y)]
	}
	return false
}
