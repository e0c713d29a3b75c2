package blame

// This file finds the recorded changes that gave a failed statement its values.

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/raftarium/raftarium/internal/lab/step"
)

// setter is a change of a variable that a failed statement used.
type setter struct {
	*event
	change step.Change
}

// sentence describes the change for the story.
func (s setter) sentence() string {
	name, value := shorten(s.change.Name, maxName), shorten(s.change.New, maxValue)
	if s.change.Length {
		return fmt.Sprintf("changes the length of %s to %s.", name, value)
	}
	return fmt.Sprintf("sets %s to %s.", name, value)
}

func (s setter) value() int64 { return number(s.change.New) }

// isElement reports whether the variable is one of several that a subscript can select.
func (s setter) isElement() bool { return subscript.MatchString(s.change.Name) }

// changesOf returns the changes of the variables that a read can refer to, from the start of the
// process until that read.
func (x *explainer) changesOf(r read) (all []setter) {
	names := strings.Split(r.path, ".")
	for _, e := range x.events[min(x.restart.index, r.by.index):r.by.index] {
		for _, c := range e.Changes {
			if slices.Contains(names, fieldOf(c.Name)) {
				all = append(all, setter{e, c})
			}
		}
	}
	return all
}

// lastChanges returns the last change of each variable that a read can refer to, except for lengths
// and the contents of the log, in the order of their names.
func (x *explainer) lastChanges(r read) (all []setter) {
	last := map[string]setter{}
	for _, s := range x.changesOf(r) {
		if !s.change.Length && x.roleOf(s.change) != Log {
			last[s.change.Name] = s
		}
	}
	for _, name := range slices.Sorted(maps.Keys(last)) {
		if last[name].change.New != "" {
			all = append(all, last[name])
		}
	}
	return all
}

// length returns the length of the list that a read refers to, or -1 if that is unknown. If the
// list has been longer, it also returns the last change that shortened it.
func (x *explainer) length(r read) (length int64, cut setter) {
	length = -1
	for _, s := range x.changesOf(r) {
		if !s.change.Length || s.isElement() {
			continue
		}
		length = s.value()
		if falls(s.change) {
			cut = s
		} else if length >= number(cut.change.Old) {
			cut = setter{}
		}
	}
	return length, cut
}

// rangeError describes an out-of-range index with which a program failed.
type rangeError struct {
	index    int64
	hasIndex bool  // Python and JavaScript do not report the index
	length   int64 // of the log, if that is the list; otherwise -1
	// offset is the snapshot's last log index, if the out-of-range list index was computed from it.
	// Otherwise it is 0.
	offset int64
}

var reportedIndex = pattern(`out of range \[:?(-?\d+)`)

// rangeSetters returns the changes that put an index out of range: those of the variables from
// which it was computed, and the one that made the list too short for it.
func (x *explainer) rangeSetters(message string, indexes, lists []read) (all []setter) {
	failure := rangeError{length: -1}
	if m := reportedIndex.FindStringSubmatch(message); m != nil {
		failure.index, failure.hasIndex = number(m[1]), true
	}

	var offset setter
	for _, r := range indexes {
		for _, s := range x.lastChanges(r) {
			if x.roleOf(s.change) == snapshot && s.value() > failure.offset {
				offset, failure.offset = s, s.value()
			}
		}
	}

	// A snapshot lowers the index and the length alike, so it cannot make an index too large.
	compacts := func(s setter) bool {
		return failure.hasIndex && failure.index >= 0 && offset.event != nil &&
			s.at == offset.at && rises(offset.change)
	}
	for _, r := range lists {
		length, cut := x.length(r)
		if x.identify(fieldOf(r.path)) == Log || guess(r.path) == Log {
			failure.length = max(failure.length, length)
		}
		if cut.event != nil && !compacts(cut) && 0 <= failure.index &&
			failure.index <= number(cut.change.Old) {
			all = append(all, cut)
		}
	}

	for _, r := range indexes {
		last := x.lastChanges(r)
		for _, s := range last {
			if !s.isElement() && (x.roleOf(s.change) != snapshot || !compacts(s)) {
				all = append(all, s)
			}
		}
		if s := failure.choose(x.peerElements(last)); s.event != nil {
			all = append(all, s)
		}
	}

	return all
}

