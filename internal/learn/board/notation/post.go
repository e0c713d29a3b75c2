package notation

// This file finds the logs in a pasted post, among its prose, headers and borders.

import (
	"fmt"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/internal/learn/board"
)

// post holds the lines of a text by what they are.
type post struct {
	logs        []line
	headers     []words // for each log, the indexes above it
	statements  []line  // such as "S1 is the leader"
	prose       []line
	headerLines []line
	later       []line // what follows the first of several moments

	numbered bool // several logs have names such as S1
	// bareHeader is "yes" or "no" if the first row may be either indexes or a log.
	bareHeader string
}

// readPost sorts the lines of a text. The value of the directive "header" may be empty.
func readPost(texts []string, numbers []int, bareHeader string) (*post, *Error) {
	lines := readWithoutMarkup(texts, numbers)
	p := &post{}
	lines = p.skipValueRows(lines)
	markLeaderByName(lines)
	named := p.markLogs(lines)
	lines, p.later = cutLaterMoments(lines)
	headerLine := p.chooseBareHeader(lines, named, bareHeader)

	var header words
	var title *line // a name whose log may be on the next line
	for i, l := range lines {
		if l.hasCases() {
			return nil, errorAt(l.number, "This line has several cases. Paste one case only.")
		}
		if l.hasMoments() {
			return nil, errorAt(l.number, oneMoment)
		}

		isAboveNamed := named && len(p.logs) == 0 && title == nil
		indexes := l.indexes(i == headerLine || isAboveNamed)
		if indexes != nil && !headsLogs(lines[i:], indexes) {
			p.prose = append(p.prose, l)
			continue
		} else if indexes != nil {
			header, p.headerLines = indexes, append(p.headerLines, l)
			continue
		}

		if title != nil && l.looksLikeLog() && !l.isNamed() && len(l.other) == 0 {
			title.entries, title.rest, title.isLog = l.entries, l.rest, true
			title.label, title.unread = l.label, title.unread || l.unread
			title.below = l.words
			l = *title
		} else if title != nil {
			title.unread = title.unread || (!l.isNamed() && l.mayDescribeLog())
			p.addEmpty(*title, header)
		}
		title = nil

		switch {
		case l.isLog:
			p.logs, p.headers = append(p.logs, l), append(p.headers, header)
		case l.entries == nil && len(l.other) == 0 && l.isNamed() && !p.isAboutEarlierLog(&l):
			title = &l
		case l.entries == nil && len(l.other) == 0 && (l.isNamed() || l.term != none):
			p.statements = append(p.statements, l)
		case l.isCaption():
			p.prose = append(p.prose, l)
		default:
			if err := p.checkProse(&l, !named && mayBeBareLog(lines, i)); err != nil {
				return nil, err
			}
			p.prose = append(p.prose, l)
		}
	}

	if title != nil {
		p.addEmpty(*title, header)
	}
	p.splitListOfLogs()
	return p, p.checkUnreadLogs()
}

// mayDescribeLog reports whether a line seems to say something about the log of a server, as in
// "1 1 2" or "unreachable".
func (l *line) mayDescribeLog() bool {
	return l.words.has(absentWords) || l.entries != nil || (l.term != none && l.colon)
}

// readWithoutMarkup parses the lines of a text. It first removes markup and horizontal borders, and
// applies rewriteTable and separateIndexRows. It does not modify the slice texts.
func readWithoutMarkup(texts []string, numbers []int) []line {
	texts = slices.Clone(texts)
	for i := range texts {
		texts[i] = blankMarkup(texts[i])
		if isBorder(texts[i]) {
			texts[i] = ""
		}
	}
	rewriteTable(texts)
	separateIndexRows(texts)

	// A lone "(1,1)" may be one entry or a list of two terms. If the second entry on some line has
	// its own brackets, as in "(1,1) (2,1)", the text is read again, so that a lone pair in the
	// same kind of brackets is read as one entry.
	lines := readLines(texts, numbers, "")
	for _, l := range lines {
		if len(l.entries) > 1 && l.entries[1].opener != "" {
			lines = readLines(texts, numbers, l.entries[1].opener)
			break
		}
	}
	return lines
}

