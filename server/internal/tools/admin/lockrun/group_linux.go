package lockrun

import (
	"bytes"
	"os"
	"path/filepath"
	"strconv"
	"syscall"
)

// groupAttributes starts a process group, and makes the kernel kill its leader if this process
// dies.
func groupAttributes() *syscall.SysProcAttr {
	return &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGKILL}
}

// onlyZombies reports whether all processes of a group have exited and are waiting to be reaped. In
// a container whose first process does not reap orphans, they stay in that state for ever.
func onlyZombies(group int) bool {
	paths, _ := filepath.Glob("/proc/[0-9]*/stat") // the pattern is valid
	found := false
	for _, path := range paths {
		stat, _ := os.ReadFile(path) // empty if the process has been reaped meanwhile
		// The format is "pid (name) state parent group ...", and the name may contain anything.
		fields := bytes.Fields(stat[bytes.LastIndexByte(stat, ')')+1:])
		if len(fields) < 3 || string(fields[2]) != strconv.Itoa(group) {
			continue
		}
		if string(fields[0]) != "Z" {
			return false
		}
		found = true
	}
	return found
}
