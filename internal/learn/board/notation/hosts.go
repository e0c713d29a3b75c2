package notation

// This file finds the names of real servers, such as "consul-server-2" or "10.0.0.1". Their parts
// must not be read as roles, ranges or numbers, so each such host name becomes a single word.

import (
	"slices"
	"strings"

	"github.com/raftarium/raftarium/internal/learn/board"
)

const (
	// fieldWords mark a label as a variable or a setting, and not a host name, if they are its last
	// part. Examples are "rf.log" and "cluster-size".
	fieldWords = termWords + " " + indexWords + " " + lengthWords + " " + logWords + " " +
		settingWords + " " + downWords + " " + goneWords + ` entries id size count nodes servers`
	// itemWords mark a numbered label as something other than a host name, if they are its first
	// part. Examples are "step-2" and "round-1".
	itemWords = otherLetterWords + " " + indexWords + ` cmd step phase figure example round attempt`
)

// hostNames maps the normalized form of each host name to its spelling.
type hostNames map[string]string

// hostLabel is a word that may be a host name.
type hostLabel struct {
	word
	parts  []string // the text between hyphens, dots and underscores
	hasLog bool
	colon  bool
}

// findHosts returns the host names that the lines of the visitor's input use as labels of logs,
// such as "etcd-0" in "etcd-0: 1 1 2".
func findHosts(texts []string) hostNames {
	var labels []hostLabel
	var logs []line // the logs that certainly have no host name
	for text := range strings.SplitSeq(strings.Join(texts, "\n"), "\n") {
		ws := splitWords(text)
		found := hostLabels(ws)
		labels = append(labels, found...)
		if l := readLine(ws, 0, ""); found == nil && l.looksLikeLog() && l.indexes(true) == nil {
			logs = append(logs, l)
		}
	}

	namedLogs := slices.DeleteFunc(slices.Clone(logs), func(l line) bool { return !l.isNamed() })
	certain := slices.DeleteFunc(slices.Clone(labels),
		func(h hostLabel) bool { return !h.hasLog || hasVariablePart(h.parts) })

	hosts := hostNames{}
	for _, h := range labels {
		hasDigit, isHost := strings.ContainsAny(h.text, "0123456789"), true
		hasSibling := slices.ContainsFunc(certain, h.resembles)
		switch {
		case hasVariablePart(h.parts): // "rpc-node-1" may be a server, or a message to one
			isHost = hasDigit && (hasSibling || len(certain)+len(logs) == 0)
		case len(namedLogs) > 1: // beside S1 and S2, "end-result" and "key1" are not servers
			mayBeEmpty := strings.ContainsAny(namedLogs[0].ownNames()[0], "-_")
			isDistinctive := len(h.parts) > 2 || (h.colon && len(h.parts) == 2)
			isHost = hasDigit && isDistinctive && (h.hasLog || mayBeEmpty)
		case !h.hasLog: // "Follow-up:" is a heading
			isHost = hasSibling || (hasDigit && len(labels) > 1)
		}
		if isHost {
			hosts[h.text] = h.raw
		}
	}
	return hosts
}

// resembles reports whether two names seem to follow the same scheme.
func (h hostLabel) resembles(other hostLabel) bool {
	if len(h.parts) != len(other.parts) {
		return false
	}
	last := len(h.parts) - 1
	hasSameDomain := h.parts[last] == other.parts[last] && !isNumber(h.parts[last])
	return h.parts[0] == other.parts[0] || hasSameDomain
}

func hasVariablePart(parts []string) bool { return slices.ContainsFunc(parts, hasVariableStem) }

// hostLabels returns the words of a line that look like host names and are in the position of a
// label: before a colon, or first on the line and before a log.
func hostLabels(ws words) (labels []hostLabel) {
	isFirst := true
	for i := 0; i < len(ws) && len(labels) < maxCuts; i++ {
		end := ws.compoundEnd(i)
		if end == i {
			continue
		}

		colon := ws.precedesColon(end, isFirst)
		if (colon || isFirst) && looksLikeHost(ws[i:end]) {
			h := hostLabel{word: ws[i:end].join(), colon: colon}
			h.parts = strings.FieldsFunc(h.text, isSeparator)
			l := readLine(slices.Concat(words{h.word}, ws[end:]), 0, "")
			h.hasLog = len(l.entries) > 1 || l.looksLikeLog()

			mayBeEntry := isNumber(ws.at(i)) && len(h.text) < len("1.1.1.1") // as in "1a 2b"
			isRow := l.looksLikeLog() || len(l.other) == 0
			if colon || (isRow && !mayBeEntry) {
				labels = append(labels, h)
			}
		}
		isFirst = false
		i = end - 1
	}
	return labels
}

// precedesColon reports whether word i is the colon that ends a label, or only remarks and further
// names come before that colon. Only the first label of a line may lack a space after its colon.
func (ws words) precedesColon(i int, isFirst bool) bool {
	for range board.MaxServers {
		if in(`, and`, ws.at(i)) && looksLikeHost(ws[i+1:ws.compoundEnd(i+1)]) {
			i = ws.compoundEnd(i + 1)
		}
	}
	i = skipRemarks(ws, i)
	return isLabelColon(ws, i) || (isFirst && ws.at(i) == ":" && len(ws.at(0)) > 1)
}

