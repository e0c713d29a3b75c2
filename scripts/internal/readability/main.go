// Readability checks Go files against two rules of STYLE.md. First, an && expression that is an
// operand of || must be in parentheses. Second, the init statement of an if or a switch must
// declare variables, or assign to a name such as err or ok. scripts/lint.sh runs this program.
//
// Usage:
//
//	go run ./scripts/internal/readability FILE...
//
// It prints one line for each finding. It fails if there are findings, or if a file cannot be read
// or parsed. Generated files are skipped.
package main

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io"
	"os"
)

const (
	exitFindings   = 1
	exitUnreadable = 2
)

func main() {
	os.Exit(run(os.Args[1:], os.Stderr))
}

// run checks the files, writes the findings to out, and returns the exit status.
func run(paths []string, out io.Writer) int {
	const mode = parser.ParseComments | parser.SkipObjectResolution

	status := 0
	for _, path := range paths {
		positions := token.NewFileSet()
		file, err := parser.ParseFile(positions, path, nil, mode)
		if err != nil {
			fmt.Fprintf(out, "could not check %s: %v\n", path, err)
			return exitUnreadable
		}
		if ast.IsGenerated(file) {
			continue
		}

		for _, f := range check(file) {
			fmt.Fprintf(out, "%s: %s\n", positions.Position(f.position), f.message)
			status = exitFindings
		}
	}
	return status
}
