//go:build go1.21

package codec

import (
	"bytes"
	"encoding/gob"
	"io"
	"math/bits"
	"reflect"
	"sync"
	"unsafe"
)

// GobEncoder writes the same bytes as gob.Encoder, but is several times faster for the values that
// Raft persists. Programs create a new encoder for each write, so gob spends half of its time on
// repeating type descriptions. GobEncoder caches the descriptions and encodes simple values (see
// layoutOf) itself. At the first value that is not simple, it hands the stream over to gob.
type GobEncoder struct {
	w     io.Writer
	state *streamState
	slow  *gob.Encoder
}

// streamState is the state of a gob stream after a particular sequence of value types has been
// written. The states form a trie that is shared by all encoders.
type streamState struct {
	previous *streamState
	typ      reflect.Type // type of the last value
	layout   *layout      // nil if typ is not simple
	// The descriptions field holds the type definitions that gob writes before the last value. The
	// id field holds that value's encoded type ID.
	descriptions, id []byte
	next             []*streamState
}

var (
	streamMu    sync.Mutex
	emptyStream streamState
	scratch     []byte
)

// NewGobEncoder returns an encoder that writes to w.
func NewGobEncoder(w io.Writer) *GobEncoder { return &GobEncoder{w: w, state: &emptyStream} }

// Encode writes a value.
func (e *GobEncoder) Encode(value any) error { return e.EncodeValue(reflect.ValueOf(value)) }

// EncodeValue writes the value that v holds.
func (e *GobEncoder) EncodeValue(v reflect.Value) error {
	if e.slow == nil {
		if out := e.encodeSimple(v); out != nil {
			_, err := e.w.Write(out)
			return err
		}
		e.slow = e.state.resume(e.w)
	}
	return e.slow.EncodeValue(v)
}

// encodeSimple is the fast path of Encode. It returns the encoding of v, or nil if v needs the
// real gob encoder.
func (e *GobEncoder) encodeSimple(v reflect.Value) []byte {
	v = reflect.Indirect(v)
	if !v.IsValid() || !v.CanInterface() {
		return nil
	}
	streamMu.Lock()
	defer streamMu.Unlock()
	state := e.state.after(v.Type())
	if state.layout == nil {
		return nil
	}
	pointer := reflect.New(v.Type())
	pointer.Elem().Set(v)
	message := append(scratch[:0], state.id...)
	if v.Kind() != reflect.Struct {
		message = append(message, 0)
	}
	message = state.layout.append(message, pointer.UnsafePointer())
	if message == nil {
		return nil
	}
	e.state, scratch = state, message
	out := append(make([]byte, 0, len(state.descriptions)+9+len(message)), state.descriptions...)
	return append(appendUint(out, uint64(len(message))), message...)
}

// after returns the state that follows s when a value of typ is written. For a new state it obtains
// the type definitions by encoding a zero value with gob.
func (s *streamState) after(typ reflect.Type) *streamState {
	for _, next := range s.next {
		if next.typ == typ {
			return next
		}
	}
	next := &streamState{previous: s, typ: typ}
	s.next = append(s.next, next)
	var out bytes.Buffer
	l := layoutOf(typ, 0)
	if l == nil || l.kind == reflect.Pointer || l.kind == reflect.Interface ||
		s.resume(&out).EncodeValue(reflect.Zero(typ)) != nil {
		return next
	}
	for rest := out.Bytes(); len(rest) > 0; {
		size, header := readUint(rest)
		_, idSize := readUint(rest[header:])
		next.descriptions, next.id = out.Bytes()[:out.Len()-len(rest)], rest[header:header+idSize]
		rest = rest[header+size:]
	}
	next.layout = l
	return next
}

// resume returns a real gob encoder that continues the stream, without repeating type definitions.
func (s *streamState) resume(w io.Writer) *gob.Encoder {
	target := &struct{ io.Writer }{io.Discard}
	encoder := gob.NewEncoder(target)
	for ; s.previous != nil; s = s.previous {
		// This cannot fail: the same value was encoded when the state was created.
		_ = encoder.EncodeValue(reflect.Zero(s.typ))
	}
	target.Writer = w
	return encoder
}

// layout describes the memory layout of a type that GobEncoder can encode without gob.
type layout struct {
	kind   reflect.Kind
	size   uintptr
	offset uintptr // offset within the parent struct, for a field
	elem   *layout
	fields []*layout
}

