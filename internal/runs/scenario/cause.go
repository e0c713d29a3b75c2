package scenario

// This file explains why a step failed. Pre-vote, CheckQuorum and the election timers are on by
// default, and often surprise the author of a script. A message names one of them only if the run
// has recorded such a decision.

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/internal/explain/assessment"
	"github.com/raftarium/raftarium/internal/explain/status"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/sim"
	"github.com/raftarium/raftarium/raft/trace"
)

// cause is the latest decision of one kind. Its server is 0 if there is none.
type cause struct {
	server, peer raft.NodeID
	term         raft.Term
	// acknowledged is set if a condition about elections has held since. The script's author then
	// knows the outcome, which no longer explains a failure of replication.
	acknowledged bool
}

// causes records the decisions that may explain a failure.
type causes struct {
	asked   raft.NodeID            // the server that a command last asked to campaign
	byTimer [sim.MaxNodes + 1]bool // by server: its timer started its latest campaign

	preVote  cause // peer refused to vote for the server that was asked
	deposed  cause // a leader stepped down because of CheckQuorum
	timedOut cause // a server became a candidate because of its timer
	elected  cause // such a candidate won
}

func (c *causes) observe(ev *trace.Event) {
	if ev.Body.Kind() != trace.KindDecided || int(ev.ID.Node) >= len(c.byTimer) {
		return
	}
	note, id := ev.Body.(trace.Decided).Note, ev.ID.Node
	switch note.Kind {
	case raft.NoteBecamePreCand, raft.NoteBecameCandidate:
		if note.Why != raft.WhyPreVoteWon {
			c.byTimer[id] = note.Why == raft.WhyElectionTimeout
		}
		if note.Why == raft.WhyAsked {
			c.asked, c.preVote = id, cause{}
		}
		if note.Kind == raft.NoteBecameCandidate && c.byTimer[id] {
			c.timedOut = cause{server: id, term: note.Term}
		}
	case raft.NoteVoteRefused: // only pre-vote makes a server refuse for this reason
		if note.Why == raft.WhyLeaderAlive && note.Peer == c.asked && !c.byTimer[c.asked] &&
			c.preVote.server == 0 {
			c.preVote = cause{server: c.asked, peer: id}
		}
	case raft.NoteQuorumLost:
		c.deposed = cause{server: id, term: note.Term}
	case raft.NoteBecameLeader:
		c.elected = (cause{})
		if c.byTimer[id] {
			c.elected = cause{server: id, term: note.Term}
		}
		if c.deposed.server == id {
			c.deposed = cause{}
		}
		if c.preVote.server == id {
			c.preVote = cause{}
		}
	}
}

// acknowledge records that conditions have held.
func (c *causes) acknowledge(held conditions) {
	if slices.ContainsFunc(held, func(h condition) bool { return h.topic == aboutElections }) {
		c.preVote.acknowledged, c.deposed.acknowledged, c.elected.acknowledged = true, true, true
	}
}

// explain returns a clause for each recorded decision that may have made a condition fail.
func (c *causes) explain(failed *condition, s *trace.State) (clauses []string) {
	elections, id := failed.topic == aboutElections, failed.server
	if n := s.Node(id); failed.topic == aboutOther || failed.topic == aboutProperties ||
		(n != nil && !runs(n)) {
		return nil
	}

	// Pre-vote and CheckQuorum remove leaders, so they cannot explain that there is one too many.
	surplus := failed.leads && failed.no
	bears := func(k cause) bool { return k.server != 0 && (elections || !k.acknowledged) }

	if k := c.preVote; bears(k) {
		concernsCandidate := id == k.server || (id == 0 && !surplus)
		mayWantLeaderDeposed := id == leaderOf(s) && failed.leads == failed.no
		if !elections || concernsCandidate || mayWantLeaderDeposed {
			clauses = append(clauses, fmt.Sprintf("%v refused to vote for %v because a leader "+
				`was still active ("preVote off" turns this rule off)`, k.peer, k.server))
		}
	}

	if k := c.deposed; bears(k) && !surplus {
		wantsAnyLeader := id == 0 && failed.leads
		if !elections || id == k.server || wantsAnyLeader {
			clauses = append(clauses, fmt.Sprintf(
				"%v stepped down because it heard from no majority "+
					`("checkQuorum off" prevents that)`, k.server))
		}
	}

	if text := c.timer(failed, s); text != "" {
		clauses = append(clauses, text+` ("set elections manual" stops the timers)`)
	}
	return clauses
}

