//go:build go1.21

package codec

import (
	"bytes"
	"encoding"
	"encoding/base64"
	"encoding/gob"
	"errors"
	"fmt"
	"math"
	"reflect"
	"sort"
	"strconv"
	"unicode/utf8"
)

// AppendFields appends the fields of value to an unterminated JSON object that already has at least
// one member. It returns an error for the same values as encoding/gob.
func AppendFields(out []byte, value any) (_ []byte, err error) {
	defer catch(&err)
	v := reflect.ValueOf(value)
	for v.Kind() == reflect.Pointer {
		v = v.Elem()
	}
	if !v.IsValid() {
		return nil, errors.New("gob: cannot encode a nil value")
	}
	p := planOf(v.Type())
	if p.kind != reflect.Struct || p.opaque {
		return p.append(append(out, `,"`+valueField+`":`...), v), nil
	}
	return p.appendFields(out, v, true), nil
}

func (p *plan) appendFields(out []byte, v reflect.Value, comma bool) []byte {
	if len(p.fields) == 0 && p.typ.NumField() > 0 {
		check(fmt.Errorf("gob: type %v has no exported fields", p.typ))
	}
	for i := range p.fields {
		if comma || i > 0 {
			out = append(out, ',')
		}
		f := &p.fields[i]
		out = f.plan.append(append(out, f.label...), f.of(v))
	}
	return out
}

func (p *plan) append(out []byte, v reflect.Value) []byte {
	if p.opaque {
		return appendOpaque(out, v)
	}

	switch p.kind {
	case reflect.Int, reflect.Int8, reflect.Int16, reflect.Int32, reflect.Int64:
		return strconv.AppendInt(out, v.Int(), 10)
	case reflect.Uint, reflect.Uint8, reflect.Uint16, reflect.Uint32, reflect.Uint64,
		reflect.Uintptr:
		return strconv.AppendUint(out, v.Uint(), 10)
	case reflect.Bool:
		return strconv.AppendBool(out, v.Bool())
	case reflect.String:
		return appendString(out, v.String())
	case reflect.Float32, reflect.Float64:
		return appendFloat(out, v.Float())
	case reflect.Complex64, reflect.Complex128:
		return appendString(out, strconv.FormatComplex(v.Complex(), 'g', -1, 128))
	case reflect.Struct:
		return append(p.appendFields(append(out, '{'), v, false), '}')
	case reflect.Slice, reflect.Array:
		return p.appendList(out, v)
	case reflect.Map, reflect.Pointer, reflect.Interface:
		switch {
		case v.IsNil():
			return append(out, "null"...)
		case p.kind == reflect.Map:
			return p.appendMap(out, v)
		case p.kind == reflect.Pointer:
			return p.elem.append(out, v.Elem())
		}
		return appendInterface(out, v.Interface())
	}

	check(fmt.Errorf("gob: cannot encode type %v", p.typ))
	return nil
}

func (p *plan) appendElement(out []byte, v reflect.Value) []byte {
	if p.kind == reflect.Pointer && v.IsNil() {
		check(fmt.Errorf("gob: a slice or map has a nil element of type %v", p.typ))
	}
	return p.append(out, v)
}

func (p *plan) appendList(out []byte, v reflect.Value) []byte {
	if p.isBytes() {
		return appendBytes(out, v.Bytes())
	}
	out = append(out, '[')
	for i, n := 0, v.Len(); i < n; i++ {
		if i > 0 {
			out = append(out, ',')
		}
		out = p.elem.appendElement(out, v.Index(i))
	}
	return append(out, ']')
}

// appendMap encodes a map as a sorted list of pairs, because JSON objects allow only string keys.
func (p *plan) appendMap(out []byte, v reflect.Value) []byte {
	var pairs [][]byte
	for entries := v.MapRange(); entries.Next(); {
		pair := append(p.key.appendElement([]byte{'['}, entries.Key()), ',')
		pairs = append(pairs, append(p.elem.appendElement(pair, entries.Value()), ']'))
	}
	sort.Slice(pairs, func(i, j int) bool { return bytes.Compare(pairs[i], pairs[j]) < 0 })
	return append(append(append(out, '['), bytes.Join(pairs, []byte{','})...), ']')
}

func appendInterface(out []byte, value any) []byte {
	switch v := value.(type) {
	case int:
		return strconv.AppendInt(out, int64(v), 10)
	case string:
		return appendString(out, v)
	case bool:
		return strconv.AppendBool(out, v)
	}
	v := reflect.ValueOf(value)
	if name, ok := registeredName(v.Type()); ok {
		out = append(appendString(append(out, `{"type":`...), name), `,"value":`...)
		return append(planOf(v.Type()).appendElement(out, v), '}')
	}
	// Fall back to gob, which knows built-in types and types registered with it directly.
	var encoded bytes.Buffer
	boxed := value // a copy, so that only this path allocates
	check(gob.NewEncoder(&encoded).Encode(&boxed))
	return append(appendBytes(append(out, `{"type":"","value":`...), encoded.Bytes()), '}')
}

func appendOpaque(out []byte, v reflect.Value) []byte {
	if v.IsZero() {
		return append(out, "null"...)
	}
	pointer := reflect.New(v.Type())
	pointer.Elem().Set(v)
	var data []byte
	var err error
	switch value := pointer.Interface().(type) {
	case gob.GobEncoder:
		data, err = value.GobEncode()
	case encoding.BinaryMarshaler:
		data, err = value.MarshalBinary()
	}
	check(err)
	return appendBytes(out, data)
}

func appendFloat(out []byte, f float64) []byte {
	if math.IsNaN(f) || math.IsInf(f, 0) {
		return appendString(out, strconv.FormatFloat(f, 'g', -1, 64))
	}
	return strconv.AppendFloat(out, f, 'g', -1, 64)
}

func appendBytes(out, data []byte) []byte {
	start := len(out) + 1
	out = append(append(out, '"'), make([]byte, base64.StdEncoding.EncodedLen(len(data)))...)
	base64.StdEncoding.Encode(out[start:], data)
	return append(out, '"')
}

// invalidByte is the offset with which a byte of invalid UTF-8 is escaped. The resulting code point
// is an unpaired surrogate, which cannot occur in a valid string.
const invalidByte = 0xdc00

func appendString(out []byte, s string) []byte {
	out = append(out, '"')
	for len(s) > 0 {
		r, size := utf8.DecodeRuneInString(s)
		switch {
		case r == utf8.RuneError && size == 1:
			out = fmt.Appendf(out, `\u%04x`, invalidByte+int(s[0]))
		case r < ' ' || r == '"' || r == '\\':
			out = fmt.Appendf(out, `\u%04x`, r)
		default:
			out = append(out, s[:size]...)
		}
		s = s[size:]
	}
	return append(out, '"')
}
