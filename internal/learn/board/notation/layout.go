package notation

// This file rewrites the layouts of posts, so that each server has a line of its own.

import (
	"slices"
	"strings"
)

var markup = strings.NewReplacer("\r\n", "\n", "\r", "\n", "<br>\n", "\n", "<br>", "\n", "&emsp;",
	" ", "&nbsp;", " ", "&lt;", "<", "&gt;", ">", "┃", "|", "║", "|", "│", "|", "｜", "|", "／", "/")

// blankMarkup replaces HTML tags and lead-ins such as "e.g." with spaces, so that they are not read
// as names, and the columns stay aligned.
func blankMarkup(line string) string {
	marks := strings.Fields(`e.g. E.g. e.g i.e. I.e. z.B. eg. eg: ex: 例如 比如`)
	for tag := range strings.FieldsSeq(`p li ul ol pre code div span b i em strong tt br`) {
		marks = append(marks, "<"+tag+">", "</"+tag+">", "<"+tag+"/>")
	}

	body := strings.TrimLeft(line, "> ") // without the marks of a quotation
	if strings.HasPrefix(body, "```") && !splitWords(body).hasNumber() {
		return ""
	}
	line = strings.Repeat(" ", len(line)-len(body)) + body

	original := line
	for _, mark := range marks {
		for start := 0; ; {
			i := strings.Index(line[start:], mark)
			if i < 0 {
				break
			}
			start += i
			before := strings.TrimRight(line[:start], "-_0123456789")
			if before != "" && isWord(mark) && isWord(before[len(before)-1:]) {
				start++ // a part of another word, as in "index:" and "etcd-e.gke.local"
			} else {
				line = line[:start] + strings.Repeat(" ",
					len([]rune(mark))) + line[start+len(mark):]
			}
		}
	}

	if line != original && strings.Trim(line, " \t-*/#>:") == "" {
		return "" // a bullet alone would be an empty log
	}
	return line
}

// splitLines returns the lines of a text. If only one line has logs, slashes or semicolons
// split it.
func splitLines(text string) []string {
	lines := strings.Split(markup.Replace(text), "\n")
	filled := slices.DeleteFunc(slices.Clone(lines), func(l string) bool {
		_, _, isDirective := cutDirective(l)
		return (isDirective && !strings.Contains(l, "/")) ||
			!slices.ContainsFunc(splitWords(l), func(w word) bool {
				return isNumber(w.text) || w.text == "?"
			}) || isStatement(l)
	})
	if len(filled) > 1 && strings.ContainsAny(text, "/;／") {
		filled = slices.DeleteFunc(filled, lacksLogs)
	}
	if len(filled) != 1 {
		return lines
	}

	// The slash with spaces is tried first, because an entry may have a slash of its own, as in
	// "S1: 1/1 1/2 / S2: 1/1".
	for _, separator := range []string{" / ", "/", ";"} {
		parts := strings.Split(filled[0], separator)
		if _, isQuery := cutQuery(filled[0]); isQuery && strings.Contains(filled[0], "logs=") {
			break
		}
		if len(parts) > 1 &&
			(separator != ";" || len(readLine(splitWords(parts[1]), 0, "").names) ==
				len(readLine(splitWords(parts[0]), 0, "").names)) {
			i := slices.Index(lines, filled[0])
			return slices.Concat(lines[:i], parts, lines[i+1:])
		}
	}
	return lines
}

// lacksLogs reports whether no part of a line looks like a log.
func lacksLogs(text string) bool {
	for item := range strings.SplitSeq(text, " / ") {
		for _, l := range splitSentences(splitWords(item), 0, "", false) {
			if l.looksLikeLog() && (!l.isAssignment() || strings.ContainsAny(text, "/;")) {
				return false
			}
		}
	}
	return true
}