// timer describes the election that a timer has started, if it bears on a failed condition.
func (c *causes) timer(failed *condition, s *trace.State) string {
	elections, wantsLeader := failed.topic == aboutElections, failed.leads && !failed.no
	if wantsLeader && failed.server == 0 {
		return ""
	}

	if k := c.elected; k.server != 0 && k.server == leaderOf(s) {
		winnerMatters := elections && (c.asked != 0 || failed.leads)
		anotherWasAsked := c.asked != 0 && c.asked != k.server
		if winnerMatters || (anotherWasAsked && !k.acknowledged) {
			return fmt.Sprintf("%v was elected after its timer ran out", k.server)
		}
	}

	k, n := c.timedOut, s.Node(failed.server)
	if !elections || k.server == 0 || c.asked == 0 {
		return ""
	}

	isLatestTerm := uint64(k.term) >=
		highest(s, func(n *trace.NodeState) uint64 { return uint64(n.Term) })
	concernsTerm := n == nil || n.Term == k.term
	isWantedLeader := wantsLeader && k.server == failed.server
	if isLatestTerm && concernsTerm && !isWantedLeader {
		return fmt.Sprintf("%v started term %d after its timer ran out", k.server, k.term)
	}
	return ""
}

// explain describes the actual state and its cause if a step's conditions fail. Otherwise it
// returns "".
func (p *Player) explain(s *Step) string {
	v := p.view()
	failed := s.until.failing(v)
	if failed == nil {
		return ""
	}

	clauses := append([]string{failed.instead(v)}, p.causes.explain(failed, p.state)...)
	wantsLeader := failed.topic == aboutElections && failed.leads && !failed.no
	if s.Kind == Run && (failed.topic == aboutReplication || wantsLeader) {
		if text := p.obstacle(failed, len(clauses) > 1); text != "" {
			clauses = slices.Insert(clauses, 1, text)
		}
	}

	if line := p.pendingCommand(); s.Kind == Expect && line > 0 && failed.topic != aboutOther &&
		failed.topic != aboutProperties {
		clauses = append(clauses, fmt.Sprintf(`no time has passed since line %d ("run 100ms" lets `+
			"it pass)", line))
	}
	if broken := brokenBy(p.checker); broken != "" && failed.topic != aboutProperties {
		clauses = append(clauses, describeViolation(broken))
	}
	return strings.Join(clauses, "; ")
}

// pendingCommand returns the line of the latest command if no run has followed it, and 0 otherwise.
func (p *Player) pendingCommand() int {
	for _, s := range slices.Backward(p.script.Steps[:p.step]) {
		if s.Kind == Run {
			break
		} else if s.Kind == Do && !s.Refused {
			return s.Line
		}
	}
	return 0
}

// noSuchMessage is the simulator's refusal of a command that matches no message in flight.
const noSuchMessage = "no such message is on its way"

