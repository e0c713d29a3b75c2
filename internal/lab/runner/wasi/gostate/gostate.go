// Package gostate watches the variables of a Go program from outside, by reading the linear memory
// of its WebAssembly module. It runs no code in the module, so the program cannot notice it.
//
// It decodes values with the type descriptors that the Go compiler puts into the module (types.go).
// The memory is untrusted: a read outside it yields zeros, and the work for one walk is bounded.
//
// In the MIT lab, the watched variables are everything that is reachable from the result of Make.
// In a Maelstrom program, they are the package variables, the variables that main declares, and,
// for each of the four types with the most methods, the first value on which a method is called.
// Other local variables, channels, and the private fields of library types such as time.Time are
// left out. Only the length of a byte slice or of a map with more than 1,024 entries is read, and
// only the first 1,024 elements of a slice. About 4,000 statements at most are recorded each time a
// server handles messages or a timer.
package gostate

import (
	"bytes"
	"encoding/binary"

	"github.com/raftarium/raftarium/internal/lab/step"
)

// Watcher reports the changes of the variables of one process.
type Watcher struct {
	// Address is the address of an array of empty interfaces, which hold pointers to the watched
	// variables or nil. Roots are the names of these variables.
	Address uint64
	Roots   []string
	// Packages are the import paths of the user's packages. Structs with unexported fields from any
	// other package, such as sync.Mutex, are not watched.
	Packages []string

	memory []byte
	types  map[uint64]*goType
	// regions are the parts of the memory that the last walk read, and contents holds a copy of
	// them. As long as they are unchanged, another walk would have the same result.
	regions  []region
	contents []byte
	values   []variable // the result of the last walk
}

type region struct{ start, end uint64 }

type key struct {
	name   string
	length bool
}

type variable struct {
	key
	value string
}

// Changes returns the changes since the previous call. It is fast if there are none.
func (w *Watcher) Changes(memory []byte) []step.Change {
	w.memory = memory
	if w.types != nil && w.isUnchanged() {
		return nil
	}
	if w.types == nil {
		w.types = map[uint64]*goType{}
	}
	w.regions, w.contents = w.regions[:0], w.contents[:0]
	old := w.values
	w.values = walkRoots(w)
	return compare(old, w.values)
}

func (w *Watcher) isUnchanged() bool {
	contents := w.contents
	for _, r := range w.regions {
		size := r.end - r.start
		if !bytes.Equal(w.memory[r.start:r.end], contents[:size]) {
			return false
		}
		contents = contents[size:]
	}
	return true
}

// compare returns the new and changed variables in the order of the walk, and then the removed
// ones.
func compare(before, after []variable) (changes []step.Change) {
	for len(before) > 0 && len(after) > 0 && before[0] == after[0] {
		before, after = before[1:], after[1:]
	}
	for len(before) > 0 && len(after) > 0 && before[len(before)-1] == after[len(after)-1] {
		before, after = before[:len(before)-1], after[:len(after)-1]
	}
	old := make(map[key]string, len(before))
	for _, v := range before {
		old[v.key] = v.value
	}
	for _, v := range after {
		if old[v.key] != v.value {
			changes = append(changes,
				step.Change{Name: v.name, Length: v.length, Old: old[v.key], New: v.value})
		}
		delete(old, v.key)
	}
	for _, v := range before {
		if old[v.key] != "" {
			changes = append(changes, step.Change{Name: v.name, Length: v.length, Old: v.value})
		}
	}
	return changes
}

// constant returns memory that never changes, such as a type descriptor or the bytes of a string.
// It returns nil if the range is outside the memory.
func (w *Watcher) constant(address, size uint64) []byte {
	if limit := uint64(len(w.memory)); address > limit || size > limit-address {
		return nil
	}
	return w.memory[address : address+size]
}

// read returns an unsigned integer of at most 8 bytes, and watches its memory.
func (w *Watcher) read(address, size uint64) uint64 {
	data := w.constant(address, size)
	if data == nil {
		return 0
	}
	if last := len(w.regions) - 1; last >= 0 && w.regions[last].end == address {
		w.regions[last].end += size
	} else {
		w.regions = append(w.regions, region{address, address + size})
	}
	w.contents = append(w.contents, data...)
	return littleEndian(data)
}

func (w *Watcher) word(address uint64) uint64 { return w.read(address, wordSize) }

func littleEndian(data []byte) uint64 {
	var word [wordSize]byte
	copy(word[:], data)
	return binary.LittleEndian.Uint64(word[:])
}
