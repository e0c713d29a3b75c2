package assessment

import (
	"slices"
	"strings"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// Guarantees says whether the servers can be relied on to follow Raft.
type Guarantees struct {
	// Rule is the ID of the bug that is enabled in the run, or "".
	Rule string
	// Inferred is set if the servers run a user's program, of which only the messages are known.
	Inferred bool
	// Violation is the violation that says most, among those that the property checks have found.
	// Its Check is "" if there is none.
	Violation Violation
}

// Violation is a finding of the property checks.
type Violation struct{ Check, Text, Section string }

// Hold reports whether Raft's guarantees hold. Nothing is predicted unless they do.
func (g *Guarantees) Hold() bool { return g.Rule == "" && !g.Inferred && !g.Broken() }

// Broken reports whether a property check has failed.
func (g *Guarantees) Broken() bool { return g.Violation.Check != "" }

// DisabledRule returns the ID of the bug that is enabled in a run, or "". A header has it as the
// parameter "bug" of its address.
func DisabledRule(h *trace.Header) string {
	_, query, _ := strings.Cut(h.URI, "?")
	for parameter := range strings.SplitSeq(query, "&") {
		if id, ok := strings.CutPrefix(parameter, "bug="); ok {
			return id
		}
	}
	return ""
}

func guaranteesOf(in *Input) (g Guarantees) {
	if h := in.Header; h != nil {
		g.Rule, g.Inferred = DisabledRule(h), h.Engine == trace.LabEngine
	}
	if broken := in.State.Broken; len(broken) > 0 {
		v := &broken[Gravest(broken)]
		g.Violation = Violation{v.Check, v.Text, v.Section}
	}
	return g
}

// Gravest returns the position of the violation that says most: the first one of Figure 3 of the
// paper, or else the first one.
func Gravest(broken []trace.Violation) int {
	for _, name := range [...]string{"electionSafety", "stateMachineSafety", "leaderCompleteness",
		"logMatching"} {
		i := slices.IndexFunc(broken, func(v trace.Violation) bool { return v.Check == name })
		if i >= 0 {
			return i
		}
	}
	return 0
}

// Harm is what a server shows of a broken guarantee.
type Harm struct {
	// Erased is a committed entry that it has deleted, and still lacks.
	Erased Entry
	// Disputed is an index at which it has committed another entry than Rival. Only one pair of
	// servers is marked.
	Disputed raft.Index
	Rival    raft.NodeID
	// Blamed names the first failed check that found this server at fault. Candidate is the other
	// server of that finding, if it has one.
	Blamed    string
	Candidate raft.NodeID
}

// assessBlame records the findings of the property checks. The first server of a violation is the
// one at fault and the others are only involved, except that all leaders of one term are at fault.
func (a *Assessment) assessBlame(broken []trace.Violation) {
	for _, v := range slices.Backward(broken) {
		for i, id := range v.Nodes {
			if s := a.Server(id); s != nil && (i == 0 || v.Check == "electionSafety") {
				s.Harm.Blamed, s.Harm.Candidate = v.Check, 0
				if len(v.Nodes) > 1 {
					s.Harm.Candidate = v.Nodes[1]
				}
			}
		}
	}
}

// LostEntry returns a committed entry that was lost: that of the visitor's first lost or endangered
// write, or else one that a server has erased, or else Input.Lost. Its index is 0 if there is none.
func (a *Assessment) LostEntry() Entry {
	for i := range a.Requests {
		if r := &a.Requests[i]; r.Outcome == Lost || r.Outcome == Endangered {
			return r.Entry
		}
	}
	if s := a.Find(func(s *Server) bool { return s.Harm.Erased.Index > 0 }); s != nil {
		return s.Harm.Erased
	}
	return a.lost
}

// maxDisputants limits the search for servers that have committed different entries at one index,
// which compares all pairs of logs.
const maxDisputants = 9

// assessHarm finds the committed entries that were erased, or that differ between servers.
func (a *Assessment) assessHarm(broken []trace.Violation) {
	lost := a.LostEntry()
	if len(broken) == 0 && lost.Index == 0 {
		return
	}

	a.assessBlame(broken)
	for i := range a.Servers {
		s := &a.Servers[i]
		if e := s.Occurrences.Of(Truncation); e != nil {
			s.Harm.Erased = a.erasedBy(s, e, lost)
		}
	}

	var pair [2]*Server
	index, most := raft.Index(0), -1
	for i := range min(len(a.Servers), maxDisputants) {
		for j := range i {
			s, other := &a.Servers[i], &a.Servers[j]
			leaders := a.Select(func(x *Server) bool {
				return (x == s || x == other) && a.Crowned(x)
			})
			// Leaders are preferred, because followers only copy them.
			if at := dispute(s, other, lost); at > 0 && leaders.Len > most {
				pair, index, most = [2]*Server{s, other}, at, leaders.Len
			}
		}
	}

	for i := 0; i < len(pair) && index > 0; i++ {
		pair[i].Harm.Disputed, pair[i].Harm.Rival = index, pair[1-i].ID
	}
}

// erasedBy returns a committed entry among those that a server has truncated, or the zero Entry. It
// prefers the lost write, and then an entry that is not empty.
func (a *Assessment) erasedBy(s *Server, truncation *Occurrence, lost Entry) (erased Entry) {
	first := truncation.Entry
	if lost.Term == first.Term && first.Index <= lost.Index && lost.Index <= truncation.Last &&
		s.Lacks(lost) {
		return lost
	}
	for i := range a.Servers {
		witness, next := &a.Servers[i], Entry{Index: first.Index + 1, Term: first.Term}
		if a.IsNoop(witness, first) && next.Index <= min(truncation.Last, witness.Commit) &&
			witness.Holds(next) {
			return next
		}
		if witness.Commit >= first.Index && witness.Holds(first) {
			erased = first
		}
	}
	return erased
}

// dispute returns an index at which two servers have committed different entries, or 0. It prefers
// that of the lost write.
func dispute(s, other *Server, lost Entry) raft.Index {
	at, committed := s.Conflict(&other.Log), min(s.Commit, s.Saved, other.Commit, other.Saved)
	switch {
	case at == 0 || at > committed:
		return 0
	case at < lost.Index && lost.Index <= committed && s.Holds(lost) != other.Holds(lost):
		return lost.Index
	}
	return at
}
