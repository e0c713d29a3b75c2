// Package textfile decodes text files that users supply, such as scenarios, tokens and JSON
// recordings. A file is UTF-8, unless a byte-order mark declares it to be UTF-16. The package never
// guesses an encoding: it returns an error with the cause, the line and a remedy instead.
package textfile

import (
	"bytes"
	"fmt"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	xunicode "golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// Decode converts the contents of a file to UTF-8 with "\n" line endings and without a byte-order
// mark. It returns an error if the text has a zero byte, or is not valid in its encoding.
func Decode(b []byte) ([]byte, error) { return decode(b, false) }

// DecodeTruncated is like Decode, but drops an incomplete or invalid character at the end. Use it
// for the start of a file, or for a file that may have been cut off.
func DecodeTruncated(b []byte) ([]byte, error) { return decode(b, true) }

func decode(b []byte, truncated bool) ([]byte, error) {
	text, _, err := transform.Bytes(xunicode.BOMOverride(transform.Nop), b)
	if err != nil {
		return nil, fmt.Errorf("decoding the text: %w", err)
	}
	wasUTF16 := !bytes.HasSuffix(b, text) // UTF-8 is copied unchanged, even if it is invalid

	// Some tools add a second mark, which must not become part of a password.
	text = bytes.TrimLeft(text, "\ufeff")
	if truncated {
		text = bytes.TrimRight(text, "\ufffd") // also matches invalid UTF-8
	}
	if bytes.ContainsRune(text, '\r') { // saves two copies of a large recording
		text = bytes.ReplaceAll(text, []byte("\r\n"), []byte("\n"))
		text = bytes.ReplaceAll(text, []byte("\r"), []byte("\n"))
	}

	if at := bytes.IndexByte(text, 0); at >= 0 {
		return nil, fmt.Errorf("line %d has a zero byte: the file is not text, or it is in UTF-32 "+
			"or in UTF-16 without a byte-order mark; save it as UTF-8", lineAt(text, at))
	}
	if at := firstInvalid(text); at >= 0 {
		return nil, fmt.Errorf("line %d has the byte 0x%02X, which is not UTF-8: the file is in "+
			"another encoding, like Windows-1252; save it as UTF-8", lineAt(text, at), text[at])
	}
	// The library replaces invalid UTF-16 with U+FFFD, and does not report an error.
	if at := bytes.Index(text, []byte("\ufffd")); at >= 0 && wasUTF16 {
		return nil, fmt.Errorf("line %d has a damaged UTF-16 character: correct the line, and "+
			"save the file as UTF-8", lineAt(text, at))
	}
	return text, nil
}

// lineAt returns the 1-based number of the line that contains the byte at offset at.
func lineAt(text []byte, at int) int { return 1 + bytes.Count(text[:at], []byte("\n")) }

// firstInvalid returns the offset of the first byte that is not valid UTF-8, or -1 if there is
// none.
func firstInvalid(b []byte) int {
	if utf8.Valid(b) {
		return -1
	}
	at := 0
	for {
		r, size := utf8.DecodeRune(b[at:])
		if r == utf8.RuneError && size == 1 {
			return at
		}
		at += size
	}
}

// Spaces replaces every kind of Unicode space in text with " " and every kind of line break with
// "\n". It removes zero-width characters.
func Spaces(text string) string {
	return strings.Map(func(r rune) rune {
		switch {
		case r == '\n' || r == '\v' || r == 0x85 || r == 0x2028 || r == 0x2029:
			return '\n'
		case r == 0x200b || r == 0x2060 || r == 0xfeff || r == 0xad:
			return -1
		case unicode.IsSpace(r):
			return ' '
		}
		return r
	}, text)
}

// Word returns the single line of a decoded text, such as a token. It trims leading and trailing
// spaces and unprintable characters. It returns an error for an unprintable character inside the
// line, because that would silently change the token.
func Word(text []byte) (string, error) {
	word := bytes.TrimFunc(text, func(r rune) bool { return r == ' ' || !strconv.IsPrint(r) })
	for _, r := range string(word) {
		switch {
		case r == '\n':
			return "", fmt.Errorf("the file has %d lines, but must have one",
				1+bytes.Count(word, []byte("\n")))
		case !strconv.IsPrint(r):
			return "", fmt.Errorf("the line contains the invisible character %U: type the line "+
				"again by hand", r)
		}
	}
	return string(word), nil
}
