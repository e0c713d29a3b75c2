package notation

// This file chooses between the readings of a text. A line such as "servers 5" or "read lengths" is
// a directive, which overrides that choice, so each other reading is just another text.

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/raftarium/raftarium/internal/learn/board"
)

// The values of the directive "read".
const (
	readTerms      = "terms"
	readLengths    = "lengths"
	readIndexes    = "indexes"
	readTermFirst  = `term first`
	readTermSecond = `term second`
	readLiterally  = "literally" // as Parse does
)

// minAssumedServers is the size of a cluster of which the text has only one or two logs.
const minAssumedServers = 3

// Reading is one way to understand a text.
type Reading struct {
	*board.Position
	Source       string   // the text, which Read reads in this way
	Notes        []string // sentences that say what was assumed
	Alternatives []Alternative

	post          post // empty if only the strict notation could read the text
	statesSize    bool // the text says how many servers there are
	mayHaveHeader bool // the first row is read as a log, but may be indexes
}

// Alternative is another reading of the same logs.
type Alternative struct{ Label, Source string }

// cutDirective parses a line such as "servers 5", "term 4", "header no" or "read lengths".
func cutDirective(line string) (key, value string, ok bool) {
	ws := slices.DeleteFunc(splitWords(line), func(w word) bool { return in(`: =`, w.text) })
	if _, isCount := ws.number(1); len(ws) == 2 && isCount && in(`servers nodes term`, ws.at(0)) {
		return strings.Replace(ws.at(0), "nodes", "servers", 1), ws.at(1), true
	}
	if len(ws) == 2 && ws.at(0) == "header" && in(`yes no`, ws.at(1)) {
		return "header", ws.at(1), true
	}
	value = strings.TrimSpace(ws.at(1) + " " + ws.at(2))
	return "read", value, ws.at(0) == "read" && len(ws) <= 3 && isOneOf(value, readTerms,
		readLengths, readIndexes, readTermFirst, readTermSecond, readLiterally)
}

// WithDirective returns a text with a directive, such as "term 5", in place of any with the same
// key. An empty value only removes it.
func WithDirective(text, key, value string) string {
	lines := slices.DeleteFunc(splitLines(text), func(line string) bool {
		own, _, ok := cutDirective(line)
		return ok && own == key
	})
	text = strings.TrimRight(strings.Join(lines, "\n"), "\n ")
	if value != "" {
		text += "\n" + key + " " + value
	}
	return text
}

func (r *Reading) offer(label, key, value string) {
	r.Alternatives = append(r.Alternatives, Alternative{label, WithDirective(r.Source, key, value)})
}

// Read reads logs as people have them: everything that Parse accepts, and posts with prose, other
// notations for entries, unknown logs, and numbers beyond the limits of a position.
func Read(text string) (*Reading, *Error) { return readText(text, none) }

// readText implements Read. highestTerm is the highest term of an entry, or none if it is to be
// taken from the numbers in the logs.
func readText(text string, highestTerm int) (*Reading, *Error) {
	if len(text) > maxTextBytes {
		_, err := Parse(text)
		return nil, err
	}

	lines, directives, sizeLine := splitLines(text), map[string]string{}, 1
	var terms []int
	hasTermRows := slices.ContainsFunc(lines, func(text string) bool {
		l := readLine(splitWords(text), 0, "")
		return l.isTermRow()
	})

	for i, line := range lines {
		key, value, ok := cutDirective(line)
		isTerm := ok && key == "term"
		resemblesTermRows := hasTermRows && strings.Contains(line, ": ")
		if isTerm && i > 0 && (followsIndexRow(lines, i) || resemblesTermRows) {
			lines[i] = value // a row of terms with one entry
		} else if isTerm && strings.HasSuffix(strings.TrimRight(line, "* "), ":") {
			continue // a heading such as "Term 2:"; it is ignored if a log has a later term
		} else if ok {
			directives[key], lines[i] = value, ""
			if key == "servers" {
				sizeLine = i + 1
			}
			if term, err := strconv.Atoi(value); err == nil && key == "term" {
				terms = append(terms, term)
			}
		}
	}

	r, read := &Reading{Source: text}, directives["read"]
	s, err := r.chooseSheet(lines, read, directives["header"], highestTerm)
	if err != nil {
		return nil, err
	}

	if terms != nil && s.moments {
		s.term = terms[0]
	} else if terms != nil {
		s.term = slices.Max(terms) // each server may have its own
	}
	r.Notes = append(r.Notes, s.notes...)

	if read != readLiterally {
		assumedTerm := s.highestTerm
		r.chooseNumbers(s, read)
		// applyRoles assumed that the numbers in the logs are terms, and ignored any stated term
		// below them. If chooseNumbers has read them as lengths, indexes or digits instead, that
		// may have dropped the leader, so read the text again with the corrected highestTerm.
		if highestTerm == none && s.highestTerm < assumedTerm {
			return readText(text, s.highestTerm)
		}

		if err := r.chooseSize(s, directives["servers"], sizeLine); err != nil {
			return nil, err.withLines(text, r.post.logs)
		}
		if err := r.post.checkUnread(s, directives); err != nil {
			return nil, err.withLines(text, r.post.logs)
		}
	}

	if r.Position, err = s.position(); err != nil {
		return nil, err.withLines(text, r.post.logs)
	}
	if terms == nil {
		r.chooseTerm(s)
	}

	if r.mayHaveHeader && directives["header"] == "" && board.FirstTerm(*r.Position) == 0 {
		if other, err := Read(WithDirective(text, "header", "yes")); err == nil &&
			board.FirstTerm(*other.Position) != 0 {
			return other, nil
		}
	}
	return r, nil
}

