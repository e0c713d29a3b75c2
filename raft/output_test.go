package raft

import (
	"reflect"
	"testing"
)

// A reused Note must not retain any field of the previous one.
func TestResetEmptiesEveryField(t *testing.T) {
	fields := reflect.TypeFor[Note]().NumField()
	for i := range fields {
		var out Output
		out.Notes = make([]Note, 1)
		f := reflect.ValueOf(&out.Notes[0]).Elem().Field(i)
		switch f.Kind() {
		case reflect.Bool:
			f.SetBool(true)
		case reflect.String:
			f.SetString("x")
		case reflect.Slice:
			f.Set(reflect.MakeSlice(f.Type(), 1, 1))
		case reflect.Int64:
			f.SetInt(1)
		default:
			f.SetUint(1)
		}
		out.Reset()
		if used := out.Notes[:1][0]; !reflect.ValueOf(used).IsZero() {
			t.Errorf("after Reset the memory holds %+v", used)
		}
	}
}
