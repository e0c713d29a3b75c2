package notation

// This file refuses a reading if the text that it skipped may change the logs or the cluster.

import "slices"

const mayBeMisread = "The logs may have been misread because of this line. " + listTerms

// checkUnread returns an error for the first line that the reading does not account for.
func (p *post) checkUnread(s *sheet, directives map[string]string) *Error {
	mayLackServers := directives["servers"] == "" &&
		!slices.ContainsFunc(s.counts, func(c serverCount) bool { return c.whole })

	for _, l := range slices.Concat(p.logs, p.statements, p.prose, p.later) {
		ws, cause := l.words, ""
		switch {
		case p.logs == nil:
			return nil // only the strict notation could read the text
		case ws.has(nonVoterWords), ws.hasNear(`non`, `voter voters voting`),
			ws.hasNear(`added adding removed removing`, clusterWords+` s member cluster config`):
			cause = "The board needs a fixed set of voters. Keep only the logs of the voters."
		case hasLine(p.logs, l.number) && p.hasUnreadEntries(l), p.hasColumnTitles(l),
			p.isSkippedLog(l),
			directives["read"] == "" && !l.isLog && s.mayNotHaveTerms(ws):
			cause = mayBeMisread
		case s.firstIndex == 1 && suggestsOffset(ws):
			cause = "The first index is unclear. Keep only the logs and a row such as “index 7 8”."
		case ws.has(correctionWords) && l.number > p.logs[0].number &&
			(p.later != nil || mentionsEntries(ws)):
			cause = "This line may correct a log. " + oneMoment
		case mayLackServers && p.mentionsFurtherServers(l):
			cause = unclearSize
		case hasLine(p.logs, l.number) && l.hasUnclearNames():
			cause = "The servers on this line are unclear. " + listTerms
		default:
			continue
		}
		return errorAt(l.number, cause)
	}
	return nil
}

// suggestsOffset reports whether the words suggest that the first entry shown is not at index 1.
func suggestsOffset(ws words) bool {
	if ws.has(offsetWords) && !ws.hasNear(`no without`, offsetWords) {
		return true
	}
	if ws.hasNear(`start starts starting begin begins`, indexWords) && !ws.has(`0 1`) {
		return true
	}
	return ws.hasNear(`last`, `entries`) || ws.hasNear(`newest latest`, `first`)
}

// mentionsEntries reports whether the words seem to describe a log, as in "[1]", "empty" or "1 2".
func mentionsEntries(ws words) bool {
	if ws.has(`[ empty entry`) {
		return true
	}
	return ws.hasNear(digitWords, digitWords) && !ws.has("(")
}

// hasNear reports whether a word of the second list follows one of the first within three words.
func (ws words) hasNear(first, second string) bool {
	for i, w := range ws {
		if in(first, w.text) && ws[i+1:min(i+4, len(ws))].has(second) {
			return true
		}
	}
	return false
}

// hasUnreadEntries reports whether a log may continue in its remark, or on an indented line.
func (p *post) hasUnreadEntries(l line) bool {
	continues := slices.ContainsFunc(p.prose, func(next line) bool {
		isIndentedBelow := next.number == l.number+1 && next.words[0].column > l.words[0].column
		startsWithEntries := next.entries != nil && len(next.label) == 0
		return isIndentedBelow && (l.entries == nil || startsWithEntries)
	})
	if l.entries == nil {
		return l.isNamed() && l.other == nil && (continues || l.words[:len(l.words)-1].has("="))
	}
	if !l.isLog {
		return false
	}
	if continues || l.rest.has(`plus + followed more × times too also`) {
		return true
	}

	// A count, as in "1 1 (x4)", may stand for more entries or more servers. A single entry such as
	// "1-5" may stand for a range of entries.
	mayHaveCount := in(`( x`, l.rest.at(0)) && len(l.rest) <= 4 && l.unread && l.rest.hasNumber()
	if mayHaveCount {
		return true
	}
	mayBeRange := len(l.entries) == 1 && l.wordsWithLog()[len(l.label):].has("-")
	return mayBeRange && (l.unread || len(l.entries[0].numbers) == 2)
}

// isSkippedLog reports whether a line or a clause that was not read as a log seems to state one.
func (p *post) isSkippedLog(l line) bool {
	if l.isLog || p.isAboutEarlierLog(&l) {
		return false
	}
	if hasLine(p.logs, l.number) && l.words.hasNear(`has have`, `[`) {
		return true
	}
	return l.colon && l.isNamed() && l.words.has(`same identical ditto`)
}

