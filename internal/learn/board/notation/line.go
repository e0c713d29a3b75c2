package notation

// This file reads one line of a post: a label with names and roles, the entries, and a remark.

import (
	"slices"
	"strconv"
	"strings"
)

// line is what one line says. Without entries, it may still say something about a server.
type line struct {
	number     int
	words      words
	isLog      bool // see markLogs
	variable   bool // the line is a message or a variable; see markLogs
	inSentence bool // prose was cut from the same line; see splitSentences
	names      []string
	host       bool   // the names are host names
	role       string // the word that names the server if nothing else does, such as "Follower"
	label      words  // what precedes the entries
	entries    []entry
	rest       words // what follows the entries, or the colon of the label
	below      words // the words of the log's line, if that line is below the server's name

	leader, former, down, gone bool
	term                       int
	colon                      bool  // the label ends with a colon
	other                      words // the words of the label that have no meaning
	unread                     bool  // a remark was not understood
}

func (l *line) isNamed() bool { return len(l.names) > 0 || l.role != "" }

// wordsWithLog returns the words from which the log was read, including l.label and l.rest. These
// are l.below if the log is written below the server's name, and otherwise l.words.
func (l *line) wordsWithLog() words {
	if l.below != nil {
		return l.below
	}
	return l.words
}

// nameEnd returns the end of the server's name that starts at a position, or 0.
func nameEnd(ws words, i int, first bool) int {
	text, next := ws.at(i), i+1
	isLetter := func(s string) bool { return len(s) == 1 && isWord(s) }
	if i < len(ws) && ws[i].isHost && (first || in(`, and`, ws.at(i-1))) {
		return next
	}

	if in(nameWords, text) {
		if in(`- _ # [ (`, ws.at(next)) && ws.gluedAt(next) && ws.gluedAt(next+1) {
			next++
		}

		// In "follower 1 1 2", the first number is an entry. In "server 1 1 2", it is a name.
		spaced := len(text) > 1 && (!in(followerWords, text) || in(`: = | (`, ws.at(next+1)))
		switch {
		case isNumber(ws.at(next)) && in(`[ (`, ws.at(next-1)):
			if ws.closing(next-1) == next+1 {
				return next + 2
			}
		case isNumber(ws.at(next)) && (ws.gluedAt(next) || spaced):
			return next + 1
		case len(text) > 1 && isLetter(ws.at(next)) &&
			!(ws.gluedAt(next+1) && isNumber(ws.at(next+1))) && !ws.hasApostrophe(next):
			return next + 1
		}
	}

	switch {
	case !first, ws.at(i-1) == "for", text == "q" && next+1 == len(ws),
		text == "i" && in(`m d`, ws.at(next)): // "for i", "Q:" and "I'm" name no server
	case text == "(" && ws.closing(i) == i+2 && isLetter(ws.at(next)):
		return i + 3
	case isLetter(text) && letterNamesServer(text, ws, next),
		isNumber(text) && isLabelColon(ws, next):
		return next
	}
	return 0
}

// letterNamesServer reports whether text, which is one letter, seems to name a server. The letters
// in "t2" and "a leader" do not. The argument next is the position after the letter.
func letterNamesServer(text string, ws words, next int) bool {
	if ws.gluedAt(next) && isNumber(ws.at(next)) {
		return false
	}
	mayStartSentence := (text == "a" || text == "i") && isWord(ws.at(next))
	return !mayStartSentence || in(`is log has`, ws.at(next))
}

// isLabelColon reports whether the word at position next is a colon that is followed by a space, by
// "[" or by nothing. Such a colon seems to end a label, unlike the colon in the entry "1:x=3".
func isLabelColon(ws words, next int) bool {
	return ws.at(next) == ":" && (!ws.gluedAt(next+1) || ws.at(next+1) == "[")
}

// hasApostrophe reports whether the word at a position is the "s" of a possessive.
func (ws words) hasApostrophe(i int) bool { return ws.at(i) == "s" && isWord(ws.at(i+1)) }

// readFact reads a role, a term or a word without meaning, and returns the position after it. It
// returns 0 if there is none of these.
func (l *line) readFact(ws words, i int) int {
	text, value := ws.at(i), i+1
	if in(`: = is 为 是`, ws.at(value)) {
		value++
	}
	term, isTerm := ws.number(value)
	switch {
	case in(termWords, text) && isTerm && text != "terms" && !isNumber(ws.at(value+1)) &&
		!(in(`, |`, ws.at(value+1)) && isNumber(ws.at(value+2)) && ws.at(i+1) != "="):
		l.term = term
		return value + 1
	case in(leaderWords, text):
		l.leader = true
	case in(formerWords, text):
		l.former = true
	case in(goneWords, text):
		l.down, l.gone = true, true
	case in(downWords, text):
		l.down = true
	case in(followerWords, text), in(fillerWords, text), in(termWords, text), in(lengthWords, text):
	default:
		return 0
	}
	return i + 1
}