// followsIndexRow reports whether the line before line i starts with a word such as "index". Line i
// must not be the first.
func followsIndexRow(lines []string, i int) bool {
	ws := splitWords(lines[i-1])
	return in(indexWords, ws.at(0)) && !looksLikeHost(ws[:ws.compoundEnd(0)])
}

// ReadCall reads the argument of the page's position(). It agrees with ReadLink, unless that would
// take a heading or a second row for a server.
func ReadCall(text string) (*Reading, *Error) {
	r, err := Read(text)
	strict, strictErr := Parse(text)
	if strictErr != nil {
		return r, err
	}

	mayMisread := err != nil && (err.excerpt != "" || err.Cause == oneMoment)
	skipsLines := err == nil && len(r.post.prose)+len(r.post.later) > 0
	strictAddsServers := skipsLines && len(strict.Logs) > len(r.Logs)-len(r.Unknown)
	if mayMisread || strictAddsServers {
		return r, err
	}
	return ReadLink(text)
}

// ReadLink reads the text of a link. If Parse accepts the text, ReadLink adds directives to the
// source so that Read returns the same position as Parse.
func ReadLink(text string) (*Reading, *Error) {
	p, names, err := ParseWithNames(text)
	if err != nil {
		return Read(text)
	}
	source, size := Text(p), strconv.Itoa(len(p.Logs))
	if _, isQuery := cutQuery(text); !isQuery && (strings.Join(names, "") != "" ||
		strings.Contains(text, " ")) {
		source = strings.Join(splitLines(text), "\n")
	}
	sized := WithDirective(source, "servers", size)
	for _, source := range []string{source, sized, WithDirective(sized, "read", readTerms),
		WithDirective(sized, "header", "no"), WithDirective(source, "read", readLiterally)} {
		if r, err := Read(source); err == nil && Query(r.Position) == Query(p) &&
			len(r.Unknown)+len(r.Gone) == 0 && r.Terms == nil {
			return r, nil
		}
	}
	return Read(WithDirective(Text(p), "read", readLiterally))
}

// IsPlain reports whether Query describes the reading completely.
func (r *Reading) IsPlain() bool {
	return r.Names == nil && r.Indexes == nil && r.Terms == nil && r.Gap.Node == 0 &&
		len(r.Unknown)+len(r.Gone) == 0
}

