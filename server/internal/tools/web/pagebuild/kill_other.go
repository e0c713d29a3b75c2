//go:build !unix

package pagebuild

import "os/exec"

// killGroupOnCancel does nothing on systems without process groups. Cancellation kills only the
// command's own process.
func killGroupOnCancel(*exec.Cmd) {}
