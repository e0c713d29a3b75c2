package ndjson

import (
	"fmt"
	"io"
	"strconv"
	"unicode/utf8"
)

// This is JSON as package encoding/json has it, without reflection: a page that opens a recording
// would wait for a tenth more.

// mostNested is how deep objects and lists may stand in each other.
const mostNested = 100

// number is a number as it is written.
type number string

// parser reads JSON. The first error stays.
type parser struct {
	b   []byte
	at  int
	err error
}

// object reads the object that a line is.
func object(line []byte) (map[string]any, error) {
	p := &parser{b: line}
	m, ok := p.value(0).(map[string]any)
	if p.space(); p.err == nil && (!ok || p.at < len(line)) {
		p.fail("one object")
	}
	return m, p.err
}

// Whole reports whether a line is an object, and not the beginning of one.
func Whole(line []byte) bool {
	_, err := object(line)
	return err == nil
}

func (p *parser) fail(want string) {
	switch {
	case p.err != nil:
	case p.at >= len(p.b):
		p.err = io.ErrUnexpectedEOF
	default:
		p.err = fmt.Errorf("at byte %d stands %q, not %s", p.at, string(p.b[p.at:p.at+1]), want)
	}
	p.at = len(p.b)
}

// next gives the next byte, 0 at the end.
func (p *parser) next() byte {
	if p.at < len(p.b) {
		return p.b[p.at]
	}
	return 0
}

func (p *parser) space() {
	for p.at < len(p.b) && (p.b[p.at] == ' ' || p.b[p.at] == '\t' || p.b[p.at] == '\r' ||
		p.b[p.at] == '\n') {
		p.at++
	}
}

// take passes a byte behind white space, if it is there.
func (p *parser) take(c byte) bool {
	p.space()
	if p.next() != c {
		return false
	}
	p.at++
	return true
}

// value reads a value: nil, a bool, a number, a string, []any or map[string]any.
func (p *parser) value(depth int) any {
	p.space()
	switch c := p.next(); {
	case depth > mostNested:
		p.fail("less in each other")
	case c == '{':
		return p.fields(depth)
	case c == '[':
		return p.items(depth)
	case c == '"':
		return p.text()
	case c == '-' || c >= '0' && c <= '9':
		return p.number()
	case p.word("null"):
	case p.word("true"):
		return true
	case p.word("false"):
		return false
	default:
		p.fail("a value")
	}
	return nil
}

func (p *parser) word(word string) bool {
	end := p.at + len(word)
	if end > len(p.b) || string(p.b[p.at:end]) != word {
		return false
	}
	p.at = end
	return true
}

func (p *parser) fields(depth int) map[string]any {
	m := map[string]any{}
	p.at++
	for more := !p.take('}'); more && p.err == nil; more = !p.take('}') {
		if len(m) > 0 && !p.take(',') {
			p.fail("a comma")
		}
		if p.space(); p.next() != '"' {
			p.fail("a name")
			break
		}
		name := p.text()
		if !p.take(':') {
			p.fail("a colon")
		}
		m[name] = p.value(depth + 1)
	}
	return m
}

func (p *parser) items(depth int) []any {
	l := []any{}
	p.at++
	for more := !p.take(']'); more && p.err == nil; more = !p.take(']') {
		if len(l) > 0 && !p.take(',') {
			p.fail("a comma")
		}
		l = append(l, p.value(depth+1))
	}
	return l
}

func (p *parser) digits() {
	from := p.at
	for c := p.next(); c >= '0' && c <= '9'; c = p.next() {
		p.at++
	}
	if p.at == from {
		p.fail("a digit")
	}
}

func (p *parser) number() number {
	from := p.at
	if p.next() == '-' {
		p.at++
	}
	if p.next() == '0' {
		p.at++
	} else {
		p.digits()
	}
	if p.next() == '.' {
		p.at++
		p.digits()
	}
	if p.next()|0x20 == 'e' {
		p.at++
		if c := p.next(); c == '+' || c == '-' {
			p.at++
		}
		p.digits()
	}
	return number(p.b[min(from, p.at):p.at])
}

// text reads a string. What is no UTF-8 in it becomes the replacement character.
func (p *parser) text() string {
	var b []byte
	for p.at++; p.err == nil; {
		switch c := p.next(); {
		case c == '"':
			p.at++
			return string(b)
		case c == '\\':
			p.at++
			b = p.escaped(b)
		case c < ' ':
			p.fail("a text")
		default:
			r, size := utf8.DecodeRune(p.b[p.at:])
			b = utf8.AppendRune(b, r)
			p.at += size
		}
	}
	return ""
}

// escaped reads what stands behind a backslash.
func (p *parser) escaped(b []byte) []byte {
	const names, meant = `"\/bfnrt`, "\"\\/\b\f\n\r\t"
	c := p.next()
	for i := range len(names) {
		if names[i] == c {
			p.at++
			return append(b, meant[i])
		}
	}
	if c != 'u' {
		p.fail("something that a backslash can precede")
		return b
	}
	r := p.hex()
	for r >= 0xd800 && r < 0xdc00 && p.word(`\`) { // half of a rune: the other half follows
		if p.next() != 'u' {
			return p.escaped(utf8.AppendRune(b, utf8.RuneError))
		}
		low := p.hex()
		if low >= 0xdc00 && low < 0xe000 {
			return utf8.AppendRune(b, (r-0xd800)<<10|(low-0xdc00)+0x10000)
		}
		b = utf8.AppendRune(b, utf8.RuneError)
		r = low
	}
	return utf8.AppendRune(b, r)
}

// hex reads the u and four digits.
func (p *parser) hex() rune {
	if p.at++; p.at+4 <= len(p.b) {
		if v, err := strconv.ParseUint(string(p.b[p.at:p.at+4]), 16, 16); err == nil {
			p.at += 4
			return rune(v)
		}
	}
	p.fail("four hexadecimal digits")
	return utf8.RuneError
}

const hexDigits = "0123456789abcdef"

// AppendText appends a text as JSON. What is no UTF-8 in it becomes the replacement character.
func AppendText(b []byte, s string) []byte {
	b = append(b, '"')
	for _, r := range s {
		switch {
		case r == '"' || r == '\\':
			b = append(b, '\\', byte(r))
		case r == '\n':
			b = append(b, '\\', 'n')
		case r == '\r':
			b = append(b, '\\', 'r')
		case r == '\t':
			b = append(b, '\\', 't')
		case r == '\b':
			b = append(b, '\\', 'b')
		case r == '\f':
			b = append(b, '\\', 'f')
		case r < ' ':
			b = append(b, '\\', 'u', '0', '0', hexDigits[r>>4], hexDigits[r&15])
		case r == 0x2028 || r == 0x2029: // which end lines in JavaScript
			b = append(b, '\\', 'u', '2', '0', '2', hexDigits[r&15])
		default:
			b = utf8.AppendRune(b, r)
		}
	}
	return append(b, '"')
}
