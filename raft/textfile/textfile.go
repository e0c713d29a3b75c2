// Package textfile decodes text files that users supply, such as scenarios, tokens and JSON
// recordings. Editors, especially on Windows, save text with various encodings and line endings.
// The package either converts a file to plain UTF-8, or returns an error with the cause, the line
// and a remedy. Legacy 8-bit encodings cannot be detected reliably, so they are rejected.
package textfile

import (
	"bytes"
	"fmt"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"
)

// bom is the byte-order mark in UTF-8.
const bom = "\xef\xbb\xbf"

// Decode converts the contents of a file to UTF-8 with "\n" line endings. It removes a byte-order
// mark, decodes UTF-16 with or without such a mark, and converts "\r\n" and "\r". The result may
// share memory with b.
func Decode(b []byte) ([]byte, error) {
	if isUTF32(b) {
		return nil, fmt.Errorf("this is a text in UTF-32: save it as UTF-8")
	}
	if order := detectUTF16(b); order != nil {
		text, err := order.decode(b)
		return normalizeNewlines(text), err
	}
	for bytes.HasPrefix(b, []byte(bom)) {
		b = b[len(bom):]
	}
	if at := firstInvalid(b); at >= 0 {
		return nil, fmt.Errorf("line %d has the byte 0x%s, which is not UTF-8: the file is in "+
			"another encoding, like Windows-1252; save it as UTF-8", LineAt(b, at), hex(b[at]))
	}
	if at := bytes.IndexByte(b, 0); at >= 0 {
		return nil, fmt.Errorf("line %d has a zero byte: this is not a text file, or it is damaged",
			LineAt(b, at))
	}
	return normalizeNewlines(b), nil
}

// Whole removes an incomplete character from the end of b, so that a truncated file can still be
// decoded.
func Whole(b []byte) []byte {
	if order := detectUTF16(b); order != nil {
		b = b[:len(b)&^1]
		if high := b[len(b)-2+order.high]; high >= 0xd8 && high < 0xdc { // half a surrogate pair
			return b[:len(b)-2]
		}
		return b
	}
	for n := 1; n < utf8.UTFMax && n <= len(b); n++ {
		if rest := b[len(b)-n:]; utf8.RuneStart(rest[0]) {
			if !utf8.FullRune(rest) {
				return b[:len(b)-n]
			}
			break
		}
	}
	return b
}

// LineAt returns the 1-based number of the line that contains the byte at offset at.
func LineAt(b []byte, at int) int {
	before := b[:at]
	n := bytes.Count(before, []byte("\n"))
	if n == 0 {
		n = bytes.Count(before, []byte("\r"))
	}
	return n + 1
}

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

func hex(c byte) string {
	const digits = "0123456789ABCDEF"
	return string([]byte{digits[c>>4], digits[c&15]})
}

// normalizeNewlines replaces "\r\n" and "\r" with "\n".
func normalizeNewlines(b []byte) []byte {
	if bytes.IndexByte(b, '\r') < 0 {
		return b
	}
	out := make([]byte, 0, len(b))
	for i, c := range b {
		switch {
		case c != '\r':
			out = append(out, c)
		case i+1 == len(b) || b[i+1] != '\n':
			out = append(out, '\n')
		}
	}
	return out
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

// Word returns the contents of a single-line file, such as a token file. It trims leading and
// trailing spaces and unprintable characters. It returns an error for an unprintable character
// inside the line, because that would silently change the token.
func Word(b []byte) (string, error) {
	text, err := Decode(b)
	if err != nil {
		return "", err
	}
	word := bytes.TrimFunc(text, func(r rune) bool { return r == ' ' || !strconv.IsPrint(r) })
	for _, r := range string(word) {
		switch {
		case r == '\n':
			return "", fmt.Errorf("the file has %d lines, but must have one",
				1+bytes.Count(word, []byte("\n")))
		case !strconv.IsPrint(r):
			return "", fmt.Errorf("the line contains the invisible character U+%s%s: type the "+
				"line again by hand", hex(byte(r>>8)), hex(byte(r)))
		}
	}
	return string(word), nil
}
