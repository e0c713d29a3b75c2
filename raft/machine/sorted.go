package machine

import (
	"slices"
	"sort"
)

// sorted is an ordered map of byte strings, implemented as a two-level copy-on-write B-tree.
// Entries are packed into leaves, so small entries have little memory overhead. Copying a map is
// cheap at any size, because both maps share their leaves and each copies a leaf before modifying
// it. One copy can therefore be read by other goroutines while the other is being modified.
//
// Writes therefore continue during a snapshot. The leaves use the snapshot encoding, which makes
// saving and loading a plain copy. Incremental snapshots would need several files for one state.
// github.com/tidwall/btree is no faster, and would make the web UI's engine 3 % larger.
type sorted struct {
	branches []*branch // in order; none is empty
	owner    *owner    // identifies the branches and leaves that this map may modify in place
	count    int
	bytes    int64 // the encoded size of all entries
	sum      entrySum
}

// branch holds a contiguous range of leaves. This second level keeps insertions fast, because a
// single list of all leaves would be long.
type branch struct {
	owner  *owner
	leaves []leaf // in order; none is empty
}

// owner is a token whose address identifies a map, for copy-on-write. It must not be zero-sized,
// because zero-sized values can share an address.
type owner struct{ _ byte }

// branchSize is the maximum number of leaves in a branch.
const branchSize = 256

func newSorted() *sorted { return &sorted{owner: new(owner)} }

// copy returns a copy-on-write clone of the map. Afterwards neither map owns the shared leaves.
func (s *sorted) copy() *sorted {
	s.owner = new(owner)
	c := *s
	c.branches = slices.Clone(s.branches)
	c.owner = new(owner)
	c.sum = s.sum.copy()
	return &c
}

func (s *sorted) len() int { return s.count }

// leafOf returns the index of the branch, and of the leaf within it, where key is or would be
// stored.
func (s *sorted) leafOf(key []byte) (b, n int) {
	h := headOf(key)
	b = sort.Search(len(s.branches), func(i int) bool {
		return s.branches[i].leaves[0].after(key, h)
	})
	b = max(b-1, 0)
	leaves := s.branches[b].leaves
	n = sort.Search(len(leaves), func(i int) bool { return leaves[i].after(key, h) })
	return b, max(n-1, 0)
}

// get returns the value of a key. The slice is valid until the map is next modified.
func (s *sorted) get(key []byte) (value []byte, found bool) {
	if s.count == 0 {
		return nil, false
	}
	b, n := s.leafOf(key)
	l := &s.branches[b].leaves[n]
	at, end := l.find(key)
	if at == end {
		return nil, false
	}
	_, value, _ = l.entry(at)
	return value, true
}

// ascend calls visit for each key that is not less than from, in order, until visit returns false.
// The slices passed to visit are valid until the map is next modified.
func (s *sorted) ascend(from []byte, visit func(key, value []byte) bool) {
	if s.count == 0 {
		return
	}
	b, n := s.leafOf(from)
	at, _ := s.branches[b].leaves[n].find(from)
	for ; b < len(s.branches); b, n = b+1, 0 {
		for ; n < len(s.branches[b].leaves); n, at = n+1, 0 {
			for l := &s.branches[b].leaves[n]; at < len(l.entries); {
				key, value, next := l.entry(at)
				at = next
				if !visit(key, value) {
					return
				}
			}
		}
	}
}

// each calls visit with the encoded entries of each leaf, until visit returns false. If consume is
// true, it drops each branch after visiting it, so that leaves which no other copy shares can be
// freed early. The map must not be used after that.
func (s *sorted) each(consume bool, visit func(entries []byte) bool) {
	for i, b := range s.branches {
		for k := range b.leaves {
			if !visit(b.leaves[k].entries) {
				return
			}
		}
		if consume {
			s.branches[i] = nil
		}
	}
}

