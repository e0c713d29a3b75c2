package lab

// This file replays a failing run with another ending, to find out which of several possible
// mistakes the program has made.

import (
	"context"
	"slices"

	"github.com/raftarium/raftarium/internal/lab/engine"
	"github.com/raftarium/raftarium/internal/lab/judge"
	"github.com/raftarium/raftarium/internal/lab/verdict"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/sim"
	"github.com/raftarium/raftarium/raft/trace"
)

// findEarlierLoss distinguishes two causes of a wrongly granted vote: the voter compared the logs
// incorrectly, or the voter had already lost entries. It replays the run and forces the voter to
// campaign just before the vote. If the voter's own vote request shows that entries are missing,
// the loss of those entries replaces the finding in o.
func (l *Lab) findEarlierLoss(ctx context.Context, o *Outcome) {
	if !o.Finding.Ambiguous {
		return
	}
	if r, f := l.forceCampaign(ctx, o, o.Finding.At); f != nil && !f.Ambiguous {
		o.Run, o.Finding = r, f
	}
}

// findUnstoredEntry checks that a server that is said to have deleted or lost an acknowledged entry
// ever had it. It forces the server to campaign right after the acknowledgement. If the entry is
// already missing from its vote request, that replaces the finding in o.
func (l *Lab) findUnstoredEntry(ctx context.Context, o *Outcome) {
	at := o.Finding.AcknowledgedAt
	if at == 0 {
		return
	}
	o.spent += o.cost
	if r, f := l.forceCampaign(ctx, o, at+1); f != nil && f.Rule == judge.ReportsLog {
		o.Run, o.Finding = r, f
	}
}

// findCauseOfAnswer examines a server that has acknowledged an uncommitted write. It cuts all links
// right after the answer, so that no log changes any more. A leader then shows its commit index in
// its next heartbeat, and any other server shows its log in a vote request. If that message
// violates a safety rule, the violation replaces the finding in o.
func (l *Lab) findCauseOfAnswer(ctx context.Context, o *Outcome) {
	if o.Finding.Rule != &judge.TrueSuccess {
		return
	}
	o.spent += o.cost
	longer := o.Run
	longer.ignoresAnswers = true
	longer.End.At += 4 * l.Timeout
	id := o.Finding.Server
	cutLinks := trace.Command{Kind: trace.CommandPartition, Groups: [][]raft.NodeID{{id}}}
	r, f := l.replayWithEnding(ctx, longer, id, o.Finding.At+1, cutLinks)
	if f != nil && f.Rule.Kind == verdict.Safety {
		o.Run, o.Finding = r, f
	}
}

// forceCampaign replays o.Run up to a time, at which it forces the server of o.Finding to campaign.
// The results are those of replayWithEnding.
func (l *Lab) forceCampaign(ctx context.Context, o *Outcome, at raft.Time) (Run, *judge.Finding) {
	id := o.Finding.Server
	campaign := trace.Command{Kind: trace.CommandCampaign, Node: id}
	return l.replayWithEnding(ctx, o.Run, id, at, campaign)
}

// replayWithEnding replays r up to the given time, and then issues only one more command, ending.
// It returns that run and its finding, which is nil unless it is about the server id.
func (l *Lab) replayWithEnding(ctx context.Context, r Run, id raft.NodeID, at raft.Time,
	ending trace.Command) (Run, *judge.Finding) {
	r.Actions = slices.DeleteFunc(slices.Clone(r.Actions), func(a sim.Action) bool {
		return a.At > at
	})
	r.Actions = append(r.Actions, sim.Action{At: at, Command: ending})
	c, err := l.replayRun(ctx, &r, engine.Config{})
	if err != nil || c.finding() == nil || c.finding().Server != id {
		return r, nil
	}
	r.End.At = c.Now() + 1
	return r, c.finding()
}
