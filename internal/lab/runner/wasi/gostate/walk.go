package gostate

import (
	"math"
	"reflect"
	"strconv"
	"strings"
)

// Limits of one walk. The length of a list or map is reported even if some elements are not.
const (
	maxElements = 1024 // of one list or map
	maxVisits   = 50_000
	maxDepth    = 16
	maxString   = 60 // bytes
)

// value is a value in the program's memory.
type value struct {
	*goType
	address uint64
}

// walk flattens the values that are reachable from the roots.
type walk struct {
	*Watcher
	found  []variable
	visits int
	depth  int
	// open holds the structs that are being walked, which ends cycles. It also holds the structs
	// that earlier roots have reached, so that no root repeats them under another name.
	open    map[value]bool
	reached []value
}

func walkRoots(watcher *Watcher) []variable {
	w := &walk{Watcher: watcher, open: map[value]bool{},
		found: make([]variable, 0, len(watcher.values)+8)}
	root := &goType{kind: reflect.Interface}
	for i, name := range w.Roots {
		w.visit(name, value{root, w.Address + uint64(i)*2*wordSize})
		for _, v := range w.reached {
			w.open[v] = true
		}
		w.reached = w.reached[:0]
	}
	return w.found
}

func (w *walk) add(name, text string) {
	if name != "" {
		w.found = append(w.found, variable{key{name: name}, text})
	}
}

func (w *walk) addLength(name string, n uint64) {
	w.found = append(w.found, variable{key{name, true}, strconv.FormatUint(n, 10)})
}

func (w *walk) visit(name string, v value) {
	w.visits++
	if w.visits > maxVisits || w.depth == maxDepth {
		return
	}
	w.depth++
	switch v.kind {
	case reflect.Struct:
		w.visitStruct(name, v)
	case reflect.Pointer:
		w.visitPointer(name, v)
	case reflect.Interface:
		w.visitInterface(name, v)
	case reflect.Slice:
		w.visitList(name, w.typeAt(v.elem), w.word(v.address), w.word(v.address+wordSize))
	case reflect.Array:
		w.visitList(name, w.typeAt(v.elem), v.address, v.length)
	case reflect.Map:
		w.visitMap(name, v)
	default:
		if text := w.scalar(v); text != "" {
			w.add(name, text)
		}
	}
	w.depth--
}

func (w *walk) visitStruct(name string, v value) {
	if v.foreign || w.open[v] {
		return
	}
	w.open[v], w.reached = true, append(w.reached, v)
	for _, f := range v.fields {
		member := value{w.typeAt(f.typ), v.address + f.offset}
		switch {
		case f.name == "_":
		case v.atomic:
			w.visit(name, member)
		case name == "":
			w.visit(f.name, member)
		default:
			w.visit(name+"."+f.name, member)
		}
	}
	delete(w.open, v)
}

func (w *walk) visitPointer(name string, v value) {
	target := w.typeAt(v.elem)
	if target.foreign {
		return
	}
	if address := w.word(v.address); address != 0 {
		w.visit(name, value{target, address})
	} else {
		w.add(name, "nil")
	}
}

func (w *walk) visitInterface(name string, v value) {
	descriptor := w.word(v.address)
	if descriptor == 0 {
		if w.depth > 1 { // a root that is not registered yet is no variable
			w.add(name, "nil")
		}
		return
	}
	if v.length > 0 { // the first word points to a method table, whose second word is the type
		descriptor = littleEndian(w.constant(descriptor+wordSize, wordSize))
	}
	held := value{w.typeAt(descriptor), v.address + wordSize}
	if !held.direct {
		held.address = w.word(held.address)
	}
	w.visit(name, held)
}

func (w *walk) visitList(name string, elem *goType, address, length uint64) {
	w.addLength(name, length)
	if elem.kind == reflect.Uint8 { // encoded data, such as a snapshot
		return
	}
	for i := range min(length, maxElements) {
		w.visit(name+"["+strconv.FormatUint(i, 10)+"]", value{elem, address + i*elem.size})
	}
}

// scalar formats a number, a boolean or a string. It returns "" for any other value.
func (w *walk) scalar(v value) string {
	if v.kind == reflect.String {
		address, length := w.word(v.address), w.word(v.address+wordSize)
		text := string(w.constant(address, min(length, maxString)))
		if length > maxString {
			text = strings.ToValidUTF8(text, "") + "..."
		}
		return strconv.Quote(text)
	}
	if v.kind < reflect.Bool || v.kind > reflect.Float64 || v.size == 0 || v.size > wordSize {
		return ""
	}
	bits := w.read(v.address, v.size)
	switch unused := 64 - 8*v.size; {
	case v.kind == reflect.Bool:
		return strconv.FormatBool(bits != 0)
	case v.kind <= reflect.Int64:
		return strconv.FormatInt(int64(bits<<unused)>>unused, 10)
	case v.kind == reflect.Float32:
		return strconv.FormatFloat(float64(math.Float32frombits(uint32(bits))), 'g', -1, 32)
	case v.kind == reflect.Float64:
		return strconv.FormatFloat(math.Float64frombits(bits), 'g', -1, 64)
	}
	return strconv.FormatUint(bits, 10)
}