// readRemark takes the facts from each clause of a remark that has nothing else. "Leads term 4"
// makes a server the leader, but "conflicts with the leader" does not.
func (l *line) readRemark(ws words) {
	clause, understood := *l, true
	for i := 0; i <= len(ws); {
		if i == len(ws) || in(`, ; ) |`, ws.at(i)) {
			if understood {
				*l = clause
			}
			l.unread = l.unread || !understood
			clause, understood = *l, true
			i++
		} else if next := clause.readFact(ws, i); next > 0 {
			i = next
		} else {
			understood = understood && !isWord(ws.at(i)) && !isNumber(ws.at(i))
			i++
		}
	}
}

// addName adds a name. After a hyphen it adds the names in between too, as in "S1-S3".
func (l *line) addName(name string, isRange bool) {
	if n := len(l.names); isRange && n > 0 {
		prefix, from := cutNumber(l.names[n-1])
		for _, to := cutNumber(name); from != none && from+1 < to && len(l.names) < 9; from++ {
			l.names = append(l.names, prefix+strconv.Itoa(from+1))
		}
	}
	l.names = append(l.names, name)
}

// cutNumber splits a name such as "S2". The number is none if the name does not end with one.
func cutNumber(name string) (prefix string, number int) {
	prefix = strings.TrimRight(name, "0123456789")
	if number, err := strconv.Atoi(name[len(prefix):]); err == nil {
		return prefix, number
	}
	return name, none
}

// startsLog reports whether the log may start at a position, given the label so far.
func (l *line) startsLog(ws words, i int) bool {
	text := ws.at(i)
	switch {
	case text == "?" && endsQuestion(ws, i):
		return false
	case text == "-":
		return l.hyphenStartsLog(ws, i)
	case text == "(" && !l.colon && ws.at(skipRemarks(ws, i)) == ":",
		text == "(" && ws.closing(i) > 0 && isNumber(ws.at(ws.closing(i)+1)),
		in(`| , ; .`, text), in(termWords, text) && !ws.gluedAt(i+1),
		in(termWords, text) && !isNumber(ws.at(i+1)):
		return false
	}
	return len(l.other) == 0 || in(`: = |`, ws.at(i-1)) || text == "["
}

// endsQuestion reports whether the question mark at position i seems to be punctuation, such as the
// end of a question, and not the mark of an unknown log.
func endsQuestion(ws words, i int) bool {
	isGluedToPrevious := ws.gluedAt(i) && !in(`: = |`, ws.at(i-1))
	isGluedToNext := i == 0 && ws.gluedAt(1)
	return isGluedToPrevious || in(questionWords, ws.at(0)) || isGluedToNext
}

// hyphenStartsLog reports whether the hyphen at position i seems to mark an empty log or a missing
// entry, and not to be a bullet or a dash.
func (l *line) hyphenStartsLog(ws words, i int) bool {
	if i+1 == len(ws) {
		return true
	}
	if in(`| - _ (`, ws.at(i+1)) && l.isNamed() {
		return true
	}
	precedesRole := in(downWords+" "+leaderWords+" "+goneWords, ws.at(i+1))
	return precedesRole && !ws[i:].has(":")
}

// skipRemarks returns the position after the round brackets that start at a position.
func skipRemarks(ws words, i int) int {
	for ws.at(i) == "(" && ws.closing(i) > 0 {
		i = ws.closing(i) + 1
	}
	return i
}

// startsTimestamp reports whether a date or a time starts at a position.
func startsTimestamp(ws words, i int) bool {
	return isNumber(ws.at(i)) && in(`: / -`, ws.at(i+1)) && ws.at(i+3) == ws.at(i+1) &&
		len(ws.at(i+2)) == 2 && isNumber(ws.at(i+2)) && len(ws.at(i+4)) == 2
}

