//go:build linux

package access

// An http.ServeMux cannot list its patterns, so this file finds them in the source code.

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"net/http"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// routePattern matches a ServeMux pattern, or the method of one whose path is not a constant.
var routePattern = regexp.MustCompile(`^(([A-Z]+ )?/\S+|([A-Z]+ )?/|[A-Z]+ )$`)

// dispatchers are the patterns that only pass requests on to routes that have rows.
var dispatchers = []string{"/", "/v1/", "/v1/kv", "/v1/ledger", "/v1/ledger/", "/v1/call/", "/v1/backup", "/v1/groups"}

func TestEveryRegisteredPatternHasARow(t *testing.T) {
	for _, pattern := range registeredPatterns(t) {
		hasRow := slices.ContainsFunc(routes, func(r route) bool { return r.pattern == pattern })
		if !hasRow && !slices.Contains(dispatchers, pattern) {
			t.Errorf("the pattern %q has no row: add one to routes_test.go", pattern)
		}
	}
}

// checkOnlyListedRoutes requests the path of every pattern of every program, with every method. The
// program must respond with 404 or 405, unless the table has a row for it and that request.
func checkOnlyListedRoutes(t *testing.T, p *program, patterns []string) {
	rows, listed := http.NewServeMux(), map[string]bool{}
	for _, r := range routes {
		if r.in&p.kind != 0 && !listed[r.pattern] {
			listed[r.pattern] = true
			rows.Handle(r.pattern, http.NotFoundHandler())
		}
	}

	v := &visit{program: p, path: p.directPath(), credential: p.bestCredential()}
	for _, pattern := range patterns {
		if (route{pattern: pattern}).target() == "/" {
			continue // the web UI's files, which respond with 503 until they are built
		}
		for _, method := range []string{"GET", "POST", "PUT", "PATCH", "DELETE"} {
			req := v.request(t, method, route{pattern: pattern}.target())
			if _, row := rows.Handler(req); row != "" {
				continue
			}
			if status := send(t, req); status != http.StatusNotFound && status != http.StatusMethodNotAllowed {
				t.Errorf("%s %s returns status %d, but has no row for this program", method, req.URL.Path, status)
			}
		}
	}
}

// registeredPatterns returns the patterns in all functions under server/ that register a route. It
// skips the adapters and the examples, whose routes belong to the user's program.
func registeredPatterns(t *testing.T) (patterns []string) {
	var files []*ast.File
	constants := stringConstants{}
	must(t, filepath.WalkDir("../../server", func(path string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case slices.Contains([]string{"adapter", "example", "testdata"}, d.Name()):
			return fs.SkipDir
		case !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go"):
			return nil
		}
		file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.SkipObjectResolution)
		if err == nil {
			files = append(files, file)
			constants.add(file)
		}
		return err
	}))

	for _, file := range files {
		for _, decl := range file.Decls {
			if registersRoute(decl) {
				patterns = append(patterns, constants.patterns(file.Name.Name, decl)...)
			}
		}
	}
	slices.Sort(patterns)
	return slices.Compact(patterns)
}

func registersRoute(decl ast.Decl) bool {
	for n := range ast.Preorder(decl) {
		s, ok := n.(*ast.SelectorExpr)
		if ok && slices.Contains([]string{"Handle", "HandleFunc", "Mount", "Mounted"}, s.Sel.Name) {
			return true
		}
	}
	return false
}

// stringConstants maps "package.name" to the expression of a top-level constant or variable.
type stringConstants map[string]ast.Expr

func (c stringConstants) add(file *ast.File) {
	ast.Inspect(file, func(n ast.Node) bool {
		if spec, ok := n.(*ast.ValueSpec); ok {
			for i, value := range spec.Values {
				c[file.Name.Name+"."+spec.Names[i].Name] = value
			}
		}
		_, isFunc := n.(*ast.FuncDecl)
		return !isFunc
	})
}

// evaluate returns the value of a string expression in a package. Unknown parts are empty.
func (c stringConstants) evaluate(pkg string, n ast.Node) string {
	switch n := n.(type) {
	case *ast.BasicLit:
		text, _ := strconv.Unquote(n.Value) // empty for a number
		return text
	case *ast.Ident:
		return c.evaluate(pkg, c[pkg+"."+n.Name])
	case *ast.SelectorExpr:
		if other, ok := n.X.(*ast.Ident); ok && other.Name != pkg {
			return c.evaluate(other.Name, n.Sel)
		}
	case *ast.BinaryExpr:
		return c.evaluate(pkg, n.X) + c.evaluate(pkg, n.Y)
	}
	return ""
}

func (c stringConstants) patterns(pkg string, decl ast.Decl) (patterns []string) {
	ast.Inspect(decl, func(n ast.Node) bool {
		text := c.evaluate(pkg, n)
		if routePattern.MatchString(text) {
			patterns = append(patterns, text)
		}
		return text == ""
	})
	return patterns
}
