package gostate

import (
	"cmp"
	"slices"
)

// groupSlots is the number of entries in a group of a map, which is called a bucket before Go 1.24.
const groupSlots = 8

type mapEntry struct {
	key   string
	value value
}

// mapReader collects the entries of one map.
type mapReader struct {
	*walk
	group   *goType
	entries []mapEntry
}

// visitMap reports the length of a map, and the entries whose keys are scalars. If the map has a
// layout that this version does not know, it reports only the length.
func (w *walk) visitMap(name string, v value) {
	header := w.word(v.address)
	if header == 0 {
		w.addLength(name, 0)
		return
	}
	length := w.word(header)
	w.addLength(name, length)
	if length > maxElements {
		return
	}
	r := &mapReader{walk: w, group: w.typeAt(v.elem)}
	if slots, ok := r.group.field("slots"); ok {
		r.readSwissMap(header, slots)
	} else if _, ok := r.group.field("topbits"); ok {
		r.readBucketMap(header)
	}
	slices.SortFunc(r.entries, func(a, b mapEntry) int {
		return cmp.Or(len(a.key)-len(b.key), cmp.Compare(a.key, b.key))
	})
	for _, e := range r.entries {
		w.visit(name+"["+e.key+"]", e.value)
	}
}

// proceed counts one unit of work, and reports whether the walk is still within its limit.
func (r *mapReader) proceed() bool {
	r.visits++
	return r.visits <= maxVisits
}

func (r *mapReader) addEntry(key, elem value) {
	if text := r.scalar(key); text != "" {
		r.entries = append(r.entries, mapEntry{text, elem})
	}
}

// readSwissMap reads the layout of Go 1.24 and later (package internal/runtime/maps). A small map
// has one group. A larger one has a directory of tables, each of which has an array of groups.
func (r *mapReader) readSwissMap(header uint64, slots field) {
	const (
		offsetDirectory, offsetTables = 16, 24 // in the header
		offsetGroups, offsetLastGroup = 16, 24 // in a table
	)
	directory, tables := r.word(header+offsetDirectory), r.word(header+offsetTables)
	if tables == 0 && directory != 0 {
		r.readGroup(directory, slots)
	}
	for i, previous := uint64(0), uint64(0); i < tables && r.proceed(); i++ {
		table := r.word(directory + i*wordSize)
		if table == previous { // consecutive directory entries may share a table
			continue
		}
		previous = table
		groups, last := r.word(table+offsetGroups), r.word(table+offsetLastGroup)
		for j := uint64(0); j <= last && r.proceed(); j++ {
			r.readGroup(groups+j*r.group.size, slots)
		}
	}
}

// readGroup reads a group, which starts with one control byte for each slot.
func (r *mapReader) readGroup(address uint64, slots field) {
	const unused = 0x80
	slot := r.typeAt(r.typeAt(slots.typ).elem)
	if len(slot.fields) != 2 {
		return
	}
	key, elem, control := slot.fields[0], slot.fields[1], r.word(address)
	for i := range uint64(groupSlots) {
		if at := address + slots.offset + i*slot.size; control>>(8*i)&unused == 0 {
			r.addEntry(value{r.typeAt(key.typ), at + key.offset},
				value{r.typeAt(elem.typ), at + elem.offset})
		}
	}
}

// readBucketMap reads the layout of Go 1.21 to 1.23 (runtime.hmap). While the map grows, some of
// its entries are still in the old buckets.
func (r *mapReader) readBucketMap(header uint64) {
	const (
		offsetFlags, offsetLog2, offsetBuckets, offsetOldBuckets = 8, 9, 16, 24
		sameSizeGrow                                             = 8
	)
	count := uint64(1) << r.read(header+offsetLog2, 1)
	r.readBuckets(r.word(header+offsetBuckets), count)
	if r.read(header+offsetFlags, 1)&sameSizeGrow == 0 {
		count /= 2
	}
	r.readBuckets(r.word(header+offsetOldBuckets), count)
}

// readBuckets reads an array of buckets. Each has one hash byte for each slot, then the keys, then
// the elements, and a pointer to an overflow bucket.
func (r *mapReader) readBuckets(address, count uint64) {
	const minHash = 5 // smaller values mark slots that are empty or have been moved
	if address == 0 || len(r.group.fields) != 4 {
		return
	}
	keys, elems, overflow := r.group.fields[1], r.group.fields[2], r.group.fields[3]
	key, elem := r.typeAt(r.typeAt(keys.typ).elem), r.typeAt(r.typeAt(elems.typ).elem)
	for i := uint64(0); i < count && r.proceed(); i++ {
		for b := address + i*r.group.size; b != 0 && r.proceed(); b = r.word(b + overflow.offset) {
			hashes := r.word(b)
			for j := range uint64(groupSlots) {
				if uint8(hashes>>(8*j)) >= minHash {
					r.addEntry(value{key, b + keys.offset + j*key.size},
						value{elem, b + elems.offset + j*elem.size})
				}
			}
		}
	}
}
