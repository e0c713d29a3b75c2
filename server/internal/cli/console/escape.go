package console

import (
	"fmt"
	"io"
	"slices"
	"strconv"
	"sync"
	"unicode"
	"unicode/utf8"
)

// Escape returns text as a single line that a terminal displays without interpreting any of it.
// It replaces control characters, characters that change the direction of text, and bytes that are
// not valid UTF-8 with visible escapes such as \n, \x1b and \u202e.
//
// A Writer does the same for all output, but has to let line breaks and tabs through. Use Escape
// for text that must not start a new line or column, such as a name in a status line.
func Escape(text string) string { return string(appendEscaped(nil, []byte(text), false)) }

// appendEscaped appends the escaped form of text to b. If keepLayout is set, tabs and line endings
// (LF or CRLF) are not escaped.
//
// Valid JSON stays valid and keeps its meaning: the only unsafe characters that it can contain are
// U+007F and above, inside strings, and those are written as \uXXXX.
func appendEscaped(b, text []byte, keepLayout bool) []byte {
	safe := 0 // text[safe:i] needs no escapes and has not been appended yet
	for i := 0; i < len(text); {
		if c := text[i]; c >= ' ' && c <= '~' {
			i++
			continue
		}
		r, size := utf8.DecodeRune(text[i:])
		escape := ""
		switch {
		case keepLayout && (r == '\n' || r == '\t'):
		case keepLayout && r == '\r' && i+1 < len(text) && text[i+1] == '\n':
		case r < ' ', r == utf8.RuneError && size == 1:
			quoted := strconv.Quote(string(text[i : i+1]))
			escape = quoted[1 : len(quoted)-1]
		case unicode.In(r, unicode.Cc, unicode.Bidi_Control, unicode.Zl, unicode.Zp):
			escape = fmt.Sprintf(`\u%04x`, r)
		}
		if escape != "" {
			b = append(append(b, text[safe:i]...), escape...)
			safe = i + size
		}
		i += size
	}
	return append(b, text[safe:]...)
}

// Writer escapes everything that is written to it as Escape does, except tabs and line endings. The
// program's standard output and standard error are Writers, so text from servers, files and other
// people is safe wherever it is printed. That holds for pipes and files too, because their contents
// often reach a terminal later. A Writer is safe for concurrent use.
type Writer struct {
	out io.Writer

	mu      sync.Mutex
	partial []byte // the first bytes of a character that the next Write should complete
}

// NewWriter returns a Writer that writes to out.
func NewWriter(out io.Writer) *Writer { return &Writer{out: Raw(out)} }

// Write implements io.Writer. If p ends in the middle of a character, as the output of a
// bufio.Writer can, that character is written by the next call.
func (w *Writer) Write(p []byte) (int, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	text := p
	if len(w.partial) > 0 {
		text = slices.Concat(w.partial, p)
	}
	end := len(text)
	for i := max(0, end-utf8.UTFMax+1); i < end; i++ {
		if !utf8.FullRune(text[i:]) {
			end = i
		}
	}
	w.partial = slices.Clone(text[end:])
	if _, err := w.out.Write(appendEscaped(nil, text[:end], true)); err != nil {
		return 0, err
	}
	return len(p), nil
}

// Raw returns the destination of a Writer, or out itself if it is not a Writer. Use it only for the
// program's own escape sequences.
func Raw(out io.Writer) io.Writer {
	if w, ok := out.(*Writer); ok {
		return w.out
	}
	return out
}

// Data returns the writer for bytes that must arrive unchanged in a pipe or file, such as a value
// or a backup. If out is a terminal, they are still escaped.
func Data(out io.Writer) io.Writer {
	if IsTerminal(out) {
		return out
	}
	return Raw(out)
}
