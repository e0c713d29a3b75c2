package narration

import (
	"cmp"
	"strconv"
	"strings"

	"github.com/raftarium/raftarium/raft"
)

// Words builds and caches strings, so that a frame does not allocate them.
type Words struct {
	numbers          map[numberKey]string
	pairs            map[pairKey]string
	marked, unmarked map[string]string

	own        Labels // nil unless the analysis board has other names or numbers
	relabelled map[string]string
}

// Labels is implemented by package labels. It is an interface, so that the WebAssembly programs
// without the analysis board do not link that code.
type Labels interface {
	Relabel(text string) string
	MergesEntries() bool
}

// SetLabels sets the names and numbers that Relabel, Span and Term use. They may be nil.
func (w *Words) SetLabels(own Labels) {
	if own != w.own {
		w.own, w.relabelled = own, nil
	}
}

// Relabel returns a finished text with the names and numbers that are drawn.
func (w *Words) Relabel(text string) string {
	if w.own == nil {
		return text
	}
	return cached(&w.relabelled, text, func() string { return w.own.Relabel(text) })
}

// Term returns a term as a number that stands alone, which Relabel would not recognize.
func (w *Words) Term(term raft.Term) string {
	return strings.TrimPrefix(w.Relabel(w.Number(TermOf, uint64(term))), "term ")
}

type numberKey struct {
	form Form
	n    uint64
}

type pairKey struct{ form, a, b string }

// Form says how a number becomes a string.
type Form uint8

// The forms of a number.
const (
	Plain Form = iota
	named
	TermOf
	okAt
	MoreOf
	indexOf
)

// maxCached bounds the size of each cache. A full cache is cleared.
const maxCached = 8192

// cached returns the string for a key, and calls build only if the cache does not have it.
func cached[K comparable](cache *map[K]string, key K, build func() string) string {
	s, ok := (*cache)[key]
	if !ok {
		if *cache == nil || len(*cache) >= maxCached {
			*cache = map[K]string{}
		}
		s = build()
		(*cache)[key] = s
	}
	return s
}

// Number returns a number in the given form.
func (w *Words) Number(f Form, n uint64) string {
	return cached(&w.numbers, numberKey{f, n}, func() string { return f.write(n) })
}

func (f Form) write(n uint64) string {
	d := strconv.FormatUint(n, 10)
	switch f {
	case named:
		return "S" + d
	case TermOf:
		return "term " + d
	case okAt:
		return "saved as entry " + d
	case MoreOf:
		return "+" + d
	case indexOf:
		return "#" + d
	}
	return d
}

// Pair joins two strings by a third.
func (w *Words) Pair(a, by, b string) string {
	return cached(&w.pairs, pairKey{by, a, b}, func() string { return a + by + b })
}

// Name returns the name of a server, such as S1.
func (w *Words) Name(id raft.NodeID) string { return w.Number(named, uint64(id)) }

// Span returns a range of indexes that stands alone, such as 1–5. Like Term, it is relabelled.
func (w *Words) Span(from, to raft.Index) string {
	_, span, _ := strings.Cut(w.Relabel(w.Entries(from, to)), " ")
	return span
}

// A log with long indexes, as after a restore, has no room for them above its entries.
const (
	firstLongIndex = 10_000_000
	minKeptDigits  = 3
)

// ShortSpan is like Span, but omits the leading digits that long indexes share, as in "…010–025".
func (w *Words) ShortSpan(from, to raft.Index) string {
	omitted := OmittedDigits(from, to)
	if omitted == 0 {
		return w.Span(from, to)
	}

	last := w.Number(Plain, uint64(to))[omitted:]
	if from == to {
		return w.Pair("…", "", last)
	}
	return w.Pair(w.Pair("…", "", w.Number(Plain, uint64(from))[omitted:]), "–", last)
}

// OmittedDigits returns how many leading digits a label replaces with "…" in the log indexes from
// and to. It counts only digits that both share, and returns 0 below firstLongIndex.
func OmittedDigits(from, to raft.Index) (n int) {
	if from < firstLongIndex {
		return 0
	}
	for kept := 0; from > 0; kept++ {
		if from == to && kept >= minKeptDigits {
			n++
		}
		from, to = from/10, to/10
	}
	return n
}

// Range is like Span, but writes "entry 5" for a single index, which could be mistaken for a term.
func (w *Words) Range(from, to raft.Index) string {
	if from == to {
		return w.Entries(from, to)
	}
	return w.Span(from, to)
}

// Around returns the concatenation of before, the number n, and after.
func (w *Words) Around(before string, n uint64, after string) string {
	return w.Pair(before, w.Number(Plain, n), after)
}

// Join joins two texts with a dot. Either may be empty.
func (w *Words) Join(a, b string) string {
	if a == "" || b == "" {
		return cmp.Or(a, b)
	}
	return w.Pair(a, " · ", b)
}

// Entries returns a text such as "entry 2" or "entries 2–4".
func (w *Words) Entries(from, to raft.Index) string {
	if from == to {
		return w.Around("entry ", uint64(to), "")
	}
	return w.Pair(w.Around("entries ", uint64(from), ""), "–", w.Number(Plain, uint64(to)))
}

// Share returns a text such as "3 of 5".
func (w *Words) Share(part, whole int) string {
	return w.Pair(w.Number(Plain, uint64(part)), " of ", w.Number(Plain, uint64(whole)))
}
