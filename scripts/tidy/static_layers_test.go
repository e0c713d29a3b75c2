package tidy

import (
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/tdewolff/parse/v2"
	"github.com/tdewolff/parse/v2/js"
)

// staticOrder matches the sentence of ARCHITECTURE.md that lists the layers of static.
var staticOrder = regexp.MustCompile("(?s)layers of `static` are(.*?)\\.\\s")

// moduleImport is an import in JavaScript. The target is the specifier without its quotes.
type moduleImport struct {
	target  string
	dynamic bool
}

// importFinder collects the imports of a module. It cannot see those whose target is computed.
type importFinder struct{ found []moduleImport }

func (f *importFinder) add(literal []byte, dynamic bool) {
	if len(literal) > 0 {
		f.found = append(f.found, moduleImport{strings.Trim(string(literal), `"'`), dynamic})
	}
}

func (f *importFinder) Enter(n js.INode) js.IVisitor {
	switch n := n.(type) {
	case *js.ImportStmt:
		f.add(n.Module, false)
	case *js.ExportStmt:
		f.add(n.Module, false)
	case *js.CallExpr:
		if callee, ok := n.X.(*js.LiteralExpr); ok && callee.TokenType == js.ImportToken {
			if target, ok := n.Args.List[0].Value.(*js.LiteralExpr); ok {
				f.add(target.Data, true)
			}
		}
	}
	return f
}

func (*importFinder) Exit(js.INode) {}

// staticImports returns the imports of the page's modules, by the module's path in the repository.
func staticImports(t *testing.T) map[string][]moduleImport {
	root, imports := os.DirFS("../.."), map[string][]moduleImport{}
	err := fs.WalkDir(root, "static", func(name string, _ fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case name == "static/dist" || name == "static/earlier" || name == "static/testdata":
			return fs.SkipDir
		case path.Ext(name) != ".js":
			return nil
		}
		source, err := fs.ReadFile(root, name)
		if err != nil {
			return err
		}
		tree, err := js.Parse(parse.NewInputBytes(source), js.Options{})
		if err != nil {
			t.Fatalf("parsing %s: %v", name, err)
		}
		var finder importFinder
		js.Walk(&finder, tree)
		imports[name] = finder.found
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return imports
}

func TestJavaScriptImportsFollowTheLayers(t *testing.T) {
	sentence := staticOrder.FindStringSubmatch(layersSection(t))
	if sentence == nil {
		t.Fatal("ARCHITECTURE.md does not list the layers of static")
	}
	order := quotedPaths(sentence[1])
	for _, name := range order {
		if _, err := os.Stat("../../static/" + name); err != nil {
			t.Errorf("ARCHITECTURE.md lists a layer of static that does not exist: %v", err)
		}
	}
	place := func(file string) int {
		i := slices.IndexFunc(order, func(name string) bool { return under(file, "static/"+name) })
		if i < 0 {
			t.Fatalf("%s is in none of the layers of static in ARCHITECTURE.md", file)
		}
		return i
	}
	upward := map[edge]string{}
	for from, imports := range staticImports(t) {
		for _, imp := range imports {
			to := path.Join(path.Dir(from), imp.target)
			if imp.dynamic && under(to, "static/features", "static/dist") {
				continue
			}
			if place(to) > place(from) {
				upward[edge{from, to}] = order[place(from)] + " is below " + order[place(to)]
			}
		}
	}
	checkUpward(t, upward)
}
