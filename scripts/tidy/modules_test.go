package tidy

import (
	"go/parser"
	"go/token"
	"io/fs"
	"path/filepath"
	"strings"
	"testing"
)

// TestServerDoesNotImportWasm parses the files instead of using 'go list', so that it also covers
// nested modules, tests and all build tags.
func TestServerDoesNotImportWasm(t *testing.T) {
	err := filepath.WalkDir("../../server", func(path string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case d.Name() == "testdata":
			return fs.SkipDir
		case filepath.Ext(path) != ".go":
			return nil
		}
		f, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.ImportsOnly)
		if err != nil {
			return err
		}
		for _, spec := range f.Imports {
			if imp := strings.Trim(spec.Path.Value, `"`); under(imp, module+"wasm") {
				t.Errorf("%s may not import %s: wasm is a layer above server", path, imp)
			}
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
}
