package native

import (
	"context"
	"fmt"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"time"
)

// executableName returns the name of an executable in lower case, without directory and ".exe".
func executableName(path string) string {
	return strings.TrimSuffix(strings.ToLower(filepath.Base(path)), ".exe")
}

// findInterpreter returns the path of an interpreter for a script that the user has named without
// one. preferred is the interpreter that the script's extension or first line asks for. Its other
// names are tried too, because many systems have only one of them.
func findInterpreter(preferred string) (path string, err error) {
	names := []string{preferred}
	switch languageOf(preferred) {
	case nodeJS:
		names = append(names, "node", "nodejs")
	case python:
		if preferred == "python3" && runtime.GOOS == "windows" {
			names = []string{"python", "py"} // virtual environments have no python3 there
		}
		names = append(names, "python3", "python", "py")
	}
	var found []string
	for _, name := range names {
		if path, err = exec.LookPath(name); err == nil && !slices.Contains(found, path) {
			found = append(found, path)
		}
	}
	switch {
	case len(found) == 0:
		return "", err
	case len(found) > 1 && languageOf(preferred) == python:
		return found[max(slices.IndexFunc(found, isPython3), 0)], nil
	}
	return found[0], nil
}

// isPython3 reports whether an executable is a working Python 3. On Windows, python and python3
// may be stubs that only advertise the Microsoft Store.
func isPython3(path string) bool {
	ctx, cancel := context.WithTimeout(context.Background(), 30*time.Second)
	defer cancel()
	const code = "import sys; sys.exit(sys.version_info[0] != 3)"
	return exec.CommandContext(ctx, path, "-S", "-c", code).Run() == nil
}

// whyNoShim explains why a command has no shim, and how to get one if that is possible.
func (c *command) whyNoShim() string {
	name := executableName(c.path)
	switch {
	case languageOf(c.path) != "":
		return "the shim cannot run this command line"
	case strings.HasPrefix(name, "pypy"):
		return "the Python shim needs CPython: use python3 for virtual time"
	case slices.Contains([]string{"uv", "poetry", "pipenv", "pdm", "hatch"}, name):
		return fmt.Sprintf("%s starts the interpreter: for virtual time, use "+
			"'%[1]s run raftarium lab -- SCRIPT'", name)
	}
	return "only Python and Node.js scripts have a shim for virtual time"
}