// chooseSheet prefers the strict notation, unless that would read a heading or a remark as a
// server, or the entries of one log as servers.
func (r *Reading) chooseSheet(lines []string, read, header string,
	highestTerm int) (*sheet, *Error) {
	var loose *sheet
	p, err := readPost(lines, lineNumbers(r.Source), header)
	if err == nil {
		loose, err = p.sheet(read, highestTerm)
		r.post = *p
	}

	if err == nil && read != readLiterally && p.bareHeader == "yes" {
		r.Notes = append(r.Notes, "The first row is read as indexes.")
		r.offer("The first row is a log", "header", "no")
		return loose, nil
	} else if err == nil && read != readLiterally && p.bareHeader == "no" {
		r.Notes, r.mayHaveHeader = append(r.Notes, "The first row is read as a log."), true
		r.offer("The first row has indexes", "header", "yes")
	}

	parsed, names, strictErr := ParseWithNames(strings.Join(lines, "\n"))
	if strictErr != nil {
		if err != nil && p != nil && len(p.logs) == 0 && len(p.prose) == 1 {
			err = strictErr
		}
		return loose, err
	}

	hosts := findHosts(lines)
	strict := sheetOf(parsed, names, hosts)
	if read == readLiterally {
		r.Notes = append(r.Notes, "Each line is read as a server, and each number as a term.")
		r.offer("Read as a post", "read", "")
		return strict, nil
	}

	isVariable := func(name string) bool { return hasVariableStem(name) && hosts[name] == "" }
	hasVariable := slices.ContainsFunc(names, isVariable) || (p != nil &&
		slices.ContainsFunc(p.prose, func(l line) bool { return l.variable }))
	if err != nil {
		hasSeveralMoments := err.Cause == oneMoment && (p == nil || len(p.logs) > 1)
		if hasVariable || hasSeveralMoments {
			return nil, err
		}
		return strict, nil
	}

	// The call fill(0) adds no servers. If all rows have names such as S1 and S2, the call sorts
	// the rows by number, so that the two readings can be compared row by row.
	loose.fill(0)
	strict.counts = loose.counts
	hasHeading := slices.ContainsFunc(strict.rows, func(row sheetRow) bool {
		l := readLine(splitWords(row.name), 0, "")
		isNameOnly := row.name != "" && row.terms == nil
		return (len(l.other) > 0 || isNameOnly) && len(p.prose) > 0
	})
	strict.fill(0)
	hasLogBelowHost := slices.ContainsFunc(p.logs, func(l line) bool {
		return l.host && l.below != nil
	})

	switch {
	case slices.EqualFunc(strict.rows, loose.rows, func(a, b sheetRow) bool {
		return slices.Equal(a.terms, b.terms) && a.down == b.down
	}):
		if strict.term != none && loose.notes == nil {
			loose.term = strict.term
		}
		return loose, nil
	case hasHeading, hasVariable, hasLogBelowHost, loose.moments,
		len(loose.rows) > len(p.logs)+len(p.statements),
		loose.pairs != "" && p.firstEntryHasIndex(),
		loose.pairs != "" && strings.Contains(strings.Join(lines, ""), "[{"):
		r.offer("Read each line or list as a server", "read", readLiterally)
		return loose, nil
	}
	return strict, nil
}

func sheetOf(p *board.Position, names []string, hosts hostNames) *sheet {
	s := &sheet{firstIndex: 1, term: none}
	if p.NamedTerm != 0 {
		s.term, s.statesTerm = int(p.NamedTerm), true
	}
	for i, id := range p.Servers() {
		name := cmp.Or(hosts[at(names, i)], strings.ToUpper(at(names, i)))
		row := sheetRow{line: 1, name: name, leader: id == p.Leader, down: p.IsDown(id)}
		for _, term := range []byte(p.Log(id)) {
			row.terms = append(row.terms, int(term))
		}
		s.rows = append(s.rows, row)
	}
	return s
}

