package lab

import (
	"cmp"
	"slices"

	"github.com/raftarium/raftarium/internal/lab/blame"
	"github.com/raftarium/raftarium/internal/lab/judge"
	"github.com/raftarium/raftarium/internal/lab/verdict"
	"github.com/raftarium/raftarium/raft"
)

// addLines adds the relevant lines to the story of f. If they show that the decision
// was made at another step, it also moves f.At, and f.Server if that step is another server's.
func (l *Lab) addLines(f *judge.Finding, h *blame.History, o *Outcome) {
	term, vote, log, commit := l.Fields.Names()
	v := &blame.Violation{Check: f.Rule.Check, Story: f.Story, Source: l.Program.Info().Source,
		Handlers: l.hasHandlers(), Course: l.isCourse(), Index: f.Index, Client: f.Client,
		RewoundTo: f.RewoundTo,
		Variables: map[blame.Role]string{blame.Term: term, blame.Vote: vote,
			blame.Log: log, blame.Commit: commit}}

	for id := raft.NodeID(1); f.Holders != nil && int(id) <= o.Run.Config.Nodes; id++ {
		if !slices.Contains(f.Holders, id) {
			v.Lacking = append(v.Lacking, id)
		}
	}
	for _, p := range o.pauses {
		if p.Server == f.Server && p.Resumed != 0 {
			v.Resumptions = append(v.Resumptions, blame.Resumption{At: p.Resumed,
				StaleWrite: p.Write != 0 && p.NewTerm > p.OldTerm})
		}
	}

	switch f.Rule.Kind {
	case verdict.Safety:
		f.Story = h.Explain(v)
	case verdict.Liveness:
		f.Story = h.ExplainStall(v, f.Omissions)
	case verdict.Crash:
		if story, title := h.ExplainDeadlock(v, f.Where); story != nil {
			f.Story, f.Title = story, cmp.Or(title, f.Title)
		} else if f.Flood {
			f.Story = h.ExplainFlood(v)
		} else {
			f.Story = h.ExplainCrash(v, f.Where)
		}
	}

	if k := slices.IndexFunc(f.Story, func(s verdict.Step) bool { return s.Wrong }); k >= 0 {
		f.At = raft.Time(f.Story[k].At)
		if len(f.Story[k].Lines) > 0 {
			f.Server = raft.NodeID(f.Story[k].Server)
		}
	}
}

// keepProvenMark makes the marked step neutral unless it was observed to violate a rule. No single
// step violates a rule of progress, because a server may always take the missing action later.
func keepProvenMark(v *verdict.Verdict) {
	for i := range v.Story {
		s := &v.Story[i]
		s.Neutral = s.Wrong && (s.Neutral || s.Inferred || v.Kind == verdict.Liveness)
		s.Wrong = s.Wrong && !s.Neutral
	}
}
