// Package console writes colours and progress lines if the output is a terminal, and plain text
// otherwise.
package console

import (
	"fmt"
	"io"
	"os"
)

// IsTerminal reports whether a reader or writer is a terminal.
func IsTerminal(stream any) bool {
	f, isFile := stream.(*os.File)
	if !isFile {
		return false
	}
	info, err := f.Stat()
	if err != nil || info.Mode()&os.ModeCharDevice == 0 {
		return false
	}
	null, err := os.Stat(os.DevNull)
	return err != nil || !os.SameFile(info, null)
}

// ANSI colour codes. Colour must only emphasize what the text already says.
const (
	Red   = "31"
	Green = "32"
)

// Coloured wraps text in an ANSI colour if out is a terminal that supports it and NO_COLOR is not
// set.
func Coloured(out io.Writer, colour, text string) string {
	if !IsTerminal(out) || os.Getenv("NO_COLOR") != "" || os.Getenv("TERM") == "dumb" {
		return text
	}
	return "\x1b[" + colour + "m" + text + "\x1b[0m"
}

// Progress reports the progress of a long operation. Steps are printed as ordinary lines. On a
// terminal, a status line that is updated in place is shown as well.
type Progress struct {
	Out     io.Writer
	visible bool // the status line is visible
	last    string
}

// Step prints a permanent line.
func (p *Progress) Step(format string, a ...any) {
	p.Clear()
	fmt.Fprintf(p.Out, format+"\n", a...)
}

// Update replaces the status line. It does nothing unless the output is a terminal.
func (p *Progress) Update(format string, a ...any) {
	if !IsTerminal(p.Out) {
		return
	}
	text := fmt.Sprintf(format, a...)
	if text == p.last {
		return
	}
	fmt.Fprint(p.Out, "\r\x1b[K"+text)
	p.visible, p.last = true, text
}

// Clear erases the status line.
func (p *Progress) Clear() {
	if p.visible {
		fmt.Fprint(p.Out, "\r\x1b[K")
		p.visible, p.last = false, ""
	}
}
