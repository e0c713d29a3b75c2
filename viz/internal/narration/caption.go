package narration

// A caption is a short sentence at a server that says why something is happening there.

import (
	"cmp"
	"slices"

	"github.com/raftarium/raftarium/internal/explain/assessment"
	"github.com/raftarium/raftarium/internal/explain/status"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// Tone is how prominently a caption is drawn.
type Tone uint8

// The tones.
const (
	plainTone Tone = iota
	Quiet
	Alarming // the caption describes harm
	Observed // the caption describes a condition of a live cluster
)

// Caption has up to three texts. Text is the sentence, Detail is a second line that is shown if
// there is room, and Brief replaces a text that is too wide.
type Caption struct {
	Text, Detail, Brief string
	Tone                Tone
	// IsCount is set if the caption only describes a count, so that seats can replace it.
	IsCount bool
}

// need is a set of conditions on the picture. They can only hide a statement that is true.
type need uint8

const (
	slow      need = 1 << iota // Detail.Slow
	unhurried                  // Detail.Unhurried
	disks                      // Detail.Disks
	serials                    // SubjectSerials
	members                    // SubjectMembers
	recent                     // the statement's occurrence is recent
)

// placement says when the statements of a kind are shown as captions.
type placement struct {
	kind     *status.Kind
	needs    need
	hiddenBy Hidden
	tone     Tone
	// shown is a further condition on the picture, or nil.
	shown func(t *Narrator, n *trace.NodeState) bool
}

// The captions of a server, in the order of their precedence.
var (
	crashCaptions = []placement{
		{kind: status.MemoryLost}, {kind: status.SnapshotLost},
		{kind: status.DiskReplaced, needs: disks}, {kind: status.DiskCorrupt, needs: disks},
		{kind: status.DiskLostEntry, needs: disks, shown: keepsDisk},
		{kind: status.EntryErased, needs: disks},
		{kind: status.VoteLost, needs: disks, shown: keepsDisk},
	}
	earlyCaptions = []placement{
		{kind: status.DiscardedEarly, needs: disks | slow},
		{kind: status.StuckButLeads, needs: disks | slow},
		{kind: status.VotedEarly, needs: disks | slow},
		{kind: status.RepliedEarly, needs: disks | slow},
		{kind: status.SavesFirst, needs: disks | slow},
	}
	logCaptions = []placement{
		{kind: status.SkipsRetry, needs: serials},
		{kind: status.CountsBoth, needs: unhurried, shown: withoutBrackets},
		{kind: status.NeedsBoth, needs: unhurried},
		{kind: status.FarBehind, hiddenBy: HideLogs, shown: detailed},
		{kind: status.SendsSnapshot, hiddenBy: HideLogs, shown: detailed},
		{kind: status.Installed, needs: slow | recent, hiddenBy: HideLogs},
		{kind: status.Compacted, needs: slow | recent, hiddenBy: HideLogs, tone: Quiet},
	}
	campaignCaptions = []placement{
		{kind: status.RefusedForTerm, hiddenBy: HideTerms}, {kind: status.RefusedForLog},
		{kind: status.TimedOutEarly}, {kind: status.Tie, shown: reachesMajority},
		{kind: status.WouldLose},
		{kind: status.AsksFirst}, {kind: status.TermRises, hiddenBy: HideTerms, shown: uncluttered},
		{kind: status.TimedOut, shown: uncluttered},
		{kind: status.VotesForItself, shown: uncluttered},
	}
	followerCaptions = []placement{
		{kind: status.StepsDown, hiddenBy: HideTerms | HideRoles},
		{kind: status.LosesMajority, hiddenBy: HideRoles},
		{kind: status.OnlyAsked, hiddenBy: HideTerms | HideRoles, shown: justAsked},
		{kind: status.RetryIsSafe, needs: slow | recent, hiddenBy: HideLogs},
		{kind: status.TryRemoved, needs: slow | recent, hiddenBy: HideLogs},
		{kind: status.LogRepaired, needs: slow | recent, hiddenBy: HideLogs, shown: annotated},
		{kind: status.Overwritten, needs: slow | recent, hiddenBy: HideLogs},
		{kind: status.TimerRunsDown, needs: slow, hiddenBy: HideTimers, shown: expiresFirst},
		{kind: status.Relearns, needs: slow, hiddenBy: HideCommit | HideLogs, tone: Quiet,
			shown: nothingPinned},
		{kind: status.UnawareVoter, needs: members},
		{kind: status.OtherVoters, tone: Quiet, needs: members},
		{kind: status.TimerRefilled, hiddenBy: HideTimers | Hide(trace.ClassHeartbeat), tone: Quiet,
			shown: refillIsReadable},
	}
)

// isCount reports whether captions of this kind are shown as seats instead. A step of a lesson,
// which has a spotlight, keeps the captions that say why a server is counting.
func (t *Narrator) isCount(kind *status.Kind) bool {
	switch kind {
	case status.TimedOut, status.VotesForItself, status.AwaitsMajority, status.AwaitsReplies:
		return len(t.Spotlight.Servers)+len(t.Spotlight.Entries) == 0
	}
	return kind == status.Elected || kind == status.JustCommitted
}

// CaptionOf returns the most important caption of the server at a place. While harm is shown, there
// are no others. A server that the spotlight has dimmed shows only harm.
func (t *Narrator) CaptionOf(place int, dimmed bool) (c Caption) {
	n := t.nodes[place]
	c = t.Harms[place].Caption
	if c.Text != "" {
		return c
	}
	if t.Spotlight.SetsWith(n.ID) > 1 {
		return Caption{Text: "In both groups"}
	}
	if t.hides(HideLabels) || t.Harmed || dimmed || t.Spotlight.question {
		return c
	}

	if own := t.Assessment.ConditionOf(t.server(n)); own != nil {
		return t.ConditionCaption(own)
	}
	if runs := t.server(n).Runs(); !runs || t.Disks {
		c = t.place(n, crashCaptions)
		if c.Text != "" || !runs {
			return c
		}
	}

	c = cmp.Or(t.place(n, earlyCaptions), t.caption(n, t.readStatement(n), plainTone),
		t.place(n, logCaptions), t.TallyCaption(n), t.place(n, followerCaptions))
	// All servers take their snapshots at about the same time, and one explanation is enough.
	if c.Text == status.Compacted.Templates().Long {
		t.explainsSnapshot = cmp.Or(t.explainsSnapshot, n.ID)
		if t.explainsSnapshot != n.ID {
			return Caption{}
		}
	}
	return c
}

// ConditionCaption returns the mark of a condition: its name, and its evidence on a second line.
func (t *Narrator) ConditionCaption(c *assessment.Condition) Caption {
	w := t.word(status.Evidence(t.Assessment, c))
	return Caption{Text: w.Short, Detail: w.Detail, Brief: w.Short, Tone: Observed}
}

// DistanceCaption returns the figure on a link in assessment.Assessment.Distances.
func (t *Narrator) DistanceCaption(c *assessment.Condition) Caption {
	w := t.word(status.Distance.About(t.Assessment, status.Subject{Condition: c}))
	return Caption{Text: w.Short, Brief: w.Short, Tone: Quiet}
}

// TallyCaption explains an election or a commit.
func (t *Narrator) TallyCaption(n *trace.NodeState) Caption {
	if t.server(n).Campaigns() && !t.hides(HideRoles|HideVotes) {
		return t.place(n, campaignCaptions)
	}
	count := t.leaderCount(n)
	if count.Kind == status.CountsCopies {
		count = t.first(n, status.AwaitsReplies, status.AwaitsMajority)
	} else if count.Kind != nil && count.Kind.Scope() == status.OfRequest {
		return Caption{} // see readStatement
	}
	return t.caption(n, count, plainTone)
}

// needsMet returns the needs that the picture meets, in the order of their bits.
func (t *Narrator) needsMet() need {
	met := recent
	for i, holds := range [...]bool{t.Slow, t.Unhurried, t.Disks, t.Subjects&SubjectSerials != 0,
		t.Subjects&SubjectMembers != 0} {
		if holds {
			met |= 1 << i
		}
	}
	return met
}

// place returns the caption of the first placement that is true of a server, and is shown.
func (t *Narrator) place(n *trace.NodeState, placements []placement) Caption {
	subject := status.Subject{Server: t.server(n)}
	for i := range placements {
		p := &placements[i]
		if p.needs&^t.met != 0 || t.hides(p.hiddenBy) || !p.kind.Holds(t.Assessment, subject) {
			continue
		}
		if p.shown != nil && !p.shown(t, n) {
			continue
		}
		if s := p.kind.About(t.Assessment, subject); p.needs&recent == 0 || t.recent(s.At) {
			return t.caption(n, s, p.tone)
		}
	}
	return Caption{}
}

// caption words a statement about a server, and names its entry as the server's log does.
func (t *Narrator) caption(n *trace.NodeState, s status.Statement, tone Tone) Caption {
	if s.Kind == nil {
		return Caption{}
	}

	entry := Entry{Index: s.Entry.Index, Term: s.Entry.Term, Holder: n}
	switch {
	case s.Kind == status.SkipsRetry && t.Serial(entry) != "":
		s.EntryName = t.Pair("Serial", " ", t.Serial(entry))
	case s.Kind == status.RefusedForLog:
		s.EntryName = t.EntryName(t.State.Node(s.Peer), entry.Index)
	case entry.Term != 0:
		s.EntryName = t.nameOf(entry)
	}
	// The server may have another entry at this index.
	if s.Kind == status.LeadsWithout && s.EntryName == t.Entries(entry.Index, entry.Index) &&
		t.EntryTerm(entry) != "" {
		s.EntryName = t.Pair(s.EntryName, " of ", t.EntryTerm(entry))
	}

	w := t.word(s)
	if s.Kind == status.Elected { // "4 of 7 are enough" alone would look like a count of copies
		w.Short = w.Title
	}
	return Caption{Text: w.Long, Detail: w.Detail, Brief: w.Short, Tone: tone,
		IsCount: t.isCount(s.Kind)}
}

func annotated(t *Narrator, _ *trace.NodeState) bool       { return t.Annotated }
func detailed(t *Narrator, _ *trace.NodeState) bool        { return len(t.nodes) <= MaxDetailed }
func withoutBrackets(t *Narrator, _ *trace.NodeState) bool { return !t.Brackets }
func nothingPinned(t *Narrator, _ *trace.NodeState) bool   { return len(t.Spotlight.Said) == 0 }
func keepsDisk(t *Narrator, n *trace.NodeState) bool {
	return t.server(n).Liveness != assessment.Gone
}

func reachesMajority(t *Narrator, n *trace.NodeState) bool {
	return t.server(n).Majority != assessment.No
}

func uncluttered(t *Narrator, _ *trace.NodeState) bool {
	return !t.Disks && !t.Assessment.Guarantees.Broken()
}

func justAsked(t *Narrator, n *trace.NodeState) bool {
	return t.recent(n.Since) || slices.Contains(t.Spotlight.Servers, n.ID)
}

// expiresFirst reports whether a follower's timer is worth a caption: no candidate is about to
// reset it and, in a cluster of more than FewServers, it expires first.
func expiresFirst(t *Narrator, n *trace.NodeState) bool {
	return !slices.ContainsFunc(t.nodes, func(other *trace.NodeState) bool {
		if t.server(other).Campaigns() && t.Assessment.Delivers(t.server(other), t.server(n)) {
			return true
		}
		return len(t.nodes) > FewServers && t.ShowsTimer(other) && other.Deadline < n.Deadline
	})
}

// refillIsReadable reports whether a routine heartbeat has just arrived in a small cluster, and
// heartbeats are rare enough for a text to be read.
func refillIsReadable(t *Narrator, n *trace.NodeState) bool {
	r, m := t.Past.Server(n.ID).Reset, t.Past.Last(n.Leader, n.ID, Hide(trace.ClassHeartbeat))
	return len(t.nodes) <= FewServers && m != nil && m.Routine && r.At == m.FateAt &&
		t.Now-r.At <= (r.At-r.Before)/2 && r.At-r.Before >= t.Readable
}

// readStatement explains why a leader answers the visitor's read, or does not answer it yet.
func (t *Narrator) readStatement(n *trace.NodeState) status.Statement {
	r := t.readAt(n)
	if r == nil {
		return status.Statement{}
	}
	return status.First(t.Assessment, status.Subject{Request: r}, status.TrustsLease,
		status.ChecksLeadership, status.ReadTooEarly, status.DidNotCheck, status.StillLeads)
}

// readAt returns the visitor's read whose round a leader is waiting for or has just completed. It
// returns nil if there is none to show.
func (t *Narrator) readAt(n *trace.NodeState) *assessment.Request {
	all := t.Assessment.Requests
	for i := len(all) - 1; i >= 0 && t.Slow && n.Role == raft.Leader; i-- {
		r := &all[i]
		round := &r.Round
		if round.Leader != n.ID || round.Term != n.Term {
			continue
		}
		if round.ConfirmedAt == 0 && r.Wait == assessment.ForRound {
			return r
		}

		isConfirmedAndNewest := round.ConfirmedAt > 0 && i == len(all)-1
		if !isConfirmedAndNewest {
			continue
		}
		if t.Spotlight.HasReceipt(&t.Receipts[i]) || t.recent(round.ConfirmedAt) {
			return r
		}
	}
	return nil
}

// ReadRound returns the round of readAt. ok is false if there is none.
func (t *Narrator) ReadRound(n *trace.NodeState) (round assessment.Round, ok bool) {
	if r := t.readAt(n); r != nil && t.server(n).Runs() {
		return r.Round, true
	}
	return round, false
}
