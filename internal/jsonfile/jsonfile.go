// Package jsonfile decodes JSON files that people edit by hand. Its errors name the line and column
// of the mistake.
package jsonfile

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"strings"
	"unicode/utf8"
)

// Unmarshal is like json.Unmarshal.
func Unmarshal(text []byte, v any) error { return locate(text, 0, json.Unmarshal(text, v)) }

// UnmarshalStrict is like Unmarshal, but rejects fields that v does not have.
func UnmarshalStrict(text []byte, v any) error {
	// A Decoder would ignore text after the first value, and has no offset for a truncated file.
	if err := Unmarshal(text, new(json.RawMessage)); err != nil {
		return err
	}
	// A Decoder's offsets include leading white space only with GOEXPERIMENT=nojsonv2.
	value := bytes.TrimLeft(text, " \t\r\n")
	dec := json.NewDecoder(bytes.NewReader(value))
	dec.DisallowUnknownFields()
	return locate(text, len(text)-len(value), dec.Decode(v))
}

// locate prefixes err with its position in text, if that is known. Decoding began at text[start].
func locate(text []byte, start int, err error) error {
	if err == nil {
		return nil
	}
	offset := errorOffset(text[start:], err)
	if offset < 0 {
		return err
	}
	before := text[:start+offset]
	line := before[bytes.LastIndexByte(before, '\n')+1:]
	return fmt.Errorf("line %d, column %d: %w", bytes.Count(before, []byte("\n"))+1,
		utf8.RuneCount(line)+1, err)
}

// errorOffset returns the offset of the byte at which decoding failed, or -1 if it is unknown.
func errorOffset(text []byte, err error) int {
	last := func(read int64) int { return max(min(int(read), len(text))-1, 0) }
	if e, ok := errors.AsType[*json.SyntaxError](err); ok {
		return last(e.Offset)
	}
	if e, ok := errors.AsType[*json.UnmarshalTypeError](err); ok {
		return last(e.Offset)
	}
	// This error has no offset. Search for the field, unless its name occurs more than once.
	if name, ok := strings.CutPrefix(err.Error(), "json: unknown field "); ok {
		field := regexp.MustCompile(regexp.QuoteMeta(name) + `\s*:`)
		if found := field.FindAllIndex(text, 2); len(found) == 1 {
			return found[0][0]
		}
	}
	return -1
}
