package goal

// This file reports facts about the cluster's state, and how it differs from an earlier state.

import (
	"fmt"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/internal/explain/assessment"
	"github.com/raftarium/raftarium/internal/explain/receipts"
	"github.com/raftarium/raftarium/internal/explain/status"
	"github.com/raftarium/raftarium/internal/text/wordlist"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// MissingWrite returns the statement that a server lacks a committed write, such as x = 5. It
// returns the zero Statement if the server has them all.
func (j *Judge) MissingWrite(n *trace.NodeState) status.Statement {
	has := j.writesIn(n, 0)
	for i, c := range j.commits {
		e := assessment.Entry{Index: raft.Index(i + 1), Term: c.term}
		if write := j.writeAt(e.Index, e.Term); write != "" && e.Index > n.Log.Base.Index &&
			!slices.Contains(has, write) {
			return j.aboutWrite(status.LacksEntry, n.ID, e)
		}
	}
	return status.Statement{}
}

// UnsavedWrite returns the statement that a server has a write only in memory. It returns the zero
// Statement if the server has saved them all.
func (j *Judge) UnsavedWrite(n *trace.NodeState) status.Statement {
	for i := max(n.SavedLast.Index, n.Log.Base.Index) + 1; i <= n.Log.Last().Index; i++ {
		if term, _ := n.Log.TermAt(i); j.writeAt(i, term) != "" {
			return j.aboutWrite(status.OnlyInMemory, n.ID, assessment.Entry{Index: i, Term: term})
		}
	}
	return status.Statement{}
}

func (j *Judge) aboutWrite(kind *status.Kind, id raft.NodeID, e assessment.Entry) status.Statement {
	a := j.Assess()
	s := kind.About(a, status.Subject{Server: a.Server(id), Entry: e})
	s.EntryName = j.writeAt(e.Index, e.Term)
	return s
}

// writesIn returns the writes in a server's log after the given index.
func (j *Judge) writesIn(n *trace.NodeState, after raft.Index) (writes []string) {
	for index := max(after, n.Log.Base.Index) + 1; index <= n.Log.Last().Index; index++ {
		term, _ := n.Log.TermAt(index)
		if write := j.writeAt(index, term); write != "" {
			writes = append(writes, write)
		}
	}
	return writes
}

// comparison collects sentences about the differences between two positions of a run.
type comparison struct {
	before, now *Judge
	text        []string
}

// Changes describes what has happened to requests, writes and members since an earlier position.
// The most important sentence is first.
func (j *Judge) Changes(before *Judge) []string {
	c := comparison{before: before, now: j}
	for _, old := range before.requests() {
		for i, r := range j.requests() {
			isSameRequest := r.At == old.At && r.Client == old.Client
			isConfirmedOrBroken := r.Status == receipts.Confirmed || r.Status.Broken()
			if isSameRequest && r.Status != old.Status && isConfirmedOrBroken {
				c.text = append(c.text, j.describeLateAnswer(i))
			}
		}
	}

	var known []string
	for i := range before.state.Nodes {
		known = append(known, before.writesIn(&before.state.Nodes[i], 0)...)
	}
	c.add("has %s now.", "have %s now.", func(old, n *trace.NodeState) string {
		write := firstMissing(j.writesIn(n, old.Log.Base.Index), before.writesIn(old, 0))
		return when(slices.Contains(known, write), write)
	})

	c.add("no longer has %s.", "no longer have %s.", func(old, n *trace.NodeState) string {
		// Skip the entries up to n.Log.Base. A snapshot has replaced them, so their absence from
		// the log does not show that the server has lost their writes.
		return firstMissing(before.writesIn(old, n.Log.Base.Index), j.writesIn(n, 0))
	})

	c.add("counts %s voters now.", "count %s voters now.",
		func(old, n *trace.NodeState) string {
			voters := len(n.Configuration().Voters)
			return when(voters != len(old.Configuration().Voters), fmt.Sprintf("%d", voters))
		})
	return c.text
}

// TermChanges is like Changes, but describes leaders and terms.
func (j *Judge) TermChanges(before *Judge) []string {
	c := comparison{before: before, now: j}
	now := j.Assess()
	for _, old := range before.Assess().Servers {
		if s := now.Server(old.ID); old.Leads() && s.Runs() && !s.Leads() {
			c.text = append(c.text, fmt.Sprintf("%v no longer leads.", s.ID))
		}
	}
	c.add("has an entry of term %s now.", "have an entry of term %s now.",
		func(old, n *trace.NodeState) string {
			term := n.Log.Last().Term
			return when(term > old.Log.Last().Term, fmt.Sprintf("%d", term))
		})
	c.add("is in term %s now.", "are in term %s now.", func(old, n *trace.NodeState) string {
		return when(n.Term != old.Term, fmt.Sprintf("%d", n.Term))
	})
	return c.text
}

// add appends a sentence about the first nonempty result of change. The sentence names all servers
// that have this result.
func (c *comparison) add(singular, plural string, change func(old, n *trace.NodeState) string) {
	var ids []raft.NodeID
	first := ""
	for i := range c.before.state.Nodes {
		old := &c.before.state.Nodes[i]
		result := change(old, c.now.state.Node(old.ID))
		if result != "" && (first == "" || result == first) {
			first, ids = result, append(ids, old.ID)
		}
	}
	predicate := plural
	if len(ids) == 1 {
		predicate = singular
	}
	if len(ids) > 0 {
		predicate = strings.Replace(predicate, "%s", first, 1)
		c.text = append(c.text, wordlist.Servers(ids)+" "+predicate)
	}
}

// firstMissing returns the first of the items that is not in the list, or "".
func firstMissing(items, list []string) string {
	for _, item := range items {
		if !slices.Contains(list, item) {
			return item
		}
	}
	return ""
}

func when(condition bool, text string) string {
	if condition {
		return text
	}
	return ""
}