func isSeparator(r rune) bool { return r == '-' || r == '.' || r == '_' }

// compoundEnd returns the index after the compound that begins at word start. A compound consists
// of letters, digits and single separators without spaces, such as "etcd-0.local". It includes the
// port in "10.0.0.1:2379: 1 1".
func (ws words) compoundEnd(start int) int {
	isPart := func(i int) bool {
		isLetters := isWord(ws.at(i)) && ws.at(i)[0] < 0xe4 // Chinese has no spaces between words
		return (isLetters || isNumber(ws.at(i))) && (i == start || ws.gluedAt(i))
	}
	end := start
	for isPart(end) {
		end++
		isPort := ws.at(end) == ":" && len(ws.at(end+1)) >= 4 && isNumber(ws.at(end+1)) &&
			isLabelColon(ws, end+2)
		if (in(`- . _`, ws.at(end)) || isPort) && ws.gluedAt(end) && isPart(end+1) {
			end++
		}
	}
	return end
}

// looksLikeHost reports whether the words of a compound may be a host name, and are not a number,
// a range, a role, a field or a heading.
func looksLikeHost(ws words) bool {
	if len(ws) < 2 || ws.has(nonVoterWords) {
		return false
	}
	if !slices.ContainsFunc(ws, func(w word) bool { return isWord(w.text) }) {
		return len(ws) >= 7 // an IPv4 address has four numbers and three dots
	}

	first, last := ws.at(0), ws.at(len(ws)-1)
	parts := strings.FieldsFunc(ws.join().text, isSeparator)
	isNumbered := len(ws) == 3 && isNumber(last) && first != "t"                // as in "k-0"
	isShort := len(first) == 1 && len(last) <= 2 && len(ws) <= 4 && !isNumbered // "t2", "a-c"
	isItem := len(ws) <= 3 && (isNumber(first) || (in(itemWords, first) && isNumber(last)))
	isField := parts[len(parts)-1] == last && (hasVariableStem(last) || in(fieldWords, last))
	return !isShort && !isItem && !isField && !in(`nodes servers`, first) && !isNotation(ws)
}

// isNotation reports whether a compound has only roles and at most one name or range, as in
// "old-leader", "leader-S1", "node-2" and "node-1-node-3".
func isNotation(ws words) bool {
	for i := 0; i < len(ws); {
		name, fact := nameEnd(ws, i, false), (&line{}).readFact(ws, i)
		isFirstOrRange := ws.at(i) == ws.at(0)
		isShortName := ws.at(i) == "s" && nameEnd(ws, 0, false) == 0
		isKindOfHost := in(`master primary`, ws.at(i)) && isNumber(ws.at(i-2)) && ws.at(0) != "s"
		switch {
		case isKindOfHost: // all servers may be named like "node-1-master"
			return false
		case name > 0 && (isFirstOrRange || isShortName):
			i = name
		case name == 0 && fact > 0 && ws.at(i) != "a": // in "master-a", "a" is not the article
			i = fact
		case in(`- . _`, ws.at(i)):
			i++
		default:
			return false
		}
	}
	return true
}

// join returns the words, between which there must be no spaces, as one host name.
func (ws words) join() word {
	raw := ws.String()
	return word{text: normalize(raw), raw: raw, column: ws[0].column, glued: ws[0].glued,
		isHost: true}
}

// splitWords is like the package-level splitWords, but keeps each host name as one word.
func (h hostNames) splitWords(line string) (result words) {
	ws := splitWords(line)
	for i := 0; i < len(ws); {
		end := max(ws.compoundEnd(i), i+1)
		if end > i+2 && ws.at(end-2) == "." && h[ws[i:end].join().text] == "" {
			end -= 2 // a field may follow the name, as in "etcd-0.commitIndex"
		}
		if name := ws[i:end].join(); h[name.text] != "" {
			result = append(result, name)
		} else {
			result = append(result, ws[i:end]...)
		}
		i = end
	}
	result.matchBrackets()
	return result
}

// prefixLength returns the length of the host name at the start of a normalized text, or 0 if there
// is none. It ignores names that end in "-leader", because Parse reads "raft-leader" as the server
// "raft" with the role of leader.
func (h hostNames) prefixLength(text string) (length int) {
	for name := range h {
		rest, found := strings.CutPrefix(text, name)
		if found && wordLength(rest) == 0 && !strings.HasSuffix(name, "-leader") {
			length = max(length, len(name))
		}
	}
	return length
}

// markLeaderByName makes a server such as "db-primary" or "leader-1" the leader, unless another
// line has such a name or role too.
func markLeaderByName(lines []line) {
	var claims []*line
	for i := range lines {
		l := &lines[i]
		hasRoleInName := l.host && splitWords(l.names[0]).has(`leader master primary`)
		if hasRoleInName || (l.leader && !l.former && l.other == nil) {
			claims = append(claims, l)
		}
	}
	if len(claims) != 1 || !claims[0].host {
		return
	}

	l := claims[0]
	name := splitWords(l.names[0])
	isRole := in(leaderWords, name.at(len(name)-1)) || (name.at(0) == "leader" && len(name) <= 3)
	if isRole && !name.has(formerWords) && !l.words.has(followerWords) {
		l.leader = true
	}
}
