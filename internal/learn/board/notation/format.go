package notation

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/raftarium/raftarium/internal/learn/board"
	"github.com/raftarium/raftarium/raft"
)

// Text returns a position with one server on each line.
func Text(p *board.Position) string {
	var lines []string
	for _, id := range p.Servers() {
		line := id.String() + ": " + formatLog(p.Log(id), " ")
		if id == p.Leader {
			line += "  leader"
		}
		if p.IsDown(id) {
			line += "  down"
		}
		lines = append(lines, line)
	}
	if p.NamedTerm != 0 {
		lines = append(lines, fmt.Sprintf("term %d", p.NamedTerm))
	}
	return strings.Join(lines, "\n")
}

// Query returns a position as the query of a URL, such as "logs=1,1,2/1,1/-&leader=1".
func Query(p *board.Position) string {
	var logs, down []string
	for _, id := range p.Servers() {
		logs = append(logs, formatLog(p.Log(id), ","))
		if p.IsDown(id) {
			down = append(down, fmt.Sprintf("%d", id))
		}
	}
	query := "logs=" + strings.Join(logs, "/")
	if p.NamedTerm != 0 {
		query += fmt.Sprintf("&term=%d", p.NamedTerm)
	}
	if p.Leader != 0 {
		query += fmt.Sprintf("&leader=%d", p.Leader)
	}
	if down != nil {
		query += "&down=" + strings.Join(down, ",")
	}
	return query
}

func formatLog(l board.Log, separator string) string {
	if l == "" {
		return "-"
	}
	terms := make([]string, len(l))
	for i := range terms {
		terms[i] = strconv.Itoa(int(l[i]))
	}
	return strings.Join(terms, separator)
}

// cutQuery returns the query if a line is a URL or a query with the key "logs".
func cutQuery(line string) (query string, ok bool) {
	query = strings.TrimSpace(line)
	if _, after, found := strings.Cut(query, "?"); found {
		query = after
	}
	query, _, _ = strings.Cut(query, "#")
	return query, strings.HasPrefix(query, "logs=") || strings.Contains(query, "&logs=")
}

// parseQuery parses the result of Query. It ignores other keys, which belong to the page.
func parseQuery(query string, line int) (*board.Position, *Error) {
	unescape := strings.NewReplacer("%2c", ",", "%2f", "/", "%20", " ", "+", " ")
	values := map[string]string{}
	for pair := range strings.SplitSeq(unescape.Replace(query), "&") {
		key, value, _ := strings.Cut(pair, "=")
		values[key] = value
	}

	logs := values["logs"]
	if term := values["term"]; term != "" {
		if !isNumber(term) {
			return nil, notATerm(line, term)
		}
		logs += " term " + term
	}
	p, _, err := parseRows([]row{{line: line, tokens: tokenize(logs, nil)}})
	if err != nil {
		return nil, err
	}

	leaders, err := parseServers(p, values["leader"], line)
	if err != nil {
		return nil, err
	}
	if len(leaders) > 1 {
		return nil, twoLeaders(line)
	}
	if len(leaders) == 1 {
		p.Leader = leaders[0]
	}

	if values["down"] != "" {
		p.Down, err = parseServers(p, values["down"], line)
	}
	return p, err
}

// parseServers parses a list such as "2,3" or "s2,s3". The result is sorted.
func parseServers(p *board.Position, list string, line int) (ids []raft.NodeID, err *Error) {
	var listed [board.MaxServers + 1]bool
	for name := range strings.FieldsSeq(strings.ReplaceAll(list, ",", " ")) {
		id, _ := strconv.Atoi(strings.TrimPrefix(name, "s"))
		if id < 1 || id > len(p.Logs) {
			return nil, errorAt(line, fmt.Sprintf("There is no server “%s”.", quote(name)))
		}
		listed[id] = true
	}
	for _, id := range p.Servers() {
		if listed[id] {
			ids = append(ids, id)
		}
	}
	return ids, nil
}
