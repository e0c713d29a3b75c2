package world_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/raftarium/raftarium/internal/testenv/worldtest"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// of gives a story in which n servers have started.
func of(n raft.NodeID) *story {
	st := &story{}
	var members []raft.NodeID
	for id := range n {
		members = append(members, id+1)
	}
	for _, id := range members {
		st.tell(id, 1, trace.Started{Members: members})
	}
	return st
}

// leads tells that a server has won a term by the votes of others, and who follows it.
func (st *story) leads(who raft.NodeID, term raft.Term, by []raft.NodeID, follow ...raft.NodeID) {
	st.note(who, raft.Note{Kind: raft.NoteBecameCandidate, Term: term})
	for i, id := range by {
		st.note(who, raft.Note{Kind: raft.NoteVoteCounted, Term: term, Peer: id,
			Count: uint32(i + 1)})
	}
	st.note(who, raft.Note{Kind: raft.NoteBecameLeader, Term: term, Count: uint32(len(by))})
	for _, id := range follow {
		st.note(id, raft.Note{Kind: raft.NoteBecameFollower, Why: raft.WhyLeaderFound, Term: term,
			Peer: who})
	}
}

// cutOff cuts servers from all others of n, both ways, and not from each other.
func (st *story) cutOff(n raft.NodeID, ids ...raft.NodeID) {
	in := map[raft.NodeID]bool{}
	for _, id := range ids {
		in[id] = true
	}
	for a := raft.NodeID(1); a <= n; a++ {
		for b := raft.NodeID(1); b <= n; b++ {
			if in[a] && !in[b] {
				st.tell(trace.Network, 1, trace.LinkSet{From: a, To: b, Link: trace.Link{Cut: true}})
				st.tell(trace.Network, 1, trace.LinkSet{From: b, To: a, Link: trace.Link{Cut: true}})
			}
		}
	}
}

func nodes(ids ...raft.NodeID) []raft.NodeID { return ids }

// asks tells that a server asks for pre-votes, or stands for a term, and who has answered.
func (st *story) asks(who raft.NodeID, kind raft.NoteKind, term raft.Term, yes ...raft.NodeID) {
	st.note(who, raft.Note{Kind: kind, Term: term, Why: raft.WhyElectionTimeout})
	for i, id := range yes {
		st.note(who, raft.Note{Kind: raft.NoteVoteCounted, Term: term, Peer: id,
			Count: uint32(i + 1)})
	}
}

// situation is a cluster of n, what happened to it, and why it is as it is.
type situation struct {
	name string
	n    raft.NodeID
	tell func(*story)
	want string
}

func (c *situation) check(t *testing.T) {
	t.Helper()
	st := of(c.n)
	c.tell(st)
	title, text, section := worldtest.Why(&st.s)
	if diff := cmp.Diff(c.want, title+": "+text+" ("+section+")"); diff != "" {
		t.Errorf("%s:\n%s", c.name, diff)
	}
}

func TestAnUnreachableFollowerIsNotReceivingASnapshot(t *testing.T) {
	for state, fault := range map[string]func(*story){
		"down":            func(st *story) { st.tell(trace.Supervisor, 1, trace.Crashed{Node: 3}) },
		"paused":          func(st *story) { st.tell(trace.Supervisor, 1, trace.Paused{Node: 3}) },
		"cut off from S1": func(st *story) { st.cutOff(3, 3) },
	} {
		c := situation{state, 3, func(st *story) {
			compactedLeader(st)
			fault(st)
		}, "S1 leads term 1: S3 is " + state + ". 2 of 3 servers remain, and 2 are enough. S3 " +
			"needs a snapshot: it lacks entries that are no longer in the leader's log. (5.3, 7)"}
		c.check(t)
	}
}

// compactedLeader makes S1 the leader of three servers, with a compacted log that S3 lacks.
func compactedLeader(st *story) {
	st.leads(1, 1, nodes(1, 2), 2, 3)
	st.takes(1, 1, 1, 1, 2)
	st.note(1, raft.Note{Kind: raft.NoteCommitAdvanced, Index: 1})
	st.note(1, raft.Note{Kind: raft.NoteCompacted, Index: 1, LogTerm: 1})
}

