package notation

// This file turns the lines of a post into logs of terms, still in the visitor's own numbers.

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/raftarium/raftarium/internal/learn/board"
)

// sheet is a position in the visitor's names and numbers, which may exceed the limits.
type sheet struct {
	rows       []sheetRow
	firstIndex int
	term       int // the current term, or none
	// highestTerm is the lower limit for the current term that applyRoles chooses, because the
	// current term cannot be lower than the term of an entry.
	highestTerm int
	// statesTerm is false if the text has only a follower's term, which may lag the cluster's.
	statesTerm bool
	counts     []serverCount
	// pairs is the directive for the order of the two numbers of an entry, if entries have two.
	pairs    string
	lengths  bool // the text says that its numbers are lengths
	terms    bool // the text says that they are terms
	commands bool // the entries have commands
	moments  bool // the text shows later moments too
	mention  mention
	notes    []string
}

type sheetRow struct {
	line                        int
	name                        string
	terms                       []int
	length                      int // if set, the log has this many entries of terms[0]
	leader, down, gone, unknown bool
	gap                         bool // an entry is missing after terms, but a later one is not
}

func (p *post) sheet(read string, highestTerm int) (s *sheet, err *Error) {
	if len(p.logs) == 0 {
		number := 1
		if i := slices.IndexFunc(p.prose,
			func(l line) bool { return l.words.hasNumber() }); i >= 0 {
			number = p.prose[i].number
		}
		return nil, errorAt(number, "Type one log on each line, as a list of terms.")
	}

	s = &sheet{firstIndex: none, term: none, terms: p.saysTerms(), mention: p.mentionedTerm()}
	s.counts = p.serverCounts()
	for _, c := range s.counts {
		if c.n > board.MaxServers && len(p.logs) < minAssumedServers {
			return nil, tooManyServers(c.line)
		} else if c.n > board.MaxServers {
			s.notes = append(s.notes, fmt.Sprintf("The number of servers on line %d is ignored, "+
				"because it is above %d.", c.line, board.MaxServers))
		}
	}

	// resolvePairs sets the terms of the entries. It must run before dropSentinels, which reads
	// those terms.
	s.pairs, s.moments = p.resolvePairs(read), p.later != nil
	if p.dropSentinels() {
		s.notes = append(s.notes, "The first entry, of term 0, is read as a placeholder.")
	}

	commands := map[[2]int]string{}
	var remarks, ellipses []line
	for i, l := range p.logs {
		if first := p.logs[0]; l.startsWithEllipsis() != first.startsWithEllipsis() &&
			l.lacksIndexes() && first.lacksIndexes() {
			return nil, errorAt(l.number, sameStart)
		}

		for _, e := range l.entries {
			l.unread, s.commands = l.unread || e.remark, s.commands || e.command != ""
			if e.ellipsis {
				ellipses = append(ellipses, l)
			}
		}
		if l.unread {
			remarks = append(remarks, l)
		}

		row, err := s.readRow(&l, p.headers[i], commands)
		if err != nil {
			return nil, err
		}
		for _, row.name = range l.ownNames() {
			s.rows = append(s.rows, row)
		}
	}

	for _, l := range p.later {
		for i := 0; l.isLog && i < len(l.names); i++ {
			s.find(l.names[i], l.number) // a server that appears only later has an unknown log
		}
	}

	if s.firstIndex == none {
		s.firstIndex = 1
	}
	for _, l := range slices.Concat(p.logs, p.prose) {
		// A word such as "length" or "matchIndex" suggests that the logs are given as lengths,
		// unless it labels a variable that is listed in addition to the logs.
		isVariableWithValues := l.variable && l.entries != nil
		s.lengths = s.lengths || (l.words.has(lengthWords) && !isVariableWithValues)
	}

	s.highestTerm = highestTerm
	if highestTerm == none {
		s.highestTerm = s.highestNumber()
	}
	s.noteLines(p, s.applyRoles(p), remarks)
	if ellipses != nil {
		s.notes = append(s.notes, fmt.Sprintf("The logs on these lines are taken to end at the "+
			"ellipsis: %s.", listLines(ellipses)))
	}
	return s, nil
}

