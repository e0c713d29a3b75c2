package coach

// This file builds the sentences of answers and hints. Each of them needs a translation.

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/internal/explain/status"
	"github.com/raftarium/raftarium/internal/learn/goal"
	"github.com/raftarium/raftarium/raft"
)

// answer describes what came of the move that led from before to p.
func (p *position) answer(before *position, m Move, report goal.Report) []string {
	if report.Reached && len(report.Text) > 0 {
		return report.Text
	}

	text := report.Text
	if conflict := p.judge.NewConflict(before.judge); conflict != nil {
		return slices.Concat(text[:min(len(text), 1)], conflict)
	}
	if effect := p.effect(before, m); effect != "" {
		text = append([]string{effect}, text...)
	}

	changes := p.judge.Changes(before.judge)
	if verb, _ := m.parts(); len(report.Text) == 0 || verb == "wait" {
		changes = append(changes, p.judge.TermChanges(before.judge)...)
	}
	if len(changes) > 0 && len(text) < 3 && !slices.Contains(text, changes[0]) {
		text = append(text, changes[0])
	}

	switch {
	case len(text) > 0:
		return text
	case m == "wait" && p.starts > 0 && p.judge.Assess().Leader == nil:
		return []string{"Your retry found no leader."}
	case strings.HasPrefix(string(m), "do change"):
		return []string{"The voters have not changed."}
	}
	return []string{"Time passed, and no term or leader changed."}
}

// effect describes the direct effect of a move on servers and links. It may be empty.
func (p *position) effect(before *position, m Move) string {
	verb, id := m.parts()
	for _, old := range before.judge.State().Nodes {
		n := p.judge.State().Node(old.ID)
		wasToldToStart := n.ID == id && (verb == "restart" || verb == "timeout")
		switch {
		case !n.Alive && (old.Alive || wasToldToStart):
			return fmt.Sprintf("%v is down now.", n.ID)
		case n.Alive && !old.Alive:
			return fmt.Sprintf("%v restarted.", n.ID)
		case n.Paused && !old.Paused:
			return fmt.Sprintf("%v is paused now.", n.ID)
		case !n.Paused && old.Paused:
			return fmt.Sprintf("%v runs again.", n.ID)
		}
	}

	switch cuts := p.cuts(0); {
	case verb == "timeout" && p.usedTerm != 0:
		return fmt.Sprintf("Term %d was taken, so %v tried again.", p.usedTerm, id)
	case before.misdirected(m) && p.judge.Assess().Leader != nil:
		return fmt.Sprintf("%v is not the leader.", id)
	case verb == "read" && p.isolated(id):
		return fmt.Sprintf("%v cannot reach the others.", id)
	case verb == "cut":
		return fmt.Sprintf("%v is cut off now.", id)
	case verb == "reconnect":
		return fmt.Sprintf("%v is connected again.", id)
	case cuts == before.cuts(0) && !strings.HasPrefix(string(m), "do partition"):
		return ""
	case cuts == 0:
		return "All links work again."
	}
	return p.describeCuts(m)
}

func (p *position) describeCuts(m Move) string {
	for _, n := range p.judge.State().Nodes {
		if p.isolated(n.ID) && p.cuts(n.ID) == p.cuts(0) {
			return fmt.Sprintf("%v is cut off now.", n.ID)
		}
	}
	if strings.HasPrefix(string(m), "do partition") {
		return "The network is split now."
	}
	return "A part of the network is cut now."
}

var instructions = map[string]string{
	"timeout":   "Let %v time out.",
	"kill":      "Kill %v.",
	"restart":   "Restart %v.",
	"cut":       "Cut off %v.",
	"reconnect": "Reconnect %v.",
	"write":     "Write to %v.",
	"read":      "Read from %v.",
}

// hint recommends a move, after a fact about the position that makes the move interesting.
func (t *Task) hint(p *position, m Move) []string {
	verb, id := m.parts()
	switch verb {
	case "heal":
		return []string{"Heal the network."}
	case "wait":
		if p.judge.Mentions("undone") {
			return []string{"Wait for your retry."}
		}
		return []string{"Wait for a timer to run out."}
	case "do":
		i := slices.IndexFunc(t.Offers, func(o Offer) bool { return o.Name == string(m) })
		return []string{fmt.Sprintf("Press “%s”.", t.Offers[i].Label)}
	}
	instruction := strings.Replace(instructions[verb], "%v", id.String(), 1)
	if verb == "timeout" && !p.judge.State().Node(id).Alive {
		instruction = fmt.Sprintf("Let %v time out, which also restarts it.", id)
	}
	if fact := p.fact(verb, id); fact != "" {
		return []string{fact, instruction}
	}
	return []string{instruction}
}

// fact returns a sentence about the server to which a move applies. It may be empty.
func (p *position) fact(verb string, id raft.NodeID) string {
	n := p.judge.State().Node(id)
	missing, unsaved := p.judge.MissingWrite(n), p.judge.UnsavedWrite(n)
	a := p.judge.Assess()
	about := func(kinds ...*status.Kind) status.Statement {
		return status.First(a, status.Subject{Server: a.Server(id)}, kinds...)
	}

	s := about(status.LeadsCutOff)
	if verb == "kill" {
		s = cmp.Or(unsaved, s)
	}
	if !p.aboutOneTerm() {
		s = cmp.Or(s, missing)
	}
	if verb == "timeout" {
		s = cmp.Or(s, about(status.InOldTerm, status.IsLeader, status.NoLeader))
	}
	s = cmp.Or(s, about(status.IsLeader))
	if s.Kind != nil {
		return s.Sentence()
	}

	if verb == "cut" || (verb == "kill" && n.Snapshot.Index == 0) {
		return "Let a server miss what happens next."
	}
	return s.Sentence()
}
