//go:build go1.21

package codec

import (
	"bytes"
	"encoding"
	"encoding/gob"
	"errors"
	"fmt"
	"reflect"
	"strconv"
)

// DecodeFields decodes a JSON object into the value that target points to. It ignores unknown
// fields.
func DecodeFields(object []byte, target any) (err error) {
	defer catch(&err)
	v := reflect.ValueOf(target)
	if v.Kind() != reflect.Pointer || v.IsNil() {
		return errors.New("gob: attempt to decode into a non-pointer")
	}
	for v.Kind() == reflect.Pointer {
		v = allocate(v)
	}
	s, p := NewScanner(object), planOf(v.Type())
	if p.kind == reflect.Struct && !p.opaque {
		p.decode(&s, v)
		return nil
	}
	for s.Enter('{'); s.More(); {
		if string(s.Raw()) == valueField {
			p.decode(&s, v)
		} else {
			s.Skip()
		}
	}
	return nil
}

// allocate dereferences the pointer v, allocating its target first if v is nil.
func allocate(v reflect.Value) reflect.Value {
	if v.IsNil() {
		v.Set(reflect.New(v.Type().Elem()))
	}
	return v.Elem()
}

// omitted reports whether gob would omit the next JSON value, as it does for zero-valued fields.
func (p *plan) omitted(s *Scanner) bool {
	for p.kind == reflect.Pointer {
		p = p.elem
	}
	first := s.peek()
	if first == 'n' {
		return true
	}
	if p.kind == reflect.Interface || p.opaque {
		return false
	}
	switch second := s.data[s.at+1]; first {
	case '0':
		return second != '.'
	case '"':
		return second == '"'
	case '[':
		return second == ']' && p.kind == reflect.Slice
	}
	return first == 'f'
}

func (p *plan) decode(s *Scanner, v reflect.Value) {
	if s.peek() == 'n' {
		s.word()
		v.SetZero()
		return
	}
	if p.opaque {
		decodeOpaque(s.bytes(), v)
		return
	}

	switch p.kind {
	case reflect.Int, reflect.Int8, reflect.Int16, reflect.Int32, reflect.Int64:
		v.SetInt(s.Int())
	case reflect.Uint, reflect.Uint8, reflect.Uint16, reflect.Uint32, reflect.Uint64,
		reflect.Uintptr:
		v.SetUint(uint64(s.Int()))
	case reflect.Bool:
		v.SetBool(s.word()[0] == 't')
	case reflect.String:
		v.SetString(s.Text())
	case reflect.Float32, reflect.Float64:
		f, err := strconv.ParseFloat(string(bytes.Trim(s.word(), `"`)), 64)
		check(err)
		v.SetFloat(f)
	case reflect.Complex64, reflect.Complex128:
		c, err := strconv.ParseComplex(s.Text(), 128)
		check(err)
		v.SetComplex(c)
	case reflect.Struct:
		p.decodeStruct(s, v)
	case reflect.Slice, reflect.Array:
		p.decodeList(s, v)
	case reflect.Map:
		p.decodeMap(s, v)
	case reflect.Pointer:
		p.elem.decode(s, allocate(v))
	case reflect.Interface:
		v.Set(reflect.ValueOf(decodeInterface(s)))
	default:
		check(fmt.Errorf("gob: cannot decode type %v", p.typ))
	}
}

func (p *plan) decodeStruct(s *Scanner, v reflect.Value) {
	next := 0 // the fields normally arrive in order
	for s.Enter('{'); s.More(); {
		name, i := s.Raw(), next
		if i >= len(p.fields) || p.fields[i].name != string(name) {
			for i = 0; i < len(p.fields) && p.fields[i].name != string(name); {
				i++
			}
		}
		if i == len(p.fields) {
			s.Skip()
			continue
		}
		if f := &p.fields[i]; f.plan.omitted(s) {
			s.Skip()
		} else {
			f.plan.decode(s, f.of(v))
		}
		next = i + 1
	}
}

// decodeList decodes a slice or an array. Like gob, it reuses a slice that has enough capacity.
func (p *plan) decodeList(s *Scanner, v reflect.Value) {
	if p.isBytes() {
		if data := s.bytes(); len(data) > 0 || v.Len() > 0 {
			v.SetBytes(data)
		}
		return
	}
	s.Enter('[')
	if p.kind == reflect.Slice {
		// Allocate the same capacity as gob would. The capacity determines whether a later append
		// shares the slice's array, so aliasing bugs behave as they do with gob.
		n := 0
		for ahead := *s; ahead.More(); n++ {
			ahead.Skip()
		}
		if v.Cap() < n {
			v.Set(reflect.MakeSlice(p.typ, n, n))
		}
		v.SetLen(n)
	}
	for i := 0; s.More(); i++ {
		p.elem.decode(s, v.Index(i))
	}
}

func (p *plan) decodeMap(s *Scanner, v reflect.Value) {
	if v.IsNil() {
		v.Set(reflect.MakeMap(p.typ))
	}
	for s.Enter('['); s.More(); {
		key, elem := reflect.New(p.key.typ).Elem(), reflect.New(p.elem.typ).Elem()
		s.Enter('[')
		p.key.decode(s, key)
		p.elem.decode(s, elem)
		s.More()
		v.SetMapIndex(key, elem)
	}
}

func decodeInterface(s *Scanner) any {
	switch s.peek() {
	case '"':
		return s.Text()
	case 't', 'f':
		return s.word()[0] == 't'
	case '{':
		return decodeTyped(s)
	}
	return int(s.Int())
}

func decodeTyped(s *Scanner) (value any) {
	s.Enter('{')
	s.Raw()
	name := s.Text()
	s.Raw()
	if name == "" {
		check(gob.NewDecoder(bytes.NewReader(s.bytes())).Decode(&value))
	} else if typ := registeredType(name); typ != nil {
		v := reflect.New(typ).Elem()
		planOf(typ).decode(s, v)
		value = v.Interface()
	} else {
		check(fmt.Errorf("gob: name not registered for interface: %q", name))
	}
	s.More()
	return value
}

func decodeOpaque(data []byte, v reflect.Value) {
	switch target := v.Addr().Interface().(type) {
	case gob.GobDecoder:
		check(target.GobDecode(data))
	case encoding.BinaryUnmarshaler:
		check(target.UnmarshalBinary(data))
	default:
		check(fmt.Errorf("gob: type %v can be encoded but not decoded", v.Type()))
	}
}