// peerElements returns the changes of elements, without the one that belongs to the server itself.
func (x *explainer) peerElements(all []setter) []setter {
	own := "[" + strconv.Itoa(int(x.marked.Server)-1) + "]"
	return slices.DeleteFunc(slices.Clone(all), func(s setter) bool {
		if !s.isElement() {
			return true
		}
		isOwnElement := x.Course && strings.HasSuffix(s.change.Name, own)
		return isOwnElement && (x.roleOf(s.change) == nextIndex || x.roleOf(s.change) == match)
	})
}

// choose returns the element of a list, such as the next index of one follower, that was out of
// range. The record does not show which element a statement used, so it decides by their values. It
// returns the zero setter if they do not single out a statement.
func (r rangeError) choose(elements []setter) setter {
	if len(elements) == 1 {
		return elements[0]
	}

	elements = slices.DeleteFunc(elements, func(s setter) bool { return !r.fits(s) })
	if len(elements) == 0 {
		return setter{}
	}

	slices.SortFunc(elements, func(a, b setter) int {
		return cmp.Or(cmp.Compare(a.value(), b.value()), a.index-b.index)
	})
	// fits allows for expressions such as nextIndex-1, so it may also accept a correct element.
	// Blame the highest value if the index was too large, and the lowest if it was too small.
	lowest, highest := elements[0].value(), elements[len(elements)-1].value()
	furthest := highest
	if r.index < 0 || (!r.hasIndex && highest <= r.offset) {
		furthest = lowest
	} else if !r.hasIndex && lowest <= r.offset {
		return setter{}
	}

	elements = slices.DeleteFunc(elements, func(s setter) bool { return s.value() != furthest })
	last := elements[len(elements)-1]
	if slices.ContainsFunc(elements, func(s setter) bool { return s.statement != last.statement }) {
		return setter{}
	}
	return last
}

// fits reports whether the value of a variable can explain the error.
func (r rangeError) fits(s setter) bool {
	if _, err := strconv.Atoi(s.change.New); err != nil {
		return false
	}
	index := s.value() - r.offset
	if !r.hasIndex {
		return index <= 0 || (r.length >= 0 && index > r.length)
	}
	return r.index-1 <= index && index <= r.index+2
}

var emptyValue = pattern(`^(?:nil|null|None|undefined|NaN)$`)

// valueSetters returns the last changes of the variables that were read. If onlyEmpty is set, it
// returns only those that stored the language's null value.
func (x *explainer) valueSetters(reads []read, onlyEmpty bool) (all []setter) {
	for _, r := range reads {
		for _, s := range x.lastChanges(r) {
			if !s.isElement() && (!onlyEmpty || emptyValue.MatchString(s.change.New)) {
				all = append(all, s)
			}
		}
	}
	return all
}

// lengthSetters returns the changes that shortened the JavaScript arrays whose length was read.
func (x *explainer) lengthSetters(reads []read) (all []setter) {
	for _, r := range reads {
		if _, cut := x.length(r); cut.event != nil && strings.HasSuffix(r.path, ".length") {
			all = append(all, cut)
		}
	}
	return all
}

// bestSetters returns the most recent setters, each with a statement of its own. It leaves out the
// initial values of the first process, which every run has.
func bestSetters(all []setter) (best []setter) {
	const maxSetters = 2
	slices.SortStableFunc(all, func(a, b setter) int { return b.index - a.index })

	for _, s := range all {
		if s.statement == nil {
			continue
		}
		isInitialValue := s.startup && (s.boot <= 1 || s.change.Old == "")
		if isInitialValue ||
			slices.ContainsFunc(best, func(o setter) bool { return o.statement == s.statement }) {
			continue
		}
		best = append(best, s)
	}
	return best[:min(len(best), maxSetters)]
}
