package console

import "golang.org/x/sys/windows"

// EndOfInput names the keys that end the input from a terminal.
const EndOfInput = "Ctrl-Z followed by Enter"

// enableANSI turns on the console's virtual terminal mode. It fails in the legacy console.
func enableANSI(fd uintptr) bool {
	const ansi = windows.ENABLE_PROCESSED_OUTPUT | windows.ENABLE_VIRTUAL_TERMINAL_PROCESSING
	var mode uint32
	if windows.GetConsoleMode(windows.Handle(fd), &mode) != nil {
		return false
	}
	return mode&ansi == ansi || windows.SetConsoleMode(windows.Handle(fd), mode|ansi) == nil
}
