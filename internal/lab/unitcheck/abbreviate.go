package unitcheck

// This file abbreviates the long logs in an example's picture.

import (
	"slices"
	"strconv"

	"github.com/raftarium/raftarium/internal/lab/verdict"
)

// maxColumns is the maximum number of distinct indexes in a picture that is not abbreviated.
const maxColumns = 7

// abbreviate removes the entries that are not needed to understand an example. All rows keep the
// same indexes, so that they can still be compared.
func abbreviate(e *verdict.Example) {
	rows := []*row{&e.Required, &e.Actual}
	e.Given = slices.Clone(e.Given)
	for i := range e.Given {
		rows = append(rows, &e.Given[i])
	}

	used, kept := map[int]bool{}, map[int]bool{}
	for _, r := range rows {
		for _, shown := range r.Entries {
			used[shown.Index] = true
		}
		for _, index := range essentialIndexes(*r) {
			kept[index] = true
		}
	}
	if len(used) <= maxColumns {
		return
	}

	if n := len(e.Actual.Entries); n > 0 {
		kept[e.Actual.Entries[n-1].Index+1] = true // the first entry that is missing
	}
	for _, r := range rows {
		r.Entries = slices.DeleteFunc(slices.Clone(r.Entries), func(shown verdict.Entry) bool {
			// Omitting a single entry would save no space.
			return !kept[shown.Index] && !(kept[shown.Index-1] && kept[shown.Index+1])
		})
	}
}

// essentialIndexes returns the log indexes that must stay visible when a row is abbreviated: its
// prevLogIndex and commitIndex, its first and last entry, its first wrong entry, and the first
// entry of its last term.
func essentialIndexes(r row) (indexes []int) {
	for _, f := range r.Fields {
		if f.Name == "prevLogIndex" || f.Name == "commitIndex" {
			index, _ := strconv.Atoi(f.Value)
			indexes = append(indexes, index)
		}
	}
	if len(r.Entries) == 0 {
		return indexes
	}
	last := r.Entries[len(r.Entries)-1]
	termStart := len(r.Entries) - 1
	for termStart > 0 && slices.Contains([]int{last.Term, 0}, r.Entries[termStart-1].Term) {
		termStart-- // an entry that could not be observed has term 0
	}
	return append(indexes, r.Entries[0].Index, last.Index, r.Entries[termStart].Index,
		r.Entries[max(firstWrong(r), 0)].Index)
}
