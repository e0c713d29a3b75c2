// Package notation parses and formats positions. Parse accepts the strict notation, whose meaning
// released links rely on:
//
//	1 1 2/1 1/-             servers separated by slashes; "-", "[]" or "empty" is an empty log
//	[[1,1,2],[1,1],[]]      a nested list
//	S1: 1 1 2  leader       one server on each line, with an optional name and roles
//	(b) [1, 1] down
//	| S3 | 1 | 3 |   |      a table, with an optional header of indexes
//	term 5                  the current term
//	logs=1,1/1/-&leader=1   the query of a URL
//
// Servers are numbered in the order of the text, unless their names number them from 1 to n.
//
// Read also accepts whole posts. It splits them into lines (layout.go, sentences.go), reads each
// line (hosts.go, line.go, entries.go), separates logs from prose (post.go, prose.go, moments.go),
// collects the logs in the visitor's numbers (sheet.go, pairs.go), chooses between readings
// (read.go, assume.go), checks them against the prose (size.go, cluster.go, unread.go), and fits
// the result into a position (fit.go).
package notation

import (
	"fmt"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/internal/learn/board"
	"github.com/raftarium/raftarium/raft"
)

// maxTextBytes is several times the size of a padded table of the largest position.
const maxTextBytes = 8000

// Error explains why a text is not a position.
type Error struct {
	Line  int    // counted from 1
	Cause string // one or more sentences

	excerpt string // the lines that were read as logs, each after a newline
}

// Error returns the line and the cause. Any further lines quote the text.
func (e *Error) Error() string { return fmt.Sprintf("Line %d: %s", e.Line, e.Cause) + e.excerpt }

func errorAt(line int, cause string) *Error { return &Error{Line: line, Cause: cause} }

const listTerms = "Write each log as a list of terms, as in “S1: 1 1 2”."

func notATerm(line int, token string) *Error {
	return errorAt(line, fmt.Sprintf("Expected a term, but found “%s”.",
		quote(token))+" "+listTerms)
}

func missingLog(line int) *Error {
	return errorAt(line, "A log is missing. Write - for an empty log.")
}

func twoLeaders(line int) *Error { return errorAt(line, "Only one server can be the leader.") }

// row is a line that is not blank.
type row struct {
	line     int
	tokens   []string
	indented bool
}

// Parse parses a position.
func Parse(text string) (*board.Position, *Error) {
	p, _, err := ParseWithNames(text)
	return p, err
}

// ParseWithNames also returns the name that the text gives to each server, in lower case. A name is
// empty if the text has none, or if it has the server's own number.
func ParseWithNames(text string) (p *board.Position, names []string, err *Error) {
	if len(text) > maxTextBytes {
		line := 1 + strings.Count(text[:maxTextBytes], "\n")
		return nil, nil, errorAt(line, fmt.Sprintf("The text is too long: the limit is %d bytes. "+
			"Keep only the part with the logs.", maxTextBytes))
	}
	lines := strings.Split(normalize(text), "\n")
	hosts := findHosts(lines)
	var rows []row
	for i, line := range lines {
		if tokens := tokenize(line, hosts); len(tokens) > 0 {
			rows = append(rows, row{i + 1, tokens, line[0] == ' '})
		}
	}
	if len(rows) == 1 {
		if query, ok := cutQuery(lines[rows[0].line-1]); ok {
			p, err = parseQuery(query, rows[0].line)
			return p, nil, err
		}
	}
	return parseRows(rows)
}

func parseRows(rows []row) (*board.Position, []string, *Error) {
	p := &board.Position{}
	rows, err := cutTerms(p, rows)
	if err != nil {
		return nil, nil, err
	}
	if rows, err = stripTable(rows); err != nil {
		return nil, nil, err
	}
	nested, err := unwrapList(rows)
	if err != nil {
		return nil, nil, err
	}

	var servers []server
	for _, r := range rows {
		parts, err := splitServers(r, len(rows) == 1, nested)
		if err != nil {
			return nil, nil, err
		}
		for _, tokens := range parts {
			s, err := parseServer(tokens, r.line)
			if err == nil {
				err = checkAgainst(servers, s)
			}
			if err != nil {
				return nil, nil, err
			}
			servers = append(servers, s)
		}
	}
	if len(servers) == 0 {
		return nil, nil, errorAt(1, "Type one log on each line, as a list of terms.")
	}

	names := make([]string, len(servers))
	for i, s := range inOrder(servers) {
		if s.number() != i+1 {
			names[i] = s.name
		}
		p.Logs = append(p.Logs, s.log)
		if s.leader {
			p.Leader = raft.NodeID(i + 1)
		}
		if s.down {
			p.Down = append(p.Down, raft.NodeID(i+1))
		}
	}
	return p, names, nil
}

