package status

import (
	"slices"

	"github.com/raftarium/raftarium/internal/explain/assessment"
	"github.com/raftarium/raftarium/raft"
)

const (
	// maxHeadlineFacts limits the facts of a headline. The page drops more if they do not fit.
	maxHeadlineFacts = 3
	// patience is how long a request may wait before that is worth a headline during playback.
	patience = 100 * raft.Millisecond
)

// How long a disruption is explained at most, in a simulation and in real time.
const (
	disruptionShown     = 2 * raft.Second
	disruptionShownLive = 8 * raft.Second
)

// Headline returns the main text of a moment. Its subject is the first of these that exists:
//
//  1. the visitor's newest waiting request
//  2. the leader, if there is none or it cannot commit
//  3. the visitor's last request, if it has come to harm
//  4. the leader
//
// During playback it leaves out what would change before it can be read.
//
// It predicts nothing while one of Raft's rules is off or broken.
func Headline(a *assessment.Assessment, playing bool) Answer {
	b := builder{a: a, steady: playing}
	last := a.Newest(func(r *assessment.Request) bool { return !r.IsAdmin() })
	waiting := a.Newest(func(r *assessment.Request) bool {
		return r.Outcome == assessment.Waiting && (!playing || a.Now-r.At >= patience)
	})
	switch {
	case waiting != nil:
		b.request(waiting)
	case last != nil && last.Outcome.Harmed() && !a.Service.Out():
		b.request(last)
	default:
		b.cluster()
	}
	b.Facts = b.Facts[:min(len(b.Facts), maxHeadlineFacts)]
	return b.Answer
}

// electionTime is how long an election usually needs at most, from the fault that makes it
// necessary.
const electionTime = raft.Second

// Trigger returns the fault or repair that has just made an election necessary or possible, or the
// zero Answer. It replaces the Headline in fast playback: the election will be over before its
// headline can be read, but the trigger stays true.
func Trigger(a *assessment.Assessment) Answer {
	b, e := builder{a: a}, a.Episodes.Of(assessment.Incident)
	if e == nil || a.Now-e.At >= electionTime || !a.Service.Out() ||
		a.Forecast == assessment.Blocked {
		return b.Answer
	}
	b.title(cluster, WentDown, Restarted, Healed)
	if e.Incident == assessment.PauseOrResume {
		b.title(cluster, VotersPaused)
	} else if e.Incident == assessment.NetworkChange {
		b.title(of(a.Server(e.Peer)), CutOff)
	}
	return b.Answer
}

// Subtitle returns the text of a picture or a film. Those have no banner for a violation, so a
// violation comes before the Headline.
func Subtitle(a *assessment.Assessment, playing bool) Answer {
	if b := (builder{a: a}); b.explained(cluster, Violated) {
		return b.Answer
	}
	return Headline(a, playing)
}

// Again returns what is still true of an answer at another moment. It returns the zero Answer if
// the title is not.
func (a *Answer) Again(now *assessment.Assessment) (kept Answer) {
	same := func(s *Statement) bool {
		again := s.Again(now)
		return again.Kind != nil && again.Wording(nil) == s.Wording(nil)
	}
	if a.Title.Kind == nil || !same(&a.Title) {
		return kept
	}
	kept.Title = a.Title
	for i := range a.Facts {
		if same(&a.Facts[i]) {
			kept.Facts = append(kept.Facts, a.Facts[i])
		}
	}
	return kept
}

// cluster describes the leader, or says why there is none.
func (b *builder) cluster() {
	a, l := b.a, b.a.Leader
	if b.explained(cluster, NoneVisible, NothingKnown) {
		b.visibility()
		return
	}
	b.clusterTitle()
	if e := a.Episodes.Of(assessment.Disruption); e != nil && (a.Now-e.At < disruptionShown ||
		a.Source.RealTime && a.Now-e.At < disruptionShownLive) {
		b.first(cluster, Disrupted)
	}
	b.each(2, Alarm)
	if a.Guarantees.Broken() {
		b.first(cluster, RuleOff)
	}
	switch {
	case a.Source.Partial:
		b.all(cluster, AccordingTo, ReportNoLeader, ReportedInactive, ReportedBehind, VotersDown,
			VotersPaused)
	case l.Leads() && a.Former.Server == 0:
		b.leader(l)
	default:
		b.election()
	}
	b.visibility()
	b.first(cluster, Inferred)
}

// clusterTitle sets the title that is about the leader. A setting that prevents a leader from being
// elected takes its place.
func (b *builder) clusterTitle() {
	a := b.a
	if a.Leader == nil {
		campaigning := a.Select((*server).Campaigns)
		b.explained(cluster, NoMessageArrives, ManualElections, NoElectionFinishes)
		if b.title(cluster, NobodyCan); a.Service.Out() && campaigning.Len > 0 {
			b.explained(cluster, TimeoutTooShort, VotesGetLost)
		}
		if campaigning.Len > 1 {
			b.explained(cluster, RangeTooNarrow)
		}
	}
	b.title(of(a.Leader), TwoLeaders)
	if a.Service != assessment.Available {
		b.title(cluster, LeaderStopped)
	}
	b.title(cluster, CannotCommit, WithoutMajority, Leads, NoLeader, NoLeaderKnown, OnlyLeaders)
}

