package tidy

import (
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path"
	"regexp"
	"strings"
	"testing"
)

// publicRow matches a row of the tables of packages in docs/go-packages.md.
var publicRow = regexp.MustCompile("(?m)^\\| `((?:raft|store|server|static)[a-z/]*)` \\|")

// The test reads the files instead of using 'go list', so that it also covers nested modules.
func TestOnlyTheListedPackagesArePublic(t *testing.T) {
	manual, err := os.ReadFile("../../docs/go-packages.md")
	if err != nil {
		t.Fatal(err)
	}
	listed := map[string]bool{}
	for _, row := range publicRow.FindAllSubmatch(manual, -1) {
		listed[string(row[1])] = true
	}

	public := map[string]bool{}
	root := os.DirFS("../..")
	visit := func(name string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case d.Name() == "internal" || d.Name() == "testdata":
			return fs.SkipDir
		case path.Ext(name) != ".go" || strings.HasSuffix(name, "_test.go"):
			return nil
		}
		f, err := parser.ParseFile(token.NewFileSet(), "../../"+name, nil, parser.PackageClauseOnly)
		if err == nil && f.Name.Name != "main" {
			public[path.Dir(name)] = true
		}
		return err
	}
	for _, top := range []string{"raft", "store", "server", "static"} {
		if err := fs.WalkDir(root, top, visit); err != nil {
			t.Fatal(err)
		}
	}

	for name := range public {
		if !listed[name] {
			t.Errorf("%s can be imported by other modules: move it below a folder named internal, or "+
				"list it in docs/go-packages.md", name)
		}
	}
	for name := range listed {
		if !public[name] {
			t.Errorf("docs/go-packages.md lists %s, which is not a public package", name)
		}
	}
}
