package notation

// This file examines the lines of a post that are not logs: messages and variables, lines that are
// meant as logs but cannot be read, and what the prose says about the cluster.

import (
	"slices"
	"strings"
)

// hasVariableStem reports whether a word, such as "appendEntry" or "prevLogIndex", is a part of the
// name of a message or a variable.
func hasVariableStem(text string) bool {
	for stem := range strings.FieldsSeq(variableStems) {
		if strings.Contains(text, stem) {
			return true
		}
	}
	return in(variableWords, text)
}

// isVariable reports whether the label of a line is that of a message, a variable or a setting.
func (l *line) isVariable() bool {
	for i, w := range l.label {
		if in(`> →`, w.text) && l.label[:i].has(nameWords+" "+leaderWords) &&
			l.label[i:].has(nameWords+" "+leaderWords) {
			return true // from one server to another
		}
	}
	if !l.isNamed() && len(l.other) <= 2 && in(settingWords, l.other.at(len(l.other)-1)) {
		return true
	}
	return slices.ContainsFunc(l.other, func(w word) bool { return hasVariableStem(w.text) })
}

// isOtherList reports whether a line has a label such as "entries" or "matchIndex". Such a line is
// a log, or a list of lengths, only if no server has a log without such a label.
func (l *line) isOtherList() bool {
	if l.label.has(lengthWords) && (len(l.entries) > 1 || !l.isNamed()) {
		return true
	}
	return !l.isNamed() && slices.ContainsFunc(l.label, func(w word) bool {
		return strings.Contains(w.text, "entry") || strings.Contains(w.text, "entries") ||
			in(`条目`, w.text)
	})
}

// isTermRow reports whether a line has the form of "terms: 1 1 2".
func (l *line) isTermRow() bool {
	return !l.isNamed() && l.other == nil && l.term == none && l.label.has(termWords)
}

// skipValueRows moves rows such as "values: 7 8 9" to the prose, if servers have rows of terms.
func (p *post) skipValueRows(lines []line) (rest []line) {
	hasTerms := slices.ContainsFunc(lines, func(l line) bool { return l.isTermRow() })
	for _, l := range lines {
		if hasTerms && !l.isNamed() && !l.isTermRow() && !l.words.has(indexWords) &&
			l.label.has(logWords+` entries value values data cmd command commands`) {
			p.prose = append(p.prose, l)
		} else {
			rest = append(rest, l)
		}
	}
	return rest
}

// isCaption reports whether a line is a label and a sentence, as in "(b): the leader has 2 votes".
func (l *line) isCaption() bool {
	text := l.words[slices.IndexFunc(l.words, func(w word) bool { return w.text == ":" })+1:]
	long := slices.DeleteFunc(slices.Clone(text), func(w word) bool { return len(w.text) < 3 })
	return l.colon && len(l.entries) <= 1 && len(long) >= 2 &&
		!text.has(`[ | = lastlogterm lastterm`)
}

// hasCases reports whether a line has alternative logs, or the titles of several.
func (l *line) hasCases() bool {
	titles := 0
	for _, w := range l.other {
		if in(`case scenario option 情况 场景`, w.text) {
			titles++
		}
	}
	if titles > 1 && len(l.words) <= 3*titles {
		return true
	}

	rest := l.rest[skipRemarks(l.rest, 0):]
	isLoneEntry := len(l.entries) == 1 && !l.colon
	if len(l.other) > 0 || len(l.entries) == 0 || isLoneEntry {
		return false
	}
	if !in(`or vs versus oder 或 或者`, rest.at(0)) {
		return false
	}

	more, _ := readEntries(rest[1:], "", false)
	return more != nil
}

// checkUnreadLogs returns an error for a line of prose that has the label of a server without
// another log, and something like a log after it.
func (p *post) checkUnreadLogs() *Error {
	for _, l := range p.prose {
		if !l.colon || (l.isCaption() && p.logs != nil) {
			continue
		}
		if p.isAboutEarlierLog(&l) || l.isOtherList() {
			continue
		}
		if l.isVariable() && !l.isLabelledAsLog() {
			continue
		}

		rest := l.rest
		mayNameServer := l.isNamed() || (len(l.other) <= 2 && !p.numbered)
		isNameWithText := l.entries == nil && l.isNamed() && len(rest) > 0
		switch {
		case l.label.has(logWords) && !l.hasCleanEnd(),
			len(l.entries) > 1 && !l.hasCleanEnd() && mayNameServer:
		case len(l.entries) > 1 && len(l.other) > 0 && l.isNamed():
			rest = l.other[:1]
		case isNameWithText && (p.logs == nil || hasLogPunctuation(rest)):
		default:
			continue
		}
		return notATerm(l.number, rest[:entryEnd(rest, 0)].String())
	}
	return nil
}

