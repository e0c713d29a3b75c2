package narration

import (
	"cmp"
	"slices"

	"github.com/raftarium/raftarium/internal/explain/assessment"
	"github.com/raftarium/raftarium/internal/explain/status"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// Harm is the damage that is shown at one server.
type Harm struct {
	Caption Caption
	// A committed entry that the server deleted; its index is 0 if there is none.
	Lost Entry
	// Disputed is the index of the entry to outline in red: it conflicts with another server's
	// committed entry, or it repeats a write.
	Disputed raft.Index
}

var harmCaptions = []placement{
	{kind: status.DataGone, tone: Alarming}, {kind: status.DataUnusable, tone: Alarming},
	{kind: status.TwoLeaders, hiddenBy: HideRoles, tone: Alarming},
	{kind: status.LeadsWithout, hiddenBy: HideRoles},
	{kind: status.VotedTwice, hiddenBy: HideVotes},
}

// findHarm chooses the harm to show at each server. Lost entries, disputed entries and two leaders
// of one term are always shown. HideViolations hides only the checker's other findings.
func (t *Narrator) findHarm() {
	a := t.Assessment
	t.Harms, t.Harmed = slices.Grow(t.Harms[:0], len(t.nodes))[:len(t.nodes)], false
	clear(t.Harms)
	t.findHarmedRequests()
	if !a.Guarantees.Broken() && a.LostEntry().Index == 0 {
		return
	}

	disputes := !t.hides(HideLogs | HideCommit)
	for i, n := range t.nodes {
		s := t.first(n, status.ErasedByOldTerm, status.ErasedByDelay, status.ErasedHere)
		if s.Kind != nil && !t.hides(HideLogs) {
			lost := Entry{Index: s.Entry.Index, Term: s.Entry.Term, Holder: n}
			t.Harms[i], t.Harmed = Harm{Lost: lost, Caption: t.caption(n, s, Alarming)}, true
			// An erased no-op changes no value, so conflicting commits are shown in addition.
			disputes = disputes && t.EntryText(lost) == EmptyText
		}
	}

	for i, n := range t.nodes {
		if s := t.server(n); disputes && s.Harm.Disputed > 0 {
			statement := t.first(n, status.Disagrees)
			if a.LostEntry().Index == s.Harm.Disputed && !a.Crowned(a.Server(s.Harm.Rival)) {
				statement = t.first(n, status.LeadsWithout, status.Disagrees)
			}
			t.Harms[i] = Harm{Disputed: s.Harm.Disputed, Caption: t.caption(n, statement, Alarming)}
			t.Harmed = true
		}
	}

	for i, n := range t.nodes {
		if h := &t.Harms[i]; h.Caption.Text == "" {
			h.Caption = t.otherHarm(n)
		}
	}
}

// otherHarm returns the harm at a server whose log shows none.
func (t *Narrator) otherHarm(n *trace.NodeState) Caption {
	c := t.place(n, harmCaptions)
	blamed := t.first(n, status.Blamed)
	if blamed.Kind == nil || t.hides(HideViolations) || t.Harmed || c.Tone == Alarming {
		return c
	}
	// If a committed entry was lost, prefer the checker's finding to the caption c. For a leader, a
	// finding such as "Committed too early" explains more than a caption that only names the
	// missing entry.
	if c.Text != "" && t.Assessment.LostEntry().Index == 0 {
		return c
	}

	c = t.caption(n, blamed, Alarming)
	c.Text = cmp.Or(t.place(n, earlyCaptions).Text, c.Text)
	return c
}

// findHarmedRequests marks the servers that have applied a write twice, or have answered the
// visitor's last read with an old value.
func (t *Narrator) findHarmedRequests() {
	all := t.Assessment.Requests
	for i := range all {
		r := &all[i]
		if !r.Outcome.Harmed() || (r.IsRead() && i < len(all)-1) {
			continue
		}
		s := status.First(t.Assessment, status.Subject{Request: r}, status.RepeatedHere,
			status.AnsweredOld, status.AnsweredWithout)
		place := slices.Index(t.everyone, s.Server)
		if place < 0 {
			continue
		}
		n, h := t.nodes[place], &t.Harms[place]
		h.Caption = t.caption(n, s, Alarming)
		if r.Outcome == assessment.Repeated {
			h.Disputed = r.Entry.Index
		} else if why := t.caption(n, t.readStatement(n), plainTone); why.Detail == "" {
			h.Caption.Detail = cmp.Or(why.Text, h.Caption.Detail)
		}
	}
}

// LostWrite returns the entry of a lost write. Its index is 0 if there is none.
func (t *Narrator) LostWrite() Entry {
	if lost := t.Assessment.LostEntry(); lost.Index > 0 && len(t.nodes) > 0 {
		return Entry{Index: lost.Index, Term: lost.Term, Holder: t.nodes[0]}
	}
	return Entry{}
}
