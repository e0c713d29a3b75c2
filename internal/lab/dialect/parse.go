package dialect

import (
	"encoding/json"
	"strings"
	"unicode/utf8"
)

// Parse decodes one line of output as a message. It returns nil if the line is not a message.
//
// Values have the types that encoding/json uses, with one exception: a msg_id or in_reply_to that
// is too long for a float64 is kept as a string, so that different IDs stay different. Parse has
// its own decoder, because encoding/json took a quarter of the time of a search.
func Parse(line []byte) *Raw {
	d, r := decoder{rest: string(line)}, &Raw{}
	if !d.skip('{') {
		return nil
	}
	for key, more := d.key(true); more; key, more = d.key(false) {
		switch value := d.value(1); {
		case strings.EqualFold(key, "src"):
			r.Src = convert[string](&d, value)
		case strings.EqualFold(key, "dest"):
			r.Dest = convert[string](&d, value)
		case strings.EqualFold(key, "body"):
			r.Body = convert[map[string]any](&d, value)
		}
	}
	d.skipSpace()
	if d.failed || d.rest != "" || r.Body == nil {
		return nil
	}
	return r
}

const (
	maxDepth = 1000 // of nested arrays and objects
	// maxExactDigits is the length up to which every integer is exact as a float64.
	maxExactDigits = 15
)

// decoder decodes JSON. It leaves escapes, fractions and exponents to encoding/json.
type decoder struct {
	rest   string
	failed bool
}

// convert returns a decoded value as a T. The decoder fails if the value is neither a T nor null.
func convert[T any](d *decoder, value any) T {
	converted, ok := value.(T)
	d.failed = d.failed || (!ok && value != nil)
	return converted
}

func (d *decoder) skipSpace() {
	for d.rest != "" && d.rest[0] <= ' ' && strings.IndexByte(" \t\r\n", d.rest[0]) >= 0 {
		d.rest = d.rest[1:]
	}
}

// skip consumes c if it is the next token, and reports whether it was.
func (d *decoder) skip(c byte) bool {
	d.skipSpace()
	if d.rest == "" || d.rest[0] != c {
		return false
	}
	d.rest = d.rest[1:]
	return true
}

// more reports whether the array or object that is closed by end has another element.
func (d *decoder) more(first bool, end byte) bool {
	if d.failed || d.skip(end) {
		return false
	}
	d.failed = !first && !d.skip(',')
	return !d.failed
}

// key consumes the next key of an object and its colon. It returns false at the end of the object.
func (d *decoder) key(first bool) (string, bool) {
	if !d.more(first, '}') {
		return "", false
	}
	key := d.text()
	d.failed = d.failed || !d.skip(':')
	return key, !d.failed
}

func (d *decoder) value(depth int) any {
	d.skipSpace()
	switch {
	case depth > maxDepth:
		d.failed = true
		return nil
	case strings.HasPrefix(d.rest, `"`):
		return d.text()
	case d.skip('{'):
		object := map[string]any{}
		for key, more := d.key(true); more; key, more = d.key(false) {
			d.skipSpace()
			before := d.rest
			value := d.value(depth + 1)
			_, isNumber := value.(float64)
			isLongNumber := isNumber && len(before)-len(d.rest) > maxExactDigits
			// A long message ID is kept as text. As a float64 it could be rounded, and a reply
			// could then be paired with the wrong request.
			if isLongNumber && depth == 1 && (key == "msg_id" || key == "in_reply_to") {
				value = before[:len(before)-len(d.rest)]
			}
			object[key] = value
		}
		return object
	case d.skip('['):
		array := []any{}
		for first := true; d.more(first, ']'); first = false {
			array = append(array, d.value(depth+1))
		}
		return array
	}
	return d.literal()
}

// text decodes a string.
func (d *decoder) text() string {
	d.skipSpace()
	s, plain := d.rest, true
	for i := 1; i < len(s) && s[0] == '"'; i++ {
		switch c := s[i]; {
		case c == '"':
			d.rest = s[i+1:]
			if plain {
				return s[1:i]
			}
			return convert[string](d, d.unmarshal(s[:i+1]))
		case c == '\\':
			plain = false
			i++
		case c < ' ' || c >= utf8.RuneSelf:
			plain = false
		}
	}
	d.failed = true
	return ""
}

// literal decodes a number, true, false or null.
func (d *decoder) literal() any {
	end, integer, isInteger := 0, 0.0, true
	for ; end < len(d.rest); end++ {
		c := d.rest[end]
		if c <= ' ' || c == ',' || c == '}' || c == ']' {
			break
		}
		integer, isInteger = 10*integer+float64(c-'0'), isInteger && c >= '0' && c <= '9'
	}
	token := d.rest[:end]
	d.rest = d.rest[end:]

	// Short integers without a sign, true, false and null are decoded here, because encoding/json
	// is slow. All other tokens go to encoding/json, which rejects the invalid ones, such as an
	// integer with a leading zero.
	hasLeadingZero := end > 1 && token[0] == '0'
	switch {
	case isInteger && end > 0 && end <= maxExactDigits && !hasLeadingZero:
		return integer
	case token == "true" || token == "false":
		return token == "true"
	case token == "null":
		return nil
	}
	return d.unmarshal(token)
}

func (d *decoder) unmarshal(token string) (value any) {
	d.failed = d.failed || json.Unmarshal([]byte(token), &value) != nil
	return value
}
