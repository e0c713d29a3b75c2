package statereader

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/raftarium/raftarium/internal/lab/variables"
)

var (
	// elementName splits a name such as "log[3].Term" into the list and the path in its element.
	elementName = regexp.MustCompile(`^([^[]+)\[\d+\](.*)$`)
	startName   = regexp.MustCompile(`(?i)snap|includ|base|offset|first|start|\[0\]`)
)

// logCandidate is a layout that agrees with the messages.
type logCandidate struct {
	logLayout
	failed int // claims that it does not satisfy
}

// confirmLog returns the list whose entries have the indexes and terms that the messages claim.
func (t *Trial) confirmLog(scalars []string, termOffset int64, written []int64) logLayout {
	relevant := slices.DeleteFunc(slices.Clone(t.evidence), func(e evidence) bool {
		return e.marks() == [4]mark{} && !e.isLast
	})
	if !slices.ContainsFunc(relevant, func(e evidence) bool { return e.first.index > 1 }) {
		return logLayout{}
	}

	var found []logCandidate
	for _, list := range t.lists(written) {
		starts := slices.Concat([]string{""}, scalars)
		for _, path := range list.paths {
			starts = append(starts, list.name+"[0]"+path) // the first element may hold its index
		}
		for _, path := range list.paths {
			for _, start := range starts {
				found = append(found, confirmShift(relevant, logLayout{name: list.name, term: path,
					value: list.value, start: start, termOffset: termOffset})...)
			}
		}
	}
	if len(found) == 0 {
		return logLayout{}
	}

	// A variable that is constant in the trial run fits wherever no variable is needed, so a layout
	// without one is preferred. The trial run does not show what such a variable means.
	rank := func(c logCandidate) int {
		return slices.Index([]bool{c.start == "", startName.MatchString(c.start), true}, true)
	}
	return slices.MinFunc(found, func(a, b logCandidate) int {
		return cmp.Or(a.failed-b.failed, rank(a)-rank(b), compareNames(a.name, b.name),
			compareNames(a.term, b.term))
	}).logLayout
}

// list is a list with the paths of the numbers in its elements.
type list struct {
	name  string
	paths []string
	value string // a path that has held a client's value, or ""
}

// maxPaths limits the paths of one list that are tried.
const maxPaths = 8

func (t *Trial) lists(written []int64) []list {
	var lists []list
	for _, e := range t.evidence {
		if e.first.index == 0 {
			continue
		}
		for _, v := range e.states[0].All() {
			parts := elementName.FindStringSubmatch(v.Name)
			n, err := strconv.ParseInt(v.Value, 10, 64)
			if parts == nil || err != nil || v.Length || strings.Count(parts[2], "[") > 1 {
				continue
			}
			i := slices.IndexFunc(lists, func(l list) bool { return l.name == parts[1] })
			if i < 0 {
				i, lists = len(lists), append(lists, list{name: parts[1]})
			}
			if l := &lists[i]; slices.Contains(written, n) {
				l.value = cmp.Or(l.value, parts[2])
			} else if !slices.Contains(l.paths, parts[2]) && len(l.paths) < maxPaths {
				l.paths = append(l.paths, parts[2])
			}
		}
	}
	return lists
}

// confirmShift completes a layout in the ways that agree with the messages. Programs number their
// entries from 0 or 1, and may keep a dummy entry and count it or not.
func confirmShift(relevant []evidence, l logLayout) (found []logCandidate) {
	for l.shift = -1; l.shift <= 2; l.shift++ {
		// A list that starts at index 0 has a dummy entry. Most programs keep one after a snapshot.
		start, _ := relevant[0].states[0].Int(l.start)
		for _, l.hasDummy = range []bool{start >= 0 && start+l.shift == 0, false} {
			failed, ok := agreement(relevant, l.satisfies)
			if ok && l.explainsEnds(relevant) {
				found = append(found, logCandidate{l, failed})
				break
			}
		}
	}
	return found
}

// satisfies reports whether the log in a state has what a message claims.
func (l *logLayout) satisfies(c *claim, s *variables.Set) bool {
	b, ok := l.bounds(s)
	if !ok {
		return false
	}

	endsElsewhere := c.isLast && c.end.index != b.last
	isFirstCompacted := c.first.index != 0 && c.first.index <= b.base
	if endsElsewhere || isFirstCompacted {
		return false
	}

	for _, m := range c.marks() {
		if m.index > b.last {
			return false
		}
		if m.index > b.base && m.term != 0 {
			if term, ok := l.termAt(s, b, m.index); !ok || term != m.term {
				return false
			}
		}
	}
	return true
}

// explainsEnds reports whether at least half of the appends with entries reach the end of the log.
// Without this check, any longer list of the same terms would agree with the appends.
func (l *logLayout) explainsEnds(relevant []evidence) bool {
	balance := 0
	for _, e := range relevant {
		if b, _ := l.bounds(e.states[0]); e.first.index != 0 && b.last == e.end.index {
			balance++
		} else if e.first.index != 0 {
			balance--
		}
	}
	return balance >= 0
}
