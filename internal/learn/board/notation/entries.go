package notation

// This file reads the entries of one log in a post, such as "1 1 2", "(1,1) (2,1)", "1:x=3" or
// "[{Term:1 Index:1}]".

// none is the value of a number that the text does not have.
const none = -1

// entry is an entry as it was written.
type entry struct {
	term, index  int    // set if they are named, as in "t2"
	numbers      []int  // the numbers without a name
	command      string // everything else
	mark         string // "_" for a missing entry, "?" for an unknown one
	opener       string // the bracket that encloses it
	column       int
	commandFirst bool // the command precedes the numbers
	remark       bool // a remark follows, and then another entry
	ellipsis     bool // the log ends with an ellipsis after this entry
	hasLog       bool // it contains a whole log, so it describes a server and not an entry
}

func (e *entry) hasNumber() bool { return e.term != none || len(e.numbers) > 0 }

// readEntry reads the inside of one entry.
func readEntry(ws words) entry {
	e := entry{term: none, index: none, hasLog: ws.hasNear(logWords+` entries`, `[`)}
	for i := 0; i < len(ws); i++ {
		text, value := ws[i].text, i+1
		for in(`: = < - ← #`, ws.at(value)) {
			value++
		}
		n, named := ws.number(value)
		own, bare := ws.number(i)
		switch {
		case bare:
			e.commandFirst = e.commandFirst || (e.command != "" && e.numbers == nil)
			e.numbers = append(e.numbers, own)
		case named && in(termWords, text):
			e.term, i = n, value
		case named && (in(indexWords, text) || in(`i e entry`, text)):
			e.index, i = n, value
		case named && isWord(text):
			e.command, i = e.command+text+ws.at(value), value
		case isWord(text):
			e.command += text
		}
	}
	return e
}

// entryEnd returns the end of the entry that starts at a position.
func entryEnd(ws words, start int) int {
	if end := ws.closing(start); end >= 0 {
		return end + 1
	}
	end := start + 1
	if !isWord(ws.at(start)) && !isNumber(ws.at(start)) {
		return end
	}
	if in(termWords, ws.at(start)) && isNumber(ws.at(end)) {
		end++
	}
	for ws.gluedAt(end) && !in(`, ; | ) ] } →`, ws.at(end)) && ws.at(end)+ws.at(end+1) != "->" &&
		ws.skipEllipsis(end) == end {
		end = max(end, ws.closing(end)) + 1
	}
	return end
}

// isList reports whether the bracket at the start of the words encloses a log, and not one entry.
// The tuple is the bracket that encloses single entries on other lines.
func isList(ws words, tuple string) bool {
	end := ws.closing(0)
	if end < 0 {
		return false
	}

	next := end + 1
	for in(`, | - > →`, ws.at(next)) {
		next++
	}
	if after := ws.closing(next); after >= 0 && ws.at(next) == ws.at(0) &&
		(!isWord(ws.at(next+1)) || ws.at(next+1) == ws.at(1)) {
		return false
	}

	isEmpty := end == 1
	isNested := ws.at(1) == ws.at(0) || ws.at(1) == "{"
	if isEmpty || isNested {
		return true
	}
	return ws.at(0) != tuple && (ws.at(0) == "[" || !ws[:end].has(termWords))
}