// layoutOf returns the layout of a simple type: one that consists only of booleans, common integer
// types, strings, slices, structs, pointers and empty interfaces. It returns nil for any other
// type.
func layoutOf(typ reflect.Type, depth int) *layout {
	const maxDepth = 6 // excludes recursive types
	l := &layout{kind: typ.Kind(), size: typ.Size()}
	if depth > maxDepth || encodesItself(typ) {
		return nil
	}

	switch l.kind {
	case reflect.Bool, reflect.Int, reflect.Int32, reflect.Int64, reflect.Uint, reflect.Uint8,
		reflect.Uint32, reflect.Uint64, reflect.String:
	case reflect.Interface:
		if typ.NumMethod() > 0 {
			return nil
		}
	case reflect.Slice, reflect.Pointer:
		l.elem = layoutOf(typ.Elem(), depth+1)
		if l.elem == nil {
			return nil
		}
	case reflect.Struct:
		for i := 0; i < typ.NumField(); i++ {
			if f := typ.Field(i); f.IsExported() {
				field := layoutOf(f.Type, depth+1)
				if field == nil {
					return nil
				}
				field.offset, l.fields = f.Offset, append(l.fields, field)
			}
		}
	default:
		return nil
	}
	return l
}

// isOmitted reports whether gob leaves out a field with the value at p.
func (l *layout) isOmitted(p unsafe.Pointer) bool {
	switch l.kind {
	case reflect.Struct:
		return false
	case reflect.String:
		return *(*string)(p) == ""
	case reflect.Slice:
		return len(*(*[]byte)(p)) == 0
	case reflect.Interface:
		return *(*any)(p) == nil
	case reflect.Pointer:
		return *(*unsafe.Pointer)(p) == nil || l.elem.isOmitted(*(*unsafe.Pointer)(p))
	}
	return l.integer(p) == 0
}

func (l *layout) integer(p unsafe.Pointer) int64 {
	switch {
	case l.size == 8:
		return *(*int64)(p)
	case l.size == 1:
		return int64(*(*uint8)(p))
	case l.kind == reflect.Int32 || l.kind == reflect.Int:
		return int64(*(*int32)(p))
	}
	return int64(*(*uint32)(p))
}

// append appends the gob encoding of the value at p. It returns nil if only encoding/gob can encode
// the value.
func (l *layout) append(out []byte, p unsafe.Pointer) []byte {
	switch l.kind {
	case reflect.Int, reflect.Int32, reflect.Int64:
		return appendSigned(out, l.integer(p))
	case reflect.String:
		return append(appendUint(out, uint64(len(*(*string)(p)))), *(*string)(p)...)
	case reflect.Interface:
		return appendBoxed(out, *(*any)(p))
	case reflect.Pointer:
		p = *(*unsafe.Pointer)(p)
		if p == nil {
			return nil
		}
		return l.elem.append(out, p)
	case reflect.Slice:
		slice := *(*[]byte)(p) // only its address and its length are used
		out = appendUint(out, uint64(len(slice)))
		if l.elem.kind == reflect.Uint8 {
			return append(out, slice...)
		}
		first := unsafe.Pointer(unsafe.SliceData(slice))
		for i := 0; i < len(slice) && out != nil; i++ {
			out = l.elem.append(out, unsafe.Add(first, uintptr(i)*l.elem.size))
		}
		return out
	case reflect.Struct:
		last := -1
		for i, field := range l.fields {
			if at := unsafe.Add(p, field.offset); !field.isOmitted(at) {
				out = field.append(appendUint(out, uint64(i-last)), at)
				if out == nil {
					return nil
				}
				last = i
			}
		}
		return append(out, 0)
	}
	return appendUint(out, uint64(l.integer(p)))
}

// appendBoxed appends the encoding of an interface that holds nil or an int. It returns nil for any
// other value.
func appendBoxed(out []byte, value any) []byte {
	if value == nil {
		return append(out, 0)
	}
	n, ok := value.(int)
	if !ok {
		return nil
	}
	// The bytes are the type name, the type ID, the length (set below), and gob's singleton marker.
	out = append(out, 3, 'i', 'n', 't', 4, 0, 0)
	start := len(out) - 1
	out = appendSigned(out, int64(n))
	out[start-1] = byte(len(out) - start)
	return out
}

func appendSigned(out []byte, n int64) []byte { return appendUint(out, uint64(n<<1^n>>63)) }

func appendUint(out []byte, n uint64) []byte {
	if n < 0x80 {
		return append(out, byte(n))
	}
	size := (bits.Len64(n) + 7) / 8
	for out = append(out, byte(-size)); size > 0; size-- {
		out = append(out, byte(n>>(8*size-8)))
	}
	return out
}

// readUint decodes an unsigned integer in gob's format, and returns it with its size in bytes.
func readUint(data []byte) (n, size int) {
	if data[0] < 0x80 {
		return int(data[0]), 1
	}
	size = 1 + int(-data[0])
	for _, b := range data[1:size] {
		n = n<<8 | int(b)
	}
	return n, size
}
