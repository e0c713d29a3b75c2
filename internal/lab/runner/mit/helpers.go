package mit

import (
	"go/ast"
	"go/token"
	"go/types"
	"path"
	"strings"
)

// neededFromHarness returns the declarations and imports in the course's test files on which the
// student's files depend, directly or transitively. Students call the course's helper functions,
// and add their own helpers to the course's files.
func (p *raftPackage) neededFromHarness() map[ast.Node]bool {
	var files []*ast.File
	var pending, candidates []ast.Node
	for _, f := range p.files {
		if f.syntax.Name.Name != p.name {
			continue
		}
		files = append(files, f.syntax)
		if !f.isHarness {
			pending = append(pending, f.syntax)
			continue
		}
		for _, spec := range f.syntax.Imports {
			candidates = append(candidates, spec)
		}
		for _, declaration := range f.syntax.Decls {
			if group, ok := declaration.(*ast.GenDecl); !ok || group.Tok != token.IMPORT {
				candidates = append(candidates, declaration)
			}
		}
	}
	// Type checking reports many errors, because the imported packages are empty. It still resolves
	// the package's own identifiers, which is all that is needed.
	info := &types.Info{Uses: map[*ast.Ident]types.Object{}}
	cfg := types.Config{Importer: emptyImporter{}, Error: func(error) {}}
	_, _ = cfg.Check(p.name, p.fset, files, info)

	needed := map[ast.Node]bool{}
	need := func(position token.Pos) {
		for _, node := range candidates {
			if node.Pos() <= position && position < node.End() && !needed[node] {
				needed[node], pending = true, append(pending, node)
			}
		}
	}
	for len(pending) > 0 {
		node := pending[0]
		pending = pending[1:]
		ast.Inspect(node, func(node ast.Node) bool {
			name, _ := node.(*ast.Ident)
			if object := info.Uses[name]; object != nil {
				need(object.Pos())
				// Keep all methods of a needed type, because they may implement interfaces.
				if named, ok := object.Type().(*types.Named); ok && p.inHarness(named.Obj().Pos()) {
					for method := range named.Methods() {
						need(method.Pos())
					}
				}
			}
			return true
		})
	}
	return needed
}

func (p *raftPackage) inHarness(position token.Pos) bool {
	for _, f := range p.files {
		if f.syntax.FileStart <= position && position <= f.syntax.FileEnd {
			return f.isHarness
		}
	}
	return false
}

// emptyImporter imports every path as an empty package, and guesses the package name from the path.
type emptyImporter struct{}

func (emptyImporter) Import(imported string) (*types.Package, error) {
	name := path.Base(strings.TrimSuffix(imported, "/v2"))
	if name == "tester1" {
		name = "tester"
	}
	empty := types.NewPackage(imported, name)
	empty.MarkComplete()
	return empty, nil
}
