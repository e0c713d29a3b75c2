//go:build go1.21

package codec

import (
	"bytes"
	"encoding/base64"
	"fmt"
	"strconv"
	"unicode/utf16"
	"unicode/utf8"
)

// Scanner is a minimal JSON reader for messages from the lab. Its methods panic on invalid JSON.
type Scanner struct {
	data []byte
	at   int
}

// NewScanner returns a scanner at the start of data.
func NewScanner(data []byte) Scanner { return Scanner{data: data} }

// Rest returns the unread input.
func (s *Scanner) Rest() []byte { return s.data[s.at:] }

// peek returns the first byte of the next token. Commas and colons count as white space.
func (s *Scanner) peek() byte {
	for {
		if c := s.data[s.at]; c > ' ' && c != ',' && c != ':' {
			return c
		}
		s.at++
	}
}

// Enter reads the opening bracket of an object or an array.
func (s *Scanner) Enter(bracket byte) {
	if s.peek() != bracket {
		s.mismatch(string(bracket))
	}
	s.at++
}

func (s *Scanner) mismatch(want string) {
	check(fmt.Errorf("gob: the types of sender and receiver differ: want %s, have %.20s",
		want, s.Rest()))
}

// More reports whether the current object or array has another element. If it has none, More
// consumes the closing bracket.
func (s *Scanner) More() bool {
	if c := s.peek(); c != '}' && c != ']' {
		return true
	}
	s.at++
	return false
}

// Raw returns the next string without its quotes and without decoding escape sequences.
func (s *Scanner) Raw() []byte {
	s.Enter('"')
	data, end := s.data, s.at
	for ; data[end] != '"'; end++ {
		if data[end] == '\\' {
			end++
		}
	}
	raw := data[s.at:end]
	s.at = end + 1
	return raw
}

// Text returns the next string with its escape sequences decoded.
func (s *Scanner) Text() string {
	raw := s.Raw()
	if bytes.IndexByte(raw, '\\') < 0 {
		return string(raw)
	}

	var text []byte
	for len(raw) > 0 {
		switch {
		case raw[0] != '\\':
			text, raw = append(text, raw[0]), raw[1:]
		case raw[1] != 'u':
			text = append(text, "\b\f\n\r\t\"\\/"[bytes.IndexByte([]byte(`bfnrt"\/`), raw[1])])
			raw = raw[2:]
		default:
			r := hexRune(raw)
			raw = raw[6:]
			if r&^0xff == invalidByte {
				text = append(text, byte(r))
				continue
			}
			if utf16.IsSurrogate(r) && bytes.HasPrefix(raw, []byte(`\u`)) {
				r, raw = utf16.DecodeRune(r, hexRune(raw)), raw[6:]
			}
			text = utf8.AppendRune(text, r)
		}
	}
	return string(text)
}

func hexRune(escape []byte) rune {
	n, err := strconv.ParseUint(string(escape[2:6]), 16, 16)
	check(err)
	return rune(n)
}

func (s *Scanner) bytes() []byte {
	raw := s.Raw()
	data := make([]byte, base64.StdEncoding.DecodedLen(len(raw)))
	n, err := base64.StdEncoding.Decode(data, raw)
	check(err)
	return data[:n]
}

// Int returns the next integer. An unsigned value above the int64 range wraps around.
func (s *Scanner) Int() int64 {
	first := s.peek()
	if first == '-' {
		s.at++
	} else if first-'0' > 9 {
		s.mismatch("an integer")
	}
	n := int64(0)
	for ; s.data[s.at]-'0' <= 9; s.at++ {
		n = n*10 + int64(s.data[s.at]-'0')
	}
	if first == '-' {
		return -n
	}
	return n
}

// word returns the next number, true, false or null.
func (s *Scanner) word() []byte {
	s.peek()
	start := s.at
	for c := s.data[s.at]; c > ' ' && c != ',' && c != '}' && c != ']'; c = s.data[s.at] {
		s.at++
	}
	return s.data[start:s.at]
}

// Skip discards the next value.
func (s *Scanner) Skip() {
	switch s.peek() {
	case '"':
		s.Raw()
	case '{', '[':
		for s.at++; s.More(); {
			s.Skip()
		}
	default:
		s.word()
	}
}
