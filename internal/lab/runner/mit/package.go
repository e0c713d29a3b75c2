package mit

import (
	"bytes"
	"go/ast"
	"go/build"
	"go/parser"
	"go/token"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// courseDeclaration matches declarations that occur only in the course's test harness. The harness
// is in config.go until 2024, and in server.go, test.go and proxy.go in later years. It cannot be
// recognised by file name, because a student's own file may have one of these names.
var courseDeclaration = regexp.MustCompile(`(?m)^(func (make_config|[mM]akeConfig|makeTest|` +
	`newTesterProxy)\(|type rfsrv struct)|labrpc\.MakeNetwork\(`)

// raftPackage is the parsed directory of the student's package.
type raftPackage struct {
	name        string
	constructor string // normally Make
	fset        *token.FileSet
	files       []*sourceFile
}

type sourceFile struct {
	path   string
	text   []byte
	syntax *ast.File
	// isHarness is true for tests and for the course's harness, which are left out of the build.
	isHarness bool
}

func readPackage(dir string) (*raftPackage, error) {
	p := &raftPackage{fset: token.NewFileSet()}
	target := build.Default
	target.GOOS, target.GOARCH = "wasip1", "wasm"
	for _, file := range goFiles(dir) {
		if matches, err := target.MatchFile(dir, filepath.Base(file)); err == nil && !matches {
			continue
		}
		text, err := os.ReadFile(file)
		if err != nil {
			return nil, err
		}
		// Ignore syntax errors, which the compiler reports. The parser still returns a partial
		// tree.
		syntax, _ := parser.ParseFile(p.fset, file, text, parser.SkipObjectResolution)
		f := &sourceFile{path: file, text: text, syntax: syntax}
		if constructor := constructorIn(text); f.isTest() || constructor == "" {
			f.isHarness = f.isTest() || courseDeclaration.Match(text)
		} else if p.constructor != "Make" {
			p.name, p.constructor = syntax.Name.Name, constructor
		}
		p.files = append(p.files, f)
	}
	return p, nil
}

func (f *sourceFile) isTest() bool { return strings.HasSuffix(f.path, "_test.go") }

// importOf returns the path with the given last element that the student's files import, or "".
func (p *raftPackage) importOf(name string) string {
	for _, f := range p.files {
		for _, spec := range f.syntax.Imports {
			imported, _ := strconv.Unquote(spec.Path.Value)
			if !f.isHarness && path.Base(imported) == name {
				return imported
			}
		}
	}
	return ""
}

func (p *raftPackage) imports(name string) bool { return p.importOf(name) != "" }

// declares reports whether the student's files declare a name in the package's scope.
func (p *raftPackage) declares(name string) bool {
	for _, f := range p.files {
		for _, declaration := range f.syntax.Decls {
			if !f.isHarness && slices.Contains(declaredNames(declaration), name) {
				return true
			}
		}
	}
	return false
}

// withoutCourseFiles returns an overlay that hides the course's test harness, except for the
// declarations that the student's files need. Retained declarations keep their line numbers.
func (p *raftPackage) withoutCourseFiles() map[string][]byte {
	overlay, needed := map[string][]byte{}, p.neededFromHarness()
	for _, f := range p.files {
		if !f.isHarness {
			continue
		}

		name := f.path
		if f.isTest() {
			name = strings.TrimSuffix(f.path, ".go") + "_helpers.go"
		} else {
			overlay[name] = nil
		}
		if !slices.ContainsFunc(f.syntax.Decls, func(d ast.Decl) bool { return needed[d] }) {
			continue
		}

		text := bytes.Clone(f.text)
		for _, declaration := range f.syntax.Decls {
			if group, ok := declaration.(*ast.GenDecl); ok && group.Tok == token.IMPORT &&
				slices.ContainsFunc(group.Specs, func(s ast.Spec) bool { return needed[s] }) {
				for _, spec := range group.Specs {
					p.blankUnless(needed[spec], text, spec)
				}
			} else {
				p.blankUnless(needed[declaration], text, declaration)
			}
		}
		overlay[name] = text
	}
	return overlay
}

func (p *raftPackage) blankUnless(keep bool, text []byte, node ast.Node) {
	file := p.fset.File(node.Pos())
	for i := file.Offset(node.Pos()); !keep && i < file.Offset(node.End()); i++ {
		if text[i] != '\n' {
			text[i] = ' '
		}
	}
}

// declaredNames returns the names that a declaration adds to the package's scope.
func declaredNames(declaration ast.Decl) (names []string) {
	switch d := declaration.(type) {
	case *ast.FuncDecl:
		if d.Recv == nil {
			names = append(names, d.Name.Name)
		}
	case *ast.GenDecl:
		for _, spec := range d.Specs {
			switch s := spec.(type) {
			case *ast.TypeSpec:
				names = append(names, s.Name.Name)
			case *ast.ValueSpec:
				for _, name := range s.Names {
					names = append(names, name.Name)
				}
			}
		}
	}
	return names
}