// splitListOfLogs reads "[[1,1,2],[1,1],[1]]" among prose as several logs, as Parse does without
// prose. Pairs in which one number counts up stay the entries of one log.
func (p *post) splitListOfLogs() {
	if len(p.logs) != 1 || p.logs[0].isNamed() || len(p.prose) == 0 {
		return
	}

	list := p.logs[0]
	first, _ := p.column(0)
	second, _ := p.column(1)
	parsed, err := Parse(strings.TrimRight(list.words.String(), ".?!。,，- "))
	if err != nil || len(parsed.Logs) < 2 || !list.words.has("[") || list.words.has("{") {
		return
	}
	hasOnlyPairs := !slices.ContainsFunc(parsed.Logs, func(l board.Log) bool { return len(l) != 2 })
	if hasOnlyPairs && (first.countsUp || second.countsUp) {
		return
	}

	p.logs, p.headers = nil, slices.Repeat(p.headers, len(parsed.Logs))
	for _, text := range strings.Split(Text(parsed), "\n")[:len(parsed.Logs)] {
		p.logs = append(p.logs, readLine(splitWords(text), list.number, ""))
	}
}

// chooseBareHeader returns the position of the first log if it is a row of indexes above logs
// without names, or none. Consecutive numbers are taken for indexes if no log starts like them.
func (p *post) chooseBareHeader(lines []line, named bool, directive string) int {
	top := slices.IndexFunc(lines, func(l line) bool { return l.isLog })
	if top < 0 || named || len(lines[top].other) > 0 || len(lines[top].entries) < 3 ||
		len(lines[top].rest) > 0 ||
		slices.ContainsFunc(lines[:top+1], func(l line) bool { return l.indexes(false) != nil }) {
		return none
	}

	indexes := lines[top].indexes(true)
	start, _ := indexes.number(0)
	shared, differs := 0, false // the longest common prefix with a log, and whether one departs
	for _, l := range lines[top+1:] {
		for i := 0; l.isLog && i < len(l.entries) && l.entries[i].mark == ""; i++ {
			if !slices.Equal(l.entries[i].numbers, []int{start + i}) {
				differs = true
				break
			}
			shared = max(shared, i+1)
		}
	}
	if indexes == nil || !differs {
		return none
	}

	p.bareHeader = "no"
	sharesLittleWithLogs := shared == 0 || len(indexes) > 2*shared+1
	if directive == "yes" || (directive == "" && sharesLittleWithLogs) {
		p.bareHeader = "yes"
		return top
	}
	return none
}

func readLines(texts []string, numbers []int, tuple string) (lines []line) {
	hosts := findHosts(texts)
	for i, text := range texts {
		isItem := (i > 0 && numbers[i-1] == numbers[i]) ||
			(i+1 < len(texts) && numbers[i+1] == numbers[i])
		for part := range strings.SplitSeq(text, "\n") { // a transposed table has several
			if ws := hosts.splitWords(part); len(ws) > 0 {
				lines = append(lines, splitSentences(ws, numbers[i], tuple, isItem)...)
			}
		}
	}
	return lines
}

// oneMoment is the advice for a text that shows the same servers several times.
const oneMoment = "Keep the logs of one moment only."

// markLogs decides which lines are logs, and reports whether they name servers. Among servers such
// as S1 and S2, "Result: 1 1" is not a log. Among "Alice: 1 1" and its like, "Bob: 1" is one.
func (p *post) markLogs(lines []line) (named bool) {
	numbered, others, unnamed, hasPlainLog := 0, 0, 0, false
	for _, l := range lines {
		if !l.looksLikeLog() || l.isOtherList() {
			continue
		}
		hasNameOrList := l.isNamed() || len(l.entries) > 1
		hasPlainLog = hasPlainLog || (l.indexes(true) == nil && hasNameOrList)
		if l.names == nil && !l.label.has("=") {
			unnamed++
		}
	}

	for i := range lines {
		l := &lines[i]
		// Below a name alone, "entries: 1 1" is the log of that server.
		belowTitle := i > 0 && lines[i-1].isNamed() && lines[i-1].entries == nil
		isExtraList := hasPlainLog && l.isOtherList() && !belowTitle
		l.variable = l.isVariable() || (unnamed > 1 && l.isAssignment()) || isExtraList
		if l.variable {
			continue
		}

		l.isLog = l.looksLikeLog()
		if l.isLog && l.names != nil && l.hasServerName() {
			numbered++
		} else if l.isLog && l.role == "" && (len(l.other) > 0 || l.host) {
			others++
		}
		named = named || (l.isLog && l.isNamed())
	}

	for i := range lines {
		switch l := &lines[i]; {
		case named && l.isLog && l.colon && !l.isNamed() && len(l.other) == 0:
			l.isLog, l.variable = false, true // such as "new: 2 2" among servers with names
		case l.variable, l.isNamed() || len(l.other) == 0:
		case numbered > 1:
			l.isLog = false
		case others > 0 && l.colon && len(l.entries) == 1 && len(l.other) <= 2:
			l.isLog = l.hasCleanEnd() && !l.other.has(indexWords)
		}
	}

	unmarkProse(lines)
	p.numbered = numbered > 1
	return named
}

