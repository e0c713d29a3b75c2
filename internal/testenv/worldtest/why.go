package worldtest

import (
	"slices"

	"github.com/raftarium/raftarium/internal/explain/assessment"
	"github.com/raftarium/raftarium/internal/explain/status"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// Why says in a few sentences why the cluster is as it is: who leads, or why nobody does, and which
// servers are cut off or down. The title is a clause without a full stop, and section names the
// sections of the paper that the text rests on.
func Why(s *trace.State) (title, text, section string) {
	a := assessment.Of(s)
	answer := status.Subtitle(a, false)
	section = answer.Sections()
	if a.Guarantees.Broken() {
		section = a.Guarantees.Violation.Section
	}
	return answer.Title.Title(), answer.Text(), section
}

// The questions that Explain answers of any moment.
const (
	AskLeader = status.AskLeader // why does nobody lead?
	AskCommit = status.AskCommit // why is an entry, or the last write, not committed?
	AskRead   = status.AskRead   // why does a read wait?
	AskWin    = status.AskWin    // why can a server not win an election?
)

// Fact is a sentence, and the section of the paper that it rests on; empty for none.
type Fact struct{ Text, Section string }

// Explain answers a question about a moment: the title is a clause that says how it is, and the
// facts say why. about is an index for AskCommit, where 0 means the last write, and a server for
// AskWin. The title is empty if there is no such question or server.
func Explain(s *trace.State, question string, about uint64) (title string, facts []Fact) {
	answer := status.Why(assessment.Of(s), question, about)
	for _, sentence := range answer.Sentences() {
		facts = append(facts, Fact{sentence.Text, sentence.Section})
	}
	return answer.Title.Title(), facts
}

// Fate says what became of the client's request that an event made, and returns the section of the
// paper. It returns nothing for other events, and for a request that has succeeded.
func Fate(s *trace.State, id trace.EventID) (text, section string) {
	i := slices.IndexFunc(s.Requests, func(r trace.Request) bool { return r.ID == id })
	if i < 0 || s.Requests[i].Outcome == raft.OutcomeOK {
		return "", ""
	}
	a := assessment.Of(s)
	r := a.AttemptOf(&s.Requests[i])
	if wait := status.Wait(a, &r); wait.Kind != nil {
		return wait.Sentence(), wait.Kind.Section()
	}
	return "", ""
}

// Summary describes the health of a cluster in which the observer cannot reach some members.
type Summary struct {
	Title   string // the headline, as Why returns it; empty if all members are visible
	Text    string
	Trouble bool // a member reports a problem
}

// Summarize describes a cluster in which the observer cannot reach some members, based on the
// reports of the other members. It returns the zero Summary if all members are reachable.
func Summarize(s *trace.State) Summary {
	a := assessment.Of(s)
	if !a.Source.Partial {
		return Summary{}
	}
	answer := status.Why(a, AskLeader, 0)
	return Summary{answer.Title.Title(), answer.Text(), a.Trouble()}
}