// lineNumbers returns the number that each result of splitLines has in the text.
func lineNumbers(text string) (numbers []int) {
	whole, lines := strings.Split(markup.Replace(text), "\n"), splitLines(text)
	for i, line := range whole {
		for line != lines[i] && len(numbers)-i < len(lines)-len(whole) {
			numbers = append(numbers, i+1)
		}
		numbers = append(numbers, i+1)
	}
	return numbers
}

// isStatement reports whether a line only assigns a role to a server, as in "S1 is the leader".
func isStatement(text string) bool {
	l := readLine(splitWords(text), 0, "")
	hasRole := l.leader || l.down
	return l.entries == nil && len(l.other) == 0 && len(l.names) > 0 && hasRole
}

// separateIndexRows moves the indexes of "S1: index 1 2 3" to a line of their own, if the next line
// has the terms.
func separateIndexRows(lines []string) {
	for i := 0; i+1 < len(lines); i++ {
		if name, rest, _ := strings.Cut(lines[i], ":"); in(indexWords, splitWords(rest).at(0)) &&
			in(termWords, splitWords(lines[i+1]).at(0)) {
			lines[i] = name + ":\n" + strings.Repeat(" ", len(name)+1) + rest
		}
	}
}

func tableCells(line string) []string {
	line = strings.TrimPrefix(strings.TrimSpace(line), "|")
	return strings.Split(strings.TrimSuffix(line, "|"), "|")
}

func isBorder(line string) bool {
	return strings.ContainsAny(line, "-─═=") &&
		!slices.ContainsFunc(splitWords(line),
			func(w word) bool { return isNumber(w.text) || isWord(w.text) || w.text == "?" }) &&
		len(splitWords(line)) > 2
}

// rewriteTable rewrites the first table that has titles. If the titles are servers, it transposes
// the table. Otherwise it labels the cells that are not a part of the log.
func rewriteTable(lines []string) {
	top := slices.IndexFunc(lines, func(l string) bool {
		return len(tableCells(l)) > 1 && !strings.Contains(l, " || ") // " || " is source code
	})
	if top < 0 {
		return
	}

	titles, servers := tableCells(lines[top]), 0
	for _, title := range titles {
		l := readLine(splitWords(title), 0, "")
		isName := l.isNamed() && l.entries == nil && len(l.other) == 0
		isHost := splitWords(titles[0]).has(indexWords) &&
			l.words.compoundEnd(0) == len(l.words) && looksLikeHost(l.words)
		if isName || isHost {
			servers++
		}
	}

	var body []int
	for i := top + 1; i < len(lines) && (strings.Contains(lines[i], "|") || lines[i] == ""); i++ {
		if len(tableCells(lines[i])) > 1 {
			body = append(body, i)
		}
	}

	if servers > 1 && servers >= len(titles)-1 && len(body) > 0 {
		for _, i := range body {
			cells := append(tableCells(lines[i]), make([]string, len(titles))...)
			for k := range titles {
				titles[k] += " | " + cells[k]
			}
			lines[i] = ""
		}
		lines[top] = strings.Join(titles, "\n")
	} else if servers == 0 && splitWords(titles[0]).has(clusterWords+` id name`) {
		for _, i := range body {
			lines[i] = labelCells(tableCells(lines[i]), titles)
		}
	}
}

// labelCells returns a row of a table with its name and roles first, and without other columns.
func labelCells(cells, titles []string) string {
	label, log := cells[0], ""
	for k := 1; k < len(cells); k++ {
		var title words
		if k < len(titles) {
			title = splitWords(titles[k])
		}
		switch {
		case len(title) == 0, isNumber(title.at(len(title) - 1)),
			title.has(`log logs entries terms 日志`) && !title.has(`last`), title.has(lengthWords):
			log += cells[k] + " | "
		case title.has(`last lastterm lastlogterm`):
			label += " lastterm "
		case title.has(termWords):
			label += ` (term ` + cells[k] + ")"
		default:
			label += " (" + cells[k] + ")"
		}
	}
	return strings.TrimSpace(label) + ": " + log
}
