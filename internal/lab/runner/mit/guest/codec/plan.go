//go:build go1.21

// Package codec encodes the arguments and replies of RPCs as JSON, which the lab can read, and
// decodes them with the semantics of encoding/gob, on which students' programs rely:
//
//   - Only exported fields are transmitted, and neither channels nor functions.
//   - A field with a zero value or an empty slice leaves the receiver's field unchanged.
//   - Values in interfaces keep their types, which must have been registered.
//
// An int, a string or a bool in an interface is written as that JSON value. Any other type is
// written as {"type": NAME, "value": VALUE}.
//
// The package is compiled into the student's module, so it uses only features of Go 1.21.
//
// Gob itself compiles a decoder for every message, which is slow in WebAssembly. A property test
// compares the two encodings.
package codec

import (
	"encoding"
	"encoding/gob"
	"reflect"
	"sync"
)

// plan describes how the values of one type are encoded.
type plan struct {
	typ  reflect.Type
	kind reflect.Kind
	// opaque is true if the type has its own gob or binary marshaler, as time.Time does.
	opaque    bool
	key, elem *plan
	fields    []field
}

type field struct {
	name  string
	label string // the quoted name followed by a colon
	index []int
	plan  *plan
}

var (
	mu sync.Mutex
	// This cache is a slice and not a map, because there are few types and hashing a type is slow.
	plans []*plan
	names = map[reflect.Type]string{} // name of each registered type, with pointers stripped
	types = map[string]reflect.Type{} // registered type for each name

	gobEncoder      = reflect.TypeOf((*gob.GobEncoder)(nil)).Elem()
	binaryMarshaler = reflect.TypeOf((*encoding.BinaryMarshaler)(nil)).Elem()
)

// Register allows values of value's type to be sent in interfaces. The name must be unique.
func Register(name string, value any) {
	mu.Lock()
	defer mu.Unlock()
	typ := reflect.TypeOf(value)
	names[withoutPointers(typ)], types[name] = name, typ
}

func registeredName(typ reflect.Type) (name string, ok bool) {
	mu.Lock()
	defer mu.Unlock()
	name, ok = names[withoutPointers(typ)]
	return name, ok
}

func registeredType(name string) reflect.Type {
	mu.Lock()
	defer mu.Unlock()
	return types[name]
}

func withoutPointers(typ reflect.Type) reflect.Type {
	for typ.Kind() == reflect.Pointer {
		typ = typ.Elem()
	}
	return typ
}

func planOf(typ reflect.Type) *plan {
	mu.Lock()
	defer mu.Unlock()
	return makePlan(typ)
}

func makePlan(typ reflect.Type) *plan {
	for _, p := range plans {
		if p.typ == typ {
			return p
		}
	}
	p := &plan{typ: typ, kind: typ.Kind(), opaque: encodesItself(typ)}
	// register p before its element types, because the type may be recursive
	plans = append(plans, p)
	switch {
	case p.opaque:
	case p.kind == reflect.Map:
		p.key, p.elem = makePlan(typ.Key()), makePlan(typ.Elem())
	case p.kind == reflect.Pointer, p.kind == reflect.Slice, p.kind == reflect.Array:
		p.elem = makePlan(typ.Elem())
	case p.kind == reflect.Struct:
		p.addFields()
	}
	return p
}

func encodesItself(typ reflect.Type) bool {
	if typ.Kind() == reflect.Pointer || typ.Kind() == reflect.Interface ||
		(typ.PkgPath() == "" && typ.Kind() != reflect.Struct) {
		return false
	}
	pointer := reflect.PointerTo(typ)
	return pointer.Implements(gobEncoder) || pointer.Implements(binaryMarshaler)
}

func (p *plan) addFields() {
	for i := 0; i < p.typ.NumField(); i++ {
		f := p.typ.Field(i)
		kind := withoutPointers(f.Type).Kind()
		if !f.IsExported() {
			warnOfUnexported(p.typ, f.Name)
		}
		if !f.IsExported() || kind == reflect.Chan || kind == reflect.Func {
			continue
		}
		inner := makePlan(f.Type)
		if !f.Anonymous || !p.promotes(i, inner) {
			p.fields = append(p.fields, field{f.Name, `"` + f.Name + `":`, []int{i}, inner})
			continue
		}
		for _, promoted := range inner.fields {
			promoted.index = append([]int{i}, promoted.index...)
			p.fields = append(p.fields, promoted)
		}
	}
}

// promotes reports whether all fields of the struct embedded as field i are promoted to p's type.
// Such fields are encoded as direct fields of the outer struct.
func (p *plan) promotes(i int, embedded *plan) bool {
	for _, f := range embedded.fields {
		if visible, ok := p.typ.FieldByName(f.name); !ok || len(visible.Index) == 1 ||
			visible.Index[0] != i {
			return false
		}
	}
	return len(embedded.fields) > 0
}

func (p *plan) isBytes() bool { return p.kind == reflect.Slice && p.elem.kind == reflect.Uint8 }

func (f *field) of(v reflect.Value) reflect.Value {
	for _, i := range f.index {
		v = v.Field(i)
	}
	return v
}

// valueField is the JSON field that holds RPC arguments or a reply whose type is not a struct.
const valueField = "Value"

// failure is the panic value that carries an encoding or decoding error up to catch.
type failure struct{ err error }

func catch(err *error) {
	if r := recover(); r != nil {
		f, ok := r.(failure)
		if !ok {
			panic(r)
		}
		*err = f.err
	}
}

func check(err error) {
	if err != nil {
		panic(failure{err})
	}
}
