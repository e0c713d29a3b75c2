package world_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/raftarium/raftarium/internal/testenv/worldtest"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// goes has servers go by a configuration from an index on. The entry is in their logs, of a term.
func (st *story) goes(c raft.Configuration, index raft.Index, term raft.Term, who ...raft.NodeID) {
	for _, id := range who {
		from := st.s.Node(id).Log.Last().Index + 1
		st.note(id, raft.Note{Kind: raft.NoteCreated, Term: term, From: from, To: index})
		st.note(id, raft.Note{Kind: raft.NoteConfigured, Index: index, Config: c.Pack()})
	}
}

// commits has servers commit up to an index.
func (st *story) commits(index raft.Index, who ...raft.NodeID) {
	for _, id := range who {
		st.note(id, raft.Note{Kind: raft.NoteCommitAdvanced, Index: index})
	}
}

// acknowledged tells a leader that others have saved its log up to an index.
func (st *story) acknowledged(leader raft.NodeID, index raft.Index, by ...raft.NodeID) {
	for _, id := range by {
		st.note(leader, raft.Note{Kind: raft.NoteProgress, Peer: id, Match: index, Next: index + 1})
	}
}

// joins gives a change from S1, S2 and S3 to S3, S4 and S5 under S1, where all know of it.
func joins(st *story) {
	st.leads(1, 1, nodes(1, 2), 2, 3, 4, 5)
	st.goes(raft.Configuration{Voters: nodes(3, 4, 5), Outgoing: nodes(1, 2, 3)}, 1, 1, 1, 2, 3, 4, 5)
}

// While the configuration is joint both halves count.
func TestWhyWhileJoint(t *testing.T) {
	crash := func(st *story, ids ...raft.NodeID) {
		for _, id := range ids {
			st.tell(trace.Supervisor, 1, trace.Crashed{Node: id})
		}
	}
	for _, c := range []situation{
		{"all are running", 5, func(*story) {}, "S1 leads term 1: The membership change is not " +
			"finished; until it is, two majorities are needed. (6)"},
		{"the new half is gone", 5, func(st *story) {
			st.commits(1, 1)
			crash(st, 4, 5)
		}, "S1 leads term 1 but cannot commit: S1 is in contact with 3 of 3 old and 1 of 3 new " +
			"voters, counting itself, and majorities of both are needed. S4 and S5 are down. " +
			"(5.3)"},
		{"the old half is gone", 5, func(st *story) {
			st.commits(1, 1)
			crash(st, 2, 3)
		}, "S1 leads term 1 but cannot commit: S1 is in contact with 1 of 3 old and 2 of 3 new " +
			"voters, counting itself, and majorities of both are needed. S2 and S3 are down. " +
			"(5.3)"},
		{"it reaches nobody", 5, func(st *story) { st.commits(1, 1); st.cutOff(5, 1) },
			"S1 leads term 1 but cannot commit: S1 is in contact with 1 of 3 old and 0 of 3 " +
				"new voters, counting itself, and majorities of both are needed. S2, S3, S4 and " +
				"S5 are cut off from S1. (5.3)"},
		{"one of each may be away", 5, func(st *story) { st.commits(1, 1); crash(st, 2, 5) },
			"S1 leads term 1: The membership change is not finished; until it is, two " +
				"majorities are needed. S2 and S5 are down. 2 of 3 old and 2 of 3 new voters " +
				"remain, and majorities of both are enough. (6, 5.3)"},
		{"too few of the old ones are at work", 5, func(st *story) { crash(st, 1, 2) },
			"No server can become leader: 1 of 3 old and 3 of 3 new voters can vote, and " +
				"majorities of both are needed. S1 and S2 are down. (5.2)"},
		{"the cut leaves nobody with both", 5, func(st *story) {
			st.note(1, raft.Note{Kind: raft.NoteBecameFollower, Why: raft.WhyNoQuorum, Term: 1})
			st.cutOff(5, 1, 2)
		}, "No server can become leader: No server gets replies from a majority. S1 and S2 are " +
			"cut off from S3, S4 and S5. (5.2)"},
		{"the votes of the new ones alone do not do", 5, func(st *story) {
			crash(st, 1)
			st.asks(4, raft.NoteBecameCandidate, 2, 3, 4, 5)
		}, "S1, the leader of term 1, is down: The membership change is not finished; until it " +
			"is, two majorities are needed. S4 is a candidate in term 2 and has 1 of 3 old " +
			"and 3 of 3 new voters; majorities of both are needed. (6, 5.2)"},
	} {
		c.tell = func(more func(*story)) func(*story) {
			return func(st *story) { joins(st); more(st) }
		}(c.tell)
		c.check(t)
	}
}

func TestAJointEntryIsCountedInBothHalves(t *testing.T) {
	st := of(5)
	joins(st)
	st.acknowledged(1, 1, 4, 5)
	wantPart(t, answer(&st.s, worldtest.AskCommit, 1), "entry 1 is saved on 0 of 3 old and 2 of 3 "+
		"new voters, and majorities of both are needed.")
}

