//go:build go1.21

// Package adapt uses reflection to fit the harness to the types of a student's program, which
// differ between the years of the MIT course and are often extended. It returns an error for a type
// that it does not understand, so that the lab never judges a program by a wrong guess.
//
// The package is compiled into the student's module, so it uses only features of Go 1.21.
package adapt

import (
	"fmt"
	"reflect"
	"strings"
)

// ApplyFormat locates the fields of a program's ApplyMsg. Each field is a path for FieldByIndex, or
// nil if the type has no such field.
type ApplyFormat struct {
	typ reflect.Type
	// the type has Index and UseSnapshot, as in the course until 2017
	isOld                                 bool
	command, commandValid                 []int
	snapshotValid, snapshot               []int
	snapshotIndex, snapshotTerm           []int
	indexes, snapshotFlags, snapshotBytes [][]int
}

// Applied is the content of one ApplyMsg.
type Applied struct {
	// IsCommand is true if the message delivers the log entry with Index and Command.
	IsCommand bool
	Index     int
	Command   any
	// SnapshotValid is true if the message delivers a snapshot in the way that the course has
	// prescribed since 2021. Data then has one element.
	SnapshotValid               bool
	SnapshotIndex, SnapshotTerm int
	// Data holds the byte slices in the message, any of which may be a snapshot.
	Data [][]byte
}

// NewApplyFormat examines the element type of the apply channel, which may be a struct, a pointer
// to one, or a slice of either.
func NewApplyFormat(element reflect.Type) (*ApplyFormat, error) {
	f := &ApplyFormat{typ: element}
	for f.typ.Kind() == reflect.Pointer || f.typ.Kind() == reflect.Slice {
		f.typ = f.typ.Elem()
	}
	if f.typ.Kind() != reflect.Struct {
		return nil, fmt.Errorf("the apply channel carries %v, which is not a struct", element)
	}

	f.command = f.find(holdsCommand, "command", "cmd")
	f.commandValid = f.find(isBool, "commandvalid")
	f.isOld = f.find(isBool, "usesnapshot") != nil && f.find(isInteger, "index") != nil
	f.snapshotValid = f.find(isBool, "snapshotvalid")
	f.snapshot = f.find(isBytes, "snapshot")
	f.snapshotIndex = f.find(isInteger, "snapshotindex")
	f.snapshotTerm = f.find(isInteger, "snapshotterm")

	for _, name := range []string{"commandindex", "index"} {
		if path := f.find(isInteger, name); path != nil {
			f.indexes = append(f.indexes, path)
		}
	}
	for _, field := range reflect.VisibleFields(f.typ) {
		if isBytes(field.Type) {
			f.snapshotBytes = append(f.snapshotBytes, field.Index)
		} else if isBool(field.Type) && strings.Contains(strings.ToLower(field.Name), "snap") {
			f.snapshotFlags = append(f.snapshotFlags, field.Index)
		}
	}

	if f.command == nil || f.indexes == nil {
		return nil, fmt.Errorf("%v needs the field Command, and either CommandIndex or Index",
			f.typ)
	}
	return f, nil
}

// find returns the path of a field that has a fitting type and, ignoring case, one of the names.
func (f *ApplyFormat) find(fits func(reflect.Type) bool, names ...string) []int {
	for _, name := range names {
		for _, field := range reflect.VisibleFields(f.typ) {
			if strings.EqualFold(field.Name, name) && fits(field.Type) {
				return field.Index
			}
		}
	}
	return nil
}

// HasCourseSnapshots reports whether the type has the snapshot fields that the course has
// prescribed since 2021. Before that, each student designed how snapshots reach the service.
func (f *ApplyFormat) HasCourseSnapshots() bool {
	return f.snapshotValid != nil && f.snapshot != nil && f.snapshotIndex != nil &&
		f.snapshotTerm != nil
}

// Read calls deliver for each message in a value that was received from the apply channel.
func (f *ApplyFormat) Read(value reflect.Value, deliver func(Applied)) {
	switch value.Kind() {
	case reflect.Slice:
		for i := 0; i < value.Len(); i++ {
			f.Read(value.Index(i), deliver)
		}
	case reflect.Pointer:
		f.Read(value.Elem(), deliver)
	case reflect.Struct:
		m := reflect.New(f.typ).Elem() // unexported fields can be read only through their address
		m.Set(value)
		deliver(f.read(m))
	}
}

func (f *ApplyFormat) read(m reflect.Value) (a Applied) {
	field := func(path []int) reflect.Value {
		v, err := m.FieldByIndexErr(path)
		if err != nil { // the field is in an embedded struct whose pointer is nil
			return reflect.Zero(f.typ.FieldByIndex(path).Type)
		}
		return reflect.NewAt(v.Type(), v.Addr().UnsafePointer()).Elem()
	}
	isSet := func(path []int) bool { return path != nil && field(path).Bool() }

	if f.HasCourseSnapshots() && isSet(f.snapshotValid) {
		return Applied{SnapshotValid: true, SnapshotIndex: integer(field(f.snapshotIndex)),
			SnapshotTerm: integer(field(f.snapshotTerm)), Data: [][]byte{field(f.snapshot).Bytes()}}
	}

	for _, path := range f.indexes {
		if a.Index == 0 {
			a.Index = integer(field(path))
		}
	}
	a.Command = field(f.command).Interface()
	if command := field(f.command); isInteger(command.Type()) {
		a.Command = integer(command)
	}

	for _, path := range f.snapshotBytes {
		a.Data = append(a.Data, field(path).Bytes())
	}
	if data, ok := a.Command.([]byte); ok {
		a.Data = append(a.Data, data)
	}

	_, isNumber := a.Command.(int)
	isImpliedCommand := f.commandValid == nil && (isNumber || a.Index > 0)
	// The testers until 2017 know only UseSnapshot, so a program for them need not set a
	// CommandValid that the student has added.
	a.IsCommand = isSet(f.commandValid) || isImpliedCommand || (f.isOld && isNumber)
	for _, path := range f.snapshotFlags {
		isExplicitCommand := isNumber && isSet(f.commandValid)
		a.IsCommand = a.IsCommand && (!isSet(path) || isExplicitCommand)
	}
	return a
}

func isBool(t reflect.Type) bool { return t.Kind() == reflect.Bool }

func isBytes(t reflect.Type) bool {
	return t.Kind() == reflect.Slice && t.Elem().Kind() == reflect.Uint8
}

func isInteger(t reflect.Type) bool { return t.Kind() >= reflect.Int && t.Kind() <= reflect.Uint64 }

// holdsCommand reports whether a variable of type t can hold the lab's commands, which are
// integers.
func holdsCommand(t reflect.Type) bool {
	return isInteger(t) || (t.Kind() == reflect.Interface && t.NumMethod() == 0)
}

func integer(v reflect.Value) int {
	if v.CanUint() {
		return int(v.Uint())
	}
	return int(v.Int())
}