// cutTerms takes phrases such as "term 5" or "current term: 5" out of the rows, and sets the term.
func cutTerms(p *board.Position, all []row) (rows []row, err *Error) {
	for _, r := range all {
		start := slices.Index(r.tokens, "term")
		end := start + 1
		if isOneOf(at(r.tokens, end), ":", "=", "is") {
			end++
		}
		if start < 0 || !isNumber(at(r.tokens, end)) {
			rows = append(rows, r)
			continue
		}

		term, err := parseTerm(r.tokens[end], r.line)
		switch {
		case err != nil:
			return nil, err
		case isNumber(at(r.tokens, end+1)),
			isOneOf(at(r.tokens, end+1), ",", "|") && isNumber(at(r.tokens, end+2)):
			return nil, errorAt(r.line, "The current term must be a single number.")
		case p.NamedTerm != 0 && p.NamedTerm != term:
			return nil, errorAt(r.line, fmt.Sprintf("The current term is already %d, and all "+
				"servers must be in the same term.", p.NamedTerm))
		}

		if isOneOf(at(r.tokens, start-1), "current", "for", "of", "in", "/") {
			start--
		}
		if start == 0 && at(r.tokens, end+1) == "/" {
			end++
		}
		p.NamedTerm, r.tokens = term, slices.Concat(r.tokens[:start], r.tokens[end+1:])
		if len(r.tokens) > 0 {
			rows = append(rows, r)
		}
	}
	return rows, nil
}

// unwrapList checks that square brackets are balanced. If the whole text is a list of lists, it
// removes the outer brackets and returns true.
func unwrapList(rows []row) (nested bool, err *Error) {
	var open []int // the lines of the open brackets
	outer, depth := 0, 0
	for _, r := range rows {
		for _, token := range r.tokens {
			switch {
			case token == "[":
				open = append(open, r.line)
				if len(open) == 1 {
					outer++
				}
				depth = max(depth, len(open))
			case token == "]" && len(open) == 0,
				token == "]" && len(open) > 1 && open[len(open)-1] != r.line:
				return false, unbalanced(r.line)
			case token == "]":
				open = open[:len(open)-1]
			}
		}
	}

	if len(open) > 0 {
		return false, unbalanced(open[len(open)-1])
	}
	if depth < 2 {
		return false, nil
	}

	first, last := &rows[0], &rows[len(rows)-1]
	start, end := slices.Index(first.tokens, "["), len(last.tokens)-1
	if isOneOf(last.tokens[end], ";", ",") {
		end--
	}
	atStart := start == 0 || // or assigned to a variable, as in "logs = [["
		(isOneOf(at(first.tokens, start-1), "=", ":") && serverNumber(first.tokens[0]) == "")
	if outer > 1 || depth > 2 || !atStart || at(last.tokens, end) != "]" {
		return false, errorAt(first.line, "A nested list must have one list for each server.")
	}

	last.tokens = last.tokens[:end]
	first.tokens = first.tokens[start+1:]
	return true, nil
}

func unbalanced(line int) *Error { return errorAt(line, "This line has an unmatched bracket.") }

// checkAgainst checks that a server can be added to those before it.
func checkAgainst(earlier []server, s server) *Error {
	if len(earlier) == board.MaxServers {
		return tooManyServers(s.line)
	}
	for _, other := range earlier {
		if s.leader && other.leader {
			return twoLeaders(s.line)
		}
		if s.name != "" && s.name == other.name {
			return errorAt(s.line,
				fmt.Sprintf("Line %d already has a server of this name.", other.line))
		}
	}
	return nil
}

// inOrder sorts the servers by the numbers in their names, if these are exactly 1 to n.
func inOrder(servers []server) []server {
	sorted := slices.Clone(servers)
	slices.SortStableFunc(sorted, func(a, b server) int { return a.number() - b.number() })
	for i := range sorted {
		if sorted[i].number() != i+1 {
			return servers
		}
	}
	return sorted
}