// Who was removed is not counted, not missed and not named, whatever it believes itself; nor does a
// learner count.
func TestWhyLeavesOutTheRemoved(t *testing.T) {
	rest := raft.Configuration{Voters: nodes(2, 3, 4)}
	removed := func(st *story) {
		st.leads(2, 1, nodes(2, 3), 1, 3, 4)
		st.goes(rest, 1, 1, 2, 3, 4) // S1 does not hear of it any more
		st.commits(1, 2, 3, 4)
	}
	for _, c := range []situation{
		{"it has gone", 4, func(st *story) {
			removed(st)
			st.tell(trace.Supervisor, 1, trace.Crashed{Node: 1})
		}, "S2 leads term 1: It commits a new entry once 2 of 3 servers have saved it. (5.3)"},
		{"another voter is away", 4, func(st *story) {
			removed(st)
			st.tell(trace.Supervisor, 1, trace.Crashed{Node: 1})
			st.tell(trace.Supervisor, 1, trace.Crashed{Node: 4})
		}, "S2 leads term 1: S4 is down. 2 of 3 servers remain, and 2 are enough. (5.3)"},
		{"it does not help", 4, func(st *story) {
			removed(st)
			st.cutOff(4, 3, 4)
		}, "S2 leads term 1 but cannot commit: S2 is in contact with 1 of 3 voters, counting " +
			"itself, and 2 are needed. S3 and S4 are cut off from S2. (5.3)"},
		{"it would be the first to stand", 4, func(st *story) {
			removed(st)
			st.tell(trace.Supervisor, 1, trace.Crashed{Node: 2})
			st.note(1, raft.Note{Kind: raft.NoteDeadlineSet, Left: 10 * raft.Millisecond})
			st.note(3, raft.Note{Kind: raft.NoteDeadlineSet, Left: 90 * raft.Millisecond})
		}, "S2, the leader of term 1, is down: A server needs 2 of 3 votes to become leader. " +
			"(5.2)"},
		{"it stands in a term of its own", 4, func(st *story) {
			removed(st)
			st.tell(trace.Supervisor, 1, trace.Crashed{Node: 2})
			st.asks(1, raft.NoteBecameCandidate, 7, 1)
		}, "S2, the leader of term 1, is down: A server needs 2 of 3 votes to " +
			"become leader. (5.2)"},
		{"the leader itself was removed", 4, func(st *story) {
			st.leads(1, 1, nodes(1, 2, 3), 2, 3, 4)
			st.goes(rest, 1, 1, 1, 2, 3, 4)
			st.acknowledged(1, 1, 2)
		}, "S1 leads term 1: It commits a new entry once 2 of 3 voters have saved it. (5.3)"},
		{"the leader was removed and has stopped leading", 4, func(st *story) {
			st.leads(1, 1, nodes(1, 2, 3), 2, 3, 4)
			st.goes(rest, 1, 1, 1, 2, 3, 4)
			st.commits(1, 1)
			st.note(1, raft.Note{Kind: raft.NoteBecameFollower, Why: raft.WhyNoQuorum, Term: 1})
		}, "There is no leader: A server needs 2 of 3 votes to become leader. (5.2)"},
		{"a learner has it and does not count", 3, func(st *story) {
			st.leads(1, 1, nodes(1, 2), 2, 3)
			st.goes(raft.Configuration{Voters: nodes(1, 2, 3), Learners: nodes(4)}, 1, 1, 1, 2, 3)
			st.acknowledged(1, 1, 4)
		}, "S1 leads term 1: It commits a new entry once 2 of 3 servers have saved it. (5.3)"},
	} {
		c.check(t)
	}
}

// A configuration of a later term is newer, wherever it stands: the one of an old leader was never
// committed.
func TestWhyGoesByTheNewestConfiguration(t *testing.T) {
	st := of(3)
	st.leads(1, 1, nodes(1, 2), 2, 3)
	st.goes(raft.Configuration{Voters: nodes(1)}, 5, 1, 1)
	st.tell(trace.Supervisor, 1, trace.Crashed{Node: 1})
	st.leads(2, 2, nodes(2, 3), 3)
	st.goes(raft.Configuration{Voters: nodes(2, 3)}, 3, 2, 2, 3)
	st.tell(trace.Supervisor, 1, trace.Crashed{Node: 2})
	const want = "No server can become leader: 1 of 2 servers can vote, and 2 are needed. S1 " +
		"and S2 are down. (5.2)" // S1 would elect itself under its own configuration
	title, text, section := worldtest.Why(&st.s)
	if diff := cmp.Diff(want, title+": "+text+" ("+section+")"); diff != "" {
		t.Error(diff)
	}
}

// A leader is judged by its own configuration: a newer one that it never heard of is of no effect.
func TestWhyGoesByTheLeadersConfiguration(t *testing.T) {
	st := of(3)
	st.leads(3, 2, nodes(3, 2))
	st.goes(raft.Configuration{Voters: nodes(3)}, 1, 2, 3)
	st.cutOff(3, 3)
	st.leads(1, 3, nodes(1, 2), 2)
	const want = "S1 leads term 3: S3 still believes that it leads term 2. S3 is cut off " +
		"from S1. 2 of 3 servers remain, and 2 are enough. (5.1, 5.3)"
	title, text, section := worldtest.Why(&st.s)
	if diff := cmp.Diff(want, title+": "+text+" ("+section+")"); diff != "" {
		t.Error(diff)
	}
}

// A side can elect and commit only with both halves.
func TestSidesWhileJoint(t *testing.T) {
	st := of(6)
	joins(st)
	st.cutOff(6, 1, 2)
	want := []worldtest.Side{{Nodes: nodes(1, 2), Up: 2, Of: 5}, {Nodes: nodes(3, 4, 5), Up: 3, Of: 5}}
	if diff := cmp.Diff(want, worldtest.Sides(&st.s)); diff != "" {
		t.Error(diff)
	}
	st = of(6)
	joins(st)
	st.cutOff(6, 1, 5)
	want = []worldtest.Side{{Nodes: nodes(1, 5), Up: 2, Of: 5},
		{Nodes: nodes(2, 3, 4), Up: 3, Of: 5, Can: true}}
	if diff := cmp.Diff(want, worldtest.Sides(&st.s)); diff != "" {
		t.Error(diff)
	}
}
