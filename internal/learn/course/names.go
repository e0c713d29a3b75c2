package course

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/raft/trace"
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

// colourNames sets the step's Terms, which give each reference in the caption the colour that it
// has on the canvas.
func (s *Step) colourNames() error {
	s.Terms = map[string]int{}
	for _, name := range Names(s.Text) {
		term, visible, err := s.termOf(name)
		if err != nil {
			return err
		}
		if slices.Contains(s.Hidden, "terms") {
			term = min(term, 0)
		}
		if visible {
			s.Terms[name] = term
		}
	}
	return nil
}

// termOf returns the term of a reference, or -1 for a server that is down. A write is not visible
// if it has not been proposed yet or has been lost.
func (s *Step) termOf(name string) (term int, visible bool, err error) {
	var id raft.NodeID
	var index raft.Index
	scan := func(format string, to ...any) bool {
		_, err := fmt.Sscanf(name+"\n", format+"\n", to...)
		return err == nil
	}

	switch {
	case strings.Contains(name, " = "):
		term, visible = s.termOfWrite(name)
		return term, visible, nil
	case scan("S%d", &id):
		n := s.State.Node(id)
		if n == nil {
			return 0, false, fmt.Errorf("the caption names %s, which is not in the cluster", name)
		}
		term = int(n.Term)
		if !n.Alive {
			term = -1
		}
	case scan("e%d@%d", &index, &term):
		if !s.anyLogHas(index, raft.Term(term)) {
			return 0, false, fmt.Errorf("the caption names %s, which is in no log", name)
		}
	default:
		scan("t%d", &term)
	}
	return term, true, nil
}

// termOfWrite returns the term of a write's log entry, or 0 if only its applied value is visible.
func (s *Step) termOfWrite(write string) (term int, visible bool) {
	for i := range s.State.Nodes {
		n := &s.State.Nodes[i]
		for index := raft.Index(1); index <= n.Log.Last().Index; index++ {
			if found, term := s.writeAt(n, index); found == write &&
				!slices.Contains(s.Hidden, "logs") {
				return int(term), true
			}
		}
	}
	return 0, s.holds("no value " + write + " on none")
}

// writeAt returns the write in a server's log at an index, such as "x = 5", or "" for a no-op.
func (s *Step) writeAt(n *trace.NodeState, index raft.Index) (write string, term raft.Term) {
	term, _ = n.Log.TermAt(index)
	entry, _ := s.Bodies.Get(index, term)
	c, err := machine.DecodeCommand(entry.Data)
	if err != nil {
		return "", term
	}
	return c.Key + " = " + c.Value, term
}

func (s *Step) anyLogHas(index raft.Index, term raft.Term) bool {
	for i := range s.State.Nodes {
		if found, ok := s.State.Nodes[i].Log.TermAt(index); ok && found == term {
			return true
		}
	}
	return false
}