// hasColumnTitles reports whether a line above the logs looks like column headings, such as
// "n1 n2 n3". The rows below it are then probably not logs.
func (p *post) hasColumnTitles(l line) bool {
	first, ws := p.logs[0], l.words
	isAbove := l.number < first.number && !ws.has(sentenceEnds+" :") && len(first.entries) > 1
	if !isAbove {
		return false
	}

	listsServers := len(l.names) > 1 && len(l.other) <= 1
	hasIndexTitle := in(indexWords, ws.at(0)) && len(ws) > 2
	mayBeTitles := listsServers || hasIndexTitle ||
		!slices.ContainsFunc(p.logs, func(log line) bool { return len(log.words) != len(ws) })
	if mayBeTitles && (!first.isNamed() || isNumber(first.ownNames()[0])) {
		return true
	}
	return in(clusterWords+` id name`, ws.at(0)) && !ws.has(`|`) && ws.has(`term currentterm`)
}

// mayNotHaveTerms reports whether a line of prose suggests that the numbers are not entries' terms.
func (s *sheet) mayNotHaveTerms(ws words) bool {
	terms, longest := map[int]bool{}, 0
	for _, row := range s.rows {
		longest = max(longest, len(row.terms))
		for _, term := range row.terms {
			terms[term] = true
		}
	}

	if len(terms) <= 1 {
		return false
	}
	if ws.hasNear(`not`, `terms`) {
		return true
	}

	isBare := !s.terms && !s.commands && s.pairs == ""
	likeValues := longest > 2 && len(terms) >= longest && !terms[1] && s.firstIndex == 1
	if isBare && (likeValues || ws.has(valueWords) || ws.hasNear(`all same single`, `term`)) {
		return true
	}

	if longest <= 2 && ws.has(`last lastterm lastlogterm`) && !ws.hasNumber() {
		return true
	}
	return longest == 1 && !ws.hasNumber() && ws.has(indexWords+` commitindex currentterm`)
}

// mentionsFurtherServers reports whether a line may stand for servers without a row of their own.
func (p *post) mentionsFurtherServers(l line) bool {
	ws, isBelow := l.words, l.number >= p.logs[len(p.logs)-1].number
	if l.isLog {
		return (l.names == nil && l.label.has(`others rest majority`)) || l.rest.has(`followers`)
	}
	isUnreadRow := !l.isNamed() && ws.at(1) == ":" && len(ws) <= 4 && l.rest.has(absentWords)
	if isUnreadRow {
		return true
	}

	isUnnamedBelow := isBelow && l.names == nil
	refersToOthers := mentionsOthers(ws) || (isUnnamedBelow && mayStandForRows(ws))
	isAboveOrBelow := isBelow || l.number <= p.logs[0].number
	if !refersToOthers || !isAboveOrBelow {
		return false
	}
	return !ws.has(`why how`) && !ws.hasNear(`to from than overwrite`, furtherWords)
}

// mentionsOthers reports whether the words have a phrase that may refer to servers whose logs are
// not shown, such as "the other nodes", "two more" or "the quorum is 3".
func mentionsOthers(ws words) bool {
	return ws.has(`others rest 一样`) || ws.hasNear(furtherWords, clusterWords+" "+groupWords) ||
		ws.hasNear(groupWords, `more`) || ws.hasNear(`quorum tolerate`, `= 3 4`)
}

// mayStandForRows reports whether the words seem to be a shorthand for logs that are not written
// out, as in "ditto" or "all followers".
func mayStandForRows(ws words) bool {
	return ws.has(`same ditto identical`) || ws.at(1) == "followers"
}

// hasUnclearNames reports whether a label is like "q, s1 and s2", "nodes 1-3" or "east, west".
func (l *line) hasUnclearNames() bool {
	differs := func(name string) bool { return splitWords(name).hasNumber() == l.hasLetterName() }
	if in(`nodes servers index`, l.words.at(0)) && isNumber(l.words.at(1)) {
		return true
	}
	if !l.isLog {
		return false
	}
	if slices.ContainsFunc(l.names, differs) || (!l.isNamed() && l.label.has(`and`)) {
		return true
	}

	isCommaList := l.label.has(",") && !l.label.has("(")
	if !isCommaList {
		return false
	}
	return !l.isNamed() || (!l.colon && l.words.has(":"))
}
