package statereader

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/internal/lab/step"
	"github.com/raftarium/raftarium/internal/lab/variables"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// Trial collects the messages of a run without restarts, each with its sender's variables.
type Trial struct {
	hasLast  bool
	servers  []trialServer // by ID, minus 1
	evidence []evidence
	seen     map[sentClaim]bool
	initial  *variables.Set // after the first step of the first server that started
}

type trialServer struct {
	now    variables.Set
	before *variables.Set // at the start of the latest step that sent a message
}

type sentClaim struct {
	claim
	from raft.NodeID
}

// evidence is a claim with its sender's variables before and after the step that sent it. A program
// may change a variable after it has built the message, so either state may confirm the claim.
type evidence struct {
	claim
	states [2]*variables.Set
}

// maxEvidence bounds the work for a program that sends many different messages.
const maxEvidence = 300

// NewTrial returns a Trial for a cluster. hasLast is dialect.Dialect.LastEntry.
func NewTrial(servers int, hasLast bool) *Trial {
	return &Trial{hasLast: hasLast, servers: make([]trialServer, servers),
		seen: map[sentClaim]bool{}}
}

// Executed takes the result of a server's step, before the events of that step.
func (t *Trial) Executed(id raft.NodeID, r *step.Result) {
	s := &t.servers[id-1]
	if len(r.Messages) > 0 {
		s.before = s.now.Clone()
	}
	s.now.ApplyTrace(r.Trace)
	if t.initial == nil {
		t.initial = s.now.Clone()
	}
}

// Observe takes the next event. Repeated messages count once, so that heartbeats do not outweigh
// all other messages.
func (t *Trial) Observe(ev *trace.Event) {
	sent, ok := ev.Body.(trace.Sent)
	if !ok || len(t.evidence) == maxEvidence {
		return
	}
	c := sentClaim{claimOf(&sent.Message, t.hasLast), ev.ID.Node}
	if s := &t.servers[c.from-1]; !t.seen[c] && s.before != nil {
		t.seen[c] = true
		t.evidence = append(t.evidence, evidence{c.claim,
			[2]*variables.Set{s.now.Clone(), s.before}})
	}
}

// A usual name never confirms a variable. It decides between variables that agree with the
// messages, and makes fewer different values enough.
var (
	termName   = regexp.MustCompile(`(?i)(^|[._#]|cur[a-z]*)term$`)
	voteName   = regexp.MustCompile(`(?i)vot`)
	commitName = regexp.MustCompile(`(?i)commit`)
)

// Some names show that a variable which agrees with the messages may still mean something else.
var (
	appliedName  = regexp.MustCompile(`(?i)appl`)
	voteTermName = regexp.MustCompile(`(?i)vote[a-z_]*term$`)
)

// Confirm returns the variables that agree with the messages. written holds the clients' values.
func (t *Trial) Confirm(written []int64) Fields {
	var scalars []string
	for i := range t.servers {
		for _, v := range t.servers[i].now.All() {
			if !v.Length && !strings.Contains(v.Name, "[") && !slices.Contains(scalars, v.Name) {
				scalars = append(scalars, v.Name)
			}
		}
	}

	var f Fields
	f.term = t.confirmNumber(scalars, termName, number.read, func(c *claim) (int64, bool) {
		return int64(c.likelyTerm), c.likelyTerm != 0
	})

	readVote := func(n number, s *variables.Set) (int64, bool) {
		id, ok := n.readServer(s, len(t.servers))
		return int64(id), ok
	}
	// A vote must belong to the current term. A program that stores its term separately keeps old
	// ones.
	if f.term.name != "" && !slices.ContainsFunc(scalars, voteTermName.MatchString) {
		// The term agrees with the votes if the servers happen to campaign in their own order.
		notTerms := slices.DeleteFunc(slices.Clone(scalars), func(name string) bool {
			return name == f.term.name || strings.HasSuffix(strings.ToLower(name), "term")
		})
		f.vote = t.confirmNumber(notTerms, voteName, readVote, func(c *claim) (int64, bool) {
			return int64(c.vote), c.vote != 0
		})
	}

	// The last applied index often equals the commit index whenever a message is sent.
	notApplied := slices.DeleteFunc(slices.Clone(scalars), appliedName.MatchString)
	f.commit = t.confirmNumber(notApplied, commitName, number.read, func(c *claim) (int64, bool) {
		return int64(c.commit), c.commit != 0
	})

	f.log = t.confirmLog(scalars, f.term.offset, written)
	return f
}

// confirmNumber returns the variable that has the value which the messages claim. They must claim
// several different values, because an unrelated variable could agree with one or two.
func (t *Trial) confirmNumber(names []string, usualName *regexp.Regexp,
	read func(number, *variables.Set) (int64, bool), claimed func(*claim) (int64, bool)) number {
	var relevant []evidence
	values := map[int64]bool{}
	for _, e := range t.evidence {
		if v, ok := claimed(&e.claim); ok {
			relevant, values[v] = append(relevant, e), true
		}
	}

	var found []number
	for _, name := range names {
		if len(values) < 2 || (len(values) == 2 && !usualName.MatchString(name)) {
			continue
		}
		for _, offset := range []int64{0, -1, 1} {
			n := number{name, offset}
			if _, ok := agreement(relevant, func(c *claim, s *variables.Set) bool {
				got, ok := read(n, s)
				want, _ := claimed(c)
				return ok && got == want
			}); ok {
				found = append(found, n)
				break
			}
		}
	}

	if len(found) > 1 {
		found = slices.DeleteFunc(found, func(n number) bool {
			return !usualName.MatchString(n.name)
		})
	}
	if len(found) == 0 {
		return number{}
	}
	return slices.MinFunc(found, func(a, b number) int { return compareNames(a.name, b.name) })
}

// compareNames prefers the shortest path to a value that is reachable in several ways.
func compareNames(a, b string) int {
	return cmp.Or(strings.Count(a, ".")-strings.Count(b, "."), len(a)-len(b))
}

// agreement counts the claims that do not hold, and reports whether they are few. A correct program
// may send a message long after it has built it, so one claim in twenty may fail.
func agreement(all []evidence, holds func(*claim, *variables.Set) bool) (failed int, ok bool) {
	for i := range all {
		if e := &all[i]; !holds(&e.claim, e.states[0]) && !holds(&e.claim, e.states[1]) {
			failed++
			if failed > len(all)/20 {
				return failed, false
			}
		}
	}
	return failed, len(all) > 0
}
