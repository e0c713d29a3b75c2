// Package console makes untrusted text safe to print, and writes colours and progress lines if the
// output is a terminal.
package console

import (
	"fmt"
	"io"
	"os"
)

// ANSI colour codes. Colour must only emphasize what the text already says.
const (
	Red   = "31"
	Green = "32"
)

// PrintColoured writes a line or part of a line to out. It uses the colour if out is a terminal
// that supports it and NO_COLOR is not set.
func PrintColoured(out io.Writer, colour, text string) {
	text = Escape(text)
	if EnableANSI(out) && os.Getenv("NO_COLOR") == "" && os.Getenv("TERM") != "dumb" {
		text = "\x1b[" + colour + "m" + text + "\x1b[0m"
	}
	fmt.Fprint(Raw(out), text)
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

// Update replaces the status line. It does nothing unless the output is a terminal that interprets
// ANSI escape sequences.
func (p *Progress) Update(format string, a ...any) {
	if !EnableANSI(p.Out) {
		return
	}
	text := fmt.Sprintf(format, a...)
	if text == p.last {
		return
	}
	fmt.Fprint(Raw(p.Out), "\r\x1b[K"+Escape(text))
	p.visible, p.last = true, text
}

// Clear erases the status line.
func (p *Progress) Clear() {
	if p.visible {
		fmt.Fprint(Raw(p.Out), "\r\x1b[K")
		p.visible, p.last = false, ""
	}
}
