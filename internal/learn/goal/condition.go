package goal

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/raftarium/raftarium/internal/explain/receipts"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// condition holds if all tests of any one of its alternatives hold.
type condition [][]test

type test struct {
	text    string
	negated bool
	holds   func(*Judge) bool
}

func (c condition) holds(j *Judge) bool {
	return slices.ContainsFunc(c, func(tests []test) bool {
		return !slices.ContainsFunc(tests, func(t test) bool { return t.holds(j) == t.negated })
	})
}

// mentions reports whether the condition contains a test whose source text equals the argument.
func (c condition) mentions(text string) bool {
	return slices.ContainsFunc(slices.Concat(c...), func(t test) bool { return t.text == text })
}

// parseCondition parses tests that are joined by "and" and "or", and negated by "no". "and" binds
// more tightly than "or". The tests are:
//
//	broken electionSafety  the checker has reported a violation of this property
//	erased                 a server has overwritten a committed write
//	undone                 a retried write was committed again after a newer write
//	deposed                a leader stepped down for a candidate that had timed out by itself
//	leader, leader S3      any running server, or S3, is a leader
//	up S3                  S3 is running
//	receipt lost [x = 5]   one of the visitor's requests, or that one, has this receipts.Status
//	event truncated [S2]   a server has made this decision (raft.NoteKind) during the goal
//	term >= 2 [S1]         also commit, applied, last and snapshot; on S1, or on any server
func parseCondition(text string) (c condition, err error) {
	for alternative := range strings.SplitSeq(text, " or ") {
		var tests []test
		for part := range strings.SplitSeq(alternative, " and ") {
			var t test
			t.text, t.negated = strings.CutPrefix(strings.TrimSpace(part), "no ")
			t.holds = parseTest(strings.Fields(t.text))
			if t.holds == nil {
				return nil, fmt.Errorf("cannot parse the goal %q: see parseCondition in "+
					"internal/learn/goal for the tests", part)
			}
			tests = append(tests, t)
		}
		c = append(c, tests)
	}
	return c, nil
}

var quantities = map[string]func(*trace.NodeState) uint64{
	"term":     func(n *trace.NodeState) uint64 { return uint64(n.Term) },
	"commit":   func(n *trace.NodeState) uint64 { return uint64(n.Commit) },
	"applied":  func(n *trace.NodeState) uint64 { return uint64(n.Applied) },
	"last":     func(n *trace.NodeState) uint64 { return uint64(n.Log.Last().Index) },
	"snapshot": func(n *trace.NodeState) uint64 { return uint64(n.Snapshot.Index) },
}

// parseTest returns nil if the words are not a test.
func parseTest(words []string) func(*Judge) bool {
	words, server := cutServer(words)
	switch text := strings.Join(words, " "); {
	case text == "erased" && server == 0:
		return func(j *Judge) bool { return j.erased }
	case len(words) >= 2 && words[0] == "receipt" && server == 0:
		return parseReceipt(words[1], strings.Join(words[2:], " "))
	case text == "undone" && server == 0:
		return func(j *Judge) bool { return j.undone }
	case text == "deposed" && server == 0:
		return func(j *Judge) bool {
			return slices.ContainsFunc(j.elections, func(e election) bool {
				return e.deposed != 0 && !e.asked && !e.won
			})
		}
	case text == "leader":
		return onServer(server, func(n *trace.NodeState) bool {
			return n.Alive && n.Role == raft.Leader
		})
	case text == "up":
		return onServer(server, func(n *trace.NodeState) bool { return n.Alive })
	case len(words) == 2 && words[0] == "broken" && server == 0:
		return func(j *Judge) bool { return slices.Contains(j.broken, words[1]) }
	case len(words) == 2 && words[0] == "event":
		return parseEvent(words[1], server)
	case len(words) == 3 && quantities[words[0]] != nil && words[1] == ">=":
		if least, err := strconv.ParseUint(words[2], 10, 64); err == nil {
			of := quantities[words[0]]
			return onServer(server, func(n *trace.NodeState) bool { return of(n) >= least })
		}
	}
	return nil
}

func parseReceipt(status, pair string) func(*Judge) bool {
	for s := receipts.Waiting; s <= receipts.Stale; s++ {
		if s.String() == status {
			return func(j *Judge) bool {
				return slices.ContainsFunc(j.requests(), func(r receipts.Receipt) bool {
					return r.Status == s && (pair == "" || pair == r.Key+" = "+r.Value)
				})
			}
		}
	}
	return nil
}

func parseEvent(name string, server raft.NodeID) func(*Judge) bool {
	if !slices.ContainsFunc(raft.NoteKinds(), func(k raft.NoteKind) bool {
		return k.String() == name
	}) {
		return nil
	}
	return func(j *Judge) bool {
		return slices.ContainsFunc(j.notes, func(n noted) bool {
			return n.kind.String() == name && (server == 0 || n.node == server)
		})
	}
}

// cutServer removes a trailing "S3" or "on S3". The server is 0 if there is none.
func cutServer(words []string) ([]string, raft.NodeID) {
	last := len(words) - 1
	if last < 1 || words[last][0] != 'S' {
		return words, 0
	}
	id, err := strconv.ParseUint(words[last][1:], 10, 31)
	if err != nil {
		return words, 0
	}
	if words[last-1] == "on" {
		last--
	}
	return words[:last], raft.NodeID(id)
}

// onServer returns a test of one server, or of any server if id is 0.
func onServer(id raft.NodeID, is func(*trace.NodeState) bool) func(*Judge) bool {
	return func(j *Judge) bool {
		for i := range j.state.Nodes {
			if n := &j.state.Nodes[i]; (id == 0 || n.ID == id) && is(n) {
				return true
			}
		}
		return false
	}
}
