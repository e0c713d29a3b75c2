package narration

import (
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/raftarium/raftarium/internal/text/verbatim"
)

// KeyTail returns the last n characters of a key, or "" if the key is binary or not longer than n.
func KeyTail(key string, n int) string {
	excess := utf8.RuneCountInString(key) - n
	if excess <= 0 || !legible(key) {
		return ""
	}
	return key[len(Truncate(key, excess)):]
}

// maxExcerpt is the maximum number of characters shown for a key or a value.
const maxExcerpt = 12

func legible(s string) bool {
	return utf8.ValidString(s) && !strings.ContainsFunc(s, unicode.IsControl)
}

// Truncate returns at most the first n runes of s. It does not allocate.
func Truncate(s string, n int) string {
	for i := range s {
		if n == 0 {
			return s[:i]
		}
		n--
	}
	return s
}

// excerpt returns the start of a key or a value as Data, or an ellipsis if it is binary.
func (w *Words) excerpt(s string) string {
	switch head := Truncate(s, maxExcerpt); {
	case s == "":
		return `""`
	case !legible(head):
		return "…"
	case len(head) < len(s):
		s = w.Pair(head, "", "…")
	}
	return w.Data(s)
}

// key is like excerpt, but keeps the end of a long key, because keys often share a prefix.
func (w *Words) key(key string) string {
	if tail := KeyTail(key, maxExcerpt); tail != "" {
		return w.Data(w.Pair("…", "", tail))
	}
	return w.excerpt(key)
}

// assignment returns a text such as "x = 5".
func (w *Words) assignment(key, value string) string {
	return w.Pair(w.key(key), " = ", w.excerpt(value))
}

// Data marks a key, a value or a name, so that the page does not translate it.
func (w *Words) Data(s string) string {
	return cached(&w.marked, s, func() string { return verbatim.Mark(s) })
}

// Unmarked returns a text without the marks of Data. Only such a text may be cut.
func (w *Words) Unmarked(text string) string {
	return cached(&w.unmarked, text, func() string { return verbatim.Strip(text) })
}

// Shortened marks a text that was cut from an Unmarked label. The label's verb stays translatable.
func (w *Words) Shortened(label, cut string) string {
	for _, verb := range [...]string{"read ", "get ", "del "} {
		if rest, ok := strings.CutPrefix(cut, verb); ok && strings.HasPrefix(label, verb) {
			return w.Pair(verb, "", w.Data(rest))
		}
	}
	return w.Data(cut)
}
