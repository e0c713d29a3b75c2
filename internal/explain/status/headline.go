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

// The maximum age of a disruption or a refusal in the headline, in a simulation and in real time.
const (
	recent     = 2 * raft.Second
	recentLive = 8 * raft.Second
)

// Headline returns the main text of a moment. Its subject is the first of these that exists:
//
//  1. the leader, if there is none, it cannot commit, or clusterComesFirst is true for the
//     waiting request; that request is then described after the leader
//  2. the visitor's newest waiting request
//  3. the visitor's last request, if it has come to harm or has just been refused
//  4. the leader
//
// In a live cluster, the worst condition takes the place of the leader.
//
// During playback it leaves out what would change before it can be read.
//
// It predicts nothing while one of Raft's rules is off or broken.
func Headline(a *assessment.Assessment, playing bool) Answer {
	b := builder{a: a, steady: playing}
	last := a.Newest(func(r *assessment.Request) bool { return !r.IsAdmin() })
	waiting := headlineRequest(a, playing)
	switch {
	case a.Source.Blind:
		b.first(cluster, BlindSince)
		b.cluster()
	case waiting != nil && clusterComesFirst(a, waiting.At):
		b.clusterThenRequest(waiting)
		return b.Answer
	case waiting != nil:
		b.request(waiting)
	case last != nil && last.Outcome.Harmed() && !a.Service.Out():
		b.request(last)
	case justRefused(a):
		b.request(&a.Requests[len(a.Requests)-1])
	default:
		b.cluster()
	}
	b.shorten()
	return b.Answer
}

// justRefused reports whether the visitor's last request was refused a short while ago, in a
// cluster that works and has not changed since.
func justRefused(a *assessment.Assessment) bool {
	if len(a.Requests) == 0 {
		return false
	}
	r, incident := &a.Requests[len(a.Requests)-1], a.Occurrences.Of(assessment.Incident)
	hasLaterIncident := incident != nil && incident.At > r.EndedAt
	return r.Outcome == assessment.Refused && isRecent(a, r.EndedAt) &&
		!clusterComesFirst(a, r.At) && !hasLaterIncident
}

// isRecent reports whether something that happened at a time is still worth a headline.
func isRecent(a *assessment.Assessment, at raft.Time) bool {
	return a.Now-at < recent || (a.Source.RealTime && a.Now-at < recentLive)
}

// shorten limits the facts to those of a headline. A subset of the blamed faults would not explain
// the outage, so it keeps all of them or none.
func (b *builder) shorten() {
	blamed := func(s Statement) bool { return s.Blamed }
	if b.Title.Condition != 0 {
		b.shortenCondition()
		return
	}
	end := min(len(b.Facts), maxHeadlineFacts)
	if end < len(b.Facts) && blamed(b.Facts[end-1]) && blamed(b.Facts[end]) {
		end++
		if end < len(b.Facts) && blamed(b.Facts[end]) { // there is room for only one more
			b.Facts, end = slices.DeleteFunc(b.Facts, blamed), maxHeadlineFacts
		}
	}
	if end < len(b.Facts) && b.Facts[end].Kind == CutsToo {
		end++ // without it, the blamed faults would suggest the wrong remedy
	}
	b.Facts = limitFacts(b.Facts, end)
}

// electionTime is how long an election usually needs at most, from the fault that makes it
// necessary.
const electionTime = raft.Second

// Trigger returns the fault or repair that has just made an election necessary or possible, or the
// zero Answer. It replaces the Headline in fast playback: the election will be over before its
// headline can be read, but the trigger stays true.
func Trigger(a *assessment.Assessment) Answer {
	b, e := builder{a: a}, a.Occurrences.Of(assessment.Incident)
	if e == nil || a.Now-e.At >= electionTime || !a.Service.Out() ||
		a.Forecast == assessment.Blocked || a.Stalled() {
		return b.Answer
	}
	b.title(cluster, WentDown, Restarted, Healed)
	if b.Title.Kind == nil && e.Incident == assessment.PauseOrResume {
		b.Title = FaultAround(a, nil, VotersPaused)
	} else if b.Title.Kind == nil && e.Incident == assessment.NetworkChange {
		b.Title = FaultAround(a, a.Server(e.Peer), CutOff)
	}
	return b.Answer
}

