package loop

// This file finds the state machines that a program's machine wraps.

import (
	"reflect"

	"github.com/raftarium/raftarium/raft/host"
	"github.com/raftarium/raftarium/raft/machine"
)

// maxWrappers limits the search for a wrapped machine, because references may form a cycle.
const maxWrappers = 8

// innermost follows the Unwrap methods of m.
func innermost(m machine.StateMachine) machine.StateMachine {
	if w, ok := m.(host.Wrapper); ok {
		return innermost(w.Unwrap())
	}
	return m
}

// wraps reports whether m is a *T, unwraps to one, or has one in a field.
func wraps[T any](m machine.StateMachine) bool {
	return len(findValues[*T](reflect.ValueOf(innermost(m)), maxWrappers)) > 0
}

// hiddenResumers returns the Resumers in the fields of m or, if there are none, those in the
// machine that m unwraps to.
func hiddenResumers(m machine.StateMachine) []machine.Resumer {
	found := findValues[machine.Resumer](reflect.ValueOf(m), maxWrappers)
	if w, ok := m.(host.Wrapper); ok && found == nil {
		return hiddenResumers(w.Unwrap())
	}
	return found
}

// findValues returns the outermost non-nil values of type T in v. It follows only references to
// state machines, because other goroutines may be modifying whatever else v refers to.
func findValues[T any](v reflect.Value, depth int) (found []T) {
	if !v.IsValid() || depth == 0 {
		return nil
	}
	if v.Kind() == reflect.Pointer || v.Kind() == reflect.Interface {
		if v.Type().Implements(reflect.TypeFor[machine.StateMachine]()) ||
			v.Type().Implements(reflect.TypeFor[machine.BatchApplier]()) {
			return findValues[T](v.Elem(), depth-1)
		}
		return nil
	}
	if !v.CanAddr() { // it is stored directly in an interface
		addressable := reflect.New(v.Type()).Elem()
		addressable.Set(v)
		v = addressable
	}
	if value, ok := reflect.TypeAssert[T](v.Addr()); ok {
		return []T{value}
	}
	for i := 0; v.Kind() == reflect.Struct && i < v.NumField(); i++ {
		// Without NewAt, package reflect does not return the value of an unexported field.
		field := reflect.NewAt(v.Field(i).Type(), v.Field(i).Addr().UnsafePointer()).Elem()
		found = append(found, findValues[T](field, depth)...)
	}
	return found
}
