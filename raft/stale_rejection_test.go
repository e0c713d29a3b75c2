package raft_test

import (
	"testing"

	"github.com/raftarium/raftarium/raft"
)

// S2 has lost its data, and S3 does not respond. S2 must not count towards the commit of the regain
// entry, even after it has rejected a request that S1 sent in an earlier term.
func TestAStaleRejectionDoesNotEndAFollowersRecovery(t *testing.T) {
	for _, skip := range []bool{true, false} {
		r := newRig(t, 3, func(c *raft.Config) { c.SkipStaleRejections = skip })
		r.lead(1)
		before, id := r.m(1).node.Status(), uint64(1000)
		reply := func(body *raft.AppendEntriesReply) {
			id++
			r.step(1, raft.Input{Kind: raft.InputReceive, Message: raft.Message{ID: id, Group: r.m(1).cfg.Group,
				From: 2, FromBoot: 9, To: 1, ToBoot: before.Boot, Term: before.Term, Body: body}})
		}
		reply(&raft.AppendEntriesReply{Rejected: before.Last.Index, Why: raft.WhyLogTooShort, Forgot: true})
		reply(&raft.AppendEntriesReply{Success: true, Match: before.Last.Index + 1, Forgot: true})
		reply(&raft.AppendEntriesReply{Why: raft.WhyStaleTerm})
		r.saveAll()
		// Without the setting, released simulations must keep the old behaviour.
		if counted := r.m(1).node.Status().Commit > before.Commit; counted == skip {
			t.Errorf("with SkipStaleRejections %v, S2 counts towards a commit: %v", skip, counted)
		}
	}
}
