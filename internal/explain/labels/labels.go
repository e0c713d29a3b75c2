// Package labels maps the servers, indexes and terms of the analysis board to those that the
// visitor has typed. The analysis and the simulator always number them from 1, so runs and links do
// not depend on the labels.
package labels

import (
	"slices"
	"strconv"
	"strings"

	"github.com/raftarium/raftarium/internal/text/verbatim"
	"github.com/raftarium/raftarium/internal/text/wordlist"
	"github.com/raftarium/raftarium/internal/traces/servernames"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// Labels holds the server names, indexes and terms as typed. The zero value is the identity.
type Labels struct {
	Names []string // for each server
	// Indexes[i] is the last index that entry i stands for. Indexes[0] is the last index of the
	// entries that all servers share and that the position leaves out.
	Indexes []int
	Terms   []int // Terms[t] is the visitor's number for term t
}

// Name returns the visitor's name for a server, for use in a sentence.
func (l *Labels) Name(id raft.NodeID) string {
	if id == 0 || int(id) > len(l.Names) {
		return id.String()
	}
	return verbatim.Mark(l.Names[id-1])
}

// NameList joins the names of servers.
func (l *Labels) NameList(ids []raft.NodeID) string {
	names := make([]string, len(ids))
	for i, id := range ids {
		names[i] = l.Name(id)
	}
	return wordlist.Join(names)
}

// LastIndex returns the last of the visitor's indexes that an entry stands for.
func (l *Labels) LastIndex(entry int) int { return lookUp(l.Indexes, entry) }

// FirstIndex returns the first of the visitor's indexes that an entry stands for.
func (l *Labels) FirstIndex(entry int) int { return l.LastIndex(entry-1) + 1 }

// Span returns the visitor's indexes for a range of entries, such as "10" or "10–14".
func (l *Labels) Span(from, to raft.Index) string {
	first, last := l.FirstIndex(int(from)), l.LastIndex(int(to))
	if first >= last {
		return strconv.Itoa(last)
	}
	return strconv.Itoa(first) + "–" + strconv.Itoa(last)
}

// OwnTerm returns the visitor's number for a term. It is never negative, although the visitor's
// first term can be 0.
func (l *Labels) OwnTerm(term raft.Term) int { return max(lookUp(l.Terms, int(term)), 0) }

// MergesEntries reports whether some entry stands for several.
func (l *Labels) MergesEntries() bool {
	return l.LastIndex(len(l.Indexes))-l.LastIndex(0) > len(l.Indexes)
}

// IsShifted reports whether the logs start after entries that the position leaves out.
func (l *Labels) IsShifted() bool { return l.LastIndex(0) > 0 }

// Relabel replaces the names, terms and indexes in a finished English text, so that the code that
// words it needs no labels. It must be applied only once. It does not change marked data.
func (l *Labels) Relabel(text string) string {
	for i := range l.Names {
		if id := raft.NodeID(i + 1); text == id.String() {
			return l.Name(id) // a name that stands alone needs no quotes
		}
	}

	if l.Indexes != nil || l.Terms != nil {
		text = l.renumber(text)
	}
	return l.ServerNames().Relabel(text)
}

// ServerNames returns the names as ForRun writes them. They are marked as the visitor's text, so
// that they are not translated.
func (l *Labels) ServerNames() (names servernames.Names) {
	for i, name := range l.ForRun().Names {
		names = append(names, trace.Member{ID: raft.NodeID(i + 1), Name: verbatim.Mark(name)})
	}
	return names
}

// ForRun returns the labels for the texts of a run, in which the roles change. A name such as
// "leader" is in quotes there, because the server of that name may be a follower.
func (l *Labels) ForRun() *Labels {
	quoted := *l
	quoted.Names = slices.Clone(l.Names)
	for i, name := range l.Names {
		lastWord := name[strings.LastIndexByte(name, ' ')+1:]
		if slices.Contains(roleWords, strings.ToLower(lastWord)) {
			quoted.Names[i] = "“" + name + "”"
		}
	}
	return &quoted
}

var roleWords = []string{"leader", "follower", "candidate", "master", "primary", "slave",
	"领导者", "领导人", "主节点", "跟随者", "候选人"}

// Each constant is a list, separated by "|", of phrases that precede a number on the stage, in
// statements and in sequence diagrams. The list determines how the number is mapped, such as to the
// first or the last index of a merged entry.
const (
	beforeTerms      = "terms |Terms "
	beforeEntries    = "entries |Entries "
	beforeTerm       = beforeTerms + "|term |Term |term, |term is |term stays |term to "
	beforeFirstIndex = "nextIndex |] = |From entry |starting at "
	beforeLastIndex  = "Index |] |leaderCommit |hint |up to |up to entry |after entry |" +
		"entries after |last entry |ends at |ends at entry |ends with entry |at index "
	beforeRange = beforeEntries + "|entry |Entry |#|appends |saves |commits |deletes |replaces "
)

func (l *Labels) renumber(text string) (result string) {
	leadIn, copied := "", 0
	for i := 0; i < len(text); i++ {
		n, end := numberAt(text, i)
		if end == i {
			i += max(verbatim.PrefixLen(text[i:])-1, 0)
			continue
		}

		before, label := text[copied:i], text[i:end]
		if !continuesPhrase(leadIn, before) {
			leadIn = before
		}
		switch {
		case n == 0 && !l.IsShifted() && strings.HasSuffix(leadIn, "LogTerm "):
			// An empty log's last term is 0, even if the servers start in a later term.
		case endsWithAny(leadIn, beforeTerm):
			label = strconv.Itoa(l.OwnTerm(raft.Term(n)))
		case endsWithAny(leadIn, beforeFirstIndex):
			label = strconv.Itoa(l.FirstIndex(n))
		case endsWithAny(leadIn, beforeLastIndex):
			label = strconv.Itoa(l.LastIndex(n))
		case endsWithAny(leadIn, beforeEntries) && hasNumberAfter(text[end:], " to "):
			var last int
			last, end = numberAt(text, end+len(" to "))
			label = strconv.Itoa(l.FirstIndex(n)) + " to " + strconv.Itoa(l.LastIndex(last))
			leadIn = ""
		case endsWithAny(leadIn, beforeRange):
			last := n
			if hasNumberAfter(text[end:], "–") {
				last, end = numberAt(text, end+len("–"))
				leadIn = ""
			}
			label = l.Span(raft.Index(n), raft.Index(last))
		}

		result += before + label
		copied = end
		i = end - 1
	}
	return result + text[copied:]
}

// continuesPhrase reports whether the number after a separator is of the same kind as the previous
// one, which followed leadIn. Examples are "term 2 → 3" and "terms 2, 3 and 5".
func continuesPhrase(leadIn, separator string) bool {
	switch separator {
	case " → ", ", not ":
		return true
	case ", ", " and ":
		return endsWithAny(leadIn, beforeTerms+"|"+beforeEntries)
	case " to ", "–":
		return endsWithAny(leadIn, beforeTerms)
	}
	return false
}

// hasNumberAfter reports whether a text starts with the prefix and a number.
func hasNumberAfter(text, prefix string) bool {
	_, end := numberAt(text, len(prefix))
	return strings.HasPrefix(text, prefix) && end > len(prefix)
}

// numberAt returns the number that starts at text[i], and the offset after its digits.
func numberAt(text string, i int) (n, end int) {
	for end = i; end < len(text) && '0' <= text[end] && text[end] <= '9'; end++ {
		n = 10*n + int(text[end]-'0')
	}
	return n, end
}

func endsWithAny(text, suffixes string) bool {
	return slices.ContainsFunc(strings.Split(suffixes, "|"),
		func(suffix string) bool { return strings.HasSuffix(text, suffix) })
}

// lookUp returns table[i]. Beyond the table's ends, it extrapolates in steps of 1.
func lookUp(table []int, i int) int {
	if len(table) == 0 {
		return i
	}
	last := max(min(i, len(table)-1), 0)
	return table[last] + i - last
}
