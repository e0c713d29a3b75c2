package narration

import (
	"strconv"

	"github.com/raftarium/raftarium/raft"
)

// RangeEnds returns texts for a range of indexes whose Span does not fit. They name only its last
// index, from the longest form to the shortest: "≤19983", "19983", "≈20k" and "20k".
func (w *Words) RangeEnds(last raft.Index) [4]string {
	n := uint64(last)
	return [4]string{w.Around("≤", n, ""), w.Span(last, last), w.About(last), w.Number(rounded, n)}
}

// About returns a rounded index such as "≈20k", or "" if the index is too small to be rounded.
func (w *Words) About(i raft.Index) string {
	if text := w.Number(rounded, uint64(i)); text != "" {
		return w.Pair("≈", "", text)
	}
	return ""
}

// roundedText writes a number in at most four characters with an SI prefix, such as "1.2k", "20k"
// or "988M". It returns "" for a number below 1000.
func roundedText(n uint64) string {
	if n < 1000 {
		return ""
	}
	value, prefixes := float64(n)/1000, "kMGTPE"
	for value >= 999.5 {
		value, prefixes = value/1000, prefixes[1:]
	}
	decimals := 0
	if value < 9.95 {
		decimals = 1
	}
	return strconv.FormatFloat(value, 'f', decimals, 64) + prefixes[:1]
}
