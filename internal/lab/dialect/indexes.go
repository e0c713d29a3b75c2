package dialect

import (
	"cmp"
	"fmt"
	"slices"
)

// calibrateLog measures how the program numbers its log entries. Programs start at 0 or 1, may
// count a dummy entry, and may send a log length where the paper sends an index.
func (c *calibration) calibrateLog() {
	lowest, found := int64(maxNumber), false
	for _, name := range c.typesOf(Append) {
		s := c.Mapping[name]
		isVague := c.overrides[name] == nil && !stems{"pre", "before"}.match(s.PrevIndex)
		if !slices.ContainsFunc(c.requests[name], func(m *Sample) bool {
			return mayCarryEntries(m.Body)
		}) {
			if isVague { // this type is used only for heartbeats, so its index cannot be verified
				s.PrevIndex, s.PrevTerm = "", ""
			}
			continue
		}

		c.findValue(name)
		if isVague {
			s.PrevIndex = c.findPrevIndex(name)
		}
		if s.EntryTerm == "" {
			s.EntryTerm = c.findEntryTerm(name)
		}

		if s.PrevIndex == "" || s.PrevTerm == "" || s.EntryTerm == "" {
			c.warn("The entries in %s, or the entry before them, were not found.", name)
			return
		}
		if !c.indexesAgree(name) {
			c.warn("%s in %s is not the index before the entries.", s.PrevIndex, name)
			return
		}

		if base, ok := c.baseOf(name); ok {
			lowest, found = min(lowest, base), true
		}
	}

	if found {
		c.Logs, c.indexOffset = true, lowest
		c.calibrateCommit()
		c.calibrateLastEntry()
	}
}

// eachEntry calls f for every entry in the appends of the named type. The index is in the program's
// own numbering.
func (c *calibration) eachEntry(name string, f func(m *Sample, index int64, entry any)) {
	s := c.Mapping[name]
	for _, m := range c.requests[name] {
		entries, _ := lookup(m.Body, s.Entries).([]any)
		for k, e := range entries {
			f(m, number(m.Body, s.PrevIndex)+1+int64(k), e)
		}
	}
}

// findValue finds the field of a log entry that holds the value written by a client.
func (c *calibration) findValue(name string) {
	s := c.Mapping[name]
	c.eachEntry(name, func(_ *Sample, _ int64, entry any) {
		if s.entryValue == "" {
			f := fields{}
			f.add("", entry)
			s.entryValue = firstField[float64](f, func(p string) bool {
				return slices.Contains(c.written, number(entry, p))
			})
		}
	})
	c.Values = s.entryValue != ""
}

// findEntryTerm returns the part of an entry whose values match its term, or "" unless exactly one
// does. It is for entries whose parts have no names, such as the pair [message, term].
func (c *calibration) findEntryTerm(name string) string {
	f := fields{}
	c.eachEntry(name, func(_ *Sample, _ int64, entry any) { f.add("", entry) })
	paths := slices.DeleteFunc(f.paths(), func(p string) bool { return !c.holdsTerm(name, p) })
	if len(paths) != 1 {
		return ""
	}
	return paths[0]
}

// holdsTerm reports whether the number at a path of each entry is the term of the first append that
// carried the entry. Dummy entries, whose term precedes the first election, are ignored.
func (c *calibration) holdsTerm(name, path string) bool {
	seen, holds := map[string]bool{}, true
	c.eachEntry(name, func(m *Sample, _ int64, entry any) {
		s, text := c.Mapping[name], fmt.Sprint(entry)
		term := number(entry, path)
		if isDummy := c.Term(term) == 0 && s.valueOf(entry) == 0; !isDummy && !seen[text] {
			seen[text], holds = true, holds && term == number(m.Body, s.Term)
		}
	})
	return holds && len(seen) > 1
}

func (c *calibration) hasClientValue(s *Shape, entries []any) bool {
	return !c.Values || slices.ContainsFunc(entries, func(e any) bool { return s.valueOf(e) != 0 })
}

// indexesAgree reports whether, in phase Healthy, the values that clients wrote map one to one to
// log indexes. A mismatch means that the field that was guessed to be prevLogIndex is something
// else.
func (c *calibration) indexesAgree(name string) bool {
	indexOf, valueAt, agree := map[int64]int64{}, map[int64]int64{}, true
	c.eachEntry(name, func(m *Sample, index int64, entry any) {
		v := c.Mapping[name].valueOf(entry)
		if m.Phase != Healthy || v == 0 {
			return
		}
		known, seen := indexOf[v]
		valueHasOneIndex := !seen || known == index
		indexHasOneValue := valueAt[index] == 0 || valueAt[index] == v
		agree = agree && valueHasOneIndex && indexHasOneValue
		indexOf[v], valueAt[index] = index, v
	})
	return agree
}

