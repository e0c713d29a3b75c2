package target

// This file explains why a file cannot run in the sandbox, and how to run it without one.

import (
	"fmt"
	"path/filepath"
	"slices"

	"github.com/raftarium/raftarium/internal/text/humanize"
)

// scriptExtensions are the extensions of files that may come from the web UI's levels.
var scriptExtensions = []string{".js", ".mjs", ".cjs"}

// refusal returns the error for a file that none of the sandboxes can run.
func (t *Target) refusal() error {
	hint := ""
	if slices.Contains(scriptExtensions, filepath.Ext(t.Path)) {
		hint = fmt.Sprintf(" If it comes from the levels, restore its first line, %q.", marker)
	}

	return fmt.Errorf("%s was not run, because the sandbox supports only Go source code and "+
		"JavaScript from the web UI's levels.%s\nA command after -- runs without a sandbox, with "+
		"access to your files and the network. If you trust this file, run:\n  %s", t.Path, hint,
		UnsandboxedCommand(t.Flags, t.Path))
}

// UnsandboxedCommand returns the command line that tests a script or an executable without a
// sandbox.
func UnsandboxedCommand(flags []string, path string) string {
	// A bare name would be looked up in the PATH, and could select another program.
	if filepath.Base(path) == path {
		path = "." + string(filepath.Separator) + path
	}
	words := slices.Concat([]string{"raftarium", "lab"}, flags, []string{"--", path})
	return humanize.Shell(words...)
}
