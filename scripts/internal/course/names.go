package course

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/raft"
)

// namePattern matches the references in a caption: [text|token], a server, a write, or a term in
// any of the page's languages. static/features/course/caption.js must use the same pattern.
var namePattern = regexp.MustCompile(
	`\[[^|\]]+\|([^\]]+)\]|(S\d|[a-z] = \d)|(?:[Tt]erm|任期) (\d)`)

// Names returns the references in a caption, in order: "S1", "x = 5", "t2" for term 2, or the token
// of a [text|token].
func Names(caption string) (names []string) {
	for _, m := range namePattern.FindAllStringSubmatch(caption, -1) {
		names = append(names, cmp.Or(m[1], m[2], "t"+m[3]))
	}
	return names
}

// resolveNames sets the step's Spotlight and Terms from the references in its caption.
func (s *Step) resolveNames() error {
	s.Terms = map[string]int{}
	tokens := slices.Clone(s.light)
	for _, name := range Names(s.Text) {
		token, term, err := s.resolve(name)
		if err != nil {
			return err
		}
		if token == "" {
			continue
		}
		if slices.Contains(s.Hidden, "terms") {
			term = min(term, 0)
		}
		s.Terms[name] = term
		// Highlighting all of a term's servers and entries would distract from the caption's
		// subject, so "term 2" is only coloured in the text. [term 2|t2] also highlights them.
		colourOnly := token[0] == 't' && !strings.Contains(s.Text, "|"+token+"]")
		if !s.lightOnly && !colourOnly && !slices.Contains(tokens, token) {
			tokens = append(tokens, token)
		}
	}
	if s.Action != nil {
		for _, id := range s.Action.Taps {
			tokens = append(tokens, "tap:"+id.String())
		}
	}
	s.Spotlight = strings.Join(tokens, " ")
	return nil
}

// resolve returns the spotlight token and the term for a reference. The token is empty for a write
// that is not visible, because it has not been made yet or has been lost.
func (s *Step) resolve(name string) (token string, term int, err error) {
	var id raft.NodeID
	var index raft.Index
	scan := func(format string, to ...any) bool {
		_, err := fmt.Sscanf(name+"\n", format+"\n", to...)
		return err == nil
	}
	switch {
	case strings.Contains(name, " = "):
		token, term = s.resolveWrite(name)
	case scan("S%d", &id):
		n := s.State.Node(id)
		if n == nil {
			return "", 0, fmt.Errorf("the caption names %s, which is not in the cluster", name)
		}
		if token, term = name, int(n.Term); !n.Alive {
			term = -1
		}
	case scan("e%d@%d", &index, &term):
		if token = name; !s.anyLogHas(index, raft.Term(term)) {
			return "", 0, fmt.Errorf("the caption names %s, which is in no log", name)
		}
	default:
		token = name
		scan("t%d", &term)
	}
	return token, term, nil
}

// resolveWrite returns the spotlight token of a write's log entry. If logs are hidden, it returns
// tokens for the servers that have applied the write.
func (s *Step) resolveWrite(write string) (token string, term int) {
	var values []string
	for i := range s.State.Nodes {
		n := &s.State.Nodes[i]
		if at, ok := s.findEntry(n, write); ok && !slices.Contains(s.Hidden, "logs") {
			return fmt.Sprintf("e%d@%d", at.Index, at.Term), int(at.Term)
		}
		if s.hasValue(n, write) {
			values = append(values, n.ID.String()+":v")
		}
	}
	return strings.Join(values, " "), 0
}

func (s *Step) anyLogHas(index raft.Index, term raft.Term) bool {
	for i := range s.State.Nodes {
		if found, ok := s.State.Nodes[i].Log.TermAt(index); ok && found == term {
			return true
		}
	}
	return false
}