// findPrevIndex returns the field that behaves like prevLogIndex in the appends of the named type,
// or "". It is for programs whose field names do not tell, such as appendIndex, which could also be
// the index of the last entry or a sequence number.
func (c *calibration) findPrevIndex(name string) string {
	s, f := c.Mapping[name], fieldsOf(rawMessages(c.requests[name]))
	fits := func(p string) bool {
		return !isTerm(p) && !stems{"commit", "applied"}.match(p) && c.countsEntries(name, p)
	}
	return cmp.Or(firstField[float64](f, func(p string) bool {
		return stems{"pre", "before"}.match(p) && fits(p)
	}), firstField[float64](f, func(p string) bool { return p == s.PrevIndex && fits(p) }),
		firstField[float64](f, fits))
}

// countsEntries reports whether, in phase Healthy, a field grows by one for each entry that
// precedes an append. Appends with exactly one entry cannot prove that, because the index of their
// last entry grows in the same way. There must also be a heartbeat, or an append with several
// entries.
func (c *calibration) countsEntries(name, path string) bool {
	s := c.Mapping[name]
	indexOf, end, proven := map[string]int64{}, int64(-maxNumber), false
	for _, m := range c.requests[name] {
		entries, _ := lookup(m.Body, s.Entries).([]any)
		prev := number(m.Body, path)
		if m.Phase != Healthy || (len(entries) == 0 && len(indexOf) == 0) {
			continue
		}
		if len(indexOf) > 0 && prev > end {
			return false
		}

		for k, e := range entries {
			text, index := fmt.Sprint(e), prev+1+int64(k)
			known, seen := indexOf[text]
			if (seen && known != index) || (!seen && index <= end) {
				return false
			}
			indexOf[text], end = index, max(end, index)
		}

		isBatchOfLongerLog := len(entries) > 1 && len(indexOf) > len(entries)
		isHeartbeatAtEnd := len(entries) == 0 && prev == end
		proven = proven || isBatchOfLongerLog || isHeartbeatAtEnd
	}
	return proven
}

// baseOf returns the index that precedes the first entry created by a leader, in the program's own
// numbering. It also updates lastRaw.
func (c *calibration) baseOf(name string) (base int64, ok bool) {
	base = maxNumber
	c.eachEntry(name, func(m *Sample, index int64, entry any) {
		if m.Phase == Healthy && number(entry, c.Mapping[name].EntryTerm)-c.termOffset > 0 {
			base = min(base, index-1)
			c.lastRaw = max(c.lastRaw, index)
			ok = true
		}
	})
	return base, ok
}

// calibrateCommit measures the offset of the program's commit index, by comparing it with the last
// log index while the cluster is idle. If the commit index is below the last log index, the
// difference is treated as lag and not as an offset. Correcting for an offset that does not exist
// would make the leader appear to commit too much.
func (c *calibration) calibrateCommit() {
	c.commitOffset = c.indexOffset
	for _, name := range c.typesOf(Append) {
		s := c.Mapping[name]
		for _, m := range c.requests[name] {
			if m.Phase == Healthy && s.Commit != "" {
				ahead := number(m.Body, s.Commit) - c.lastRaw
				c.commitOffset = max(c.commitOffset, c.indexOffset+ahead)
				c.hasCommit = c.hasCommit || ahead >= 0
			}
		}
	}
	c.hasCommit = c.hasCommit && c.commitOffset <= c.indexOffset+1
}

// calibrateLastEntry measures the offset of lastLogIndex in vote requests, by comparing the
// isolated follower's request with the log that this follower is known to have.
func (c *calibration) calibrateLastEntry() {
	for _, name := range c.typesOf(Vote, PreVote) {
		s := c.Mapping[name]
		k := slices.IndexFunc(c.requests[name], func(m *Sample) bool { return m.Phase == Campaign })
		if k < 0 {
			continue
		}
		claimed := number(c.requests[name][k].Body, s.LastIndex)
		ahead := claimed - c.lastRaw
		c.lastOffset = c.indexOffset + ahead
		switch {
		case s.LastIndex == "" || s.LastTerm == "":
			c.warn("The index and term of the candidate's last entry were not found in %s.", name)
		case ahead < -1 || ahead > 1:
			c.warn("%s in %s was %d after the leader had sent entries up to index %d. It should "+
				"be the index of the candidate's last entry.",
				s.LastIndex, name, claimed, c.lastRaw)
		default:
			c.LastEntry = true
		}
		return
	}
}
