package machine

import (
	"encoding/binary"
	"math/bits"
)

// leaf holds a contiguous range of the entries of a sorted map. They are packed in one byte slice
// in the snapshot encoding: a length-prefixed key followed by a length-prefixed value.
type leaf struct {
	head    head   // the first 16 bytes of the first key
	owner   *owner // the map that may modify entries in place
	entries []byte
	// The marks array is a sparse index into entries. marks[k] is the offset of the entry that
	// covers byte k*leafSize/8, or of the last entry if the leaf is shorter than that.
	marks [8]uint16
}

// head holds the first 16 bytes of a key. These bytes decide most comparisons during a search,
// which avoids a cache miss on the leaf's entries.
type head [2]uint64

func headOf(key []byte) head {
	var b [16]byte
	copy(b[:], key)
	return head{binary.BigEndian.Uint64(b[:8]), binary.BigEndian.Uint64(b[8:])}
}

// after reports whether the first key of the leaf is greater than key. h must be headOf(key).
func (l *leaf) after(key []byte, h head) bool {
	if l.head != h {
		return l.head[0] > h[0] || (l.head[0] == h[0] && l.head[1] > h[1])
	}
	first, _ := textAt(l.entries, 0)
	return string(first) > string(key)
}

// leafSize is the maximum size in bytes of a leaf with more than one entry. Larger leaves take
// longer to search and to copy, and smaller ones make the list of leaves longer.
const leafSize = 2 << 10

// sizeOf returns the encoded size of s, including its length prefix.
func sizeOf[T string | []byte](s T) int { return len(s) + 1 + bits.Len(uint(len(s))>>1)/7 }

// textAt returns the length-prefixed byte string at offset at, and the offset after it.
func textAt(b []byte, at int) (text []byte, end int) {
	size, n := uint64(b[at]), 1
	if size >= 0x80 {
		size, n = binary.Uvarint(b[at:])
	}
	at += n
	end = at + int(size)
	return b[at:end:end], end
}

// entry returns the key and value at offset at, and the offset of the next entry.
func (l *leaf) entry(at int) (key, value []byte, next int) {
	key, at = textAt(l.entries, at)
	value, next = textAt(l.entries, at)
	return key, value, next
}

// index recomputes head and marks. It must be called whenever the offsets of entries have changed.
func (l *leaf) index() {
	if len(l.entries) == 0 {
		return // an empty leaf is about to be removed
	}
	first, _ := textAt(l.entries, 0)
	l.head = headOf(first)
	k := 0
	for at := 0; at < len(l.entries) && k < len(l.marks); {
		_, _, next := l.entry(at)
		for k < len(l.marks) && (k*leafSize/len(l.marks) < next || next == len(l.entries)) {
			l.marks[k] = uint16(at)
			k++
		}
		at = next
	}
}

// find returns the start and end offsets of the entry for key. If the key is absent, both are the
// offset at which it would be inserted.
func (l *leaf) find(key []byte) (at, end int) {
	if len(l.entries) > leafSize/len(l.marks) {
		at = l.mark(key)
	}
	for at < len(l.entries) {
		k, _, next := l.entry(at)
		if string(k) >= string(key) {
			if string(k) == string(key) {
				return at, next
			}
			break
		}
		at = next
	}
	return at, at
}

// mark returns the offset from which to scan for key: the last element of marks whose key is not
// greater than key.
func (l *leaf) mark(key []byte) (at int) {
	low, high := 0, len(l.marks)
	for high-low > 1 {
		half := (low + high) / 2
		if k, _ := textAt(l.entries, int(l.marks[half])); string(k) <= string(key) {
			low = half
		} else {
			high = half
		}
	}
	return int(l.marks[low])
}

// middle returns the offset of an entry boundary near the middle of the leaf. If the leaf has only
// one entry, that is the end of the leaf.
func (l *leaf) middle() (at int) {
	_, _, at = l.entry(0)
	for at < len(l.entries) {
		_, _, next := l.entry(at)
		if next > len(l.entries)/2 {
			break
		}
		at = next
	}
	return at
}

// splice replaces entries[at:end] with size bytes, and returns those bytes for the caller to fill.
// It reallocates entries if another map owns them (copy-on-write), or if their capacity is too
// small or more than twice the new size.
func (l *leaf) splice(o *owner, at, end, size int) []byte {
	rest, all := l.entries[end:], len(l.entries)-(end-at)+size
	if l.owner != o || all > cap(l.entries) || all < cap(l.entries)/2 {
		b := allocEntries(all, size > end-at)
		copy(b, l.entries[:at])
		l.entries, l.owner = b, o
	} else {
		l.entries = l.entries[:all]
	}
	copy(l.entries[at+size:], rest)
	return l.entries[at : at+size]
}

// allocEntries allocates size bytes for the entries of a leaf. If grows is true, it adds some spare
// capacity.
func allocEntries(size int, grows bool) []byte {
	capacity := size
	if grows {
		capacity += min(size, leafSize) / 8
	}
	return append([]byte(nil), make([]byte, capacity)...)[:size]
}

// cloneEntries returns a copy of entries. If grow is true, the copy has some spare capacity.
func cloneEntries(entries []byte, grow bool) []byte {
	b := allocEntries(len(entries), grow)
	copy(b, entries)
	return b
}
