//go:build go1.21

package codec

import (
	"fmt"
	"path"
	"reflect"
	"runtime"
	"slices"
)

// The course's labgob warns of two mistakes that make gob lose data silently. This file detects the
// same mistakes.

// warning is one distinct mistake.
type warning struct {
	text     string
	location string // such as "raft.go:12", if it is known
	field    string // the key of the field in the declarations, if the warning is about one
}

var (
	warned    []warning // in the order of their first occurrence
	onWarning func(warning)
)

// OnWarning sets the function that is called once for each distinct warning. It is also called for
// the warnings that occurred earlier, during package initialization. The argument declarations has
// pairs of an unexported field, such as "raft.Args.term", and its location. It is not a map,
// which would draw random numbers and so make a seed's run depend on the number of fields.
func OnWarning(declarations [][2]string, f func(text string)) {
	onWarning = func(w warning) {
		for _, d := range declarations {
			if d[0] == w.field {
				w.location = d[1]
			}
		}
		if w.location != "" {
			w.text = w.location + ": " + w.text
		}
		f("labgob: " + w.text)
	}
	for _, w := range warned {
		onWarning(w)
	}
}

func warn(w warning) {
	if slices.Contains(warned, w) {
		return
	}
	warned = append(warned, w)
	if onWarning != nil {
		onWarning(w)
	}
}

// CheckFields warns of the unexported fields in the type of value and in the types that it
// contains.
func CheckFields(value any) {
	if value != nil {
		planOf(reflect.TypeOf(value))
	}
}

func warnOfUnexported(typ reflect.Type, field string) {
	warn(warning{field: typ.String() + "." + field, text: fmt.Sprintf(
		"the field %s of %v is in lower case, so it is neither sent nor saved.", field, typ)})
}

// CheckTarget warns if the variable that target points to already has a value. gob omits fields
// with zero values, so decoding does not overwrite such a field. The warning has the location from
// which the caller of CheckTarget was called.
func CheckTarget(target any) {
	v := reflect.ValueOf(target)
	if v.Kind() != reflect.Pointer || v.IsNil() {
		return
	}
	if name, found := nonZero(v.Elem(), planOf(v.Type().Elem())); found {
		w := warning{text: fmt.Sprintf("decoding into a variable of type %v, but %s already has a "+
			"value. A zero in the data may not overwrite that value.", v.Type().Elem(), name)}
		if _, file, line, ok := runtime.Caller(2); ok {
			w.location = fmt.Sprintf("%s:%d", path.Base(file), line)
		}
		warn(w)
	}
}

// nonZero looks for a transmitted number, boolean or string in v that is not zero, and names it.
func nonZero(v reflect.Value, p *plan) (name string, found bool) {
	if (p.kind >= reflect.Bool && p.kind <= reflect.Float64) || p.kind == reflect.String {
		return "the variable", !v.IsZero()
	}
	for i := range p.fields {
		f := &p.fields[i]
		if _, found := nonZero(f.of(v), f.plan); found {
			return "its field " + f.name, true
		}
	}
	return "", false
}
