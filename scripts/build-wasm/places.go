package main

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"go/version"
	"maps"
	"slices"
	"strings"
)

// A program made by Go holds tables that say from which line of which file each of its instructions
// comes, which functions were inlined there, and where their arguments lie: all that for those who
// read where a program fell. A page shows it to nobody but with its last words, and there the names
// of the functions do. So these tables are left out here, as Go's linker cannot do it.
//
// What the runtime needs itself stays: how deep stacks are, and where on them are pointers. To find
// who recovers it looks for functions that were inlined as well, but one that recovers never is.
//
// The linker also leaves out each run of eight zeros in the data, at the price of a place for what
// comes behind it. Brotli makes nothing of zeros, but much of places that are all different: so
// only longer runs are left out.

const (
	wasmHead    = 8   // bytes before the first section
	dataSection = 11  // its number in a program
	zerosMost   = 256 // more zeros than that are left out
)

// pcHeader begins the table: the magic of Go 1.20 and later, and the sizes of an instruction and of
// a pointer. Behind it stand the number of functions, at byte 8, and where units, files, places and
// functions begin, from byte 40 on.
var pcHeader = []byte{0xf1, 0xff, 0xff, 0xff, 0, 0, 1, 8}

// partMore holds the releases of Go whose tables are known here, and where each has the tables of
// pointers in its list of a program's parts. Before the next release is added, compare package
// runtime (symtab.go) of both, and run the tests with it.
var partMore = map[string]int{"go1.27": 344}

// withoutPlaces returns a program of a version of Go without its line tables. The error says what
// in it is not known here.
func withoutPlaces(program []byte, goVersion string) ([]byte, error) {
	atMore := partMore[version.Lang(goVersion)]
	if atMore == 0 {
		return nil, fmt.Errorf("the tables of %s are not known, only those of %s", goVersion,
			strings.Join(slices.Sorted(maps.Keys(partMore)), " and "))
	}
	head, data, rest, err := cutData(program)
	if err != nil {
		return nil, err
	}
	memory, err := readData(data)
	if err != nil {
		return nil, err
	}
	if err := blankPlaces(memory, atMore); err != nil {
		return nil, err
	}
	data = appendData(nil, memory)
	out := append(bytes.Clone(head), dataSection)
	out = binary.AppendUvarint(out, uint64(len(data)))
	return slices.Concat(out, data, rest), nil
}

// cutData gives what stands before the section of data, what it holds, and what stands behind.
func cutData(program []byte) (head, data, rest []byte, err error) {
	for at := wasmHead; at < len(program); {
		size, n := binary.Uvarint(program[at+1:])
		from := at + 1 + n
		if n <= 0 || size > uint64(len(program)-from) {
			break
		}
		to := from + int(size)
		if program[at] == dataSection {
			return program[:at], program[from:to], program[to:], nil
		}
		at = to
	}
	return nil, nil, nil, errors.New("the program has no data")
}

// readData gives the memory with which a program begins.
func readData(data []byte) (memory []byte, err error) {
	next := func() (v int) {
		u, n := binary.Uvarint(data)
		if n <= 0 || u > 1<<31 {
			err, n = errors.New("the program's data cannot be read"), 0
		}
		data = data[n:]
		return int(u)
	}
	for count := next(); count > 0 && err == nil; count-- {
		memoryAndConst, at, end, size := next()<<8|next(), next(), next(), next()
		if memoryAndConst != 0x41 || end != 0x0b || size > len(data) {
			return nil, errors.New("the program's data is not as Go writes it")
		}
		if more := at + size - len(memory); more > 0 {
			memory = append(memory, make([]byte, more)...)
		}
		copy(memory[at:], data[:size])
		data = data[size:]
	}
	return memory, err
}

