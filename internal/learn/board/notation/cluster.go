package notation

// This file compares the logs that were read with the servers that the text names and counts. If
// they disagree, the text may have been misread, so it gets no verdict.

import (
	"fmt"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/internal/learn/board"
)

// checkNames returns an error if a row lacks the kind of name that the other logs have. Such a row
// is more often a second row of a server, or a result, than another server. It also returns
// an error if a list of terms was skipped in favour of another list.
func (p *post) checkNames() *Error {
	servers, labelled := 0, 0
	termRows := slices.DeleteFunc(slices.Clone(p.prose),
		func(l line) bool { return !l.isTermRow() })
	for _, l := range p.logs {
		if rest := readLine(l.rest, 0, ""); len(termRows) > 1 || rest.isTermRow() {
			return errorAt(l.number, "This server has two lists. Keep only the list of terms.")
		}
		if l.hasServerName() {
			servers++
		}
		if l.ownNames()[0] != "" {
			labelled++
		}
	}

	for _, l := range p.logs {
		// Beside "S1 is the leader", a row "Leader" would count that server twice.
		isAlias := l.role != "" && l.names == nil && slices.ContainsFunc(p.statements,
			func(s line) bool { return s.names != nil && s.leader && !s.former && l.leader })
		lacksServerName := servers > 1 && !l.isNamed()
		lacksLabel := labelled > 1 && l.ownNames()[0] == ""
		if isAlias || lacksServerName || lacksLabel {
			return errorAt(l.number, "This row has no server name, but the text names servers. "+
				"Name its server, as in “S3: 1 1 2”, or delete the row.")
		}
	}
	return nil
}

// addMentioned adds an unknown log for each server that a line of prose names in the style of the
// logs, such as S5 or D. A list such as "the nodes are A, B and C" also states the cluster's size.
func (s *sheet) addMentioned(l line) {
	ws := l.words
	for i := 0; i < len(ws); i++ {
		var names []string
		lead := ws[max(0, i-2):i]
		for name, end := s.nameAt(ws, i, false); name != ""; name, end = s.nameAt(ws, end, true) {
			names, i = append(names, name), end
			for in(`, / and und 和`, ws.at(end)) {
				end++
			}
		}

		isRoster := len(names) >= minAssumedServers && !isWord(ws.at(i)) &&
			lead.has(clusterWords) && lead.has(`are sind named called : (`)
		if isRoster {
			s.counts = append(s.counts, serverCount{n: len(names), line: l.number, whole: true})
		}

		isComplete := slices.ContainsFunc(s.counts,
			func(c serverCount) bool { return c.whole && c.n <= len(s.rows) })
		isOtherLetter := lead.has(otherLetterWords) && isWord(ws.at(i-1)) // as in "entry A"
		if !isRoster && (isComplete || isOtherLetter) {
			continue
		}

		for _, name := range names {
			s.find(name, l.number)
		}
	}
}

// nameAt returns the server name that starts at word i, and the index of the word after it. It
// returns "" unless the name has the same form as that of the last row, such as S5 or D.
// In a list, a number needs no prefix, as in "nodes 4 and 5".
func (s *sheet) nameAt(ws words, i int, inList bool) (name string, end int) {
	model := splitWords(s.rows[len(s.rows)-1].name)
	if len(model) == 0 {
		return "", 0
	}

	id, noun := model[len(model)-1].raw, model.at(0)
	hasPrefix := len(model) > 1 && (ws.at(i) == noun || ws.at(i) == noun+"s")
	if hasPrefix {
		i += len(model) - 1
	}
	if i >= len(ws) {
		return "", 0
	}

	isLetter := func(text string) bool { return in(`A B C D E F G`, text) }
	n, isNumbered := ws.number(i)
	isServerNumber := isNumber(id) && isNumbered && n <= board.MaxServers
	isGluedToPrefix := hasPrefix && ws.gluedAt(i)
	followsNoun := len(noun) > 1 && (hasPrefix || inList)
	hasNumberSuffix := ws.gluedAt(i+1) && isNumber(ws.at(i+1))
	switch {
	case isServerNumber && (isGluedToPrefix || followsNoun),
		isLetter(id) && isLetter(ws[i].raw) && !hasNumberSuffix:
		return strings.TrimSuffix(model.String(), id) + ws[i].raw, i + 1
	}
	return "", 0
}

const unclearSize = "The size of the cluster is unclear. Add a line such as “servers 5”."

// clusterSize returns the size that the logs, their names and the prose imply, and whether the
// prose has that number. It returns an error if they disagree.
func (s *sheet) clusterSize() (size int, stated bool, err *Error) {
	implied, largest, smallest := s.impliedSize(), 0, minAssumedServers
	for _, c := range s.counts {
		if c.n <= board.MaxServers {
			largest = max(largest, c.n)
		}
	}
	for _, c := range s.counts {
		switch {
		case c.whole && c.n > board.MaxServers:
			err = tooManyServers(c.line)
		case c.whole && implied > largest:
			err = errorAt(c.line, fmt.Sprintf("The text states %d servers, but its rows and names "+
				"make %d. Keep one row for each server, or correct the number.", c.n, implied))
		case c.whole && c.n >= implied && c.n < largest:
			err = errorAt(c.line, unclearSize)
		case c.whole:
			smallest = min(smallest, c.n)
		}
	}
	size = max(implied, largest, smallest)
	return size, size == largest, err
}

// withLines extends the error with the numbers and the text of the lines that were read as logs.
func (e *Error) withLines(text string, logs []line) *Error {
	if logs == nil {
		return e
	}
	e.Cause += " " + fmt.Sprintf("Logs are read from these lines: %s.", listLines(logs))
	for i, line := range strings.Split(markup.Replace(text), "\n") {
		if hasLine(logs, i+1) {
			e.excerpt += fmt.Sprintf("\n%d | %s", i+1, line)
		}
	}
	return e
}
