package tidy

// A bug in internal/explain must not be able to hide a violation, so no verdict may depend on it.

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

func TestVerdictsDoNotImportExplanations(t *testing.T) {
	for _, p := range list(t, platforms[0]) {
		uses := p.Deps
		if !inPackages(t, p.name(), "raft/check", "internal/lab/judge", "internal/lab/engine",
			"internal/lab/blame", "internal/lab/verdict") {
			uses = p.Imports // the rest of the lab links it through internal/traces/world
		}
		if inPackages(t, p.name(), "raft/check", "internal/lab") &&
			slices.ContainsFunc(uses, func(dep string) bool {
				return inPackages(t, strings.TrimPrefix(dep, module), "internal/explain")
			}) {
			t.Errorf("%s must not depend on internal/explain", p.name())
		}
	}
}

// The lab and the hub build states with world.Apply. This test follows its calls by name.
func TestApplyDoesNotUseExplanations(t *testing.T) {
	var explaining []string
	for _, p := range list(t, platforms[0]) {
		if inPackages(t, p.name(), "internal/explain") {
			explaining = append(explaining, filepath.Base(p.Dir))
		}
	}
	paths, _ := filepath.Glob("../../internal/traces/world/*.go") // the pattern is valid
	bodies := map[string][]*ast.BlockStmt{}
	for _, path := range paths {
		file, err := parser.ParseFile(token.NewFileSet(), path, nil, 0)
		if err != nil {
			t.Fatal(err)
		}
		for _, decl := range file.Decls {
			if f, ok := decl.(*ast.FuncDecl); ok && !strings.HasSuffix(path, "_test.go") {
				bodies[f.Name.Name] = append(bodies[f.Name.Name], f.Body)
			}
		}
	}
	called := []string{"Apply"}
	for i := 0; i < len(called); i++ {
		for _, body := range bodies[called[i]] {
			for node := range ast.Preorder(body) {
				if qualifier, name := callee(node); slices.Contains(explaining, qualifier) {
					t.Errorf("world.Apply reaches %s.%s through %s", qualifier, name, called[i])
				} else if bodies[name] != nil && !slices.Contains(called, name) {
					called = append(called, name)
				}
			}
		}
	}
	if len(called) == 1 {
		t.Error("found no calls in world.Apply")
	}
}

// callee returns the two parts of a call such as a.f(). They are empty if node is not a call.
func callee(node ast.Node) (qualifier, name string) {
	if call, ok := node.(*ast.CallExpr); ok {
		switch f := call.Fun.(type) {
		case *ast.Ident:
			name = f.Name
		case *ast.SelectorExpr:
			name = f.Sel.Name
			if x, ok := f.X.(*ast.Ident); ok {
				qualifier = x.Name
			}
		}
	}
	return qualifier, name
}