// Why a leader leads, and what keeps it from its work.
func TestWhyOfLeaders(t *testing.T) {
	for _, c := range []situation{
		{"all follow, and nothing is written", 3, func(st *story) {
			st.leads(1, 1, nodes(1, 2), 2, 3)
		}, "S1 leads term 1: It won with the votes of S1 and S2 (2 of 3). It commits a new " +
			"entry once 2 of 3 servers have saved it. (5.2, 5.3)"},
		{"alone in its cluster", 1, func(st *story) {
			st.leads(1, 1, nodes(1))
			st.note(1, raft.Note{Kind: raft.NoteCreated, Term: 1, From: 1, To: 1})
			st.note(1, raft.Note{Kind: raft.NoteCommitAdvanced, Index: 1})
		}, "S1 leads term 1: It commits a new entry as soon as it has saved it. ()"},
		{"an election that was not seen", 3, func(st *story) {
			st.note(1, raft.Note{Kind: raft.NoteBecameLeader, Term: 4})
			st.note(2, raft.Note{Kind: raft.NoteBecameFollower, Term: 4, Peer: 1})
			st.note(3, raft.Note{Kind: raft.NoteBecameFollower, Term: 4, Peer: 1})
		}, "S1 leads term 4: It commits a new entry once 2 of 3 servers have saved it. (5.3)"},
		{"more votes than names", 7, func(st *story) {
			st.leads(1, 1, nodes(1, 2, 3, 4, 5, 6), 2, 3, 4, 5, 6, 7)
		}, "S1 leads term 1: It won with the votes of 6 servers (6 of 7). It commits a new " +
			"entry once 4 of 7 servers have saved it. (5.2, 5.3)"},
		{"a follower needs a snapshot", 3, compactedLeader, "S1 leads term 1: S3 needs a " +
			"snapshot: it lacks entries that are no longer in the leader's log. (7)"},
		{"many are away for many reasons", 7, func(st *story) {
			st.leads(1, 1, nodes(1, 2, 3, 4), 2, 3, 4, 5, 6, 7)
			st.tell(trace.Supervisor, 1, trace.Crashed{Node: 2})
			st.tell(trace.Supervisor, 1, trace.Crashed{Node: 3})
			st.tell(trace.Supervisor, 1, trace.Paused{Node: 4})
			st.tell(trace.FirstHub, 1, trace.Silent{Node: 5})
			st.tell(6, 1, trace.Missed{Count: 1})
			st.cutOff(7, 7)
		}, "S1 leads term 1 but cannot commit: S2 and S3 are down. S4 is paused. S7 is cut off " +
			"from S1, S5 and S6. ()"},
		{"as many are away as can be", 7, func(st *story) {
			st.leads(1, 1, nodes(1, 2, 3, 4), 2, 3, 4, 5, 6, 7)
			st.tell(trace.Supervisor, 1, trace.Crashed{Node: 2})
			st.tell(trace.Supervisor, 1, trace.Crashed{Node: 3})
			st.tell(trace.Supervisor, 1, trace.Paused{Node: 4})
		}, "S1 leads term 1: S2 and S3 are down. S4 is paused. 4 of 7 servers remain, and 4 " +
			"are enough. (5.3)"},
		{"silent and unknown ones", 5, func(st *story) {
			st.leads(1, 1, nodes(1, 2, 3), 2, 3, 4, 5)
			st.tell(trace.FirstHub, 1, trace.Silent{Node: 4})
			st.tell(5, 1, trace.Missed{Count: 1})
		}, "S1 leads term 1: It won with the votes of S1, S2 and S3 (3 of 5). It commits a new " +
			"entry once 3 of 5 servers have saved it. The state of S4 and S5 is not known " +
			"here. (5.2, 5.3)"},
		{"it reaches a minority", 5, func(st *story) {
			st.leads(1, 1, nodes(1, 2, 3), 2, 3, 4, 5)
			st.cutOff(5, 1, 2)
		}, "S1 leads term 1 but cannot commit: S1 is in contact with 2 of 5 servers, counting " +
			"itself, and 3 are needed. S3, S4 and S5 are cut off from S1. (5.3)"},
		{"an old leader with a minority", 5, func(st *story) {
			st.leads(1, 1, nodes(1, 2, 3), 2)
			st.cutOff(5, 1, 2)
			st.leads(3, 2, nodes(3, 4, 5), 4, 5)
		}, "S3 leads term 2: S1 still believes that it leads term 1. S1 and S2 are cut off " +
			"from S3. 3 of 5 servers remain, and 3 are enough. (5.1, 5.3)"},
		{"a log with other entries", 3, func(st *story) {
			st.leads(3, 1, nodes(2, 3), 1, 2)
			st.takes(3, 1, 1, 1, 2, 3)
			st.takes(3, 2, 1, 1)
			st.leads(2, 2, nodes(2, 3), 1, 3)
			st.takes(2, 2, 2, 2, 3)
			st.note(2, raft.Note{Kind: raft.NoteCommitAdvanced, Index: 2})
		}, "S2 leads term 2: It won with the votes of S2 and S3 (2 of 3). It commits a new " +
			"entry once 2 of 3 servers have saved it. From entry 2 on, the log of S1 is " +
			"different; the leader will replace those entries. (5.2, 5.3)"},
		{"a promise is broken, and a graver one", 3, func(st *story) {
			st.tell(trace.Supervisor, 1, trace.Violation{Check: "votesKept", Text: "A vote went twice."})
			st.tell(trace.Supervisor, 1, trace.Violation{Check: "electionSafety", Section: "5.2",
				Text: "S1 and S3 both became leader of term 1."})
		}, "A promise of Raft is broken: S1 and S3 both became leader of term 1. (5.2)"},
		{"an old leader that will hear of it", 3, func(st *story) {
			st.leads(1, 1, nodes(1, 2), 2, 3)
			st.leads(2, 2, nodes(2, 3), 3)
		}, "S2 leads term 2: S1 still believes that it leads term 1. (5.1)"},
	} {
		c.check(t)
	}
}

