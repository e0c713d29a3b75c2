package notation

// This file removes the header and the rules of a table.

import (
	"slices"
	"strconv"
)

// isRule reports whether a row is a horizontal line, such as "|---|:-:|" or "+---+---+". A row of
// single hyphens is a rule only directly below the first row of a table; elsewhere it is an empty
// log.
func isRule(rows []row, i int) bool {
	tokens := rows[i].tokens
	if slices.ContainsFunc(tokens, func(t string) bool { return !isOneOf(t, "-", "|", ":", "+") }) {
		return false
	}
	for k := range tokens {
		if tokens[k] == "-" && at(tokens, k+1) == "-" && at(tokens, k+2) == "-" {
			return true
		}
	}
	return i == 1 && slices.Contains(tokens, "|") && slices.Contains(tokens, "-") &&
		len(cells(tokens)) > 1
}

// cells returns the cells of a table row.
func cells(tokens []string) [][]string {
	if at(tokens, 0) == "|" {
		tokens = tokens[1:]
	}
	if at(tokens, len(tokens)-1) == "|" {
		tokens = tokens[:len(tokens)-1]
	}
	return split(tokens, "|")
}

// stripTable returns the rows without rules and without a header.
func stripTable(all []row) (rows []row, err *Error) {
	ruled := false // a rule follows the first row
	for i, r := range all {
		if isRule(all, i) {
			ruled = ruled || len(rows) == 1
		} else {
			rows = append(rows, r)
		}
	}
	if len(rows) < 2 {
		return rows, nil
	}

	first := rows[0].tokens
	if countNumbers(first) > 0 && !countsUp(first) && isMeantAsHeader(first, rows, ruled) {
		return nil, errorAt(rows[0].line, "The indexes must start at 1, and count up. "+
			"Or delete this line to number the entries from 1.")
	}
	if !isHeader(rows, ruled) {
		return rows, nil
	}

	header, rows := rows[0], rows[1:]
	columns := cells(header.tokens)
	for _, column := range columns[1:] {
		if len(column) > 0 && countNumbers(column) == 0 && !isOneOf(column[0], "log", "logs",
			"entries", "terms", "role", "state", "status", "日志") {
			return nil, errorAt(header.line, "A table needs one row for each server, and one "+
				"column for each index.")
		}
	}

	if len(columns) > 1 && countNumbers(columns[0]) == 0 && !isOneOf(at(columns[0], 0), "log") {
		for i := range rows {
			rows[i].tokens = labelFirstCell(rows[i].tokens)
		}
	}
	return rows, nil
}

// isMeantAsHeader reports whether the first row seems to be meant as a header of indexes, even if
// its numbers are not valid indexes. The argument first holds the tokens of that row, and ruled is
// true if a horizontal line follows the row.
func isMeantAsHeader(first []string, rows []row, ruled bool) bool {
	if slices.Contains(first, "index") {
		return true
	}
	hasEmptyCorner := ruled && len(cells(first)[0]) == 0
	return hasEmptyCorner || isBareHeader(rows)
}

// isHeader reports whether the first row lists indexes or titles instead of a log.
func isHeader(rows []row, ruled bool) bool {
	first := rows[0]
	// A row such as "leader 1 2 3" is a log, although its terms count up like indexes.
	if slices.Contains(first.tokens, "leader") {
		return false
	}
	if ruled && countNumbers(first.tokens) == 0 {
		return !slices.Contains(first.tokens, "-")
	}
	if !countsUp(first.tokens) {
		return false
	}
	if slices.Contains(first.tokens, "index") || isBareHeader(rows) {
		return true
	}

	lead := cells(first.tokens)[0]
	if len(lead) > 0 && startsWithServerName(lead) {
		return false
	}
	if ruled || len(lead) == 0 {
		return true
	}

	// Without a rule, indexes are recognized above named rows. They are indented or have a title.
	// "server 1 2 3" is itself a named row if the others are named like it, but none is "server 1".
	title, sameTitle, sameName := lead[0], false, false
	for _, r := range rows[1:] {
		if !slices.ContainsFunc(r.tokens, isWord) || isNumber(r.tokens[0]) {
			return false
		}
		sameTitle = sameTitle || r.tokens[0] == title
		sameName = sameName || (r.tokens[0] == title && at(r.tokens, 1) == at(first.tokens, 1))
	}

	if first.indented && isNumber(title) {
		return true
	}
	hasTitle := isOneOf(title, "#", "server", "node") && !slices.Contains(first.tokens, ":")
	isNamedRow := sameTitle && !sameName
	return hasTitle && !isNamedRow
}

// startsWithServerName reports whether a cell, which must not be empty, starts with a name such as
// "s2" or "b".
func startsWithServerName(lead []string) bool {
	return serverNumber(lead[0]) != "" || (len(lead[0]) == 1 && isWord(lead[0]))
}

// isBareHeader reports whether the first row is only consecutive numbers, above rows that all have
// names.
func isBareHeader(rows []row) bool {
	start, _ := strconv.Atoi(rows[0].tokens[0])
	for i, token := range rows[0].tokens {
		if token != strconv.Itoa(start+i) {
			return false
		}
	}
	return len(rows[0].tokens) > 1 && !slices.ContainsFunc(rows[1:], func(r row) bool {
		label, _ := cutName(r.tokens)
		return label == nil
	})
}

// countsUp reports whether the numbers among the tokens are 1, 2, 3 and so on, or start at 0.
func countsUp(tokens []string) bool {
	next := -1
	for _, token := range tokens {
		if !isNumber(token) {
			continue
		}
		n, _ := strconv.Atoi(token)
		if n != next && (next >= 0 || n > 1) {
			return false
		}
		next = n + 1
	}
	return next >= 0
}

// labelFirstCell marks the first cell of a table row as the name, even if it is a number.
func labelFirstCell(tokens []string) []string {
	if at(tokens, 0) == "|" {
		tokens = tokens[1:]
	}
	end := slices.Index(tokens, "|")
	if end <= 0 || slices.Contains(tokens, ":") {
		return tokens
	}
	return slices.Concat(tokens[:end], []string{":"}, tokens[end:])
}
