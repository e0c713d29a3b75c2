package console

import (
	"os"
	"testing"

	"golang.org/x/sys/windows"

	"github.com/raftarium/raftarium/internal/testenv"
)

func TestAConsoleIsATerminalAndGetsItsANSIMode(t *testing.T) {
	out, err := os.OpenFile("CONOUT$", os.O_RDWR, 0)
	if err != nil {
		testenv.Missing(t, "a console")
	}
	defer out.Close() //nolint:errcheck // nothing was written to it
	handle := windows.Handle(out.Fd())
	if err := windows.SetConsoleMode(handle, windows.ENABLE_PROCESSED_OUTPUT); err != nil {
		t.Fatal(err)
	}
	if !IsTerminal(out) || !EnableANSI(NewWriter(out)) {
		t.Fatal("the console does not count as a terminal that interprets escape sequences")
	}
	var mode uint32
	err = windows.GetConsoleMode(handle, &mode)
	if err != nil || mode&windows.ENABLE_VIRTUAL_TERMINAL_PROCESSING == 0 {
		t.Errorf("the console has the mode %#x: %v", mode, err)
	}
}
