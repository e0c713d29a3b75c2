package notation

// This file splits a line into servers, and parses the name, roles and log of one server.

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/raftarium/raftarium/internal/learn/board"
	"github.com/raftarium/raftarium/raft"
)

type server struct {
	line         int
	name         string
	log          board.Log
	leader, down bool
}

// splitServers returns the tokens of each server on a line. A slash or a further name always starts
// a new server. Semicolons, bars and brackets separate servers in a text of one line and in a
// nested list. Elsewhere they separate entries.
func splitServers(r row, onlyLine, nested bool) (servers [][]string, err *Error) {
	parts := split(r.tokens, "/")
	for _, part := range parts {
		if len(parts) > 1 && len(part) == 0 {
			return nil, missingLog(r.line)
		}
		named := splitAtNames(part)
		for _, tokens := range named {
			name, body := cutName(tokens)
			groups := splitGroups(body)
			separate := nested || (onlyLine && len(parts) == 1 && at(tokens, 0) != "|")
			switch {
			case len(groups) > 1 && name == nil && separate:
				servers = append(servers, groups...)
			case len(groups) > 1 && slices.ContainsFunc(groups,
				func(group []string) bool { return countNumbers(group) > 1 }):
				return nil, errorAt(r.line, "This looks like several logs. Put each server on a "+
					"line of its own.")
			case hasLog(tokens), at(tokens, 0) == "|" && at(tokens, 1) == "|":
				servers = append(servers, tokens)
			}
		}
	}
	return servers, nil
}

// splitAtNames cuts a line such as "s1: 1 1, s2: 1" before each name that follows a log.
func splitAtNames(tokens []string) (parts [][]string) {
	start := 0
	for i, token := range tokens {
		isServerName := serverNumber(token) != "" || slices.Contains(serverWords, token)
		isLabel := isWord(token) && !isKeyword(token) && isOneOf(at(tokens, i+1), ":", "=")
		isBracketedLetter := token == "(" && len(at(tokens, i+1)) == 1 && isWord(at(tokens, i+1))
		if !isServerName && !isLabel && !isBracketedLetter {
			continue
		}

		if name, body := cutName(tokens[start:i]); name != nil &&
			(countNumbers(body) > 0 || indexOfAny(body, "-", "]") >= 0) {
			parts, start = append(parts, tokens[start:i]), i
		}
	}
	return append(parts, tokens[start:])
}

// splitGroups cuts tokens at semicolons and bars, and between bracketed lists. It returns the
// groups that have a log.
func splitGroups(tokens []string) (groups [][]string) {
	for _, part := range split(tokens, ";", "|") {
		start, closed := 0, false
		for i, token := range part {
			if closed && isOneOf(token, "[", "(") && !isKeyword(at(part, i+1)) {
				groups, start, closed = append(groups, part[start:i]), i, false
			}
			closed = closed || isOneOf(token, "]", ")")
		}
		if hasLog(part[start:]) {
			groups = append(groups, part[start:])
		}
	}
	// A cell that has only a role belongs to the server of its row.
	if slices.ContainsFunc(groups, onlyRoles) {
		return [][]string{tokens}
	}
	return groups
}

func isPunctuation(token string) bool { return isOneOf(token, ",", ";", "|", "[", "]", "(", ")") }

func hasContent(tokens []string) bool {
	return slices.ContainsFunc(tokens, func(t string) bool { return !isPunctuation(t) })
}

// hasLog reports whether the tokens are more than separators. Brackets alone are an empty log.
func hasLog(tokens []string) bool { return hasContent(tokens) || indexOfAny(tokens, "[", "(") >= 0 }

func onlyRoles(tokens []string) bool {
	return hasContent(tokens) && !hasContent(slices.DeleteFunc(slices.Clone(tokens), isKeyword))
}

