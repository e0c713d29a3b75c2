//go:build !windows

package console

// EndOfInput names the keys that end the input from a terminal.
const EndOfInput = "Ctrl-D"

func enableANSI(uintptr) bool { return true }