// isLabelledAsLog reports whether a line has a server's name or role, the word "log" (or another of
// logWords) in its label, and at least two entries. Such a line, for example
// "S1 committed log: 1 1 2", may be a log although "committed" suggests a variable.
func (l *line) isLabelledAsLog() bool {
	return l.isNamed() && l.label.has(logWords) && len(l.entries) > 1
}

// hasLogPunctuation reports whether the words contain "|" or "[", or whether the second word is a
// "(" with no space before it, as in "x(1)".
func hasLogPunctuation(rest words) bool {
	return rest.has(`| [`) || (rest.at(1) == "(" && rest.gluedAt(1))
}

// mention is a term that a line of prose names.
type mention struct {
	term, line int
	current    bool // as in "current term is 4" or "term = 4"
}

// mentionedTerm returns the highest term that the prose calls current, or else the highest that it
// names. The line is 0 if there is none.
func (p *post) mentionedTerm() (best mention) {
	for _, l := range p.prose {
		for i, w := range l.words {
			value := i + 1
			if in(`: = is 为 是`, l.words.at(value)) {
				value++
			}
			term, ok := l.words.number(value)
			if !ok || isNumber(l.words.at(value+1)) || (!in(`term currentterm`, w.text) &&
				!strings.Contains(w.text, "任期")) {
				continue
			}

			saysCurrent := w.text == "currentterm" || l.words.at(i-1) == "current" ||
				strings.Contains(w.text, "当前任期")
			current := saysCurrent || (l.words.at(i+1) == "=" && !l.isVariable())
			if (current && !best.current) || (current == best.current && term > best.term) {
				best = mention{term, l.number, current}
			}
		}
	}
	return best
}

// saysTerms reports whether the text says that the numbers of its logs are terms.
func (p *post) saysTerms() bool {
	for _, l := range slices.Concat(p.logs, p.prose) {
		for i, w := range l.words {
			if w.text == "terms" || (w.text == "term" && in(`of per`, l.words.at(i+1))) {
				return true
			}
		}

		if !l.isLog {
			continue
		}
		isLabelledAsTerms := l.label.has(termWords) && l.term == none
		if isLabelledAsTerms || slices.ContainsFunc(l.entries,
			func(e entry) bool { return e.mark == "" && e.term != none }) {
			return true
		}
	}
	return false
}

// unmarkProse reclassifies lines that look like logs only out of context. Among logs with
// names, these are stray numbers such as "x = 1", sentences that quote a log, and titles.
func unmarkProse(lines []line) {
	var plain, earlier post // the named logs outside sentences, and all logs so far
	numbered, lettered, assigned := 0, false, false
	for _, l := range lines {
		if !l.isLog || !l.isNamed() || l.isStray() {
			continue
		}
		lettered = lettered || l.hasLetterName()
		if l.names != nil && !l.hasLetterName() {
			numbered++
		}
		assigned = assigned || l.label.has("=")
		if !l.isSentence() {
			plain.logs = append(plain.logs, l)
		}
	}

	for i := range lines {
		switch l := &lines[i]; {
		case l.entries == nil && l.hasLetterName() && !l.host && numbered > 1 && !lettered:
			l.other = l.words // beside S1 and S2, "(c)" is a panel and "A:" is an answer
		case !l.isLog || isBelowTitle(lines, i):
		case l.isStray() && len(plain.logs) > 1 && !(assigned && l.isNamed()),
			l.isSentence() && plain.isAboutEarlierLog(l),
			l.inSentence && len(l.entries) == 1 && earlier.isAboutEarlierLog(l):
			l.isLog, l.variable = false, true
		default:
			earlier.logs = append(earlier.logs, *l)
		}
	}
}

// isAssignment reports whether a line has the form of "x = 1".
func (l *line) isAssignment() bool { return l.hasLetterName() && l.isStray() }

func (l *line) hasLetterName() bool { return l.names != nil && !splitWords(l.names[0]).hasNumber() }

func (l *line) isSentence() bool {
	hasUnknownWords := l.unread || l.other != nil
	return l.inSentence || (!l.colon && hasUnknownWords)
}

func (l *line) isStray() bool {
	if l.isNamed() {
		return len(l.entries) == 1 && l.label.has("=")
	}
	return len(l.other) == 0 && (len(l.entries) == 1 || l.inSentence || !l.words.hasNumber())
}

// isBelowTitle reports whether the previous line is only a name, or a row of indexes.
func isBelowTitle(lines []line, i int) bool {
	if i <= 0 {
		return false
	}
	isNameOnly := lines[i-1].isNamed() && lines[i-1].entries == nil && lines[i-1].other == nil
	return lines[i-1].indexes(false) != nil || isNameOnly
}
