package goal

import (
	"fmt"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/internal/explain/status"
	"github.com/raftarium/raftarium/internal/text/wordlist"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// Report is the state of a goal.
type Report struct {
	Reached bool
	// Stopped is true if Text describes an attempt that failed.
	Stopped bool
	// ByRule is true if that attempt failed because of the rule that prevents the goal.
	ByRule bool
	// Unanswered is true if that attempt was an election in which no other voter answered.
	Unanswered bool
	// Text holds whole sentences, each of which is translated separately. It may be empty.
	Text []string
	// Spotlight selects the parts of the picture to highlight for Text (see scene.ParseSpotlight).
	Spotlight string
}

// finding is the description of one election, request or violation.
type finding struct {
	at      raft.Time // when the election or request started
	stopped bool
	text    []string
	light   []string

	byRule, unanswered bool // see Report
	conflict           bool // the text describes Judge.conflict
}

// election is one candidacy of one server.
type election struct {
	at        raft.Time
	candidate raft.NodeID
	term      raft.Term
	pre       bool // it has only asked for pre-votes so far
	asked     bool // started by a command, which skips the pre-vote
	votes     int
	won       bool
	refusals  []trace.Ballot
	deposed   raft.NodeID // a leader that stepped down because of this election's term
}

// Report returns the state of the goal. If the goal is reached and a safety violation has occurred,
// the text describes that violation. Otherwise it describes the last failed election or request, or
// else the last successful one. Attempts that started before the given time are ignored.
func (j *Judge) Report(since raft.Time) Report {
	var best finding
	consider := func(f finding) {
		isFirstFailure := f.stopped && !best.stopped
		isLaterOfSameKind := f.stopped == best.stopped && f.at >= best.at
		if f.at >= since && (isFirstFailure || isLaterOfSameKind) {
			best = f
		}
	}

	for i, e := range j.elections {
		// A candidate's earlier elections are superseded by its last one.
		if !slices.ContainsFunc(j.elections[i+1:], func(later election) bool {
			return later.candidate == e.candidate
		}) {
			consider(j.describeElection(e))
		}
	}

	for i, r := range j.requests() {
		f := j.describeRequest(i)
		f.byRule = f.stopped && j.Assess().Server(r.Last.Node).Leads()
		consider(f)
	}

	if j.reached && j.damage.text != nil {
		best = j.damage
	}

	// Harm to the visitor's own request is easier to grasp than two different entries.
	ownHarm := j.damage.text == nil || (!j.erased && j.mentionsLoss())
	for i, r := range j.requests() {
		if j.reached && ownHarm && r.Status.Broken() {
			best = j.describeRequest(i)
		}
	}

	if best.conflict {
		best.text = slices.Concat(best.text, j.describeErasures())
	}
	return Report{Reached: j.reached, Stopped: best.stopped && !j.reached,
		ByRule: best.byRule, Unanswered: best.unanswered,
		Text: best.text, Spotlight: strings.Join(best.light, " ")}
}

// mentionsLoss reports whether the goal's condition includes the test "receipt lost" (a confirmed
// write was lost) or "broken leaderCompleteness" (a leader lacks a committed entry).
func (j *Judge) mentionsLoss() bool {
	return j.Mentions("receipt lost") || j.Mentions("broken leaderCompleteness")
}

func (j *Judge) observeElection(at raft.Time, n *trace.NodeState, note *raft.Note) {
	if note.Kind == raft.NoteBecameCandidate || note.Kind == raft.NoteBecamePreCand {
		j.elections = append(j.elections, election{at: at, candidate: n.ID, term: note.Term,
			pre: note.Kind == raft.NoteBecamePreCand, asked: note.Why == raft.WhyAsked, votes: 1})
		return
	}

	for i := range j.elections {
		e := &j.elections[i]
		refusesCandidate := note.Kind == raft.NoteVoteRefused && note.Peer == e.candidate &&
			e.pre == note.Pre
		switch own := e.candidate == n.ID && e.pre == note.Pre; {
		case e.term != note.Term: // in a refusal, note.Term is the term of the election
		case refusesCandidate:
			e.refusals = append(e.refusals, trace.Ballot{Peer: n.ID, Why: note.Why})
		case note.Kind == raft.NoteTermAdvanced && n.Role == raft.Leader:
			e.deposed = n.ID
			if j.condition.mentions("deposed") {
				j.damage = finding{
					text: []string{fmt.Sprintf("The higher term of %v deposed %v.", e.candidate,
						n.ID)},
					light: []string{e.candidate.String(), n.ID.String()}}
			}
		case note.Kind == raft.NoteVoteCounted && own:
			e.votes = int(note.Count)
		case note.Kind == raft.NoteBecameLeader && own:
			e.won = true
		}
	}
}

// TermWasUsed reports whether a server lost its last election, and was refused by a voter that had
// already voted in that term or had moved on to a later one.
func (j *Judge) TermWasUsed(id raft.NodeID) bool {
	for _, e := range slices.Backward(j.elections) {
		if e.candidate == id {
			return !e.won && slices.ContainsFunc(e.refusals, func(b trace.Ballot) bool {
				return b.Why == raft.WhyAlreadyVoted || b.Why == raft.WhyStaleTerm
			})
		}
	}
	return false
}

func (j *Judge) describeElection(e election) finding {
	f := finding{at: e.at, stopped: !e.won}
	if e.won {
		f.text = []string{fmt.Sprintf("%v won term %d.", e.candidate, e.term)}
		switch {
		case j.reached:
		case j.condition.mentions("broken leaderCompleteness"):
			f.stopped, f.text = true, append(f.text, "It has every committed entry.")
		case e.deposed != 0:
			f.stopped = true
			f.text = append(f.text, fmt.Sprintf("%v saw that term and stepped down.", e.deposed))
		}
		return f
	}

	if j.condition.mentions("deposed") && !e.pre && !e.asked {
		f.stopped = false // a lost election raises the term, which is a step toward this goal
	}
	f.byRule = f.stopped && j.showsRule(e)

	if len(e.refusals) > 0 {
		f.text = []string{describeRefusals(e)}
		class := "vote"
		if e.pre {
			class = "preVote"
		}
		f.light = []string{fmt.Sprintf("say:%v<>%v:%s", e.candidate, e.refusals[0].Peer, class)}
	}

	a := j.Assess()
	waits := status.WaitsForDisk.About(a, status.Subject{Server: a.Server(e.candidate)})
	if waits.Kind != nil && f.text == nil {
		f.text = []string{waits.Sentence()}
	}
	if f.text == nil && e.votes == 1 && j.aboutRefusals() {
		f.unanswered, f.text = true, []string{"No other voter answered."}
	}

	needed := j.majority(e.candidate)
	if config := j.state.Node(e.candidate).Configuration(); config.Joint() || e.votes >= needed {
		f.text = append(f.text, fmt.Sprintf("%v has not won term %d.", e.candidate, e.term))
	} else if e.pre {
		f.text = append(f.text, fmt.Sprintf("%v got %d of the %d pre-votes that it needs.",
			e.candidate, e.votes, needed))
	} else {
		f.text = append(f.text, fmt.Sprintf("%v got %d of the %d votes that it needs.",
			e.candidate, e.votes, needed))
	}
	return f
}

// describeRefusals names the first reason for a refusal, and all servers that gave it.
func describeRefusals(e election) string {
	byReason := func(b trace.Ballot) string {
		switch b.Why {
		case raft.WhyLogBehindTerm, raft.WhyLogBehindIndex:
			return fmt.Sprintf(": the log of %v is behind.", e.candidate)
		case raft.WhyAlreadyVoted:
			return fmt.Sprintf(": already voted in term %d.", e.term)
		case raft.WhyLeaderKnown, raft.WhyLeaderAlive:
			return ": there is a leader already."
		case raft.WhyStaleTerm:
			return fmt.Sprintf(": term %d is over.", e.term)
		}
		return "."
	}
	reason := byReason(e.refusals[0])
	var voters []raft.NodeID
	for _, b := range e.refusals {
		if byReason(b) == reason {
			voters = appendOnce(voters, b.Peer)
		}
	}
	slices.Sort(voters)
	return "Refused by " + wordlist.Servers(voters) + reason
}

// majority returns the size of a majority of the voters that a server knows.
func (j *Judge) majority(id raft.NodeID) int {
	return facts.Majority(len(facts.ConfigFor(&j.state, j.state.Node(id)).Voters))
}
