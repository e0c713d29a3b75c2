package storetest

import (
	"bytes"
	"fmt"
	"reflect"
	"runtime/debug"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/raft"
)

// sharedMemory remembers what was passed to a store or returned by it, as a server does, together
// with copies that show whether it has changed since.
type sharedMemory struct{ values []sharedValue }

type sharedValue struct {
	what   string      // describes the value in a failure
	intact func() bool // compares the value with its copy
}

func (s *sharedMemory) add(what string, intact func() bool) {
	s.values = append(s.values, sharedValue{what, intact})
}

func (s *sharedMemory) watchBytes(what string, b []byte) {
	want := bytes.Clone(b)
	s.add(what, func() bool { return bytes.Equal(b, want) })
}

func (s *sharedMemory) watchConfig(what string, config raft.Packed) {
	want := strings.Clone(string(config))
	s.add(what, func() bool { return string(config) == want })
}

// watchEntries watches a slice of entries and their bodies. from says where the slice came from.
func (s *sharedMemory) watchEntries(from string, entries []raft.Entry) {
	want := slices.Clone(entries) // shares the bodies, which are watched separately
	s.add("the slice of entries "+from, func() bool { return reflect.DeepEqual(entries, want) })
	for _, e := range entries {
		s.watchBytes(fmt.Sprintf("the body of entry %d %s", e.Index, from), e.Data)
	}
}

// lendBytes returns a watched copy of b to pass to the store. Its spare capacity is watched too,
// because in a server that memory may hold the next body.
func (s *sharedMemory) lendBytes(what string, b []byte) []byte {
	if b == nil {
		return nil
	}
	padded := slices.Concat(b, bytes.Repeat([]byte{0xa5}, 16))
	s.watchBytes(what, padded[:len(b)])
	s.watchBytes("the memory after "+what, padded[len(b):])
	return padded[:len(b):len(padded)]
}

// lendStep returns a watched copy of a step that shares no memory with it. The model must get the
// original, or it would change along with whatever the store modifies.
func (s *sharedMemory) lendStep(step Step) Step {
	if step.Save != nil {
		step.Data = s.lendBytes("the data passed to SaveSnapshot", step.Data)
		return step
	}
	writes := slices.Clone(step.Writes)
	for i := range writes {
		w := &writes[i]
		w.Entries = slices.Clip(slices.Clone(w.Entries))
		for k, e := range w.Entries {
			what := fmt.Sprintf("the body of entry %d passed to Write", e.Index)
			w.Entries[k].Data = s.lendBytes(what, e.Data)
		}
		s.watchEntries("passed to Write", w.Entries)
		if w.Chunk != nil {
			chunk := *w.Chunk
			chunk.Data = s.lendBytes("the data of a chunk passed to Write", chunk.Data)
			w.Chunk = &chunk
		}
	}
	want := slices.Clone(writes)
	s.add("the slice passed to Write", func() bool { return reflect.DeepEqual(writes, want) })
	step.Writes = writes
	return step
}

// changed describes the first value that has changed or is no longer readable, as after munmap. It
// returns "" if all are intact.
func (s *sharedMemory) changed() (what string) {
	defer debug.SetPanicOnFault(debug.SetPanicOnFault(true))
	defer func() {
		if recover() != nil {
			what += " is no longer readable"
		}
	}()
	for _, v := range s.values {
		what = v.what
		if !v.intact() {
			return what + " has changed"
		}
	}
	return ""
}
