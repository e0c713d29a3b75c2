//go:build !unix

package pagebuild

import "os/exec"

// endTogether leaves a command as it is: here only the process itself can be ended.
func endTogether(*exec.Cmd) {}