// appendData writes it again, without its long runs of zeros.
func appendData(b, memory []byte) []byte {
	count := 0
	var pieces []byte
	zeros := make([]byte, zerosMost)
	for at := 0; at < len(memory); {
		if memory[at] == 0 {
			at++
			continue
		}
		size := bytes.Index(memory[at:], zeros)
		if size < 0 {
			size = len(memory) - at
		}
		pieces = append(pieces, 0, 0x41) // of the only memory, at the constant
		pieces = binary.AppendUvarint(pieces, uint64(at))
		if last := &pieces[len(pieces)-1]; *last&0x40 != 0 {
			*last |= 0x80 // it is read as a number with a sign
			pieces = append(pieces, 0)
		}
		pieces = binary.AppendUvarint(append(pieces, 0x0b), uint64(size))
		pieces = append(pieces, memory[at:at+size]...)
		count, at = count+1, at+size
	}
	return append(binary.AppendUvarint(b, uint64(count)), pieces...)
}

// blankPlaces blanks what is only for people. To the runtime a function without it is one of which
// it is not known, as of some it never is.
func blankPlaces(memory []byte, atMore int) error {
	start := bytes.Index(memory, pcHeader)
	if start < 0 || len(memory) < start+80 || bytes.Count(memory, pcHeader) != 1 {
		return errors.New("the program's table of functions is not where it was")
	}
	table := memory[start:]
	word := func(at int) int { return int(binary.LittleEndian.Uint64(table[at:])) }
	count, names, units, files, places, funcs := word(8), word(32), word(40), word(48), word(56),
		word(64)
	if !slices.IsSorted([]int{0, names, units, files, places, funcs, len(table) - 8*count}) {
		return fmt.Errorf("the program's table of %d functions is in another order", count)
	}
	wipe(table[units:places]) // with the files that stand between
	t := tables{funcs: table[funcs:], usedPlaces: []int{0, funcs - places}}
	if err := t.read(count); err != nil {
		return err
	}
	parts, err := partsOf(memory, start, start+names)
	if err != nil {
		return err
	}
	more, err := moreTables(memory, parts[atMore:], start+funcs+t.end)
	if err != nil {
		return err
	}
	roughen(memory, parts)
	blank(table[places:funcs], t.usedPlaces, t.places)
	blank(more, t.usedMore, t.more)
	blankNames(table[names:units], t.names)
	return nil
}

// What the program's list of its parts holds, by place: see type moduledata of package runtime.
const (
	partFind  = 152 // where the search for the function of an instruction begins
	partFirst = 160 // the first instruction
	partLast  = 168
	partsSize = 352
)

// partsOf finds the list of a program's parts: it begins with two places that are known.
func partsOf(memory []byte, first, second int) ([]byte, error) {
	begin := binary.LittleEndian.AppendUint64(nil, uint64(first))
	begin = binary.LittleEndian.AppendUint64(begin, uint64(second))
	if at := bytes.Index(memory, begin); at >= 0 && at+partsSize <= len(memory) {
		return memory[at : at+partsSize], nil
	}
	return nil, errors.New("the list of the program's parts is not where it was")
}

// moreTables gives the memory in which functions have their tables of pointers, and of what was
// inlined. It begins right behind the functions, and place says where.
func moreTables(memory, place []byte, end int) ([]byte, error) {
	from := int(binary.LittleEndian.Uint64(place))
	if from < end || from >= end+64 || from >= len(memory) {
		return nil, errors.New("the program's tables of pointers are not where they were")
	}
	return memory[from:], nil
}

// roughen has the search for a function begin up to three functions earlier. It goes on from there
// one by one in any case, and numbers that repeat weigh less.
func roughen(memory, parts []byte) {
	const span, size = 4096, 20 // of instructions for which there is one place, and its bytes
	word := func(at int) int { return int(binary.LittleEndian.Uint64(parts[at:])) }
	count := (word(partLast) - word(partFirst)) / span
	for at := word(partFind); count > 0 && at < len(memory); at, count = at+size, count-1 {
		memory[at] &^= 3
	}
}

// What a function's record holds, by place: see type _func of package runtime.
const (
	funcName  = 4
	funcStack = 16 // how deep its stack is at which instruction: a place in the table of places
	funcFile  = 20 // likewise its files
	funcLine  = 24 // and lines
	funcCount = 28 // how many more such tables it has
	funcUnit  = 32
	funcFirst = 36 // its first line
	funcMore  = 43 // how many tables of another kind it has, which stand elsewhere
	funcRest  = 44 // the tables of both kinds
)