// absent adds statements that name the voters which are down, paused or unreachable from a server.
// It reports whether there are any.
func (b *builder) absent(s *assessment.Server) bool {
	return b.all(of(s), VotersGone, VotersDown, VotersPaused, CutOff, RepliesCut, MessagesCut)
}

// leader describes a running leader: what keeps it from committing, or else what is unusual.
func (b *builder) leader(l *assessment.Server) {
	a := b.a
	if a.Service != assessment.Available {
		b.all(of(l), NoMessageArrives, ReachesTooFew, Rejected)
		for i := range a.Servers {
			if s := &a.Servers[i]; a.Service == assessment.DiskFault && s.Disk.Blocks() {
				b.first(of(s), DiskFault)
			}
		}
		if !b.has(NoMessageArrives) {
			b.absent(l)
		}
		b.candidates()
		b.first(cluster, ManualElections)
		return
	}
	b.each(2, StillBelieves)
	b.first(cluster, ChangeUnfinished)
	if b.absent(l) && !b.each(1, PreVoteOff, PreVoteOn) && !a.Guarantees.Broken() {
		b.first(of(l), EnoughRemain)
	}
	b.first(cluster, TimeoutTooShort, RangeTooNarrow, Lossy)
	b.each(1, NeedsSnapshot)
	if len(b.Facts) == 0 && b.Title.Kind == Leads { // these begin with "It"
		b.all(of(l), WonWith, CommitsWith, CommitsAlone)
	}
	b.each(1, WillBeReplaced)
	if next := l.At(l.Commit + 1); next.Term < l.Term {
		b.first(Subject{Server: l, Entry: next}, NeedsOwnTerm)
	}
}

// election says why nobody leads the newest term, and how the election stands.
func (b *builder) election() {
	if b.a.Forecast == assessment.Blocked || TooFewRunning.Holds(b.a, cluster) {
		if !b.first(cluster, TooFewRunning, NoneReaches) {
			b.obstacles(2)
		}
		b.absent(nil)
		if b.has(NoneReaches) && !b.has(NoMessageArrives) {
			b.all(of(bestConnected(b.a)), CutOff, RepliesCut, MessagesCut)
		}
		b.each(1, StillBelieves)
		return
	}
	if b.each(1, StillBelieves); b.Title.Kind == OnlyLeaders { // an outdated leader is paused
		b.first(cluster, VotersPaused)
	}
	b.first(cluster, ChangeUnfinished)
	b.candidates()
	if !b.first(cluster, ManualElections, NoneReaches) && !b.has(HasVotes) {
		b.first(cluster, NeedsVotes)
	}
}

// bestConnected returns the running voter that reaches the most voters, or nil.
func bestConnected(a *assessment.Assessment) (best *assessment.Server) {
	for i := range a.Servers {
		if s := &a.Servers[i]; s.Runs() && s.Suffrage == assessment.Voter &&
			(best == nil || s.Reach.Spare() > best.Reach.Spare()) {
			best = s
		}
	}
	return best
}

// candidates describes the campaigns that can succeed, those of the highest term first.
func (b *builder) candidates() {
	var hopeful []*assessment.Server
	for i := range b.a.Servers {
		if s := &b.a.Servers[i]; s.Campaigns() && b.a.MayWin(s) {
			hopeful = append(hopeful, s)
		}
	}
	slices.SortStableFunc(hopeful, func(s, other *server) int {
		return int(other.Term) - int(s.Term)
	})
	for _, s := range hopeful[:min(len(hopeful), 2)] {
		b.first(of(s), SavesVote, HasVotes, HasPreVotes)
	}
}

// obstacles says of at most limit running voters why they would not win.
func (b *builder) obstacles(limit int) {
	for i := 0; i < len(b.a.Servers) && limit > 0; i++ {
		if s := &b.a.Servers[i]; s.Runs() && s.Suffrage == assessment.Voter && !b.a.MayWin(s) &&
			b.first(of(s), ReachesTooFew, LogIsBehind, VotesInDoubt) {
			limit--
		}
	}
}

// visibility says which servers the observer cannot see, and how to change that. Servers with the
// same cause share one sentence, with the remedy of the first.
func (b *builder) visibility() {
	b.first(cluster, NotKnown)
	for i := range b.a.Servers {
		s, known := &b.a.Servers[i], len(b.Facts)
		if b.first(of(s), OutOfSight); len(b.Facts) > known {
			b.first(of(s), Remedy)
		}
	}
}