// Why nobody leads.
func TestWhyOfElections(t *testing.T) {
	const preVote, candidate = raft.NoteBecamePreCand, raft.NoteBecameCandidate
	for _, c := range []situation{
		{"just started", 3, func(*story) {},
			"There is no leader: A server needs 2 of 3 votes to become leader. " +
				"(5.2)"},
		{"one is down, and a cut is too much", 5, func(st *story) {
			st.tell(trace.Supervisor, 1, trace.Crashed{Node: 1})
			st.cutOff(5, 2, 4)
		}, "No server can become leader: No server gets replies from a majority. S1 is down. " +
			"S3 and S5 are cut off from S2 and S4. (5.2)"},
		{"all are apart, and many", 7, func(st *story) {
			for id := range raft.NodeID(7) {
				st.cutOff(7, id+1)
			}
		}, "No server can become leader: No server gets replies from a majority. (5.2)"},
		{"pre-votes", 3, func(st *story) { st.asks(2, preVote, 1, 2) },
			"There is no leader: S2 asks whether it would win term 1. A server needs 2 of 3 " +
				"votes to become leader. (thesis 9.6, 5.2)"},
		{"a no", 3, func(st *story) {
			st.asks(2, candidate, 1, 2)
			st.note(2, raft.Note{Kind: raft.NoteVoteDenied, Term: 1, Peer: 3,
				Why: raft.WhyLogBehindIndex})
		}, "There is no leader: S2 is a candidate in term 1 and has 1 of 3 votes; 2 are " +
			"needed. (5.2)"},
		{"a split vote", 4, func(st *story) {
			st.asks(2, candidate, 1, 2, 1)
			st.asks(3, candidate, 1, 3, 4)
		}, "There is no leader: S2 is a candidate in term 1 and has 2 of 4 votes; 3 are " +
			"needed. S3 is a candidate in term 1 and has 2 of 4 votes; 3 are needed. (5.2)"},
		{"the higher term first", 3, func(st *story) {
			st.asks(1, candidate, 1, 1)
			st.asks(2, candidate, 2, 2)
		}, "There is no leader: S2 is a candidate in term 2 and has 1 of 3 votes; 2 are " +
			"needed. S1 is a candidate in term 1 and has 1 of 3 votes; 2 are needed. (5.2)"},
		{"who stands goes before who asks", 3, func(st *story) {
			st.asks(1, preVote, 1, 1)
			st.asks(2, candidate, 1, 2)
		}, "There is no leader: S2 is a candidate in term 1 and has 1 of 3 votes; 2 are " +
			"needed. S1 asks whether it would win term 1. (5.2, thesis 9.6)"},
		{"it reaches nobody", 3, func(st *story) {
			st.asks(3, candidate, 1, 3)
			st.cutOff(3, 3)
		}, "There is no leader: A server needs 2 of 3 votes to become leader. (5.2)"},
		{"it reaches too few", 5, func(st *story) {
			st.asks(4, preVote, 1, 4)
			st.cutOff(5, 4, 5)
		}, "There is no leader: A server needs 3 of 5 votes to become leader. (5.2)"},
	} {
		c.check(t)
	}
}
