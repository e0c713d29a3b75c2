package notation

// This file separates logs from the sentences, and from the other logs, that share their line.

import (
	"github.com/raftarium/raftarium/internal/learn/board"
)

// maxCuts bounds the positions on one line at which splitSentences tries to cut, and with it the
// time to read the line.
const maxCuts = 64

// splitSentences reads a line such as "Can S3 win? S1: 1 1, S2: 1. I doubt it." as several lines.
// If the line is an item of a list with slashes, a single number may be a log.
func splitSentences(ws words, number int, tuple string, isItem bool) (parts []line) {
	start, hasProse := 0, false
	for i, tries := 1, 0; i < len(ws) && tries < maxCuts; i++ {
		named, sentence := startsNamedLog(ws, i), startsSentence(ws, i)
		bare := in(sentenceEnds+" :", ws.at(i-1)) && startsEntry(ws[i:]) &&
			(!ws.gluedAt(i) || len(ws[i-1].raw) > 1) // no space follows full-width punctuation
		isSentenceAfterNumber := sentence && ws[max(start, i-6):i].hasNumber()
		if !named && !bare && !isSentenceAfterNumber {
			continue
		}

		tries++
		left := readLine(ws[start:i], number, tuple)
		hasLogForm := isItem || left.colon || len(left.entries) > 1
		switch isLog := left.looksLikeLog(); {
		case !isOutside(left.words):
			continue
		case named && left.isNamed() && left.entries != nil && left.endsBefore(ws, i):
			hasProse = hasProse || left.isVariable()
		case sentence && isLog && hasLogForm,
			!isLog && (named || bare) && left.introduces(ws[i:], isItem):
			hasProse = true
		default:
			continue
		}
		parts, start = append(parts, left), i
	}

	parts = append(parts, readLine(ws[start:], number, tuple))
	for i := range parts {
		parts[i].inSentence = hasProse
	}
	return parts
}

// startsNamedLog reports whether words such as "S2:" or "S2 has [1, 1]" start at a position.
func startsNamedLog(ws words, i int) bool {
	end := nameEnd(ws, i, !ws.gluedAt(i) || in(sentenceEnds+" , ; :", ws.at(i-1)))
	if end == 0 && in(leaderWords+" "+followerWords, ws.at(i)) &&
		(!isWord(ws.at(i-1)) || in(`the der`, ws.at(i-1))) {
		end = i + 1
	}

	followsHyphen := ws.at(i-1) == "-" && ws.gluedAt(i)
	if end == 0 || isNumber(ws.at(i)) || followsHyphen || in(nameWords, ws.at(i-1)) {
		return false
	}
	if end == i+1 && ws.at(end) == "=" && !in(`, ;`, ws.at(i-1)) && ws.at(end+1) != "[" {
		return false // a command, such as "x=3"
	}

	for k := 1; k < board.MaxServers && in(`, and und 和`, ws.at(end)); k++ {
		end = max(end, nameEnd(ws, end+1, false)) // as in "S2 and S3 have [1]"
	}
	end = skipRemarks(ws, end)
	for in(`s log terms has have is hat haben 日志 是 为`, ws.at(end)) {
		end++
	}

	hasSeveralWords := end > i+1
	listFollows := ws.at(end) == "[" && (hasSeveralWords || !ws.gluedAt(end))
	numberFollows := !ws.gluedAt(end) && isNumber(ws.at(end))
	isClearlyLabel := hasSeveralWords || in(`, ;`, ws.at(i-1))
	return in(`: =`, ws.at(end)) || listFollows || (numberFollows && isClearlyLabel)
}

// startsSentence reports whether a sentence, or the punctuation before one, starts at a position.
// Entries, roles and units, as in "3 votes", do not start a sentence.
func startsSentence(ws words, i int) bool {
	text, next := ws.at(i), ws.at(i+1)
	if in(sentenceEnds, text) {
		isInnerDot := text == "." && ws.gluedAt(i+1)
		followsDot := ws.at(i-1) == "."
		marksUnknownLog := text == "?" && ws.at(i-1) == ":"
		return ws.gluedAt(i) && isWord(next) && !isInnerDot && !followsDot && !marksUnknownLog
	}

	if !isWord(text) || startsEntry(ws[i+1:]) || (ws.gluedAt(i) && ws.at(i-1) != ",") {
		return false
	}
	if in(questionWords, text) && ws[i:].has("?") {
		return true
	}

	if (&line{}).readFact(ws, i) != 0 {
		return false
	}
	if in(`? !`, next) && len(text) > 1 {
		return true
	}
	startsClause := ws.at(i-1) == "," || ws[i].raw != text
	return isWord(next) && len(text+next) > 2 && startsClause
}

// endsBefore reports whether the name at a position starts the next log, and is not a part of this
// log's entries or remarks, as in "{t:1 i:2}" or "S2: 1 1, leader=3".
func (l *line) endsBefore(ws words, i int) bool {
	if end := nameEnd(ws, i, in(`, ;`, ws.at(i-1))); end > 0 && in(`: =`, ws.at(end)) {
		return true
	}
	return !l.rest.has(`{ < ← #`) && (l.names == nil || nameEnd(ws, i, true) > 0)
}

// introduces reports whether the line is prose that leads up to a log, and not a part of the
// label of that log.
func (l *line) introduces(rest words, isItem bool) bool {
	last := l.words.at(len(l.words) - 1)
	log, ended := readLine(rest, 0, ""), in(sentenceEnds, last)
	switch {
	case log.entries == nil, len(log.other) > 0,
		!ended && l.isVariable() && (len(l.words) <= 4 || len(log.entries) == 1):
		return false // as in "votes: S1=2"
	case !log.isNamed():
		if len(l.other) == 0 {
			return false
		}
		looksLikeList := log.hasCleanEnd() || rest.at(0) == "["
		isLongEnough := isItem || len(log.entries) > 1
		return looksLikeList && isLongEnough && (ended || l.isLeadIn())
	case ended && len(l.words) > 3:
		return true
	case ended, last == ":", last == ")" && len(l.words) == 3:
		startsOwnLabel := log.names != nil && (ended || l.role == "")
		return startsOwnLabel || len(l.other) > 0
	}

	// One word may be a part of the name, as in "Host A", unless more logs follow.
	isProse := len(l.other) > 1 || (len(l.other) == 1 && log.rest.has(":"))
	isClearlyLog := len(log.entries) > 1 || log.colon
	return isProse && isClearlyLog && !in(`to from > →`, last)
}

// isLeadIn reports whether a line seems to be prose that introduces a log, as in "see the figure:",
// and not the label of a log or of a row of indexes. It is called for a line that lacks the
// punctuation that ends a sentence.
func (l *line) isLeadIn() bool {
	if l.names != nil || l.words.has(indexWords) {
		return false
	}
	return len(l.other) > 2 || l.words.has(questionWords+` figure abbildung 如下`)
}

// isOutside reports whether the words leave no bracket open.
func isOutside(ws words) bool {
	for i := range ws {
		if in(`( [`, ws.at(i)) && ws.closing(i) < 0 {
			return false
		}
	}
	return true
}
