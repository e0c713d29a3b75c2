package export

import (
	"go/parser"
	"go/token"
	"strings"
	"testing"
)

// Users put the exported test into a module of their own. The sample in the folder recorded would
// also compile with packages that only our module can import.
func TestAnExportedTestImportsOnlyPublicPackages(t *testing.T) {
	f, err := parser.ParseFile(token.NewFileSet(), "", testText, parser.ImportsOnly)
	if err != nil || len(f.Imports) == 0 {
		t.Fatalf("reading the imports: %v", err)
	}
	for _, spec := range f.Imports {
		if strings.Contains(spec.Path.Value, "/internal/") {
			t.Errorf("another module cannot import %s", spec.Path.Value)
		}
	}
}
