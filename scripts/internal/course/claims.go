package course

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/raft/trace"
)

// checkClaims verifies the step's "entry" and "value" lines against the simulated cluster state.
func (s *Step) checkClaims() error {
	if len(s.claims)+s.expects == 0 {
		return errors.New("nothing checks the caption: add an expect, entry or value line")
	}
	for _, claim := range s.claims {
		kind, rest, _ := strings.Cut(claim, " ")
		write, servers, _ := strings.Cut(rest, " on ")
		want, err := parseServers(servers)
		if err != nil {
			return err
		}
		var got []raft.NodeID
		for i := range s.State.Nodes {
			n := &s.State.Nodes[i]
			_, logged := s.findEntry(n, write)
			if kind == "entry" && logged || kind == "value" && s.hasValue(n, write) {
				got = append(got, n.ID)
			}
		}
		if !slices.Equal(got, want) {
			return fmt.Errorf("%q does not hold: it is true of %v", claim, got)
		}
	}
	return nil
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

// findEntry returns the position of a write in a server's log.
func (s *Step) findEntry(n *trace.NodeState, write string) (raft.Mark, bool) {
	for index := raft.Index(1); index <= n.Log.Last().Index; index++ {
		if found, term := s.writeAt(n, index); found == write {
			return raft.Mark{Index: index, Term: term}, true
		}
	}
	return raft.Mark{}, false
}

// hasValue reports whether a server is running and its state machine reflects write, a text such as
// "x = 5". That is the case if write is the last write to its key that the server has applied.
func (s *Step) hasValue(n *trace.NodeState, write string) bool {
	key, _, _ := strings.Cut(write, " = ")
	for index := n.Applied; n.Alive && index > 0; index-- {
		if found, _ := s.writeAt(n, index); strings.HasPrefix(found, key+" = ") {
			return found == write
		}
	}
	return false
}
