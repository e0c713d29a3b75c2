package narration

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/raftarium/raftarium/internal/explain/receipts"
	"github.com/raftarium/raftarium/internal/explain/status"
	"github.com/raftarium/raftarium/raft"
)

// MaxSets is the number of server sets that can be outlined at once, each in its own style.
const MaxSets = 2

// Spotlight selects the servers, entries and values to highlight, while the rest of the picture is
// dimmed. The zero Spotlight has no effect.
type Spotlight struct {
	Servers  []raft.NodeID
	Entries  []EntrySelector
	Terms    []raft.Term
	values   []raft.NodeID // 0 stands for every server
	Count    EntrySelector // index 0 for none
	Sets     [][]raft.NodeID
	Taps     []raft.NodeID
	Deleted  []EntrySelector
	Said     []Exchange
	You      bool     // the visitor's card is shown even if it is empty
	Receipts []string // "x=5" for a write, "x" for a read
	Writes   []string // as in a cell: "x = 5"
	Off, on  string   // an ID that status.RuleName knows
	subjects Subject
	question bool
}

// EntrySelector selects the entries at an index. A zero server or term matches any.
type EntrySelector struct {
	Server raft.NodeID
	Index  raft.Index
	Term   raft.Term
}

// Matches reports whether e selects the entry of a server with the given index and term.
func (e EntrySelector) Matches(id raft.NodeID, i raft.Index, t raft.Term) bool {
	selectsServer := e.Server == 0 || e.Server == id
	selectsTerm := e.Term == 0 || e.Term == t
	return e.Index == i && selectsServer && selectsTerm
}

// ParseSpotlight parses a space-separated list of tokens, such as "S2 e2@3 show:disk".
// docs/teaching.md#highlighting lists them.
func ParseSpotlight(text string) (Spotlight, error) {
	var s Spotlight
	for token := range strings.FieldsSeq(text) {
		if !s.add(token) {
			return Spotlight{}, fmt.Errorf("cannot parse spotlight %q: use S2, e2, e2@3, S3:e2, "+
				"t2, v, S3:v, count:e2@2, tap:S1, lost:S2:e3, you, you:x=5, say:S3>S2, "+
				"say:S3<>S2:vote, show:disk or at most two of set:S1,S2", token)
		}
	}
	return s, nil
}

// add parses one token and reports whether it is valid.
func (s *Spotlight) add(token string) bool {
	head, rest, qualified := strings.Cut(token, ":")
	switch server := raft.NodeID(numberAfter("S", head)); {
	case head == "count":
		s.Count = parseEntry(0, rest)
		s.Entries = append(s.Entries, s.Count)
		return s.Count.Index > 0
	case head == "set":
		var set []raft.NodeID
		for name := range strings.SplitSeq(rest, ",") {
			set = append(set, raft.NodeID(numberAfter("S", name)))
		}
		slices.Sort(set)
		s.Sets = append(s.Sets, slices.Compact(set))
		return set[0] > 0 && len(s.Sets) <= MaxSets
	case head == "you":
		s.You = true
		if qualified {
			s.Receipts = append(s.Receipts, rest)
		}
		return !qualified || rest != ""
	case token == "question":
		s.question = true
		return true
	case head == "off":
		s.Off = rest
		return status.RuleName(rest) != ""
	case head == "on":
		s.on = rest
		return status.RuleName(rest) != ""
	case head == "show":
		s.subjects |= subjectNames[rest]
		return subjectNames[rest] != 0
	case head == "tap":
		id := raft.NodeID(numberAfter("S", rest))
		s.Taps = append(s.Taps, id)
		return id > 0
	case head == "say":
		e, ok := parseExchange(rest)
		s.Said = append(s.Said, e)
		return ok
	case head == "lost":
		name, entry, _ := strings.Cut(rest, ":")
		e := parseEntry(raft.NodeID(numberAfter("S", name)), entry)
		s.Deleted = append(s.Deleted, e)
		return e.Server > 0 && e.Index > 0 && e.Term == 0
	case !qualified && strings.Contains(token, "="):
		key, value, _ := strings.Cut(token, "=")
		s.Writes = append(s.Writes, new(Words).assignment(key, value))
		return key != "" && value != ""
	case qualified:
		return server > 0 && s.addPart(server, rest)
	case server > 0:
		s.Servers = append(s.Servers, server)
		return true
	case numberAfter("t", head) > 0:
		s.Terms = append(s.Terms, raft.Term(numberAfter("t", head)))
		return true
	}
	return s.addPart(0, head)
}

// addPart parses a token that selects an entry ("e2") or the applied values ("v"), and reports
// whether it is valid.
func (s *Spotlight) addPart(server raft.NodeID, name string) bool {
	if name == "v" {
		s.values = append(s.values, server)
		return true
	}
	e := parseEntry(server, name)
	s.Entries = append(s.Entries, e)
	return e.Index > 0
}

// parseEntry parses e2 or e2@3. It returns index 0 for anything else.
func parseEntry(server raft.NodeID, name string) EntrySelector {
	index, term, hasTerm := strings.Cut(name, "@")
	e := EntrySelector{server, raft.Index(numberAfter("e", index)),
		raft.Term(numberAfter("", term))}
	if hasTerm && e.Term == 0 {
		return EntrySelector{}
	}
	return e
}

// numberAfter returns the number that follows a prefix, or 0 if the text has another form.
func numberAfter(prefix, text string) uint64 {
	digits, ok := strings.CutPrefix(text, prefix)
	n, err := strconv.ParseUint(digits, 10, 31)
	if !ok || err != nil {
		return 0
	}
	return n
}

// HasEntry reports whether the spotlight selects an entry of a server.
func (s *Spotlight) HasEntry(id raft.NodeID, i raft.Index, t raft.Term) bool {
	for _, e := range s.Entries {
		if e.Matches(id, i, t) {
			return true
		}
	}
	return slices.Contains(s.Terms, t)
}

// HasReceipt reports whether the spotlight selects one of the visitor's receipts.
func (s *Spotlight) HasReceipt(r *receipts.Receipt) bool {
	return slices.ContainsFunc(s.Receipts, func(name string) bool {
		key, value, isWrite := strings.Cut(name, "=")
		if r.IsAdmin() || key != r.Key {
			return false
		}
		if isWrite {
			return !r.IsRead() && value == r.Value
		}
		return r.IsRead()
	})
}

// HasValues reports whether the spotlight selects a server's applied values.
func (s *Spotlight) HasValues(id raft.NodeID) bool {
	return slices.Contains(s.values, 0) || slices.Contains(s.values, id)
}

// SetsWith returns the number of sets that contain a server.
func (s *Spotlight) SetsWith(id raft.NodeID) (n int) {
	for _, set := range s.Sets {
		if slices.Contains(set, id) {
			n++
		}
	}
	return n
}