// sentLater returns a hint for a command such as "hold vote" that was refused because it came
// before its message. It finds the message in a copy of the cluster, and returns "" if there is
// none within maxWait.
func (p *Player) sentLater(cmd *trace.Command) string {
	const maxWait = 500 * raft.Millisecond
	h := &cmd.Hand
	if h.Act == trace.HandRelease {
		return ""
	}

	matches := func(ev trace.Event) bool {
		sent, ok := ev.Body.(trace.Sent)
		m := &sent.Message
		senderMatches := cmd.From == 0 || cmd.From == m.From
		receiverMatches := cmd.To == 0 || cmd.To == m.To
		return ok && h.Classes.Has(trace.ClassOf(m)) && senderMatches && receiverMatches
	}

	future, now := p.cluster.Clone(), p.cluster.Now()
	for {
		events, happened := future.Step(now+maxWait, nil)
		if slices.ContainsFunc(events, matches) {
			return fmt.Sprintf(`; the next one has not been sent yet ("run %s" before this line `+
				"waits for it)", spanText(future.Now()-now+raft.Microsecond))
		} else if !happened {
			return ""
		}
	}
}

// obstacle describes what prevents a server's election, or the replication of the leader's log. It
// returns "" if it finds no obstacle. The caller sets explained if it has already found a cause.
func (p *Player) obstacle(failed *condition, explained bool) string {
	header := p.cluster.Header()
	a := new(assessment.Assessor).AssessSimulation(assessment.Input{State: p.state,
		Header: &header, Now: p.cluster.Now()})
	first := func(s *assessment.Server, kinds ...*status.Kind) string {
		statement := status.First(a, status.Subject{Server: s}, kinds...)
		return clause(statement.Sentence())
	}

	server, text := a.Server(failed.server), ""
	switch {
	case server != nil && !server.Runs():
		return first(server, status.Stopped)
	case server != nil && failed.leads:
		text = first(server, status.HasNoVote, status.ReachesTooFew, status.LogIsBehind,
			status.VotesInDoubt)
		if text == "" && p.causes.asked != server.ID && a.Leader.Leads() && a.Leader != server {
			text = fmt.Sprintf(`%v is a %v ("campaign %v" starts an election)`, server.ID,
				server.Role, server.ID)
		}
	case server.Leads():
		text = first(server, status.ReachesTooFew, status.NonePending)
	case a.Leader.Leads() && !failed.leads:
		text = first(a.Leader, status.ReachesTooFew)
		if text == "" {
			text = cmp.Or(fault(a, a.Leader, status.CutOff, status.MessagesCut, status.RepliesCut,
				status.VotersDown, status.VotersPaused), first(a.Leader, status.NonePending))
		}
	}

	knownCauseSuffices := explained && failed.leads && a.Forecast != assessment.Blocked
	if text != "" || a.Leader.Leads() || knownCauseSuffices {
		return text
	}
	return noLeader(a, failed.leads)
}

// fault returns status.FaultAround as a clause, or "".
func fault(a *assessment.Assessment, s *assessment.Server, kinds ...*status.Kind) string {
	if f := status.FaultAround(a, s, kinds...); f.Kind != nil {
		return clause(f.Sentence())
	}
	return ""
}

// noLeader describes why a cluster has no leader. said is true if the message already states that
// there is none.
func noLeader(a *assessment.Assessment, said bool) string {
	var clauses []string
	add := func(kinds ...*status.Kind) {
		if s := status.First(a, status.Subject{}, kinds...); s.Kind != nil {
			clauses = append(clauses, clause(s.Sentence()))
		}
	}
	add(status.NoMessageArrives, status.NobodyCan, status.TimeoutTooShort)
	if len(clauses) == 0 && !said {
		clauses = append(clauses, "no leader is running")
	}
	stopped := fault(a, nil, status.VotersDown, status.VotersGone, status.VotersPaused)
	if stopped != "" {
		clauses = append(clauses, stopped)
	}
	if a.Forecast == assessment.Blocked && a.Partitioned() {
		clauses = append(clauses, "links are cut")
	}
	if status.ManualElections.Holds(a, status.Subject{}) {
		clauses = append(clauses, `elections are manual ("campaign" starts one)`)
	}
	return strings.Join(clauses, "; ")
}

// clause turns a sentence into a part of a message.
func clause(sentence string) string {
	if sentence != "" && !isServer(sentence) {
		sentence = strings.ToLower(sentence[:1]) + sentence[1:]
	}
	return strings.TrimSuffix(sentence, ".")
}
