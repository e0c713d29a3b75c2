package statustest

// This file decides what became of membership changes and leadership transfers. It does not trust
// a server's response.

import (
	"slices"
	"strings"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// work is what a server has done for an attempt of a change or a transfer.
type work struct {
	successor  raft.NodeID
	term       raft.Term // in which the transfer began
	boot       uint32
	told       bool // the successor was sent a TimeoutNow
	claimed    raft.Outcome
	answeredAt raft.Time
	config     raft.Packed // of the server when it answered
}

func (o *Oracle) observeWork(ev *trace.Event) {
	var a *attempt
	for _, candidate := range o.attempts {
		isOpenTransfer := candidate.Node == ev.ID.Node && candidate.received &&
			!candidate.answered && candidate.Op == "transfer"
		earlierHasBegun := a != nil && a.successor != 0 && a.boot == ev.ID.Boot
		if isOpenTransfer && !earlierHasBegun {
			a = candidate
		}
	}

	own := func() raft.Status { s, _ := o.Cluster.Status(ev.ID.Node); return s }
	switch b := ev.Body.(type) {
	case trace.Decided:
		if a != nil && b.Note.Kind == raft.NoteTransferBegun && b.Note.Why == raft.WhyAsked {
			a.successor, a.term, a.boot = b.Note.Peer, own().Term, ev.ID.Boot
		}
	case trace.Sent:
		if _, ok := b.Message.Body.(*raft.TimeoutNow); ok && a != nil {
			a.told = a.told || b.Message.To == a.successor
		}
	case trace.Answered:
		a = o.attemptOf(b.Request)
		a.claimed, a.answeredAt, a.config = b.Outcome, ev.At, own().Config
	}
}

// settleTransfers replaces the outcomes that servers have claimed for transfers with the true ones.
func (m *moment) settleTransfers() {
	for _, a := range m.attempts {
		if a.Op != "transfer" || a.answer == nil {
			continue
		}
		a.answer.Outcome = m.transferOutcome(a)
		if a.result != nil && a.endedAt >= a.answer.Due {
			a.result.Outcome = a.answer.Outcome
		}
	}
}

func (m *moment) transferOutcome(a *attempt) raft.Outcome {
	switch {
	case a.claimed == raft.OutcomeRefused && a.answer.Why == raft.WhyTimeout && a.told:
		return raft.OutcomeUnknown
	case a.claimed != raft.OutcomeOK || a.Key == a.Node.String():
		return a.claimed
	case a.successor == 0:
		return raft.OutcomeRefused
	case m.server(a.successor).was(func(past change) bool {
		return past.Role == raft.Leader && past.Term > a.term &&
			(past.at <= a.answeredAt || past.Term == a.term+1)
	}):
		return raft.OutcomeOK
	}
	return raft.OutcomeUnknown
}

// tookEffect reports whether the server that has answered a change used a configuration with it.
func (a *attempt) tookEffect() bool {
	config, _ := a.config.Unpack()
	for word := range strings.FieldsSeq(a.Value) {
		named := func(id raft.NodeID) bool { return id.String() == word[1:] }
		if slices.ContainsFunc(config.Voters, named) != (word[0] == '+') ||
			slices.ContainsFunc(config.Learners, named) != (word[0] == '~') {
			return false
		}
	}
	return true
}
