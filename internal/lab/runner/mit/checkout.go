package mit

import (
	"go/ast"
	"go/parser"
	"go/token"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/raftarium/raftarium/internal/lab/runner/wasi"
)

// standIns maps each support package of the MIT course to the directory in guest that replaces it.
var standIns = map[string]string{
	"labrpc": "labrpc", "labgob": "labgob", "tester1": "tester", "raftapi": "raftapi"}

// checkout describes the module that contains the student's package, and the build overlay for it.
type checkout struct {
	wasi.Source
	root, module string      // the directory and the path of the module
	parsed       []*ast.File // the student's files, including those of imported packages
	// modules maps the path of this module, and of the others in its workspace, to their roots.
	modules map[string]string
}

// findModule determines the module's root and path from the workspace or the nearest go.mod. If
// neither matches the package's imports, findModule treats the package's parent directory as the
// root of a synthetic module, and derives the module path from the imports.
func (c *checkout) findModule(p *raftPackage, workspace map[string]string) {
	if workspace != nil && (!p.imports("labrpc") ||
		packageDir(workspace, p.importOf("labrpc")) != "") {
		c.modules = workspace
		c.module = c.moduleOf(c.Dir)
		c.root = workspace[c.module]
		return
	}

	prefix := path.Dir(p.importOf("labrpc"))
	isLocal := prefix == "." || prefix == ".." || strings.HasPrefix(prefix, "../")
	for dir := c.Dir; !isLocal && dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		goMod, err := os.ReadFile(filepath.Join(dir, "go.mod"))
		if err != nil {
			continue
		}
		c.root, c.module = dir, wasi.ModulePath(goMod)
		if strings.HasPrefix(prefix+"/", c.module+"/") {
			c.modules = map[string]string{c.module: c.root}
			return
		}
		break
	}

	c.root, c.module = filepath.Dir(c.Dir), prefix
	if isLocal {
		c.module = "course"
	}
	c.Root, c.Module = c.root, c.module
	c.modules = map[string]string{c.module: c.root}
}

// moduleOf returns the path of the innermost module that contains dir. If there is none, it returns
// the student's module.
func (c *checkout) moduleOf(dir string) string {
	for ; dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		for module, root := range c.modules {
			if root == dir {
				return module
			}
		}
	}
	return c.module
}

func (c *checkout) importPath(dir string) string {
	module := c.moduleOf(dir)
	relative, _ := filepath.Rel(c.modules[module], dir) // both are absolute
	return path.Join(module, filepath.ToSlash(relative))
}

// packageDir returns the directory of an imported package in the module with the longest matching
// path, or "" if no module matches.
func packageDir(modules map[string]string, imported string) string {
	for module := imported; module != path.Dir(module); module = path.Dir(module) {
		if root, ok := modules[module]; ok {
			return filepath.Join(root, strings.TrimPrefix(imported, module))
		}
	}
	return ""
}

// locate returns the directory of a package that a file in dir imports, or "" if the package is
// outside the checkout. It also resolves the relative imports that the course used until 2020, and
// the GOPATH imports of earlier years.
func (c *checkout) locate(dir, imported string) string {
	if strings.HasPrefix(imported, ".") {
		return filepath.Join(dir, imported)
	}
	if found := packageDir(c.modules, imported); found != "" {
		return found
	}
	if standIns[imported] != "" {
		return filepath.Join(c.root, imported)
	}
	return ""
}

// resolveImports walks the transitive imports of the package in dir within the checkout. It
// substitutes our replacements for the course's packages, and rewrites import paths that are
// invalid in a module.
func (c *checkout) resolveImports(dir string, visited map[string]bool) error {
	if visited[dir] {
		return nil
	}
	visited[dir] = true

	goMod := filepath.Join(dir, "go.mod")
	if _, err := os.Stat(goMod); err == nil && c.Root != "" && dir != c.Root {
		c.Overlay[goMod] = nil // it would exclude the package from the synthetic module
	}

	// An existing raftapi package is not replaced: it only declares types, which the student may
	// extend.
	if name := standIns[filepath.Base(dir)]; name != "" &&
		(name != "raftapi" || len(goFiles(dir)) == 0) {
		c.addGuest(name, dir)
		return nil
	}

	for _, file := range c.filesIn(dir) {
		text := c.Overlay[file]
		if text == nil {
			var err error
			if text, err = os.ReadFile(file); err != nil {
				return err
			}
		}

		fset := token.NewFileSet()
		parsed, _ := parser.ParseFile(fset, file, text, parser.SkipObjectResolution)
		c.parsed = append(c.parsed, parsed) // the compiler reports syntax errors

		// Iterate backwards, so that a rewritten path does not shift the offsets of the remaining
		// imports.
		for _, spec := range slices.Backward(parsed.Imports) {
			imported, _ := strconv.Unquote(spec.Path.Value)
			target := c.locate(dir, imported)
			if target == "" {
				continue
			}

			if canonical := c.importPath(target); canonical != imported {
				start := fset.File(spec.Pos()).Offset(spec.Path.Pos())
				text = slices.Concat(text[:start], []byte(strconv.Quote(canonical)),
					text[start+len(spec.Path.Value):])
				c.Overlay[file] = text
			}
			if err := c.resolveImports(target, visited); err != nil {
				return err
			}
		}
	}
	return nil
}

// filesIn returns the non-test files of the package in dir, after applying the overlay.
func (c *checkout) filesIn(dir string) []string {
	files := slices.AppendSeq(goFiles(dir), maps.Keys(c.Overlay))
	slices.Sort(files)
	return slices.DeleteFunc(slices.Compact(files), func(file string) bool {
		text, replaced := c.Overlay[file]
		return filepath.Dir(file) != dir || (replaced && text == nil) ||
			strings.HasSuffix(file, "_test.go")
	})
}

// methodNames returns the sorted names of the exported methods that take exactly the given number
// of parameters.
func methodNames(files []*ast.File, parameters int) []string {
	var names []string
	for _, file := range files {
		for _, declaration := range file.Decls {
			f, ok := declaration.(*ast.FuncDecl)
			if ok && f.Recv != nil && f.Name.IsExported() &&
				f.Type.Params.NumFields() == parameters {
				names = append(names, f.Name.Name)
			}
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}
