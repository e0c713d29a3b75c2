package sequence

// This file builds the texts of the labels and notes that only excerpts have.

import (
	"fmt"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/internal/explain/receipts"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// labelWith returns the label of a message with the chosen fields.
func (x *excerpt) labelWith(m *message, fields []string) Label {
	l := x.label(m, x.events.To)
	var body raft.Body
	if m.payload != nil {
		body = m.payload.Body
	}

	var parts []string
	add := func(field string, value uint64) {
		if slices.Contains(fields, field) {
			parts = append(parts, fmt.Sprintf("%s %d", field, value))
		}
	}

	switch b := body.(type) {
	case *raft.RequestVote:
		add("term", uint64(b.ForTerm))
		add("lastLogIndex", uint64(b.LastIndex))
		add("lastLogTerm", uint64(b.LastTerm))
	case *raft.AppendEntries:
		add("term", uint64(m.payload.Term))
		if !b.Heartbeat() && slices.Contains(fields, "entries") {
			parts = append(parts, entriesText(b))
		}
		add("prevLogIndex", uint64(b.PrevIndex))
		add("prevLogTerm", uint64(b.PrevTerm))
		add("leaderCommit", uint64(b.Commit))
		if m.confirmsRead {
			add("round", b.Round)
		}
	case *raft.AppendEntriesReply:
		parts = []string{l.Detail}
		hasRound := m.confirmsRead && slices.Contains(fields, "round")
		if b.Success && !hasRound && !slices.Contains(fields, "match") {
			parts = []string{"success"}
		}
	default:
		parts = []string{l.Detail}
		if x.isStale(m) {
			parts, l.Outcome = append(parts, "stale"), Stale
		}
	}

	if slices.Contains(fields, "delay") && m.kind == Request && m.tail != never && m.head != never {
		parts = append(parts, fmt.Sprintf("sent %s ago", Duration(x.run[m.head].At-m.sentAt)))
	}
	l.Detail = strings.Join(parts, ", ")
	return l
}

// isStale reports whether a message is the response to a read that has missed a confirmed write.
func (x *excerpt) isStale(m *message) bool {
	return m.kind == Response && slices.ContainsFunc(x.receipts.At(nil, x.events.To, x.state.At),
		func(r receipts.Receipt) bool {
			return r.Status == receipts.Stale && r.Last.Request == m.request.id
		})
}

// notesOf returns the notes that a CueNote or a CueState adds in the current state.
func (x *excerpt) notesOf(c *Cue) (steps []step, err error) {
	n := facts.Node(x.state, c.Server)
	if n == nil || (c.Kind == CueState && !n.Alive) {
		return nil, fmt.Errorf("cannot add a note at %s, which is not running", c.Server.String())
	}
	texts := c.Names
	if c.Kind == CueNote {
		texts = []string{c.Text}
	}
	for _, text := range texts {
		if c.Kind == CueState {
			if text, err = x.variable(n, text); err != nil {
				return nil, err
			}
		}
		content := note{text: text, tone: Strong, origin: spontaneous}
		if c.Kind == CueState { // like the variables in other boxes
			content.tone = Plain
		}
		steps = append(steps, step{kind: stepNote, ordinal: max(c.Ordinal, 1) - 1, at: c.At,
			details: &details{note: content, lifeline: n.ID, status: x.statusOf(n)}})
	}
	return steps, nil
}

// variable returns the name and the value of one of a server's variables.
func (x *excerpt) variable(n *trace.NodeState, name string) (string, error) {
	if name == "votedFor" && n.Vote == 0 {
		return "votedFor null", nil
	} else if name == "votedFor" {
		return fmt.Sprintf("votedFor %s", x.name(n.Vote)), nil
	}
	values := map[string]uint64{"currentTerm": uint64(n.Term), "commitIndex": uint64(n.Commit),
		"lastApplied": uint64(n.Applied), "lastLogIndex": uint64(n.Log.Last().Index),
		"lastLogTerm": uint64(n.Log.Last().Term)}
	for _, p := range n.Progress {
		values["nextIndex["+x.name(p.Peer)+"]"] = uint64(p.Next)
		values["matchIndex["+x.name(p.Peer)+"]"] = uint64(p.Match)
	}
	value, ok := values[name]
	if !ok {
		return "", fmt.Errorf("%s has no variable %s at %s", x.name(n.ID), name, Moment(x.state.At))
	}
	return fmt.Sprintf("%s = %d", name, value), nil
}