// hasServerName reports whether the line's label explicitly names a server, as "S1" and
// "east-node-1" do. If several lines have such a label, checkNames rejects any row without a name.
// The result is false for a host name such as "vault-1", so that a row "vault" in the same input is
// still accepted as a server.
func (l *line) hasServerName() bool {
	return l.isNamed() && (!l.host || splitWords(l.names[0]).has(`server node peer replica member`))
}

// looksLikeLog reports whether a line by itself is the log of a server. Words without a meaning may
// be its name, or a few words of debug output before a list.
func (l *line) looksLikeLog() bool {
	if l.entries == nil || !l.hasCleanEnd() || l.isVariable() {
		return false
	}

	if !l.isNamed() && len(l.entries) == 1 {
		isReference := in(`+ # §`, l.words.at(0)) && l.words.gluedAt(1)
		isHeading := l.words.at(len(l.words)-1) == ":"
		hasUnit := isNumber(l.words.at(0)) && l.words.gluedAt(1) && len(l.words.at(1)) > 3
		if isReference || isHeading || hasUnit {
			return false // as in "#12", "T2:" or "3个节点"
		}
	}

	if len(l.other) == 0 {
		return len(l.entries) > 1 || !l.words.has(`lastterm lastlogterm`)
	}
	if l.isNamed() {
		return len(l.entries) > 1 && (len(l.other) <= 2 || l.words.has(logWords))
	}
	return len(l.other) <= 2 && len(l.entries) > 1 && !l.other.has(indexWords+` step case command`)
}

// indexes returns the numbers of a line if it is a header of indexes. A line without that word is
// one only above the logs of named servers.
func (l *line) indexes(aboveNamed bool) (numbers words) {
	titled := l.words.has(indexWords)
	if l.isNamed() || l.isVariable() || l.label.has(lengthWords) {
		return nil
	}
	if !aboveNamed && (!titled || l.words.has(termWords)) {
		return nil
	}
	if l.words.has(`? and or und oder 和`) || l.inSentence {
		return nil
	}

	for i := range l.words {
		if n, ok := l.words.number(i); ok {
			if first, _ := numbers.number(0); numbers != nil && n != first+len(numbers) {
				return nil
			}
			if !titled && numbers != nil && l.isNumberInProse(i) {
				return nil
			}
			numbers = append(numbers, l.words[i])
		}
	}

	if len(numbers) < 3 && !l.isShortHeader(numbers, titled) {
		return nil
	}
	return numbers
}

// isNumberInProse reports whether the number at a position seems to be a part of a sentence or of a
// list of servers.
func (l *line) isNumberInProse(i int) bool {
	listsServers := l.words.has(`servers nodes`) && l.words.has(",")
	followsProse := isWord(l.words.at(i-1)) && !in(`entry log e i`, l.words.at(i-1))
	return listsServers || followsProse
}

// isShortHeader reports whether a line with fewer than three numbers seems to be a row of indexes,
// such as "index 1" or "| 1 | 2 |". A sentence can also contain one or two consecutive numbers, so
// a line with many other words is rejected. The argument titled is true if the line has a word such
// as "index". Without such a word, the line needs two numbers.
func (l *line) isShortHeader(numbers words, titled bool) bool {
	if len(l.other) > 2*len(numbers) {
		return false
	}
	if titled {
		return true
	}
	hasOtherWords := len(l.other)+len(l.rest) > 0
	return len(numbers) >= 2 && (l.words.has("|") || !hasOtherWords)
}

// headsLogs reports whether the indexes on the first line are those of the logs below it. A line
// such as "At index 2:" is a header only of single entries.
func headsLogs(lines []line, indexes words) bool {
	l, below := lines[0], lines[1:]
	if len(indexes) == 1 && l.words.has(`at for in 在索引`) && in(indexWords, l.other.at(0)) &&
		slices.ContainsFunc(below, func(log line) bool {
			return log.isLog && len(log.entries) > 1 && log.entries[1].mark == ""
		}) {
		return false
	}
	return slices.ContainsFunc(below, func(log line) bool { return log.entries != nil })
}