// Tables of both kinds that are for people alone, by their numbers in package internal/abi. The
// first also serves to stop a function anywhere, which a page cannot do.
var (
	placesBlank = []int{0, 2, 3} // PCDATA_UnsafePoint, InlTreeIndex, ArgLiveIndex
	moreBlank   = []int{3, 5, 6} // FUNCDATA_InlTree, ArgInfo, ArgLiveInfo
)

// tables are those that functions use, and those that none uses any more.
type tables struct {
	funcs                []byte
	end                  int // of the last record
	names                map[int]bool
	usedPlaces, usedMore []int
	places, more         []int
}

// read goes through the functions' records and takes out what is blank from now on.
func (t *tables) read(count int) error {
	t.names = map[int]bool{}
	for i := range count {
		at := int(binary.LittleEndian.Uint32(t.funcs[8*i+4:]))
		if at+funcRest > len(t.funcs) {
			return fmt.Errorf("the record of function %d is not where it was", i)
		}
		record := t.funcs[at:]
		place := func(at int) int { return int(binary.LittleEndian.Uint32(record[at:])) }
		count, more := place(funcCount), int(record[funcMore])
		size := funcRest + 4*count + 4*more
		if size > len(record) {
			return fmt.Errorf("the record of function %d is not as it was", i)
		}
		t.end = max(t.end, at+size)
		t.names[place(funcName)] = true
		t.usedPlaces = append(t.usedPlaces, place(funcStack))
		t.places = append(t.places, place(funcFile), place(funcLine))
		wipe(record[funcFile:funcCount])
		wipe(record[funcUnit : funcFirst+4])
		for k := range count {
			at := funcRest + 4*k
			if slices.Contains(placesBlank, k) {
				t.places = append(t.places, place(at))
				wipe(record[at : at+4])
			} else {
				t.usedPlaces = append(t.usedPlaces, place(at))
			}
		}
		for k := range more {
			t.other(record[funcRest+4*count+4*k:], slices.Contains(moreBlank, k))
		}
	}
	return nil
}

// other takes the place of a table of the other kind, and blanks it if it is for people.
func (t *tables) other(place []byte, people bool) {
	const none = 1<<32 - 1
	switch at := binary.LittleEndian.Uint32(place); {
	case at == none:
	case people:
		t.more = append(t.more, int(at))
		binary.LittleEndian.PutUint32(place, none)
	default:
		t.usedMore = append(t.usedMore, int(at))
	}
}

// blank blanks tables, each up to where the next one begins, but for those that are used as well.
// One behind which nothing begins stays.
func blank(memory []byte, used, blank []int) {
	slices.Sort(used)
	slices.Sort(blank)
	blank = slices.Compact(blank)
	for i, from := range blank {
		k, isUsed := slices.BinarySearch(used, from)
		if isUsed || k == len(used) {
			continue
		}
		to := used[k]
		if i+1 < len(blank) {
			to = min(to, blank[i+1])
		}
		wipe(memory[from:to])
	}
}

// blankNames blanks the names of functions that were inlined wherever they are called. Of those of
// the runtime itself only that is asked: it shows no other ones than those of a panic.
func blankNames(names []byte, used map[int]bool) {
	runtime, shown := []byte("runtime."), []byte("anic")
	for from := 0; from < len(names); {
		to := from + max(bytes.IndexByte(names[from:], 0), 0)
		switch name := names[from:to]; {
		case !used[from]:
			wipe(name)
		case bytes.HasPrefix(name, runtime) && !bytes.Contains(name, shown):
			wipe(name[len(runtime):])
		default:
			shorten(name)
		}
		from = to + 1
	}
}

// shorten leaves out the types that a generic function is for, as the runtime does when it shows
// the name.
func shorten(name []byte) {
	const types = "[...]"
	from, to := bytes.IndexByte(name, '['), bytes.LastIndexByte(name, ']')
	if from < 0 || to+1 < from+len(types) {
		return
	}
	n := from + copy(name[from:], types)
	n += copy(name[n:], name[to+1:])
	wipe(name[n:])
}

func wipe(b []byte) {
	for i := range b {
		b[i] = 0
	}
}
