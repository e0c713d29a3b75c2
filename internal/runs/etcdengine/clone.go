package etcdengine

import (
	"maps"
	"reflect"
	"slices"
	"unsafe"

	etcd "go.etcd.io/raft/v3"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/host"
)

// The simulator rewinds a run by deep-copying the whole cluster. etcd's RawNode has no API for
// that, so copier copies its private fields with reflection. This relies on etcd's internals, so
// the version is pinned in go.mod and TestCopyGoesOn checks the result.

var _ host.Cloner = (*core)(nil)

// CloneEngine implements host.Cloner.
func (c *core) CloneEngine() host.Engine {
	d := *c
	copied := copier{}
	d.node = copyOf(copied, c.node)
	// The copier has already copied the storage as part of the node, and returns that same copy
	// here.
	d.disk.MemoryStorage = copyOf(copied, c.disk.MemoryStorage)
	rebindTick(d.node)
	d.log.entries, d.log.marks = slices.Clip(c.log.entries), slices.Clip(c.log.marks)
	d.votes, d.rejections = slices.Clone(c.votes), maps.Clone(c.rejections)
	d.confs, d.unsaved = slices.Clone(c.confs), slices.Clone(c.unsaved)
	for i := range d.unsaved { // sendSaved may still append to these slices
		d.unsaved[i].msg.Responses = slices.Clip(d.unsaved[i].msg.Responses)
	}
	d.applies, d.applying = slices.Clone(c.applies), slices.Clone(c.applying)
	d.proposals, d.reads = slices.Clone(c.proposals), slices.Clone(c.reads)
	d.rounds, d.sent = slices.Clone(c.rounds), slices.Clone(c.sent)
	if c.out != nil {
		d.out = &raft.Output{} // a non-nil out means that the core has started
	}
	return &d
}

// copier makes deep copies. It maps each original pointer to its copy, to preserve aliasing.
type copier map[unsafe.Pointer]reflect.Value

func copyOf[T any](c copier, v *T) *T {
	return c.copy(reflect.ValueOf(v)).Interface().(*T)
}

// copy returns a deep copy of v. Byte slices, which are never modified, and functions are shared
// with the original.
func (c copier) copy(v reflect.Value) reflect.Value {
	if immutable(v.Type()) {
		return v
	}
	to := reflect.New(v.Type()).Elem()
	switch v.Kind() {
	case reflect.Pointer:
		return c.pointer(v)
	case reflect.Interface:
		if !v.IsNil() {
			to.Set(c.copy(addressable(v.Elem())))
		}
	case reflect.Struct:
		to.Set(v)
		for i := range v.NumField() {
			if from := field(v, i); !immutable(from.Type()) {
				field(to, i).Set(c.copy(from))
			}
		}
	case reflect.Array:
		for i := range v.Len() {
			to.Index(i).Set(c.copy(v.Index(i)))
		}
	case reflect.Slice:
		return c.slice(v)
	case reflect.Map:
		if v.IsNil() {
			return v
		}
		to.Set(reflect.MakeMapWithSize(v.Type(), v.Len()))
		for all := v.MapRange(); all.Next(); {
			to.SetMapIndex(all.Key(), c.copy(addressable(all.Value())))
		}
	}
	return to
}

func (c copier) pointer(v reflect.Value) reflect.Value {
	if v.IsNil() {
		return v
	}
	if to, ok := c[v.UnsafePointer()]; ok {
		return to
	}
	to := reflect.New(v.Type().Elem())
	c[v.UnsafePointer()] = to
	to.Elem().Set(c.copy(v.Elem()))
	return to
}

func (c copier) slice(v reflect.Value) reflect.Value {
	if v.IsNil() {
		return v
	}
	to := reflect.MakeSlice(v.Type(), v.Len(), v.Len())
	reflect.Copy(to, v)
	if !immutable(v.Type().Elem()) {
		for i := range v.Len() {
			to.Index(i).Set(c.copy(v.Index(i)))
		}
	}
	return to
}

// immutable reports whether values of type t refer to no mutable memory, so that a shallow copy is
// sufficient.
func immutable(t reflect.Type) bool {
	switch t.Kind() {
	case reflect.Pointer, reflect.Interface, reflect.Map:
		return false
	case reflect.Slice:
		return t.Elem().Kind() == reflect.Uint8
	case reflect.Array:
		return immutable(t.Elem())
	case reflect.Struct:
		for i := range t.NumField() {
			if !immutable(t.Field(i).Type) {
				return false
			}
		}
	}
	return true
}

// field returns field i of a struct as a settable value, even if the field is unexported.
func field(v reflect.Value, i int) reflect.Value {
	f := v.Field(i)
	return reflect.NewAt(f.Type(), f.Addr().UnsafePointer()).Elem()
}

// addressable returns an addressable shallow copy of v.
func addressable(v reflect.Value) reflect.Value {
	to := reflect.New(v.Type()).Elem()
	to.Set(v)
	return to
}

// method mirrors the memory layout of a Go method value: a code pointer and a bound receiver.
type method struct {
	code     uintptr
	receiver unsafe.Pointer
}

// rebindTick makes the tick function of a copied node operate on that copy. The function is a
// method value, so without rebinding it would still tick the original node.
func rebindTick(n *etcd.RawNode) {
	r := field(reflect.ValueOf(n).Elem(), 0) // RawNode.raft
	tick := r.Elem().FieldByName("tick").Addr().UnsafePointer()
	old := *(**method)(tick)
	*(**method)(tick) = &method{old.code, r.UnsafePointer()}
}