// Subtitle returns the text of a picture or a film. Those have no banner for a violation, so a
// violation comes before the Headline.
func Subtitle(a *assessment.Assessment, playing bool) Answer {
	if b := (builder{a: a}); b.explained(cluster, Violated) {
		return b.Answer
	}

	// Only the web UI can format the time of day.
	headline := Headline(a, playing)
	headline.Facts = slices.DeleteFunc(headline.Facts, func(s Statement) bool {
		return s.Kind == BlindSince
	})
	return headline
}

// Again returns what is still true of an answer at another moment. It returns the zero Answer if
// the title is no longer true, or is about a request for which clusterComesFirst is now true.
//
// It also returns the zero Answer if the answer has measurements of a live cluster. Those change
// faster than they can be read, and must agree with the marks on the stage.
func (a *Answer) Again(now *assessment.Assessment) (kept Answer) {
	if a.Title.Condition != 0 || slices.ContainsFunc(a.Facts, isMeasurement) {
		return kept
	}
	if a.Title.Kind == nil || !a.Title.unchanged(now) {
		return kept
	}
	// A title that is still true must not delay the news of an outage or of a lost connection.
	if now.NoCommitFor > 0 || now.Source.Blind {
		return kept
	}
	isWaitingOrRefused := a.Title.Kind == Waiting || a.Title.Kind == Refused
	if isWaitingOrRefused && clusterComesFirst(now, a.Title.At) {
		return kept
	}

	kept.Title, kept.blamedFor = a.Title, a.blamedFor
	blameHolds := a.blameHolds(now)
	for i := range a.Facts {
		s := &a.Facts[i]
		// The facts before the blamed ones say what those are the reason for.
		isStillBlamed := s.Blamed && blameHolds && len(kept.Facts) == i
		if isStillBlamed || (!s.Blamed && s.unchanged(now)) {
			kept.Facts = append(kept.Facts, *s)
		}
	}
	return kept
}

// FactsHold reports whether an answer has facts, and all of them are true at another moment.
func (a *Answer) FactsHold(now *assessment.Assessment) bool {
	changed := func(s Statement) bool { return !s.unchanged(now) }
	return len(a.Facts) > 0 && !slices.ContainsFunc(a.Facts, changed)
}

// unchanged reports whether a statement still holds in now, and its text would be the same.
func (s *Statement) unchanged(now *assessment.Assessment) bool {
	again := s.Again(now)
	return again.Kind != nil && again.Wording(nil) == s.Wording(nil)
}

// blameHolds reports whether the faults that an answer blames are still the reason.
func (a *Answer) blameHolds(now *assessment.Assessment) bool {
	first := slices.IndexFunc(a.Facts, func(s Statement) bool { return s.Blamed })
	if first < 0 {
		return false
	}
	b := builder{a: now, Title: a.Title, Facts: slices.Clone(a.Facts[:first])}
	b.blame(now.Server(a.blamedFor))
	blamed := func(facts []Statement) []Statement {
		return slices.DeleteFunc(slices.Clone(facts), func(s Statement) bool { return !s.Blamed })
	}
	return slices.Equal(blamed(b.Facts), blamed(a.Facts))
}

// cluster describes the leader, or says why there is none. If a live cluster has conditions, it
// describes those instead.
func (b *builder) cluster() {
	a, l := b.a, b.a.Leader
	if b.title(cluster, NoConnection) {
		return
	}
	if b.explained(cluster, NoneVisible, NothingKnown) {
		b.visibility()
		return
	}
	if b.worstCondition() {
		return
	}

	b.clusterTitle()
	b.first(cluster, NothingCommitted)
	if e := a.Occurrences.Of(assessment.Disruption); e != nil && !a.Stalled() {
		if !b.first(cluster, DisruptedByRemoved) && isRecent(a, e.At) {
			b.first(cluster, Disrupted)
		}
	}
	b.each(2, Alarm)
	if a.Guarantees.Broken() {
		b.first(cluster, RuleOff)
	}

	switch {
	case a.Source.Partial:
		b.all(cluster, AccordingTo, ReportNoLeader, ReportedInactive, ReportedBehind)
		b.absent(nil)
	case l.Leads() && a.Former.Server == 0:
		b.first(cluster, ReportNoLeader)
		b.leader(l)
	default:
		b.election()
	}

	b.first(cluster, DisruptedByRemoved) // in a stalled cluster, it comes after the faults
	b.conditions()
	b.visibility()
	b.missingMetrics()
	b.first(cluster, Inferred)
}