// chooseNumbers decides whether the numbers are terms, lengths or indexes.
func (r *Reading) chooseNumbers(s *sheet, read string) {
	first := s.rows[0]
	isList := len(s.rows) == 1 && len(first.terms) > 1 && len(first.terms) <= board.MaxServers &&
		!first.leader && !first.gap

	single, countUp, longest, start := true, true, 0, none
	for _, row := range s.rows {
		single, longest = single && len(row.terms) <= 1 && !row.gap, max(longest, len(row.terms))
		for i, term := range row.terms {
			if start == none {
				start = term
			}
			countUp = countUp && term == start+i
		}
	}

	isLongEnough := longest > 2 || (longest == 2 && s.commands)
	fitsFirstIndex := s.firstIndex == 1 || s.firstIndex == start
	countUp = countUp && isLongEnough && fitsFirstIndex

	prefersIndexes := read == readIndexes || (read == "" && !s.terms)
	switch {
	case s.pairs == readTermFirst:
		r.Notes = append(r.Notes, "The first number of each entry is read as its term.")
		r.offer("The second is the term", "read", readTermSecond)
	case s.pairs == readTermSecond:
		r.Notes = append(r.Notes, "The second number of each entry is read as its term.")
		r.offer("The first is the term", "read", readTermFirst)
	// splitDigits has a side effect: it changes the rows if it returns true. It must therefore be
	// the last condition of this case.
	case single && len(s.rows) > 1 && read == "" && !s.lengths && s.splitDigits():
		s.highestTerm = s.highestNumber()
		r.Notes = append(r.Notes, "Each digit is read as the term of an entry.")
		r.offer("Read as lengths", "read", readLengths)
		r.offer("Read as terms", "read", readTerms)
	case isList || (single && len(s.rows) > 1 && longest > 0):
		// The terms in a log never decrease. A list such as "11 8 7" without a server's name is
		// therefore more likely to hold the lengths of several logs.
		suggestsLengths := s.lengths || (!slices.IsSorted(first.terms) && first.name == "")
		if read == readLengths || (read == "" && suggestsLengths) {
			s.readAsLengths(isList)
			s.highestTerm = 0
			r.Notes = append(r.Notes, "The numbers are read as lengths of logs, all of one term.")
			r.offer("Read as terms", "read", readTerms)
		} else {
			r.Notes = append(r.Notes, "The numbers are read as terms.")
			r.offer("Read as lengths", "read", readLengths)
		}
	case countUp && prefersIndexes:
		s.firstIndex = start
		s.highestTerm = 0
		for _, row := range s.rows {
			for i := range row.terms {
				row.terms[i] = max(1, s.term)
			}
		}
		r.Notes = append(r.Notes, "The numbers are read as indexes, all of one term.")
		r.offer("Read as terms", "read", readTerms)
	case countUp:
		r.Notes = append(r.Notes, "The numbers are read as terms.")
		r.offer("Read as indexes", "read", readIndexes)
	}
}

// splitDigits reads numbers such as 1124 as logs. It does so only if one has three or more digits,
// and if in all of them the digits never decrease.
func (s *sheet) splitDigits() bool {
	logs, longest := make([][]int, len(s.rows)), 0
	for i, row := range s.rows {
		for _, number := range row.terms {
			for _, digit := range strconv.Itoa(number) {
				logs[i] = append(logs[i], int(digit-'0'))
			}
		}
		longest = max(longest, len(logs[i]))
		if !slices.IsSorted(logs[i]) {
			return false
		}
	}
	for i := 0; i < len(logs) && longest > 2; i++ {
		s.rows[i].terms = logs[i]
	}
	return longest > 2
}

func (s *sheet) readAsLengths(isList bool) {
	if list := s.rows[0]; isList {
		s.rows = nil
		for _, length := range list.terms {
			s.rows = append(s.rows, sheetRow{line: list.line, terms: []int{length}})
		}
	}
	for i := range s.rows {
		if row := &s.rows[i]; row.terms != nil {
			row.length, row.terms = row.terms[0], nil
			if row.length > 0 {
				row.terms = []int{max(1, s.term)}
			}
		}
	}
}

// chooseSize fills the cluster with unknown logs, up to the size that the text states or implies.
func (r *Reading) chooseSize(s *sheet, stated string, line int) *Error {
	if err := r.post.checkNames(); err != nil {
		return err
	}

	given := len(s.rows)
	size, err := strconv.Atoi(stated)
	if err != nil {
		for _, l := range slices.Concat(r.post.prose, r.post.later) {
			s.addMentioned(l)
		}
	}

	assumed, inProse, conflict := s.clusterSize()
	r.statesSize = err == nil || inProse
	switch {
	case err != nil && conflict != nil:
		return conflict
	case err != nil:
		size = assumed
	case size > board.MaxServers:
		return tooManyServers(line)
	case size < given:
		return errorAt(line, fmt.Sprintf("The text has more than %d logs.", size))
	}

	if size > given && err != nil {
		r.Notes = append(r.Notes, fmt.Sprintf("The cluster is taken to have %d servers.", size))
	}
	if size > given || assumed > given {
		for other := given; other <= board.MaxServers; other++ {
			if other != size && (other == given || other == assumed || other == 5) {
				label := fmt.Sprintf("Assume %d servers", other)
				if other == 1 {
					label = "Assume one server"
				}
				r.offer(label, "servers", strconv.Itoa(other))
			}
		}
	}

	s.fill(size)
	return nil
}
