package downcause_test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"testing"

	"github.com/raftarium/raftarium/internal/text/downcause"
)

// literalCauses maps each file that uses string literals for causes to the causes that it uses.
var literalCauses = map[string][]string{
	"raft/sim/cluster.go": {downcause.Killed},
	"raft/sim/command.go": {downcause.Killed, downcause.Died},
	"raft/sim/damage.go":  {downcause.DiskError, downcause.DiskFull},
	"raft/sim/revive.go":  {downcause.Wiped, downcause.DamagedLog},
	"raft/sim/server.go":  {downcause.Wiped, downcause.DamagedLog, downcause.Broken},

	"internal/traces/world/apply_node.go": {downcause.Wiped, downcause.Stopped},
	"internal/traces/world/apply_note.go": {downcause.Stopped},
	"internal/explain/eventtext/sentence.go": {downcause.Killed, downcause.Died, downcause.PowerLost,
		downcause.DiskError, downcause.DamagedLog, downcause.Wiped, downcause.Removed,
		downcause.Broken},

	"server/internal/tools/supervisor/news.go":       {downcause.Killed},
	"server/internal/tools/supervisor/succession.go": {downcause.Wiped},
	"server/internal/tools/supervisor/supervisor.go": {downcause.Killed, downcause.Died},

	"viz/panel/nodes.go": {downcause.Wiped, downcause.DamagedLog},
}

// holdsCause matches the variables and fields that hold a cause in those files.
var holdsCause = regexp.MustCompile(`^(why|Why|[bc]\.Why|n\.Down|n\.Cause)$`)

// causesIn returns the causes that a file has as string literals, sorted and without duplicates. It
// finds them in assignments, comparisons and switch cases, and in calls of the simulator's method
// crash.
func causesIn(file *ast.File) []string {
	var causes []string
	add := func(values ...ast.Expr) {
		for _, value := range values {
			literal, ok := value.(*ast.BasicLit)
			if ok && literal.Kind == token.STRING && literal.Value != `""` {
				text, _ := strconv.Unquote(literal.Value) // the parser has checked it
				causes = append(causes, text)
			}
		}
	}
	addIfCause := func(holder ast.Expr, values ...ast.Expr) {
		if holder != nil && holdsCause.MatchString(types.ExprString(holder)) {
			add(values...)
		}
	}

	for node := range ast.Preorder(file) {
		switch node := node.(type) {
		case *ast.KeyValueExpr:
			addIfCause(node.Key, node.Value)
		case *ast.BinaryExpr:
			if node.Op == token.EQL || node.Op == token.NEQ {
				addIfCause(node.X, node.Y)
			}
		case *ast.AssignStmt:
			for i, value := range node.Rhs {
				addIfCause(node.Lhs[i], value)
			}
		case *ast.SwitchStmt:
			for _, clause := range node.Body.List {
				addIfCause(node.Tag, clause.(*ast.CaseClause).List...)
			}
		case *ast.CallExpr:
			if method, ok := node.Fun.(*ast.SelectorExpr); ok && method.Sel.Name == "crash" {
				add(node.Args...)
			}
		}
	}

	slices.Sort(causes)
	return slices.Compact(causes)
}

func TestStringLiteralsMatchTheConstants(t *testing.T) {
	for path, causes := range literalCauses {
		file, err := parser.ParseFile(token.NewFileSet(), filepath.Join("../../..", path), nil, 0)
		if err != nil {
			t.Fatal(err)
		}

		want := slices.Sorted(slices.Values(causes))
		if got := causesIn(file); !slices.Equal(got, want) {
			t.Errorf("%s has the causes %q, want %q", path, got, want)
		}
	}
}
