package panel

import (
	"math"
	"strconv"
	"strings"

	"github.com/raftarium/raftarium/internal/text/verbatim"
	"github.com/raftarium/raftarium/internal/traces/servernames"
	"github.com/raftarium/raftarium/raft"
)

const (
	wordLimit   = 8  // words of a search that count
	foundBefore = 40 // rows up to the play-head that are given
	foundBehind = 20 // and rows behind it
)

// Found is what a search of the list of events has found.
type Found struct {
	Count  int       // rows that match
	Before int       // of them up to the play-head
	Since  raft.Time // how far back the list goes
	Rows   []Row     // those nearest to the play-head, oldest first
}

// Search finds the rows that have every word of a text, in any case: in what they say, their sign,
// their section; S3 is a node, term:4 a term, index:12 an entry. A class that is hidden is not
// looked through. k is how many events stand before the play-head.
func (b *Book) Search(text string, hidden uint32, k uint64) (f Found) {
	names := servernames.Of(&b.header)
	words := parse(verbatim.Strip(text), names)
	if len(b.rows) > 0 {
		f.Since = max(b.rows[0].At, b.completeFrom)
	}
	place := b.find(k)
	for i := range b.rows {
		r := b.rows[i].after(math.MaxUint64)
		r.Name, r.Text = names.Relabel(r.Name), names.Relabel(r.Text)
		if hidden&classOf(r.Icon) != 0 || !r.has(words) {
			continue
		}
		f.Count++
		switch {
		case i < place:
			f.Before++
			if len(f.Rows) == foundBefore {
				f.Rows = append(f.Rows[:0], f.Rows[1:]...)
			}
			f.Rows = append(f.Rows, r)
		case f.Count-f.Before <= foundBehind:
			f.Rows = append(f.Rows, r)
		}
	}
	return f
}

// word is one word of a search.
type word struct {
	texts []string // in lower case, any of them
	node  raft.NodeID
	term  raft.Term
	index raft.Index
}

func parse(text string, names servernames.Names) (words []word) {
	for _, t := range strings.Fields(strings.ToLower(text)) {
		if len(words) == wordLimit {
			break
		}
		w := word{texts: strings.Split(strings.ReplaceAll(t, "\x1f", " "), "|")}
		name, number, ok := strings.Cut(t, ":")
		n, err := strconv.ParseUint(number, 10, 64)
		switch {
		case ok && err != nil: // an unfinished one, or a colon of its own
		case name == "term":
			w.term = raft.Term(n)
		case name == "index":
			w.index = raft.Index(n)
		case names != nil:
			w.node = names.Find(t)
		case t[0] == 's':
			if n, err := strconv.ParseUint(t[1:], 10, 32); err == nil {
				w.node = raft.NodeID(n)
			}
		}
		words = append(words, w)
	}
	return words
}

func (r *Row) has(words []word) bool {
	for i := range words {
		if !words[i].in(r) {
			return false
		}
	}
	return true
}

func (w *word) in(r *Row) bool {
	switch {
	case w.term != 0:
		return r.Term == w.term
	case w.index != 0:
		return r.First <= w.index && w.index <= r.Last
	case w.node != 0:
		return r.Node == w.node || mentions(r.Text, w.texts[0])
	}
	text := verbatim.Strip(r.Text)
	for _, t := range w.texts {
		if t != "" && (within(text, t) || within(r.Icon, t) || within(r.Name, t) ||
			within(r.Section, t)) {
			return true
		}
	}
	return false
}

// within reports whether a text has a word in it, in any case; the word is in lower case.
func within(text, low string) bool { return at(text, low) >= 0 }

// mentions reports whether a text names a node: s1 is not in S12.
func mentions(text, low string) bool {
	for from := 0; ; {
		i := at(text[from:], low)
		if i < 0 {
			return false
		}
		from += i + len(low)
		if from == len(text) || text[from] < '0' || text[from] > '9' {
			return true
		}
	}
}

// at gives where a word begins in a text; -1 if it is not there.
func at(text, low string) int {
	for i := 0; i+len(low) <= len(text); i++ {
		j := 0
		for j < len(low) {
			c := text[i+j]
			if 'A' <= c && c <= 'Z' {
				c += 'a' - 'A'
			}
			if c != low[j] {
				break
			}
			j++
		}
		if j == len(low) {
			return i
		}
	}
	return -1
}

// Append writes what was found as JSON behind b.
func (f *Found) Append(b []byte) []byte {
	w := &writer{b: b}
	w.b = append(w.b, '{')
	numberAt(w, "count", int64(f.Count))
	numberAt(w, "before", int64(f.Before))
	numberAt(w, "since", f.Since)
	writeRows(w, f.Rows)
	w.close('}')
	return w.b
}
