//go:build !unix

package main

import "io"

// pipeState reports nothing on systems without poll(2). There a command notices a closed pipe at
// its next write.
func pipeState(io.Writer) (closed, full bool) { return false, false }
