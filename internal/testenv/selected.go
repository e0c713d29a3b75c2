package testenv

// This file keeps a plain 'go test ./...' within Go's timeout, and independent of browsers.

import (
	"flag"
	"fmt"
	"strings"
	"testing"
)

// isSelected reports whether the command line asks for particular tests, or for all of them with
// -short=false. A flag that a package defines, such as -seeds or -rewrite, counts too.
func isSelected(flags *flag.FlagSet) (selected bool) {
	flags.Visit(func(f *flag.Flag) {
		switch name, standard := strings.CutPrefix(f.Name, "test."); {
		case !standard, name == "run", name == "bench", name == "fuzz", name == "list",
			name == "short" && f.Value.String() == "false":
			selected = true
		}
	})
	return selected
}

// Short reports whether sweeps are reduced. That is the case with -short, and also by default,
// unless a flag such as -run or -short=false is passed; see isSelected.
func Short() bool { return testing.Short() || !isSelected(flag.CommandLine) }

// LeftToCheck reports whether a plain 'go test' must skip the whole package. If so, it prints that
// the given parts of 'make check' run these tests. Call it at the start of TestMain.
func LeftToCheck(parts string) bool {
	flag.Parse()
	if isSelected(flag.CommandLine) {
		return false
	}
	// 'go test' recognizes the first line, and adds "[no tests to run]" to the package's result.
	fmt.Printf("testing: warning: no tests to run\n"+
		"Run them with 'make check PARTS=%q', or pass -run or -short=false.\n", parts)
	return true
}
