package board

// This file has the sets of logs on which the search works.

import (
	"cmp"
	"slices"

	"github.com/raftarium/raftarium/raft"
)

// logID is an index into universe.logs. The empty log has the ID 0.
type logID int32

// setID is an index into universe.sets. Equal sets have equal IDs.
type setID int32

const emptySet setID = 0

// universe numbers the logs that a history may use, and interns sets of them.
type universe struct {
	logs   []Log // sorted by rank
	ids    map[Log]logID
	parent []logID // each log without its last entry

	sets    []string // one bit for each log
	setIDs  map[string]setID
	all     setID
	only    []setID // for each log, the set that has only that log
	without []setID // for each log, the logs that do not start with it; computed on demand

	limited map[[2]int32]setID // the results of upTo
	joined  map[[2]int32]setID // the results of orReplacedBy
	budget  *int               // the number of steps that are left
}

// newUniverse returns the prefixes of the final logs. If hidden is set, each may be followed by one
// entry that no final log shows. Such an entry has a term that appears in no log, or follows the
// last entry of its term.
func newUniverse(final []Log, top raft.Term, hidden bool, budget *int) *universe {
	logs := []Log{""}
	var ends [MaxTerm + 1]Log
	for _, l := range final {
		for ; !slices.Contains(logs, l); l = l[:len(l)-1] {
			logs = append(logs, l)
			ends[l.lastTerm()] = max(ends[l.lastTerm()], l)
		}
	}

	for _, l := range logs {
		for term := max(1, l.lastTerm()); hidden && term <= top; term++ {
			if ends[term] == l || ends[term] == "" {
				logs = append(logs, l.Append(term))
			}
		}
	}

	slices.SortFunc(logs, func(a, b Log) int {
		return cmp.Or(a.rank()-b.rank(), cmp.Compare(a, b))
	})

	u := &universe{logs: logs, ids: map[Log]logID{}, setIDs: map[string]setID{}, budget: budget,
		without: make([]setID, len(logs)), limited: map[[2]int32]setID{},
		joined: map[[2]int32]setID{}}
	// The empty set is interned first, so that its ID is emptySet.
	u.intern(u.newBits())
	u.all = u.filter(func(Log) bool { return true })

	for i, l := range logs {
		u.ids[l] = logID(i)
		u.parent = append(u.parent, u.ids[l[:max(len(l)-1, 0)]])
		bits := u.newBits()
		bits[i/8] = 1 << (i % 8)
		u.only = append(u.only, u.intern(bits))
	}
	return u
}

func (u *universe) newBits() []byte { return make([]byte, (len(u.logs)+7)/8) }

func (u *universe) intern(bits []byte) setID {
	*u.budget -= 2 + len(bits)/32
	id, ok := u.setIDs[string(bits)]
	if !ok {
		id = setID(len(u.sets))
		u.sets = append(u.sets, string(bits))
		u.setIDs[u.sets[id]] = id
	}
	return id
}

func (u *universe) filter(keep func(Log) bool) setID {
	*u.budget -= len(u.logs) / 16
	bits := u.newBits()
	for i, l := range u.logs {
		if keep(l) {
			bits[i/8] |= 1 << (i % 8)
		}
	}
	return u.intern(bits)
}

func (u *universe) contains(set setID, log logID) bool {
	return u.sets[set][log/8]>>(log%8)&1 != 0
}

// first returns the lowest log of a set that is not empty.
func (u *universe) first(set setID) (log logID) {
	for u.sets[set][log/8] == 0 {
		log += 8
	}
	for !u.contains(set, log) {
		log++
	}
	return log
}

// upTo returns the logs of a set that have at most the given rank.
func (u *universe) upTo(set setID, rank int) setID {
	key := [2]int32{int32(set), int32(rank)}
	result, ok := u.limited[key]
	if !ok {
		count, _ := slices.BinarySearchFunc(u.logs, rank+1,
			func(l Log, rank int) int { return l.rank() - rank })
		bits := []byte(u.sets[set])
		if count < len(u.logs) {
			bits[count/8] &= 1<<(count%8) - 1
			clear(bits[count/8+1:])
		}
		result = u.intern(bits)
		u.limited[key] = result
	}
	return result
}

// orReplacedBy returns a set together with the logs that a follower replaces with the given prefix
// when it receives it. These are the logs that do not start with the prefix.
func (u *universe) orReplacedBy(set setID, prefix logID) setID {
	if prefix == 0 {
		return set
	}
	key := [2]int32{int32(set), int32(prefix)}
	result, ok := u.joined[key]
	if !ok {
		if u.without[prefix] == emptySet {
			u.without[prefix] = u.filter(func(l Log) bool { return !l.HasPrefix(u.logs[prefix]) })
		}
		bits, replaced := []byte(u.sets[set]), u.sets[u.without[prefix]]
		for i := range bits {
			bits[i] |= replaced[i]
		}
		result = u.intern(bits)
		u.joined[key] = result
	}
	return result
}
