package statereader

// This file shows what is known only about the programs of package jsraft: their role, their
// election timer, and the variables that have the names of Figure 2 of the Raft paper.

import (
	"github.com/raftarium/raftarium/internal/lab/variables"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// Complete adds to the confirmed variables those that have the paper's names and initial values. An
// unfinished program sends too few messages to confirm them. As with any variable, a message that
// contradicts one ends its use.
func (t *Trial) Complete(f Fields) Fields {
	initial := t.initial
	if initial == nil {
		return f
	}
	if initial.Value("role") != "" {
		f.role = "role"
	}
	if initial.Value("currentTerm") != "" {
		f.term = number{name: "currentTerm"}
	}
	if f.vote.name == "" && initial.Value("votedFor") != "" {
		f.vote = number{name: "votedFor"}
	}
	if f.commit.name == "" && initial.Value("commitIndex") == "0" {
		f.commit = number{name: "commitIndex"}
	}
	if length, ok := initial.Length("log"); ok && length <= 1 && f.log.name == "" {
		f.log = logLayout{name: "log", term: ".term", value: ".command", shift: int64(1 - length),
			hasDummy: length == 1}
	}
	return f
}

var roles = map[string]raft.Role{`"follower"`: raft.Follower, `"candidate"`: raft.Candidate,
	`"leader"`: raft.Leader}

// readRole returns a server's role, and reports whether it is known.
func (f *Fields) readRole(s *variables.Set) (raft.Role, bool) {
	role, ok := roles[s.Value(f.role)]
	return role, ok && f.role != ""
}

// SetElectionTimer follows Executed. The server's election timer fires at due, which is 0 if the
// timer is not set or not known.
func (o *Overlay) SetElectionTimer(id raft.NodeID, due raft.Time) {
	o.servers[id-1].process.electionDue = due
}

func (o *Overlay) showElectionTimer(s *server, shown *trace.NodeState) {
	due := s.process.electionDue
	isStopped := due == 0 && shown.Deadline > o.now
	hasNewDeadline := due > o.now && due != shown.Deadline
	if shown.Role == raft.Leader || (!isStopped && !hasNewDeadline) {
		return
	}

	n := raft.Note{Kind: raft.NoteDeadlineSet, Left: max(due-o.now, 0)}
	if s.answersAppend {
		n.Why, n.Peer = raft.WhyHeardLeader, shown.Leader
	}
	o.note(s, trace.Sampled, n)
}