// readLine reads a line. For tuple, see isList.
func readLine(ws words, number int, tuple string) line {
	l := line{number: number, words: ws, term: none}
	for i := 0; i < len(ws); {
		text, first := ws[i].text, !l.isNamed() && len(l.other) == 0
		if startsTimestamp(ws, i) || (text == "[" && startsTimestamp(ws, i+1)) {
			i = entryEnd(ws, i)
			continue
		}

		if end := nameEnd(ws, i, first || (l.role != "" && l.names == nil && !l.colon)); end > 0 &&
			(!l.colon || l.names == nil) {
			l.addName(ws[i:end].String(), in(`- ~ .`, ws.at(i-1)))
			l.host = l.host || ws[i].isHost
			l.leader, i = l.leader || (end == i+1 && text == "l"), end
			continue
		} else if end > 0 && !in(`: = [`, ws.at(end)) && !isNumber(ws.at(end)) {
			l.other, i = slices.Concat(l.other, ws[i:end]), end // as in "(b) Term 2: S1 crashed"
			continue
		}

		if first && isNumber(text) && in(`. )`, ws.at(i+1)) && !ws.gluedAt(i+2) {
			i += 2 // the number of an item in a list
			continue
		}

		if l.startsLog(ws, i) {
			if entries, rest := readEntries(ws[i:], tuple, false); len(entries) > 0 {
				l.label, l.entries, l.rest = ws[:i], entries, rest
				l.readRemark(rest)
				return l
			}
		}
		i = l.readLabel(ws, i)
	}
	return l
}

// readLabel reads a part of the label other than a name, and returns the position after it.
func (l *line) readLabel(ws words, i int) int {
	text := ws[i].text
	if next := l.readFact(ws, i); next > 0 {
		if l.role == "" && in(leaderWords+" "+followerWords, text) {
			l.role = ws[i].raw
			if in(formerWords+" new 新", ws.at(i-1)) {
				l.role = ws[i-1 : i+1].String()
			}
		}
		return next
	}

	switch end := ws.closing(i); {
	case text == "(" && end > 0 && (l.isNamed() || len(l.other) > 0):
		if name := nameEnd(ws, i+1, false); name > 0 && name <= end && l.names == nil &&
			l.role != "" && in(`) ,`, ws.at(name)) {
			l.addName(ws[i+1:name].String(), false) // as in "Leader (S1)"
			i = name - 1
		}
		l.readRemark(ws[i+1 : end])
		return end + 1
	case text == "[" && end > 0 && l.colon:
		l.other = slices.Concat(l.other, ws[i:end])
		return end + 1
	case text == ":" && !l.colon:
		l.colon, l.rest = true, ws[i+1:]
	case isWord(text) && l.isNamed() && l.assignsNumber(ws, i):
		return i + 3 // another variable, as in "commitIndex=3"
	case isWord(text), isNumber(text), text == "?", ws[i].isHost:
		l.other = append(l.other, ws[i])
	}
	return i + 1
}

// assignsNumber reports whether the word at position i is followed by "=" or ":" and a number, as
// in "commitIndex=3", with no second number directly after the first. A ":" counts only if the
// colon that ends the label has already been read.
func (l *line) assignsNumber(ws words, i int) bool {
	hasOperator := in(`= :`, ws.at(i+1)) && (l.colon || ws.at(i+1) == "=")
	return hasOperator && isNumber(ws.at(i+2)) && !isNumber(ws.at(i+3))
}

// hasCleanEnd reports whether what follows the entries is a remark, and not a part of the log that
// could not be read, or the rest of a sentence.
func (l *line) hasCleanEnd() bool {
	rest := l.rest
	switch text := rest.at(0); {
	case (text == "(" || in(checkMarks, text)) && startsEntry(rest[skipRemarks(rest, 0):]):
		return false
	case len(rest) == 0, in(`( # ← 。 `+checkMarks, text), text == "." && rest.at(1) != ".",
		in(`<- // -- <=`, text+rest.at(1)), (&line{}).readFact(rest, 0) > 0 &&
			!in(fillerWords, text):
		return true
	case !slices.ContainsFunc(rest, func(w word) bool { return !in(connectives, w.text) }):
		return true
	case !l.isNamed(), text == "." || text == "…":
		return false
	case isWord(text) && in(`= :`, rest.at(1)):
		return len(text) > 1
	}

	if len(l.entries) == 1 && l.entries[0].opener == "" && isWord(rest.at(0)) &&
		!(l.colon && isNumber(rest.at(1))) {
		return false // as in "S1 has 3 votes"
	}

	startsWithSingleLetter := len(rest.at(0)) == 1 && isWord(rest.at(0))
	if startsWithSingleLetter {
		return false
	}

	more, _ := readEntries(rest[1:], "", false)
	return len(more) == 0 || (len(more) == 1 && len(rest.at(0)) > 3)
}