// mutableBranch returns branch b for modification. It copies the branch first if it is shared with
// another map.
func (s *sorted) mutableBranch(b int) *branch {
	if old := s.branches[b]; old.owner != s.owner {
		s.branches[b] = &branch{s.owner, slices.Clone(old.leaves)}
	}
	return s.branches[b]
}

// set sets the value of a key, and reports whether the key already existed.
func (s *sorted) set(key, value []byte) (found bool) {
	if s.count == 0 {
		b := builder{s: s}
		b.add(key, value)
		b.done()
		return false
	}

	b, n := s.leafOf(key)
	leaves := s.mutableBranch(b).leaves
	l := &leaves[n]
	at, end := l.find(key)
	found = at < end

	size := sizeOf(key) + sizeOf(value)
	s.sum.remove(key, l.entries[at:end])
	appendText(appendText(l.splice(s.owner, at, end, size)[:0], key), value)
	s.bytes += int64(size - (end - at))
	s.sum.add(key, l.entries[at:at+size])
	if !found {
		s.count++
	}

	switch {
	case size == end-at: // no offset has changed
	case len(l.entries) <= leafSize:
		l.index()
	case b < len(s.branches)-1 || n < len(leaves)-1 || at+size < len(l.entries):
		s.split(b, n, 0)
	default:
		// The key is the greatest in the map. Splitting the leaf just before this key keeps the
		// leaves full when keys are inserted in ascending order.
		s.split(b, n, at)
	}
	return found
}

// split splits an oversized leaf until each part fits into leafSize or has a single entry. The last
// argument is the offset of the new key if that key is the greatest in the map, and 0 otherwise. If
// last is not 0, the leaf is split there instead of in the middle, so that inserting keys in order
// produces full leaves.
func (s *sorted) split(b, n, last int) {
	br := s.branches[b]
	for l := br.leaves[n]; len(l.entries) > leafSize; n++ {
		at := last
		if at == 0 {
			at = l.middle()
		}
		if at == len(l.entries) {
			break
		}
		br.leaves[n].entries = cloneEntries(l.entries[:at], last == 0)
		l = leaf{owner: s.owner, entries: cloneEntries(l.entries[at:], true)}
		br.leaves = slices.Insert(br.leaves, n+1, l)
		br.leaves[n].index()
		last = 0
	}
	br.leaves[n].index()
	if k := len(br.leaves); k > branchSize {
		s.branches = slices.Insert(s.branches, b+1,
			&branch{s.owner, slices.Clone(br.leaves[k/2:])})
		br.leaves = slices.Clone(br.leaves[:k/2])
	}
}

// delete removes a key, and reports whether it existed.
func (s *sorted) delete(key []byte) (found bool) {
	if s.count == 0 {
		return false
	}
	b, n := s.leafOf(key)
	at, end := s.branches[b].leaves[n].find(key)
	if at == end {
		return false
	}
	s.count--
	s.bytes -= int64(end - at)
	br := s.mutableBranch(b)
	s.sum.remove(key, br.leaves[n].entries[at:end])
	br.leaves[n].splice(s.owner, at, end, 0)
	br.leaves[n].index()
	switch {
	case len(br.leaves) > 1:
		br.merge(min(n, len(br.leaves)-2))
	case len(br.leaves[n].entries) == 0:
		s.branches = slices.Delete(s.branches, b, b+1)
	}
	return true
}

// merge combines the leaves n and n+1 if both are small or one of them is empty.
func (b *branch) merge(n int) {
	l, next := &b.leaves[n], b.leaves[n+1].entries
	size := len(l.entries)
	if size > 0 && len(next) > 0 && size+len(next) > leafSize/2 {
		return
	}
	if size == 0 {
		l.entries, l.owner = next, b.leaves[n+1].owner
	} else if len(next) > 0 {
		copy(l.splice(b.owner, size, size, len(next)), next)
	}
	l.index()
	b.leaves = slices.Delete(b.leaves, n+1, n+2)
}
