//go:build go1.21

package adapt

import (
	"bytes"
	"errors"
	"reflect"
	"sync"
)

// CourseFields returns the addresses of the Raft state and the snapshot in a persister that has
// exactly the course's fields. It returns nil for any other persister.
func CourseFields(persister any) (state, snapshot *[]byte) {
	v := reflect.ValueOf(persister).Elem()
	if v.Kind() != reflect.Struct {
		return nil, nil
	}
	for i := 0; i < v.NumField(); i++ {
		switch f := v.Type().Field(i); {
		case f.Name == "raftstate" && isBytes(f.Type):
			state = (*[]byte)(v.Field(i).Addr().UnsafePointer())
		case f.Name == "snapshot" && isBytes(f.Type):
			snapshot = (*[]byte)(v.Field(i).Addr().UnsafePointer())
		case f.Type != reflect.TypeOf((*sync.Mutex)(nil)).Elem():
			return nil, nil
		}
	}
	if state == nil || snapshot == nil {
		return nil, nil
	}
	return state, snapshot
}

// Storage describes where a persister of the student's own design keeps its contents.
type Storage struct{ state, snapshot path }

// path leads from a value to one of its parts. A step returns an invalid Value if the part does not
// exist at the moment.
type path []func(reflect.Value) reflect.Value

// maxDepth limits the search in a persister, whose pointers may form a cycle.
const maxDepth = 6

// Probe saves test data in an unused persister, and searches the persister's memory for that data.
func Probe(persister any) (s *Storage, err error) {
	defer func() {
		if recover() != nil {
			s, err = nil, errors.New("the persister panics when it saves test data")
		}
	}()
	state, snapshot := []byte("test data for the state"), []byte("test data for the snapshot")
	canSave, hasSnapshot := Save(persister, bytes.Clone(state), bytes.Clone(snapshot))
	if !canSave {
		return nil, errors.New("the persister has none of the methods Save, SaveRaftState and " +
			"SaveStateAndSnapshot")
	}
	v := reflect.ValueOf(persister)
	s = &Storage{state: locate(v, state, maxDepth), snapshot: locate(v, snapshot, maxDepth)}
	if s.state == nil || (hasSnapshot && s.snapshot == nil) {
		return nil, errors.New("the persister does not keep the saved bytes unchanged in memory")
	}
	return s, nil
}

// Save stores data through the methods that the persister has had in any year of the course. It
// reports which of the two parts the persister can store.
func Save(persister any, state, snapshot []byte) (savedState, savedSnapshot bool) {
	switch p := persister.(type) {
	case interface{ Save(_, _ []byte) }:
		p.Save(state, snapshot)
	case interface{ SaveStateAndSnapshot(_, _ []byte) }:
		p.SaveStateAndSnapshot(state, snapshot)
	case interface{ SaveRaftState([]byte) }:
		p.SaveRaftState(state)
		separate, ok := persister.(interface{ SaveSnapshot([]byte) })
		if ok {
			separate.SaveSnapshot(snapshot)
		}
		return true, ok
	default:
		return false, false
	}
	return true, true
}

// Read returns the contents of a persister without calling its methods, which may block.
func (s *Storage) Read(persister any) (state, snapshot []byte) {
	return s.state.read(reflect.ValueOf(persister)), s.snapshot.read(reflect.ValueOf(persister))
}

func (p path) read(v reflect.Value) []byte {
	for _, step := range p {
		v = step(v)
		if !v.IsValid() {
			return nil
		}
	}
	return bytesOf(v)
}

func bytesOf(v reflect.Value) []byte {
	switch {
	case v.Kind() == reflect.String:
		return []byte(v.String())
	case isBytes(v.Type()):
		return v.Bytes()
	}
	return nil
}

// locate returns the path from v to a byte slice or string that equals data, or nil.
func locate(v reflect.Value, data []byte, depth int) path {
	if !v.IsValid() || depth < 0 {
		return nil
	}
	if bytes.Equal(bytesOf(v), data) {
		return path{}
	}
	for _, step := range stepsFrom(v) {
		if rest := locate(step(v), data, depth-1); rest != nil {
			return append(path{step}, rest...)
		}
	}
	return nil
}

// stepsFrom returns one step for each direct part of v. It does not look into slices, because a
// persister that appends to a slice keeps its latest data at a changing position.
func stepsFrom(v reflect.Value) (steps path) {
	switch v.Kind() {
	case reflect.Pointer, reflect.Interface:
		steps = append(steps, reflect.Value.Elem)
	case reflect.Struct:
		for i := 0; i < v.NumField(); i++ {
			i := i
			steps = append(steps, func(v reflect.Value) reflect.Value { return v.Field(i) })
		}
	case reflect.Array:
		for i := 0; i < v.Len(); i++ {
			i := i
			steps = append(steps, func(v reflect.Value) reflect.Value { return v.Index(i) })
		}
	case reflect.Map:
		if v.Type().Key() != reflect.TypeOf("") {
			break
		}
		for _, key := range v.MapKeys() {
			key := reflect.ValueOf(key.String()) // a key from an unexported field cannot be used
			steps = append(steps, func(v reflect.Value) reflect.Value { return v.MapIndex(key) })
		}
	}
	return steps
}
