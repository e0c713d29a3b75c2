package notation

// This file decides which number of an entry such as (1,2) is its term.

import (
	"strconv"

	"github.com/raftarium/raftarium/internal/learn/board"
)

// column describes the first or the second number of the entries that have two.
type column struct {
	countsUp, rises, falls bool
	start, largest         int // start is none if it differs between the logs
}

func (p *post) column(k int) (c column, found bool) {
	c = column{countsUp: true, rises: true}
	for _, l := range p.logs {
		previous := none
		for _, e := range l.entries {
			if e.term != none || e.index != none || len(e.numbers) < 2 {
				continue
			}
			n := e.numbers[k]
			if previous != none {
				c.countsUp, c.rises = c.countsUp && n == previous+1, c.rises && n > previous
				c.falls = c.falls || n < previous
			} else if !found {
				c.start = n
			} else if c.start != n {
				c.start = none
			}
			previous, c.largest, found = n, max(c.largest, n), true
		}
	}
	return c, found
}

// firstEntryHasIndex reports whether the post's first entry states its index. Marks such as the "-"
// of an empty log are skipped.
func (p *post) firstEntryHasIndex() bool {
	for _, l := range p.logs {
		for _, e := range l.entries {
			if e.mark == "" {
				return e.index != none
			}
		}
	}
	return false
}

// isCommand reports whether a column starts like the commands in the tests of the MIT labs.
func (c column) isCommand() bool { return c.start > 100 && c.start%100 == 1 }

// indexScore is higher the more a column looks like indexes, or else like commands.
func (c column) indexScore() (score int) {
	// Each true condition adds one point, so a condition that is listed several times has more
	// weight. A column whose numbers decrease gets points because it is unlikely to hold the terms,
	// which never decrease in a log.
	for _, sign := range []bool{c.countsUp, c.countsUp, c.rises, c.falls, c.falls,
		c.rises && c.start != none, c.start == 1 && c.countsUp,
		c.isCommand(), c.isCommand(), c.isCommand()} {
		if sign {
			score++
		}
	}
	return score
}

// resolvePairs sets the term of each entry, and its index if it has one. If entries have two
// numbers without names, it returns the directive for the order that it took.
func (p *post) resolvePairs(read string) (order string) {
	first, found := p.column(0)
	second, _ := p.column(1)
	termAt, other := 1, first

	// A placeholder such as {0 <nil>} shows the order of the term and the command.
	var lead entry
	if entries := p.logs[0].entries; len(entries) > 0 {
		lead = entries[0]
	}
	isPlaceholder := lead.command == "nil" && len(lead.numbers) == 1

	a, b := first.indexScore(), second.indexScore()
	isFirstMoreLikeTerms := b > a || (b == a && second.largest > first.largest)
	switch {
	case read == readTermSecond, read == "" && isPlaceholder && lead.commandFirst:
	case read == readTermFirst, isPlaceholder, p.mentions(termWords, indexWords+" command"),
		!p.mentions(indexWords, termWords) && isFirstMoreLikeTerms:
		termAt, other = 0, second
	}

	countsLikeIndexes := other.countsUp && other.start != none && !other.isCommand()
	risesLikeIndexes := other.rises && other.start == 1 && other.largest <= 2*board.MaxEntries
	isIndex := (countsLikeIndexes || risesLikeIndexes) && !isPlaceholder

	for _, l := range p.logs {
		for i := range l.entries {
			switch e := &l.entries[i]; {
			case len(e.numbers) == 0:
			case e.term != none:
				if e.index == none && e.command == "" {
					e.index = e.numbers[0]
				}
			case len(e.numbers) == 1 || e.index != none:
				e.term = e.numbers[0]
			case isIndex:
				e.term, e.index = e.numbers[termAt], e.numbers[1-termAt]
			default:
				e.term = e.numbers[termAt]
				e.command += strconv.Itoa(e.numbers[1-termAt])
			}
		}
	}

	if !found {
		return ""
	}
	return []string{readTermFirst, readTermSecond}[termAt]
}

// dropSentinels removes the entry of term 0 with which many implementations start each log.
func (p *post) dropSentinels() (found bool) {
	isZero := func(l line, i int) bool {
		return i < len(l.entries) && l.entries[i].mark == "" && l.entries[i].term == 0
	}
	for _, l := range p.logs {
		if len(l.entries) > 0 && l.entries[0].mark == "" && (!isZero(l, 0) || isZero(l, 1)) {
			return false
		}
	}
	for i, l := range p.logs {
		if isZero(l, 0) {
			p.logs[i].entries, found = l.entries[1:], true
			p.headers[i] = p.headers[i][min(1, len(p.headers[i])):]
		}
	}
	return found
}
