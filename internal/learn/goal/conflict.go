package goal

// This file describes two servers that have committed different entries at one index.

import (
	"fmt"
	"slices"

	"github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/internal/text/wordlist"
	"github.com/raftarium/raftarium/raft"
)

// conflict is a commit that differs from the first commit of its index.
type conflict struct {
	index raft.Index
	commit
}

// erasure records that a server has deleted the entry that was first committed at an index.
type erasure struct {
	node  raft.NodeID
	index raft.Index
}

// NewConflict describes a conflict that has arisen since an earlier position, or returns nil.
func (j *Judge) NewConflict(before *Judge) []string {
	if j.conflict == before.conflict {
		return nil
	}
	text := []string{j.conflictText()}
	// A follower acknowledges its committed entries without comparing them. A leader that lacks
	// them can therefore commit an entry that only it has.
	leader := j.state.Node(j.conflict.node)
	entry := facts.Entry{Index: j.conflict.index, Term: j.conflict.term}
	for i := range j.state.Nodes {
		if n := &j.state.Nodes[i]; entry.In(n) == facts.Replaced &&
			facts.Acknowledged(leader, n.ID, entry.Index) {
			return append(text,
				fmt.Sprintf("%v mistook the entry of %v for a copy of its own.", leader.ID, n.ID))
		}
	}
	return text
}

func (j *Judge) conflictText() string {
	c := j.conflict
	return fmt.Sprintf("%v and %v each committed a different entry %d.",
		j.commits[c.index-1].node, c.node, c.index)
}

// describeErasures names the servers that have deleted the earlier entry of the conflict, because
// the stage marks them too. It returns nil if there are none.
func (j *Judge) describeErasures() []string {
	var ids []raft.NodeID
	for _, n := range j.state.Nodes {
		if slices.Contains(j.erasures, erasure{n.ID, j.conflict.index}) {
			ids = append(ids, n.ID)
		}
	}
	if ids == nil {
		return nil
	}
	return []string{fmt.Sprintf("The earlier one was erased on %s.", wordlist.Servers(ids))}
}