// cutName splits the tokens of a server into its label, which is nil if it has none, and the rest.
func cutName(tokens []string) (label, body []string) {
	if at(tokens, 0) == "|" || startsWithBullet(tokens) {
		tokens = tokens[1:] // the border of a table, or the bullet of a list
	}

	first, second := at(tokens, 0), at(tokens, 1)
	if end := indexOfAny(tokens, ":", "="); end > 0 && countNumbers(tokens[:end]) <= 1 &&
		(end == 1 || !isNumber(first)) {
		return tokens[:end], tokens[end+1:]
	}

	isBracketed := first == "(" && at(tokens, 2) == ")" && !isKeyword(second)
	isListItem := isOneOf(second, ")", ".") && (isWord(first) || isNumber(first))
	hasServerWord := slices.Contains(serverWords, first) && len(first) > 1
	hasServerID := isNumber(second) || (len(second) == 1 && isWord(second))
	switch {
	case isBracketed && isWord(second),
		isBracketed && isNumber(second) && hasLogAfterBrackets(tokens):
		return tokens[1:2], tokens[3:]
	case isListItem && (second == ")" || len(tokens) > 2):
		return tokens[:1], tokens[2:]
	case hasServerWord && hasServerID:
		return tokens[:2], tokens[2:]
	case serverNumber(first) != "", len(first) == 1 && isWord(first),
		isWord(first) && !isKeyword(first) && second == "|":
		return tokens[:1], tokens[1:]
	}
	return nil, tokens
}

// startsWithBullet reports whether the first token is a hyphen that seems to be the bullet of a
// list, as in "- s1: 1 1" or "- leader: 1 1", and not the mark of an empty log.
func startsWithBullet(tokens []string) bool {
	precedesName := isWord(at(tokens, 1)) && !isKeyword(tokens[1])
	precedesLeaderLabel := at(tokens, 1) == "leader" && at(tokens, 2) == ":"
	return at(tokens, 0) == "-" && (precedesName || precedesLeaderLabel)
}

// hasLogAfterBrackets reports whether a log seems to follow directly after the first three tokens,
// which are a number in parentheses. In "(2) 1 1" a log follows, so "(2)" is a server's name.
func hasLogAfterBrackets(tokens []string) bool {
	return hasContent(tokens[3:]) && !onlyRoles(tokens[3:]) &&
		!isOneOf(tokens[3], ",", ";", "|", "(")
}

func parseServer(tokens []string, line int) (server, *Error) {
	s := server{line: line}
	label, body := cutName(tokens)
	for _, token := range label {
		if !s.takeRole(token) && !isPunctuation(token) {
			s.name += token
		}
	}

	if label != nil && at(body, 0) == "-" && isNumber(at(body, 1)) {
		body = body[1:] // as in "S1 - 1 1 2"
	}

	ended := false // by the mark of an empty log, or by an empty cell
	for i, token := range body {
		switch next := at(body, i+1); {
		case s.takeRole(token):
		case token == "-", isOneOf(token+next, "||", ",,", "[]", "()"):
			ended = true
		case isPunctuation(token):
		case serverNumber(token) != "" && (s.leader || s.down) && s.log == "":
			return s, roleWithoutLog(line)
		case !isNumber(token):
			return s, notATerm(line, token)
		case ended:
			return s, errorAt(line, "A log cannot have a gap before an entry.")
		case len(s.log) == board.MaxEntries:
			return s, errorAt(line, fmt.Sprintf("A log can have at most %d entries.",
				board.MaxEntries))
		default:
			term, err := parseTerm(token, line)
			if err != nil {
				return s, err
			}
			s.log = s.log.Append(term)
		}
	}

	switch {
	case s.log != "" || ended || !hasContent(tokens):
	case s.name == "":
		return s, missingLog(line)
	case s.leader || s.down:
		return s, roleWithoutLog(line)
	}
	return s, nil
}

func roleWithoutLog(line int) *Error {
	return errorAt(line, "Write “leader” or “down” on the line that has the log of the server. "+
		"Write - for an empty log.")
}

// takeRole records a role, and reports whether the token is one.
func (s *server) takeRole(token string) bool {
	s.leader, s.down = s.leader || token == "leader", s.down || token == "down"
	return isOneOf(token, "leader", "down", "follower")
}

func parseTerm(digits string, line int) (raft.Term, *Error) {
	term, err := strconv.Atoi(digits)
	if err != nil || term < 1 || term > board.MaxTerm {
		return 0, errorAt(line, fmt.Sprintf("Terms go from 1 to %d, but this line has “%s”.",
			board.MaxTerm, quote(digits)))
	}
	return raft.Term(term), nil
}

// number returns the number in a name such as "s2", "server2" or "2", or 0.
func (s *server) number() int {
	n, _ := strconv.Atoi(strings.TrimPrefix(s.name, "#"))
	if n == 0 {
		n, _ = strconv.Atoi(serverNumber(s.name))
	}
	return n
}
