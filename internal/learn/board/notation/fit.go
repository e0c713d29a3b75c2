package notation

// This file fits a sheet into the limits of a position, and records its names and numbers as
// labels.

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/raftarium/raftarium/internal/learn/board"
	"github.com/raftarium/raftarium/raft"
)

func (r *sheetRow) size() int {
	if r.length > 0 {
		return r.length
	}
	return len(r.terms)
}

// numbering returns the common prefix and the numbers of names such as S0, S1 and S4. The numbers
// are nil if the names have another form.
func (s *sheet) numbering() (prefix string, numbers []int) {
	prefix, _ = cutNumber(s.rows[0].name)

	// The last number of an IP address is no server number: 10.0.0.4 and 10.0.0.7 do not imply
	// seven servers.
	const subnetWords = 6 // three numbers, each followed by a separator
	_, previousNumber := cutNumber(strings.TrimRight(prefix, ".-:"))
	isAddress := previousNumber != none && len(splitWords(prefix)) >= subnetWords
	if isAddress {
		return "", nil
	}

	for _, row := range s.rows {
		own, n := cutNumber(row.name)
		if n == none || !strings.EqualFold(own, prefix) {
			return "", nil
		}
		numbers = append(numbers, n)
	}
	return prefix, numbers
}

// impliedSize returns the number of servers that the names imply: S1 and S4 are two of four, and
// so are A and D.
func (s *sheet) impliedSize() int {
	if _, numbers := s.numbering(); numbers != nil {
		if size := slices.Max(numbers) + 1 - min(1,
			slices.Min(numbers)); size <= board.MaxServers {
			return max(size, len(s.rows))
		}
	}
	size := len(s.rows)
	for _, row := range s.rows {
		letter := shortName(row.name)
		if !in(`A B C D E`, letter) {
			return len(s.rows)
		}
		size = max(size, int(letter[0]-'A')+1)
	}
	return size
}

// fill adds servers with unknown logs, and sorts numbered servers.
func (s *sheet) fill(size int) {
	prefix, numbers := s.numbering()
	for n := 1; len(s.rows) < size; n++ {
		if numbers == nil {
			s.rows = append(s.rows, sheetRow{unknown: true})
		} else if !slices.Contains(numbers, n) {
			s.rows = append(s.rows, sheetRow{name: prefix + strconv.Itoa(n), unknown: true})
		}
	}
	// An insertion sort, because each use of the generic ones enlarges the page's download.
	for i := 1; numbers != nil && i < len(s.rows); i++ {
		for k := i; k > 0 && s.rows[k].number() < s.rows[k-1].number(); k-- {
			s.rows[k], s.rows[k-1] = s.rows[k-1], s.rows[k]
		}
	}
}

func (r *sheetRow) number() int {
	_, n := cutNumber(r.name)
	return n
}

// names returns a distinct name for each server, or nil if they are those of the stage.
func (s *sheet) names() (names []string, err *Error) {
	count := func(rows []sheetRow, name string) (n, line int) {
		for _, row := range rows {
			if strings.EqualFold(row.name, name) {
				n, line = n+1, row.line
			}
		}
		return n, line
	}

	renamed := false
	for i, row := range s.rows {
		name, standard := row.name, raft.NodeID(i+1).String()
		total, _ := count(s.rows, row.name)
		earlier, line := count(s.rows[:i], row.name)
		switch taken, _ := count(s.rows, standard); {
		case name == "" && taken > 0:
			name = "#" + strconv.Itoa(i+1)
		case name == "", strings.EqualFold(name, standard) && total == 1:
			name = standard
		case total > 1 && in(followerWords, strings.ToLower(name)):
			name += " " + strconv.Itoa(earlier+1)
		case earlier > 0:
			return nil, errorAt(row.line,
				fmt.Sprintf("Line %d already has a server of this name.", line)+" "+oneMoment)
		}
		names, renamed = append(names, name), renamed || name != standard
	}

	if !renamed {
		return nil, nil
	}
	return names, nil
}

