package console

import (
	"os"
	"os/exec"
	"runtime"

	"github.com/raftarium/raftarium/internal/text/humanize"
)

// CommandLine returns a command of this program for the user's shell. It names the program as it
// was started, unless the PATH leads to the same place.
func CommandLine(args ...string) string {
	program := os.Args[0]
	if found, err := exec.LookPath("raftarium"); err == nil && found == program {
		program = "raftarium"
	}
	line := humanize.Shell(append([]string{program}, args...)...)
	if runtime.GOOS == "windows" && humanize.Shell(program) != program {
		return "& " + line // without this operator, PowerShell takes a quoted path for a string
	}
	return line
}
