package tidy

import (
	"go/ast"
	"go/importer"
	"go/parser"
	"go/token"
	"go/types"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// pure is all of the standard library that deterministic code may use. It has no clock, goroutine,
// randomness, disk or network. Unlike a deny list, it stays correct when Go gains a package.
var pure = []string{"bufio", "bytes", "cmp", "container/heap", "embed", "encoding", "errors",
	"fmt", "hash/crc32", "hash/crc64", "hash/fnv", "io", "iter", "maps", "math/bits", "slices",
	"sort", "strconv", "strings", "unicode"}

// deterministic are the folders whose results depend on their arguments alone.
var deterministic = []string{"raft", "internal/traces", "internal/explain", "internal/runs",
	"internal/text/textfile", "internal/testenv/tracetest"}

// TestPurity checks the imports of the deterministic folders, and of our packages that they link.
func TestPurity(t *testing.T) {
	mustBePure := map[string]bool{}
	for _, p := range list(t, platforms[0]) {
		if inPackages(t, p.name(), deterministic...) {
			mustBePure[p.ImportPath] = true
			for _, dep := range p.Deps {
				mustBePure[dep] = true
			}
		}
	}
	for _, p := range list(t, platforms[0]) {
		if !mustBePure[p.ImportPath] {
			continue
		}
		for _, imp := range p.Imports {
			if inPackages(t, p.name(), "internal/traces/linear") &&
				imp == "github.com/anishathalye/porcupine" {
				continue
			}
			// These two packages only convert bytes, and link neither os nor time.
			isTextDecoder := under(imp, "golang.org/x/text/encoding/unicode",
				"golang.org/x/text/transform")
			if p.name() == "internal/text/textfile" && isTextDecoder {
				continue
			}
			if !strings.HasPrefix(imp, module) && !under(imp, pure...) {
				t.Errorf("%s may not import %s: %s and the packages that they link use no clock, "+
					"goroutine, randomness, disk or network", p.name(), imp,
					strings.Join(deterministic, ", "))
			}
		}
	}
}

// TestDeterminism checks that no code in the deterministic folders ranges over a map, uses a
// floating-point number or changes a package variable. Each of these could make two runs with the
// same seed differ.
func TestDeterminism(t *testing.T) {
	l := newLoader(t, func(p pkg) bool {
		return inPackages(t, p.name(), deterministic...) &&
			!inPackages(t, p.name(), "internal/traces/linear")
	})
	for _, p := range l.packages {
		files, info := l.load(p)
		d := &determinism{t: t, fset: l.fset, info: info}
		for _, f := range files {
			ast.Inspect(f, d.visit)
		}
	}
}

// loader reads packages with their types. It takes the types of their imports from the compiler's
// export data in the build cache, which is much faster than checking the imports' sources.
type loader struct {
	t        *testing.T
	fset     *token.FileSet
	imp      types.Importer
	packages []pkg
}

// newLoader returns a loader for the selected packages of the project.
func newLoader(t *testing.T, selected func(pkg) bool) *loader {
	t.Helper()
	l := &loader{t: t, fset: token.NewFileSet()}
	args := []string{"list", "-export", "-deps", "-f", "{{.ImportPath}} {{.Export}}"}
	for _, p := range list(t, platforms[0]) {
		if selected(p) {
			l.packages, args = append(l.packages, p), append(args, p.ImportPath)
		}
	}
	exports := map[string]string{}
	for line := range strings.Lines(string(goOutput(t, platforms[0], args...))) {
		path, file, _ := strings.Cut(strings.TrimSpace(line), " ")
		exports[path] = file
	}
	l.imp = importer.ForCompiler(l.fset, "gc", func(path string) (io.ReadCloser, error) {
		return os.Open(exports[path])
	})
	return l
}

func (l *loader) load(p pkg) ([]*ast.File, *types.Info) {
	l.t.Helper()
	var files []*ast.File
	for _, name := range p.GoFiles {
		f, err := parser.ParseFile(l.fset, filepath.Join(p.Dir, name), nil, 0)
		if err != nil {
			l.t.Fatal(err)
		}
		files = append(files, f)
	}
	info := &types.Info{Types: map[ast.Expr]types.TypeAndValue{}, Uses: map[*ast.Ident]types.Object{}}
	conf := types.Config{Importer: l.imp}
	if _, err := conf.Check(p.ImportPath, l.fset, files, info); err != nil {
		l.t.Fatalf("%s: %v", p.name(), err)
	}
	return files, info
}

type determinism struct {
	t      *testing.T
	fset   *token.FileSet
	info   *types.Info
	sorted []ast.Expr // arguments of slices.Sorted*
}

func (d *determinism) errorf(at token.Pos, why string) {
	d.t.Errorf("%s: %s", d.fset.Position(at), why)
}

func (d *determinism) visit(n ast.Node) bool {
	switch n := n.(type) {
	case *ast.RangeStmt:
		if _, isMap := d.info.TypeOf(n.X).Underlying().(*types.Map); isMap {
			d.errorf(n.Pos(), "range over a map; use slices.Sorted(maps.Keys(m))")
		}
	case *ast.CallExpr:
		d.call(n)
	case *ast.AssignStmt:
		if n.Tok != token.DEFINE {
			for _, lhs := range n.Lhs {
				d.assigned(lhs)
			}
		}
	case *ast.IncDecStmt:
		d.assigned(n.X)
	case ast.Expr:
		if tv, ok := d.info.Types[n]; ok && tv.IsValue() && isFloat(tv.Type) {
			d.errorf(n.Pos(), "a floating-point number; use microseconds or parts per million")
			return false
		}
	}
	return true
}

// call lets maps.Keys, Values and All pass only as arguments of slices.Sorted*.
func (d *determinism) call(call *ast.CallExpr) {
	name := d.callee(call)
	switch {
	case strings.HasPrefix(name, "slices.Sorted"):
		d.sorted = append(d.sorted, call.Args...)
	case name == "maps.Keys", name == "maps.Values", name == "maps.All":
		for _, s := range d.sorted {
			if s == ast.Expr(call) {
				return
			}
		}
		d.errorf(call.Pos(), name+" outside slices.Sorted: its order is chance")
	}
}

func (d *determinism) callee(call *ast.CallExpr) string {
	fun := call.Fun
	if index, ok := fun.(*ast.IndexExpr); ok {
		fun = index.X
	}
	sel, ok := fun.(*ast.SelectorExpr)
	if !ok {
		return ""
	}
	if f, ok := d.info.Uses[sel.Sel].(*types.Func); ok && f.Pkg() != nil {
		return f.Pkg().Path() + "." + f.Name()
	}
	return ""
}

// assigned refuses writes to package variables, through indexes and fields as well.
func (d *determinism) assigned(e ast.Expr) {
	for {
		switch x := e.(type) {
		case *ast.IndexExpr:
			e = x.X
			continue
		case *ast.SelectorExpr:
			e = x.X
			continue
		case *ast.StarExpr:
			e = x.X
			continue
		case *ast.Ident:
			v, ok := d.info.Uses[x].(*types.Var)
			if ok && v.Pkg() != nil && v.Parent() == v.Pkg().Scope() {
				d.errorf(x.Pos(), "a package variable is changed; state belongs into a value")
			}
		}
		return
	}
}

func isFloat(t types.Type) bool {
	b, ok := t.Underlying().(*types.Basic)
	return ok && b.Info()&types.IsFloat != 0
}
