// Package statereader shows the real term, vote, log and commit index of a user's servers, in place
// of the values that the engine infers from their messages.
//
// A Trial finds the variables that hold these values, by comparing all variables with the messages
// of the trial run. An Overlay then rewrites the events of a replay. It only reads what the
// simulator has already produced, so it can affect neither the run nor its verdict.
package statereader

import (
	"strconv"
	"strings"

	"github.com/raftarium/raftarium/internal/lab/variables"
	"github.com/raftarium/raftarium/raft"
)

// Fields names the variables that hold Raft's state. A name is empty if none was confirmed.
type Fields struct {
	term, vote, commit number
	log                logLayout
	role               string // see Trial.Complete
}

// number is a variable from which offset is subtracted to obtain the lab's numbering, in which
// terms, indexes and servers count from 1.
type number struct {
	name   string
	offset int64
}

// logLayout describes a list of log entries. The index of its first element is start plus shift.
type logLayout struct {
	name  string
	term  string // follows the name of an element, such as ".Term"
	value string // likewise for the value that a client wrote; it may be empty
	start string // the variable that changes with snapshots; if it is empty, start is 0
	shift int64
	// hasDummy is set if the first element stands for the last entry of the snapshot.
	hasDummy   bool
	termOffset int64
}

// IsZero reports whether no variable was confirmed.
func (f *Fields) IsZero() bool { return *f == Fields{} }

// Names returns the names of the confirmed variables, and "" for the others.
func (f *Fields) Names() (term, vote, log, commit string) {
	return f.term.name, f.vote.name, f.log.name, f.commit.name
}

// Describe returns one phrase for each confirmed variable, such as "the term from currentTerm".
func (f *Fields) Describe() []string {
	log := f.log.name
	if f.log.start != "" && !strings.HasPrefix(f.log.start, log+"[") {
		log += " and " + f.log.start
	}
	var phrases []string
	for _, field := range [][2]string{{"term", f.term.name}, {"vote", f.vote.name}, {"log", log},
		{"commit index", f.commit.name}} {
		if field[1] != "" {
			phrases = append(phrases, "the "+field[0]+" from "+field[1])
		}
	}
	return phrases
}

// maxNumber bounds terms and indexes, so that arithmetic on a program's values cannot overflow.
const maxNumber = 1 << 50

// read returns the number, or 0 if it is negative. It reports whether the variable is a number.
func (n number) read(s *variables.Set) (int64, bool) {
	v, ok := s.Int(n.name)
	return max(v-n.offset, 0), ok && n.name != "" && v > -maxNumber && v < maxNumber
}

// readServer returns the server that the variable names, by its number or as in "n1". It returns 0
// for any other value, such as -1 or null, and reports whether the variable exists.
func (n number) readServer(s *variables.Set, servers int) (raft.NodeID, bool) {
	text, offset := strings.Trim(s.Value(n.name), `"`), n.offset
	if digits, ok := strings.CutPrefix(text, "n"); ok {
		text, offset = digits, -1
	}
	id, err := strconv.ParseInt(text, 10, 32)
	id -= offset
	if err != nil || id < 1 || id > int64(servers) {
		id = 0
	}
	return raft.NodeID(id), n.name != "" && s.Value(n.name) != ""
}

// bounds is the extent of a log.
type bounds struct {
	first int64      // the index of the list's first element
	base  raft.Index // the index before the first entry; the snapshot, if any, ends there
	last  raft.Index
}

// bounds returns the extent of the log, and reports whether its variables exist.
func (l *logLayout) bounds(s *variables.Set) (bounds, bool) {
	length, ok := s.Length(l.name)
	first := l.shift
	if l.start != "" {
		start, exists := s.Int(l.start)
		first, ok = first+start, ok && exists && start > -maxNumber && start < maxNumber
	}
	base := first - 1
	if l.hasDummy {
		base++
	}
	base = max(base, 0)
	// A program may delete entries by setting them to null, so that the others keep their places.
	// The element after such a gap stands for the last entry of the snapshot.
	for index := base + 1; s.Value(l.element(bounds{first: first}, raft.Index(index))) == "null"; {
		index++
		base = min(index, first+int64(length)-1)
	}
	return bounds{first, raft.Index(base), raft.Index(max(first+int64(length)-1, base))},
		ok && l.name != "" && length < variables.MaxVariables
}

// element returns the name of the element that holds an entry.
func (l *logLayout) element(b bounds, index raft.Index) string {
	return l.name + "[" + strconv.FormatInt(int64(index)-b.first, 10) + "]"
}

// termAt returns the term of an entry between b.base and b.last, and reports whether it has one.
func (l *logLayout) termAt(s *variables.Set, b bounds, index raft.Index) (raft.Term, bool) {
	term, ok := number{l.element(b, index) + l.term, l.termOffset}.read(s)
	return raft.Term(term), ok
}

// log is the contents of a log.
type log struct {
	base    raft.Index
	entries []entry
}

type entry struct {
	term  raft.Term
	value int64 // the value that a client wrote; 0 if it is not known
}

func (l log) last() raft.Index { return l.base + raft.Index(len(l.entries)) }

// read returns the log, and reports whether all of it could be read.
func (l *logLayout) read(s *variables.Set) (log, bool) {
	b, ok := l.bounds(s)
	found := log{base: b.base}
	for index := b.base + 1; ok && index <= b.last; index++ {
		var e entry
		e.term, ok = l.termAt(s, b, index)
		if l.value != "" {
			e.value, _ = s.Int(l.element(b, index) + l.value)
		}
		found.entries = append(found.entries, e)
	}
	return found, ok
}
