package machine

// builder bulk-loads a sorted map from entries in key order. This is faster than calling set for
// each entry, and it fills the leaves completely.
type builder struct {
	s       *sorted
	entries []byte // encoded entries of the leaf that is being built
}

// add appends an entry. Its key must be greater than all keys added before.
func (b *builder) add(key, value []byte) {
	if size := sizeOf(key) + sizeOf(value); len(b.entries) > 0 && len(b.entries)+size > leafSize {
		b.flush()
	}
	at := len(b.entries)
	b.entries = appendText(appendText(b.entries, key), value)
	b.s.sum.add(key, b.entries[at:])
	b.s.count++
}

// flush adds the buffered entries to the map as a new leaf.
func (b *builder) flush() {
	if len(b.entries) == 0 {
		return
	}
	l := leaf{owner: b.s.owner, entries: cloneEntries(b.entries, false)}
	l.index()
	b.s.bytes += int64(len(l.entries))
	k := len(b.s.branches)
	if k == 0 || len(b.s.branches[k-1].leaves) == branchSize {
		b.s.branches = append(b.s.branches, &branch{owner: b.s.owner})
		k++
	}
	br := b.s.branches[k-1]
	br.leaves = append(br.leaves, l)
	b.entries = b.entries[:0]
}

// done flushes the last leaf and returns the finished map.
func (b *builder) done() *sorted {
	b.flush()
	return b.s
}
