package gostate

import (
	"encoding/binary"
	"reflect"
	"slices"
)

// Offsets in a type descriptor (package internal/abi). They are the same in Go 1.21 to 1.26.
const (
	wordSize = 8

	offsetPointerBytes = 8
	offsetKind         = 23
	offsetElem         = 48 // of a pointer, slice or array
	offsetLength       = 64 // of an array
	offsetGroup        = 64 // of a map: the struct that holds 8 of its entries
	offsetPackage      = 48 // of a struct: the package of its unexported fields
	offsetFields       = 56 // of a struct: a slice of {name, type, offset}
	offsetMethodCount  = 64 // of an interface

	kindMask  = 1<<5 - 1
	fieldSize = 3 * wordSize
	maxFields = 1000
)

// goType is a decoded type descriptor. It refers to other types by their addresses.
type goType struct {
	kind   reflect.Kind
	size   uint64
	elem   uint64 // for a map, the type of its groups
	length uint64 // the length of an array, or the number of methods of an interface
	fields []field
	// direct is true if an interface holds the value itself instead of a pointer to it.
	direct bool
	// foreign is true for a struct whose fields are private to a library.
	foreign bool
	atomic  bool // the type is a struct of package sync/atomic
}

type field struct {
	name        string
	typ, offset uint64
}

// typeAt returns the type whose descriptor is at an address.
func (w *Watcher) typeAt(address uint64) *goType {
	if t := w.types[address]; t != nil {
		return t
	}
	word := func(address uint64) uint64 { return littleEndian(w.constant(address, wordSize)) }

	t := &goType{size: word(address),
		kind: reflect.Kind(littleEndian(w.constant(address+offsetKind, 1)) & kindMask)}
	t.direct = t.size == wordSize && word(address+offsetPointerBytes) == wordSize

	switch t.kind {
	case reflect.Pointer, reflect.Slice:
		t.elem = word(address + offsetElem)
	case reflect.Array:
		t.elem, t.length = word(address+offsetElem), word(address+offsetLength)
	case reflect.Map:
		t.elem = word(address + offsetGroup)
	case reflect.Interface:
		t.length = word(address + offsetMethodCount)
	case reflect.Struct:
		owner := w.nameAt(word(address + offsetPackage))
		t.atomic = owner == "sync/atomic"
		t.foreign = owner != "" && owner != "main" && !t.atomic &&
			!slices.Contains(w.Packages, owner)
		for i := range min(word(address+offsetFields+wordSize), maxFields) {
			at := word(address+offsetFields) + i*fieldSize
			t.fields = append(t.fields,
				field{w.nameAt(word(at)), word(at + wordSize), word(at + 2*wordSize)})
		}
	}

	w.types[address] = t
	return t
}

// nameAt decodes a name, which consists of a byte of flags, a varint length and the text.
func (w *Watcher) nameAt(address uint64) string {
	const maxLengthBytes = 2
	length, n := binary.Uvarint(w.constant(address+1, maxLengthBytes))
	if address == 0 || n <= 0 {
		return ""
	}
	return string(w.constant(address+1+uint64(n), length))
}

// field returns the field of a struct with a name, and reports whether it exists.
func (t *goType) field(name string) (field, bool) {
	if i := slices.IndexFunc(t.fields, func(f field) bool { return f.name == name }); i >= 0 {
		return t.fields[i], true
	}
	return field{}, false
}
