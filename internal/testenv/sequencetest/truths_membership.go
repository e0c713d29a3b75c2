package sequencetest

// This file lists the statements that are true of a membership change.

import (
	"slices"
	"strings"

	"github.com/raftarium/raftarium/raft"
)

// addChange covers a request such as "+S4".
func (t *truths) addChange(change string) {
	for sign, format := range map[string]string{"+": "(add voter %s)", "-": "(remove %s)",
		"~": "(%s as learner)"} {
		server, found := strings.CutPrefix(change, sign)
		t.addIf(found, format, server)
	}
}

func (c *checker) addConfiguration(t *truths, old, next raft.Configuration) {
	t.addIf(!next.Joint(), "voters {%s}", c.names(next.Voters))
	t.add("joint voters {%s} and {%s}", c.names(next.Outgoing), c.names(next.Voters))
	t.add("learners {%s}", c.names(next.Learners))
	t.addIf(next.Joint(), "by joint consensus")
	t.addIf(old.Joint() && !next.Joint(), "ends joint consensus")
	for _, id := range next.Voters {
		t.addIf(!old.Voter(id), "makes %s a voter", c.name(id))
	}
	for _, id := range next.Learners {
		t.addIf(!slices.Contains(old.Learners, id), "makes %s a learner", c.name(id))
	}
	for _, id := range old.Members() {
		stays := slices.Contains(next.Voters, id) || slices.Contains(next.Learners, id)
		t.addIf(!stays, "removes %s", c.name(id))
	}
}