// noteLines says which lines of a post were read, and which were not. Its arguments are the
// statements that were not used, and the logs whose remarks were not understood.
func (s *sheet) noteLines(p *post, unused, remarks []line) {
	var skipped []line
	for _, l := range slices.Concat(p.prose, unused, p.later) {
		if hasLine(p.logs, l.number) {
			remarks = append(remarks, l)
		} else if l.words.hasNumber() {
			skipped = append(skipped, l)
		}
	}
	facts := slices.DeleteFunc(slices.Concat(p.headerLines, p.statements),
		func(l line) bool { return hasLine(unused, l.number) })
	note := func(applies bool, text string) {
		if applies {
			s.notes = append(s.notes, text)
		}
	}
	note(p.later != nil, fmt.Sprintf("The text shows several moments. Only the first is read, "+
		"from these lines: %s. To analyse another, delete those before it.", listLines(p.logs)))
	note(p.prose != nil && p.later == nil,
		fmt.Sprintf("Logs are read from these lines: %s.", listLines(p.logs)))
	note(p.prose != nil && len(facts) > 0,
		fmt.Sprintf("Indexes, roles or the term are read from these lines: %s.", listLines(facts)))
	note(skipped != nil, fmt.Sprintf("These lines are not read as logs: %s.", listLines(skipped)))
	note(remarks != nil, fmt.Sprintf("Remarks on these lines are not read: %s.",
		listLines(remarks)))
}

func hasLine(lines []line, number int) bool {
	return slices.ContainsFunc(lines, func(l line) bool { return l.number == number })
}

// listLines returns the numbers of the lines in order, as in "2, 3, 10–50".
func listLines(lines []line) string {
	var numbers []int
	for _, l := range lines {
		numbers = append(numbers, l.number)
	}
	slices.Sort(numbers)
	var list []string
	for numbers = slices.Compact(numbers); len(numbers) > 0; numbers = numbers[1:] {
		item, run := strconv.Itoa(numbers[0]), 1
		for run < len(numbers) && numbers[run] == numbers[0]+run {
			run++
		}
		if run > board.MaxServers {
			item, numbers = item+"–"+strconv.Itoa(numbers[run-1]), numbers[run-1:]
		}
		list = append(list, item)
	}
	return strings.Join(list, ", ")
}

const sameStart = "All logs must start at the same index."

// startsWithEllipsis reports whether a log omits its first entries, as in "S1: ... 3 3".
func (l *line) startsWithEllipsis() bool {
	if len(l.entries) == 0 {
		return false
	}

	ws := l.wordsWithLog()
	for i := 0; i < len(ws) && ws[i].column < l.entries[0].column; i++ {
		if end := ws.skipEllipsis(i); end > i && startsEntry(ws[end:]) {
			return true
		}
	}
	return false
}

func (l *line) lacksIndexes() bool {
	return len(l.entries) > 0 && l.entries[0].mark == "" && l.entries[0].index == none
}

func (l *line) ownNames() []string {
	switch {
	case l.names != nil:
		return l.names
	case l.role == "" && len(l.other) > 0:
		start, end := slices.Index(l.words, l.other[0]),
			slices.Index(l.words, l.other[len(l.other)-1])
		return []string{l.words[start : end+1].String()}
	}
	return []string{l.role}
}

// alignIndexes sets each entry's index from the header row, if their columns are aligned.
func alignIndexes(entries []entry, header words) {
	var indexes []int
	for _, e := range entries {
		k := slices.IndexFunc(header, func(w word) bool {
			return e.column >= w.column && e.column < w.column+len(w.text)
		})
		n, _ := header.number(k)
		if k < 0 || e.mark != "" || e.index != none || (k == 0) != (indexes == nil) {
			return
		}
		indexes = append(indexes, n)
	}
	for i, n := range indexes {
		entries[i].index = n
	}
}