// entryEnds returns 0, and the number of entries up to the end of each drawn entry. If the logs
// are too long, one drawn entry stands for a range in which no log ends and no term starts.
func (s *sheet) entryEnds() (ends []int) {
	ends = []int{0}
	merge := slices.ContainsFunc(s.rows,
		func(r sheetRow) bool { return r.length > 0 || r.size() > board.MaxEntries })
	for _, row := range s.rows {
		for i := 1; i < len(row.terms); i++ {
			if !merge || row.terms[i] != row.terms[i-1] {
				ends = append(ends, i)
			}
		}
		ends = append(ends, row.size())
	}
	slices.Sort(ends)
	return slices.Compact(ends)
}

// termTable returns the visitor's term for each drawn term, or nil if the terms fit as they are. It
// shortens runs of terms without entries, but keeps at least one term of each run, because a leader
// of such a term can spread older entries. Two terms stay free for a later current term.
func (s *sheet) termTable() (table []int) {
	var used []int
	for _, row := range s.rows {
		used = append(used, row.terms...)
	}
	if s.term != none {
		used = append(used, s.term)
	}
	slices.Sort(used)
	used = slices.Compact(used)

	if len(used) == 0 ||
		(used[0] > 0 && used[len(used)-1] <= board.MaxTerm) {
		return nil
	}

	for unused := board.MaxTerm; unused > 0; unused-- {
		table = []int{used[0] - 1}
		for _, term := range used {
			last := table[len(table)-1]
			for t := last + 1; t < term && t <= last+unused; t++ {
				table = append(table, t)
			}
			table = append(table, term)
		}
		if len(table) < board.MaxTerm {
			break
		}
	}
	return table
}

func (s *sheet) position() (p *board.Position, err *Error) {
	p = &board.Position{}
	if p.Names, err = s.names(); err != nil {
		return nil, err
	}

	ends, line := s.entryEnds(), max(1, s.rows[0].line)
	if len(s.rows) > board.MaxServers {
		return nil, tooManyServers(s.rows[board.MaxServers].line)
	}

	p.Terms = s.termTable()
	if len(p.Terms) > board.MaxTerm+1 ||
		len(ends) > board.MaxEntries+1 {
		return nil, errorAt(line, fmt.Sprintf("These logs do not fit into %d entries and %d "+
			"terms, even with equal entries merged.", board.MaxEntries, board.MaxTerm))
	}

	// p.Indexes maps the drawn entries to the indexes in the text. The mapping is needed only if
	// the logs do not start at index 1, or if a drawn entry stands for several entries.
	if s.firstIndex != 1 || ends[len(ends)-1] != len(ends)-1 {
		for _, end := range ends {
			p.Indexes = append(p.Indexes, s.firstIndex-1+end)
		}
	}

	drawn := func(term int) raft.Term {
		if p.Terms != nil {
			term = slices.Index(p.Terms, term)
		}
		return raft.Term(term)
	}
	if s.term != none {
		p.NamedTerm = drawn(s.term)
	}

	for i, row := range s.rows {
		var log board.Log
		for _, end := range ends[1 : slices.Index(ends, row.size())+1] {
			// If the text states only the length of a log, row.terms has a single term for all the
			// entries, so end can exceed len(row.terms).
			log = log.Append(drawn(row.terms[min(end, len(row.terms))-1]))
		}

		id := raft.NodeID(i + 1)
		p.Logs = append(p.Logs, log)
		if row.leader && p.Leader != 0 {
			return nil, twoLeaders(row.line)
		} else if row.leader {
			p.Leader = id
		}

		if row.gap && p.Gap.Node == 0 {
			p.Gap = board.Cell{Node: id, Index: raft.Index(len(log) + 1)}
		}
		p.Down, p.Gone = appendIf(row.down, p.Down, id), appendIf(row.gone, p.Gone, id)
		p.Unknown = appendIf(row.unknown, p.Unknown, id)
	}
	return p, nil
}

func appendIf(condition bool, ids []raft.NodeID, id raft.NodeID) []raft.NodeID {
	if condition {
		return append(ids, id)
	}
	return ids
}