// clusterTitle sets the title that is about the leader. A setting that prevents a leader from being
// elected takes its place.
func (b *builder) clusterTitle() {
	a := b.a
	if a.Leader == nil {
		campaigning := a.Select((*server).Campaigns)
		b.explained(cluster, NoMessageArrives, ManualElections, NoElectionFinishes)
		b.title(cluster, NobodyCan)
		if campaigning.Len > 0 && a.Service.Out() && !a.Stalled() {
			b.explained(cluster, TimeoutTooShort, VotesGetLost)
		}
		if campaigning.Len > 1 && !a.Stalled() {
			b.explained(cluster, RangeTooNarrow)
		}
	}
	b.title(of(a.Leader), TwoLeaders)
	if a.Service != assessment.Available {
		b.title(cluster, LeaderStopped)
	}
	b.title(cluster, CannotCommit, WithoutMajority, CommitsNothing, Leads, NoLeader, NoLeaderKnown,
		OnlyLeaders)
}

// absent adds statements that name the voters which are down, paused or unreachable from a server.
// It reports whether there are any.
func (b *builder) absent(s *assessment.Server) (found bool) {
	for _, fault := range describe(b.a, s, b.a.FaultsAround(s)) {
		found = b.add(fault) || found
	}
	return found
}

// blame adds the faults that stall the cluster, or else those that keep a leader from a majority.
// The leader may be nil.
func (b *builder) blame(leader *assessment.Server) {
	if b.all(cluster, NoMessageArrives) {
		return
	}
	if leader != nil {
		b.blamedFor = leader.ID
	}
	for _, fault := range describe(b.a, nil, b.a.Blame(leader)) {
		fault.Blamed = true
		b.add(fault)
	}
	if b.has(TooFewRunning) || b.has(VotersDown) || b.has(VotersPaused) {
		b.first(cluster, CutsToo)
	}
}

// stranded says why a leader has no majority.
func (b *builder) stranded(l *assessment.Server) {
	b.all(of(l), NoMessageArrives, ReachesTooFew, Rejected)
	b.blame(l)
	if b.a.Stalled() && !TooFewRunning.Holds(b.a, cluster) && !b.has(NoMessageArrives) {
		b.first(cluster, NoneReaches) // so no other server can replace it
	}
}

// leader describes a running leader: what keeps it from committing, or else what is unusual.
func (b *builder) leader(l *assessment.Server) {
	a := b.a
	if a.Service != assessment.Available {
		b.stranded(l)
		if l.Disk.Blocks() && l.Majority != assessment.No {
			b.first(of(l), DiskFault)
		}
		b.candidates()
		b.first(cluster, ManualElections)
		return
	}

	b.each(2, StillBelieves)
	b.first(of(l), Rejected)
	b.first(cluster, ChangeUnfinished)
	if b.absent(l) && !b.each(1, PreVoteOff, PreVoteOn) && !a.Guarantees.Broken() {
		b.first(of(l), EnoughRemain)
	}

	b.first(cluster, TimeoutTooShort, RangeTooNarrow, Lossy)
	b.each(1, NeedsSnapshot)
	if !b.has(DisruptedByRemoved) {
		b.each(1, MissedRemoval)
	}

	if len(b.Facts) == 0 && b.Title.Kind == Leads && !b.load() {
		b.all(of(l), WonWith, CommitsWith, CommitsAlone) // these begin with "It"
	}

	b.each(1, WillBeReplaced)
	if next := l.At(l.Commit + 1); next.Term < l.Term && !a.Committed(l, next.Index) {
		b.first(Subject{Server: l, Entry: next}, NeedsOwnTerm)
	}
}

// election says why nobody leads the newest term, and how the election stands.
func (b *builder) election() {
	if b.a.Forecast == assessment.Blocked || b.a.Stalled() {
		if !b.first(cluster, TooFewRunning, NoneReaches) {
			b.each(2, LogIsBehind, VotesInDoubt)
		}
		b.blame(nil)
		b.each(1, StillBelieves)
		return
	}
	b.each(1, StillBelieves)
	b.first(cluster, ChangeUnfinished)
	b.candidates()
	if !b.first(cluster, ManualElections, NoneReaches) && !b.has(HasVotes) {
		b.first(cluster, NeedsVotes)
	}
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
		b.first(of(s), OutOfSight)
		if len(b.Facts) > known {
			b.first(of(s), Remedy)
		}
	}
}
