package ndjson

import (
	"bytes"
	"encoding/json/jsontext"
	"errors"
	"fmt"
	"io"
	"strings"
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

// escapeSeparators escapes the two Unicode separators at which JavaScript would end a line.
var escapeSeparators = strings.NewReplacer("\u2028", `\u2028`, "\u2029", `\u2029`)

// AppendText appends a text as a JSON string. Invalid UTF-8 becomes the replacement character.
func AppendText(b []byte, s string) []byte {
	start := len(b)
	b, _ = jsontext.AppendQuote(b, s) // fails only for invalid UTF-8, which it replaces
	if strings.Contains(s, "\u2028") || strings.Contains(s, "\u2029") {
		b = append(b[:start], escapeSeparators.Replace(string(b[start:]))...)
	}
	return b
}