// readRow reads the log of a line. It records the commands by place and term, to compare them.
func (s *sheet) readRow(l *line, header words, commands map[[2]int]string) (sheetRow, *Error) {
	row := sheetRow{line: l.number, down: l.down, gone: l.gone}
	alignIndexes(l.entries, header)

	start, missing := none, false
	if n, ok := header.number(0); ok {
		start = n
	}

	for i, e := range l.entries {
		if i == 0 && e.mark == "" && e.index != none {
			start = e.index
		}
		key := [2]int{i, e.term}
		switch {
		case e.hasLog:
			return row, errorAt(l.number, mayBeMisread)
		case e.mark == "?" && row.terms == nil:
			row.unknown = true
		case e.mark == "?", e.mark == "" && row.unknown:
			return row, errorAt(l.number,
				"A question mark stands for a whole log, not for one entry.")
		case e.mark != "", e.term == 0 && i > 0 && l.entries[0].term > 0: // padded with zeros
			missing = true
		case missing, e.index != none && start != none && e.index > start+i:
			row.gap = true
			return row, nil
		case e.index != none && start != none && e.index < start+i:
			return row, errorAt(l.number, "The indexes of a log must count up.")
		case i > 1 && e.term < l.entries[i-1].term && e.column-l.entries[i-1].column >
			l.entries[1].column-l.entries[0].column+1: // several moments side by side
			return row, errorAt(l.number, oneMoment)
		case e.command != "" && commands[key] != "" && commands[key] != e.command:
			return row, errorAt(l.number, fmt.Sprintf("Two entries of term %d have the same index "+
				"but different commands, which cannot occur.", e.term))
		default:
			row.terms, commands[key] = append(row.terms, e.term), e.command
		}
	}

	if start != none && row.terms != nil {
		if s.firstIndex != none && s.firstIndex != start {
			return row, errorAt(l.number, sameStart)
		}
		s.firstIndex = start
	}
	return row, nil
}

// highestNumber returns the highest number in the rows, or 0 if they are empty.
func (s *sheet) highestNumber() int {
	highest := 0
	for _, row := range s.rows {
		highest = max(highest, slices.Max(append([]int{0}, row.terms...)))
	}
	return highest
}

// applyRoles sets the current term and the leader. Servers may state different terms: the highest
// one is the current term, and a leader of an earlier term counts as a follower. It returns the
// statements that it did not use.
func (s *sheet) applyRoles(p *post) (unused []line) {
	lines := slices.Concat(p.logs, p.statements)
	for _, l := range lines {
		if l.term >= s.highestTerm {
			s.term = max(s.term, l.term)
		}
	}

	s.statesTerm = (s.term != none && slices.ContainsFunc(lines, func(l line) bool {
		claimsToLead := l.leader && !l.former
		return l.term == s.term && (claimsToLead || !l.isNamed())
	})) || !slices.ContainsFunc(p.logs, func(l line) bool { return l.term == none })

	leads := func(l *line) bool {
		if l.leader && !l.former && l.term != none && l.term != s.term {
			s.notes = append(s.notes, fmt.Sprintf("The leader of term %d counts as a follower, "+
				"because there is a later term.", l.term))
		}
		return l.leader && !l.former && (l.term == none || l.term == s.term)
	}

	at := 0
	for _, l := range p.logs {
		for range l.ownNames() {
			s.rows[at].leader = leads(&l)
			at++
		}
	}

	for _, l := range p.statements {
		if l.leader && l.term == none && slices.ContainsFunc(lines, func(other line) bool {
			return other.leader && !other.former && !slices.Equal(other.names, l.names)
		}) && len(p.prose) > 0 {
			unused = append(unused, l) // the post describes several leaders in turn
			continue
		}

		for _, name := range l.names {
			row := s.find(name, l.number)
			row.leader = row.leader || leads(&l)
			row.down, row.gone = row.down || l.down, row.gone || l.gone
		}
		if l.names == nil && l.term != s.term {
			unused = append(unused, l)
		}
	}
	return unused
}

// shortName returns the "C" of "Node C" or "(C)".
func shortName(name string) string {
	return strings.Trim(name[strings.LastIndexAny(name, " -_")+1:], "()")
}

// sameName reports whether two names are equal, or one is the short form of the other.
func sameName(a, b string) bool {
	return strings.EqualFold(a, b) || strings.EqualFold(shortName(a), b) ||
		strings.EqualFold(a, shortName(b))
}

// find returns the row of a server. It adds a row with an unknown log if there is none.
func (s *sheet) find(name string, line int) *sheetRow {
	// "east-node-1" and "west-node-1" have the same number, so an equal name takes precedence.
	isEqual := func(row sheetRow) bool { return strings.EqualFold(row.name, name) }
	if i := slices.IndexFunc(s.rows, isEqual); i >= 0 {
		return &s.rows[i]
	}

	_, number := cutNumber(name)
	for i := range s.rows {
		_, own := cutNumber(s.rows[i].name)
		hasSameNumber := own == number && own != none
		isUnnamedAtNumber := s.rows[i].name == "" && number == i+1
		if sameName(s.rows[i].name, name) || hasSameNumber || isUnnamedAtNumber {
			return &s.rows[i]
		}
	}

	s.rows = append(s.rows, sheetRow{line: line, name: name, unknown: true})
	return &s.rows[len(s.rows)-1]
}
