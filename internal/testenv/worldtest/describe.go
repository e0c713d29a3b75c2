package worldtest

import (
	"fmt"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/raftarium/raftarium/internal/explain/eventtext"
	"github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/internal/explain/status"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// Describe draws a state as text: a line for each server, message and request. b adds what the last
// entry of each log is; it may be nil.
func Describe(s *trace.State, b *trace.Bodies) string {
	var d strings.Builder
	d.WriteString(fmt.Sprintf("at %s, %s, hash %s\n", eventtext.Moment(s.At),
		events(uint64(s.Events)), trace.HashText(s.Hash)))
	for i := range s.Nodes {
		d.WriteString(strings.TrimRight(describeNode(s, b, &s.Nodes[i]), " "))
		d.WriteByte('\n')
	}
	for i := range s.Links {
		if l := &s.Links[i]; l.Link.Cut {
			d.WriteString(fmt.Sprintf("link    %v > %v  cut\n", l.From, l.To))
		}
	}
	for i := range s.Flights {
		d.WriteString(describeFlight(s, &s.Flights[i]))
	}
	for i := range s.Requests {
		d.WriteString(describeRequest(s, &s.Requests[i]))
	}
	for i := range s.Broken {
		d.WriteString(fmt.Sprintf("broken  %s: %s\n", s.Broken[i].Check, s.Broken[i].Text))
	}
	if s.Missed > 0 {
		d.WriteString(fmt.Sprintf("missed  %s\n", events(uint64(s.Missed))))
	}
	if s.Odd > 0 {
		d.WriteString(fmt.Sprintf("odd     %s not understood\n", events(uint64(s.Odd))))
	}
	return d.String()
}

func describeNode(s *trace.State, b *trace.Bodies, n *trace.NodeState) string {
	if facts.NotVisible(n) && !facts.Running(n) {
		return column("", n.ID.String(), 4) + " not visible from here"
	}
	if !n.Known {
		return column("", n.ID.String(), 4) + " unknown"
	}
	var d strings.Builder
	d.WriteString(column("", n.ID.String(), 4) + column(" ", standing(n), 12) +
		column(" term ", digits(n.Term), 3) + column(" vote ", voteText(n.Vote), 3) + " ")
	if n.Role != raft.Leader && n.Leader != 0 {
		d.WriteString(column("of ", n.Leader.String(), 3) + " ")
	} else {
		d.WriteString("       ")
	}
	d.WriteString(column("log ", eventtext.LogText(&n.Log), 20) +
		column(" commit ", digits(n.Commit), 4) + column(" applied ", digits(n.Applied), 4) +
		column(" saved ", digits(n.SavedLast.Index), 4))
	if n.Snapshot.Index > 0 {
		d.WriteString(fmt.Sprintf(" snapshot %d", n.Snapshot.Index))
	}
	if n.Incoming.Size > 0 {
		d.WriteString(fmt.Sprintf(" gets %d of %d bytes of %d", n.Incoming.Offset, n.Incoming.Size,
			n.Incoming.Index))
	}
	if n.Deadline > 0 && facts.Running(n) {
		d.WriteString(fmt.Sprintf(" election in %s", status.Span(n.Deadline-s.At)))
	}
	if n.Role != raft.Leader && len(n.Tally) > 0 {
		d.WriteString(" has " + votesText(s, n))
	}
	d.WriteString(lastText(b, n))
	return d.String()
}

// column gives a text behind a word, with room for so many letters.
func column(word, text string, width int) string {
	return word + text + strings.Repeat(" ", max(width-utf8.RuneCountInString(text), 0))
}

func digits[N ~uint64](n N) string { return strconv.FormatUint(uint64(n), 10) }

// standing says what a server is: its role, or why it takes no part.
func standing(n *trace.NodeState) string {
	switch {
	case !n.Alive && n.Down != "":
		return "down:" + n.Down
	case !n.Alive:
		return "down"
	case n.Silent:
		return "silent"
	case n.Paused:
		return "paused"
	}
	return n.Role.String()
}

// votesText returns how many of the voters have granted a candidate their vote.
func votesText(s *trace.State, n *trace.NodeState) string {
	var granted []raft.NodeID
	for _, vote := range n.Tally {
		if vote.Granted {
			granted = append(granted, vote.Peer)
		}
	}
	return status.Share(facts.Among(facts.ConfigFor(s, n), granted), "")
}

func voteText(id raft.NodeID) string {
	if id == 0 {
		return "-"
	}
	return id.String()
}

// lastText says what the last entry of a log is, where its body is known.
func lastText(b *trace.Bodies, n *trace.NodeState) string {
	last := n.Log.Last()
	if b == nil || last.Index == 0 {
		return ""
	}
	e, known := b.Get(last.Index, last.Term)
	switch {
	case !known:
		return ""
	case e.Kind == raft.EntryNoop:
		return fmt.Sprintf(" (%d is empty)", last.Index)
	}
	return fmt.Sprintf(" (%d has %s)", last.Index, status.Bytes(uint64(len(e.Data))))
}

func describeFlight(s *trace.State, f *trace.Flight) string {
	m := &f.Message
	text := fmt.Sprintf("message %v > %v  term %d  %s", m.From, m.To, m.Term,
		eventtext.MessageText(m))
	if f.Copy > 0 {
		text += fmt.Sprintf("  copy %d", f.Copy)
	}
	switch {
	case f.Fate == trace.Died:
		text += fmt.Sprintf("  died %s ago: %v", status.Span(s.At-f.FateAt), f.Why)
	case f.Due > 0:
		text += "  due in " + status.Span(f.Due-s.At)
	}
	return text + "\n"
}

func describeRequest(s *trace.State, r *trace.Request) string {
	who := "somebody"
	if r.Client > 0 {
		who = fmt.Sprintf("client %d", r.Client)
	}
	text := fmt.Sprintf("request %s > %v  %s", who, r.Node, status.Command(r.Op, r.Key, r.Value))
	if r.Index > 0 {
		text += fmt.Sprintf(" at %d", r.Index)
	}
	if r.Outcome == 0 {
		return fmt.Sprintf("%s  waits %s\n", text, status.Span(s.At-r.At))
	}
	text += "  " + r.Outcome.String()
	if r.Why != raft.WhyNone {
		text += ": " + r.Why.String()
	}
	return text + "\n"
}

func events(n uint64) string {
	if n == 1 {
		return "1 event"
	}
	return fmt.Sprintf("%d events", n)
}