// readEntries reads entries for as long as it can, and returns the remaining words.
func readEntries(ws words, tuple string, inList bool) (entries []entry, rest words) {
	if isList(ws, tuple) {
		end := ws.closing(0)
		entries, rest = readEntries(ws[1:end], tuple, ws.at(1) != "[")
		if len(rest) > 0 {
			return nil, ws
		}
		// readLine accepts a log only if it has at least one entry. The mark "_" (a missing entry)
		// is appended so that the empty list "[]" is accepted too.
		return append(entries, entry{mark: "_"}), ws[end+1:]
	}

	for i := 0; i < len(ws); {
		text, end := ws[i].text, entryEnd(ws, i)
		if inList && isWord(text) && ws.at(end) == "(" && ws.closing(end) > 0 {
			end = ws.closing(end) + 1 // as in "x=1 (t2)"
		}
		if !inList && isNumber(text) && ws.at(i+1) == "(" && end == len(ws) && !ws[:i].has("(") &&
			len(ws.at(i+2)) > 1 && in(leaderWords+" "+downWords, ws.at(i+2)) {
			end = i + 1 // in "1 2(leader)", the role is not a command
		}

		e := readEntry(ws[i:end])
		if inList && isWord(text) && e.term == none && ws.at(end-3) == "(" && len(e.numbers) == 1 {
			e.term, e.numbers = e.numbers[0], nil // as in "A(2)"
		}
		e.column = ws[i].column
		if ws.closing(i) >= 0 {
			e.opener = text
		}

		isRemark := startsRemark(ws, i, entries, inList)
		switch {
		case text == "|" && ws.at(i+1) == "|" && !ws.gluedAt(i+1):
			entries, end = append(entries, entry{mark: "_"}), i+1
		case in(`, ; |`, text), len(entries) == 0 && in(`. …`, text),
			in(`- > →`, text) && isArrow(ws, i) && len(entries) > 0:
			end = i + 1
		case ws.skipEllipsis(i) > i:
			end = ws.skipEllipsis(i)
			if startsEntry(ws[end:]) {
				return entries, ws[i:]
			}
			entries[len(entries)-1].ellipsis = true
		case text == "-" && ws.gluedAt(i+1) && isNumber(ws.at(i+1)),
			text == "-" && ws.at(i+1) == ">":
			return entries, ws[i:]
		case in(`? unknown 未知`, text):
			entries, end = append(entries, entry{mark: "?"}), i+1
		case in(`_ -`, text), in(emptyWords, text), e.opener != "" && end == i+2:
			if e.opener == "" {
				end = i + 1
			}
			entries = append(entries, entry{mark: "_"})
		case isRemark && text == "(" && resumesEntries(ws, end, entries):
			entries[len(entries)-1].remark = true
		case isRemark, !e.hasNumber(), e.opener == "" && !isNumber(text) &&
			!isWordEntry(ws[i:end], &e):
			return entries, ws[i:]
		default:
			entries = append(entries, e)
		}
		i = end
	}
	return entries, nil
}

// startsRemark reports whether the word at position i seems to start a remark that could be
// mistaken for an entry, such as "(2 votes)" or "term 3" after the log "1 1". The argument entries
// holds the entries that were read before position i.
func startsRemark(ws words, i int, entries []entry, inList bool) bool {
	text := ws[i].text
	if len(entries) > 0 && text == "(" && entries[0].opener != text {
		return true
	}
	if inList {
		return false
	}

	statesTerm := in(`term currentterm 任期`, text) && !ws.gluedAt(i+1)
	followsBareEntries := len(entries) > 0 && entries[0].term == none
	return statesTerm || (followsBareEntries && in(termWords, text))
}

// resumesEntries reports whether the log seems to continue at position end, directly after a
// remark: with a number, or with an entry in the same kind of brackets as the first entry. The
// slice entries must not be empty.
func resumesEntries(ws words, end int, entries []entry) bool {
	if isNumber(ws.at(end)) {
		return true
	}
	return ws.at(end) == entries[0].opener && startsEntry(ws[end:])
}

// startsEntry reports whether the first of the words, after any separators and check marks, is an
// entry that is not in round brackets.
func startsEntry(ws words) bool {
	for in(`, ; | `+checkMarks, ws.at(0)) {
		ws = ws[1:]
	}
	if len(ws) == 0 || ws.at(0) == "(" {
		return false
	}
	ws = ws[:entryEnd(ws, 0)]
	e := readEntry(ws)
	return e.hasNumber() && (isNumber(ws.at(0)) || ws.closing(0) > 0 || ws.at(0) == "t")
}

// isWordEntry reports whether words such as "T2", "E3(t2)" or "Entry{2 3}" are an entry.
func isWordEntry(ws words, e *entry) bool {
	return isWord(ws.at(0)) && !ws.has("[") && (e.term != none || ws.at(1) == "{")
}

// isArrow reports whether the words at a position are an arrow between two entries.
func isArrow(ws words, i int) bool {
	if ws.at(i)+ws.at(i+1) == "->" {
		i++
	}
	return in(`> →`, ws.at(i)) && (isNumber(ws.at(i+1)) || ws.closing(i+1) >= 0)
}
