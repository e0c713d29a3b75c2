//go:build go1.21

package codec

import (
	"fmt"
	"reflect"
)

// The course's labgob warns of two mistakes that make gob lose data silently. This file detects the
// same mistakes.

var (
	warned    []string // in the order of their first occurrence
	onWarning func(text string)
)

// OnWarning sets the function that is called once for each distinct warning. It is also called for
// the warnings that occurred earlier, during package initialization.
func OnWarning(f func(text string)) {
	onWarning = f
	for _, text := range warned {
		f(text)
	}
}

func warn(format string, args ...any) {
	text := fmt.Sprintf(format, args...)
	for _, earlier := range warned {
		if earlier == text {
			return
		}
	}
	if warned = append(warned, text); onWarning != nil {
		onWarning(text)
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
	warn("labgob: the field %s of %v is in lower case, so it is neither sent nor saved.", field,
		typ)
}

// CheckTarget warns if the variable that target points to already has a value. gob omits fields
// with zero values, so decoding does not overwrite such a field.
func CheckTarget(target any) {
	v := reflect.ValueOf(target)
	if v.Kind() != reflect.Pointer || v.IsNil() {
		return
	}
	if name, found := nonZero(v.Elem(), planOf(v.Type().Elem())); found {
		warn("labgob: decoding into a variable of type %v, but %s already has a value. A zero in "+
			"the data may not overwrite that value.", v.Type().Elem(), name)
	}
}

// nonZero looks for a transmitted number, boolean or string in v that is not zero, and names it.
func nonZero(v reflect.Value, p *plan) (name string, found bool) {
	if p.kind >= reflect.Bool && p.kind <= reflect.Float64 || p.kind == reflect.String {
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