func (p *post) isAboutEarlierLog(l *line) bool {
	return len(l.names) > 0 && slices.ContainsFunc(p.logs, func(log line) bool {
		return slices.ContainsFunc(log.names,
			func(name string) bool { return strings.EqualFold(name, l.names[0]) })
	})
}

// addEmpty adds a name without a log. With a role or a remark it is a statement, which leaves the
// log unknown. Otherwise the log is empty.
func (p *post) addEmpty(l line, header words) {
	isLogsHeading := l.names == nil && l.words.has(`logs`)
	isPanelHeading := p.logs == nil && len(l.words) == 3 && l.words.at(0) == "("
	hasRoleOrTerm := l.leader || l.down || l.term != none
	hasRemark := l.unread || l.rest.skipEllipsis(0) > 0
	mayLabelLog := l.colon || len(l.names) == 1

	if isLogsHeading || isPanelHeading {
		p.prose = append(p.prose, l) // a heading, such as "Follower logs:" or "(a)"
	} else if hasRoleOrTerm || hasRemark || !mayLabelLog {
		p.statements = append(p.statements, l)
	} else {
		p.logs, p.headers = append(p.logs, l), append(p.headers, header)
	}
}

// mayBeBareLog reports whether a line that cannot be read may be meant as a log without a name.
// One that starts with a single number, such as "3 answers", must be directly beside a log.
func mayBeBareLog(lines []line, i int) bool {
	l := lines[i]
	touches := func(other line) bool {
		return other.isLog && len(other.label) == 0 && other.words.at(0) != "[" &&
			max(other.number-l.number, l.number-other.number) <= 1
	}
	return (len(l.entries) > 1 && l.entries[1].mark == "") || (len(l.words) == len(l.rest)+1 &&
		slices.ContainsFunc(lines[max(0, i-1):min(i+2, len(lines))], touches))
}

// checkProse returns an error for a line that is meant as a log, because skipping it would answer
// another question.
func (p *post) checkProse(l *line, mayBeBare bool) *Error {
	labelled := l.isNamed() && (l.colon || l.words.has(`| [`)) && !p.isAboutEarlierLog(l)
	if labelled && l.words.has(`lastterm lastlogterm`) {
		return errorAt(l.number, "The last entry is not enough. Write the term of every entry.")
	}

	rest := l.rest
	if l.entries == nil && rest == nil {
		rest = l.other
	}

	startsLikeLog := l.entries != nil && len(l.other) == 0
	hasNamedList := l.isNamed() && len(l.entries) > 1
	switch {
	case len(rest) == 0, l.variable && l.entries != nil:
	case l.entries == nil && startsLikeSentence(rest): // a sentence, as in "Q: S3 wins?"
	case l.isNamed() && p.isAboutEarlierLog(l) && !l.colon:
	case startsLikeLog && (labelled || hasNamedList),
		startsLikeLog && mayBeBare && !rest.has(clusterWords),
		labelled && l.entries == nil && l.mayBeUnreadableLog(rest):
		for len(rest) > 1 && rest.at(0) == "[" {
			rest = rest[1:]
		}
		return notATerm(l.number, rest[:entryEnd(rest, 0)].String())
	}
	return nil
}

// startsLikeSentence reports whether the words seem to start a sentence and not a log, as in
// "S3 wins", "a leader" or "I think".
func startsLikeSentence(rest words) bool {
	if nameEnd(rest, 0, false) > 0 {
		return true
	}
	return in(`a i`, rest.at(0)) && len(rest.at(1)) > 1
}

// mayBeUnreadableLog reports whether a line in which no entries were found still seems to be meant
// as a log, as in "S1: a b c". The argument rest holds the words that may be that log.
func (l *line) mayBeUnreadableLog(rest words) bool {
	if rest.at(0) == "[" {
		return true
	}
	hasShortLabel := len(l.words)-len(rest) <= 4
	startsLikeEntry := hasShortLabel && len(rest.at(0)) == 1
	isTableRow := l.words.at(0) == "|"
	return len(l.names) > 0 && (startsLikeEntry || isTableRow)
}

func tooManyServers(line int) *Error {
	return errorAt(line, fmt.Sprintf("There can be at most %d servers.", board.MaxServers))
}

// mentions reports whether the prose has a word of one list directly before one of another list.
func (p *post) mentions(first, second string) bool {
	return slices.ContainsFunc(p.prose, func(l line) bool {
		for i := range l.words {
			if in(first, l.words.at(i)) && in(`, . : /`, l.words.at(i+1)) &&
				in(second, l.words.at(i+2)) {
				return true
			}
		}
		return false
	})
}
