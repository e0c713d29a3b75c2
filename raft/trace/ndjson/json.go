package ndjson

import (
	"bytes"
	"encoding/json/jsontext"
	"errors"
	"fmt"
	"io"
	"unicode/utf8"
)

// This file uses jsontext instead of encoding/json, which would enlarge the WebAssembly program
// that opens recordings.

// maxDepth is how deeply objects and lists may be nested.
const maxDepth = 100

// number is a number as it is written. A float64 cannot hold every index and hash.
type number string

// lenient accepts what encoding/json accepts: the last of several fields with one name counts, and
// invalid UTF-8 becomes the replacement character.
var lenient = []jsontext.Options{
	jsontext.AllowDuplicateNames(true),
	jsontext.AllowInvalidUTF8(true),
}

// object parses a line that consists of one JSON object.
func object(line []byte) (map[string]any, error) {
	d := jsontext.NewDecoder(bytes.NewBuffer(line), lenient...)
	v, err := value(d)
	if syntax, ok := errors.AsType[*jsontext.SyntacticError](err); ok {
		return nil, fmt.Errorf("%w at byte %d", syntax.Err, syntax.ByteOffset)
	}
	if err != nil {
		return nil, err
	}

	m, isObject := v.(map[string]any)
	if _, err := d.ReadToken(); !isObject || err != io.EOF {
		return nil, errors.New("a line must be exactly one JSON object")
	}
	return m, nil
}

// Whole reports whether a line is an object, and not the beginning of one.
func Whole(line []byte) bool {
	_, err := object(line)
	return err == nil
}

// value reads the next value as nil, a bool, a number, a string, []any or map[string]any.
func value(d *jsontext.Decoder) (any, error) {
	if d.StackDepth() > maxDepth {
		return nil, fmt.Errorf("objects and lists are nested more than %d deep", maxDepth)
	}
	token, err := d.ReadToken()
	if err != nil {
		return nil, err
	}

	switch token.Kind() {
	case jsontext.KindBeginObject:
		return fields(d)
	case jsontext.KindBeginArray:
		return items(d)
	case jsontext.KindString:
		return token.String(), nil
	case jsontext.KindNumber:
		return number(token.String()), nil
	case jsontext.KindTrue, jsontext.KindFalse:
		return token.Bool(), nil
	}
	return nil, nil
}

// fields reads the rest of an object, after its opening brace.
func fields(d *jsontext.Decoder) (map[string]any, error) {
	m := map[string]any{}
	for {
		token, err := d.ReadToken()
		if err != nil || token.Kind() == jsontext.KindEndObject {
			return m, err
		}

		name := token.String() // the next read invalidates the token
		if m[name], err = value(d); err != nil {
			return nil, err
		}
	}
}

// items reads the rest of a list, after its opening bracket.
func items(d *jsontext.Decoder) ([]any, error) {
	list := []any{}
	for d.PeekKind() != jsontext.KindEndArray {
		item, err := value(d)
		if err != nil {
			return nil, err
		}
		list = append(list, item)
	}
	_, err := d.ReadToken()
	return list, err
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
