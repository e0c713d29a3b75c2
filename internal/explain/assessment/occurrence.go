package assessment

import "github.com/raftarium/raftarium/raft"

// OccurrenceKind says what happened in an Occurrence.
type OccurrenceKind uint8

// The kinds of occurrence. The comments name the fields that each one sets, besides At and Server.
const (
	// Campaign: Server asked for votes in Term, or for pre-votes if Pre is set. TimedOut is set if
	// its timeout caused that, and Unheard if the leader's messages did not reach it.
	Campaign    OccurrenceKind = iota
	Vote                       // it voted for Peer in Term
	SecondVote                 // it voted for Peer in Term, after it had voted for Other
	EarlyVote                  // it sent its vote for Term before it had saved the vote
	EarlyAck                   // it acknowledged Entry before it had saved the entry
	Commit                     // as the leader of Term it committed Entry, and counted Count copies
	StepDown                   // it stopped leading because Peer was in the later Term
	Truncation                 // it deleted Entry and the entries up to Last; OldTerm, Delayed
	Compaction                 // it discarded the entries up to Entry for a snapshot of its own
	Install                    // it installed the snapshot of Peer up to Entry
	VoteLoss                   // a crash erased its vote for Peer in Term
	EntryLoss                  // a crash erased Entry; Saved if the entry had been on its disk
	CommitLoss                 // it restarted with a snapshot up to Entry; Last had been committed
	LeaderCrash                // it crashed while it was the leader of Term
	FailedStart                // it could not start
	Heartbeat                  // a heartbeat of Peer in Term has reset its election timer
	// Interference: someone stopped, paused or resumed it on purpose, started it after that, or cut
	// or healed one of its links.
	Interference

	// The remaining kinds concern the whole cluster.

	// Election: Server won Term. Took is the length of its campaign, and Failover the time since
	// the fault that stopped the previous leader. Each is 0 if it was not observed.
	Election
	// Disruption: Server stopped leading because of Term, which Peer had reached while it was cut
	// off. If Removed is set, Peer began Term although it was no longer a member.
	Disruption
	// Resignation: Server stepped down as leader. If Peer is 0, Server had lost contact with a
	// majority, and Term is the term that it led. Otherwise Server saw Peer's higher Term. Unheard
	// is then set if Peer, a member, had started that term because it could not hear Server.
	Resignation
	// Incident is the last fault or repair; see IncidentKind. Peer led Term before it, and Last was
	// the end of Server's log.
	Incident

	numOccurrenceKinds
)

// IncidentKind says which fault or repair an Incident is.
type IncidentKind uint8

// The kinds of incident.
const (
	Crash         IncidentKind = iota + 1
	Restart                    // NeededSnapshot is set if the leader had discarded what it lacked
	PauseOrResume              // of Server
	NetworkChange              // links were cut or healed
	Join                       // Server was added
	SnapshotTaken              // by a leader, while Server was down and lacked a committed entry
	SettingChange
)

// Occurrence is something that happened in a run, and that the state does not show afterwards.
type Occurrence struct {
	Kind                OccurrenceKind
	Incident            IncidentKind
	At, Took, Failover  raft.Time
	Server, Peer, Other raft.NodeID
	Term                raft.Term
	Entry               Entry
	Last                raft.Index
	Count               int
	// OldTerm is the term of the message that caused a truncation, if that is older than Entry.
	OldTerm                                                         raft.Term
	Pre, TimedOut, Unheard, Delayed, Saved, NeededSnapshot, Removed bool

	ordinal uint64 // of the event
}

// Occurrences holds the latest occurrence of each kind, if it still matters.
type Occurrences []Occurrence

// Of returns the occurrence of a kind, or nil.
func (all Occurrences) Of(kind OccurrenceKind) *Occurrence {
	for i := range all {
		if all[i].Kind == kind {
			return &all[i]
		}
	}
	return nil
}

// holds reports whether an occurrence still matters. s is the server that it is about, which is nil
// only for an incident that concerns no server.
func (a *Assessment) holds(e *Occurrence, s *Server) bool {
	sameTerm := s != nil && s.Current && s.Term == e.Term
	switch e.Kind {
	case Campaign: // a pre-vote that has failed matters until the term changes
		isPreVoteForNextTerm := e.Pre && s.Current && s.Term+1 == e.Term
		return isPreVoteForNextTerm || (sameTerm && s.Role == raft.Candidate)
	case Vote:
		return sameTerm && s.Vote == e.Peer
	case SecondVote:
		return sameTerm
	case EarlyVote:
		return sameTerm && s.Disk.VoteUnsaved
	case EarlyAck:
		return s.Current && s.Holds(e.Entry) && s.Saved < e.Entry.Index
	case Commit: // without a majority, only a commit that came after the fault needs explaining
		return sameTerm && s.Leads() && (s.Majority == Yes || a.followsIncident(e))
	case StepDown:
		return sameTerm && s.Role == raft.Follower && s.Follows == 0
	case Truncation:
		return s.Lacks(e.Entry)
	case Compaction:
		return s.Runs() && s.Base.Index == e.Entry.Index
	case Install:
		return s.Runs() && s.Base.Index == e.Entry.Index && s.Follows == e.Peer
	case VoteLoss:
		hasNoVoteInTerm := s.Term == e.Term && s.Vote == 0
		return s.Known && (s.Term < e.Term || hasNoVoteInTerm)
	case EntryLoss:
		return s.Known && s.Last.Index < e.Entry.Index && s.Last.Term <= e.Entry.Term
	case CommitLoss: // until it has learned of any commit since the restart
		return s.Runs() && s.Commit <= e.Entry.Index && s.Commit < min(e.Last, s.Last.Index)
	case Heartbeat:
		return sameTerm && s.Follows == e.Peer && s.Timer.From == e.At
	case LeaderCrash, FailedStart:
		return s.IsDown()
	case Election:
		return sameTerm && s.Leads() && s.Majority != No
	case Disruption: // until the next incident, or until a second election has followed it
		undisturbed := a.Occurrences.Of(Incident) == nil || a.followsIncident(e)
		if e.Removed { // or for as long as the removed server can depose the next leader too
			return (undisturbed && a.Leader == nil) || a.disrupts(a.Server(e.Peer))
		}
		return s.Runs() && s.Term <= e.Term+1 && undisturbed
	case Resignation:
		return a.followsIncident(e)
	case Incident:
		return a.incidentHolds(e, s)
	}
	return false
}

// followsIncident reports whether there is an incident, and an occurrence has happened since.
func (a *Assessment) followsIncident(e *Occurrence) bool {
	last := a.Occurrences.Of(Incident)
	return last != nil && last.ordinal < e.ordinal
}

// disrupts reports whether a removed server may start another election, and a voter would hear it.
func (a *Assessment) disrupts(s *Server) bool {
	return s.RemovedButRuns() && a.Find(func(voter *Server) bool {
		return voter.Runs() && voter.Suffrage == Voter && a.Delivers(s, voter)
	}) != nil
}

func (a *Assessment) incidentHolds(e *Occurrence, s *Server) bool {
	switch e.Incident {
	case Crash, SnapshotTaken:
		return s.IsDown()
	case Restart, Join:
		return s.Runs() && s.Member()
	}
	return true // until the next incident
}

// assessOccurrences keeps the occurrences that still matter.
func (a *Assessment) assessOccurrences(in *Input) {
	h := in.History
	if h == nil {
		return
	}
	// The incident comes first, because other occurrences are compared with it.
	for _, kind := range [...]OccurrenceKind{Incident, Election, Disruption, Resignation} {
		e := h.cluster[kind].before(in.Ordinal)
		if s := a.Server(e.Server); e != &noOccurrence && (s != nil || kind == Incident) &&
			a.holds(e, s) {
			a.Occurrences = append(a.Occurrences, *e)
		}
	}
	for i := range h.servers {
		s := a.Server(h.servers[i].id)
		for kind := 0; kind < len(h.servers[i].occurrences) && s != nil; kind++ {
			if e := h.servers[i].occurrences[kind].before(in.Ordinal); e != &noOccurrence &&
				a.holds(e, s) {
				s.Occurrences = append(s.Occurrences, *e)
			}
		}
	}
	a.assessOutages(h, in.Ordinal)
}

// Period is a span of time in which the cluster was known to be unable to commit.
type Period struct {
	From, To raft.Time // To is -1 if it has not ended
	// Initial is set if it was in progress when the observation began.
	Initial bool
	// Founding is set if it is only the wait of a new cluster for its first leader.
	Founding bool
	// ByFault is set if it started with a reported fault. On a live cluster, any other outage
	// started some time before it was observed.
	ByFault bool

	start, end uint64 // ordinals
}

// Outages describes the cluster's availability so far.
type Outages struct {
	Since   raft.Time // the start of the observation
	Periods []Period  // oldest first
	// HadLeader is set if the cluster is known to have had a leader.
	HadLeader bool
	// Unseen counts the changes of the leader for which no outage was observed. A poll can miss an
	// outage, and the members' reports do not always prove one.
	Unseen int
	// Lengths has one element for each outage of a live cluster since Since; see MeasureOutages.
	Lengths []Length
	// CompleteSince is the time from which no outage of a live cluster can be missing from Lengths.
	CompleteSince raft.Time
}

// maxPeriods limits Outages.Periods.
const maxPeriods = 200

func (a *Assessment) assessOutages(h *History, k uint64) {
	o := &a.Outages
	o.Since, o.HadLeader = h.since, h.cluster[Election].before(k) != &noOccurrence
	if a.Source.RealTime {
		o.CompleteSince = h.watchedSince(a.Now)
	}
	for _, p := range h.outages[max(h.outagesBefore(k)-maxPeriods, 0):h.outagesBefore(k)] {
		if p.end >= k {
			p.To = -1
		}
		o.Periods = append(o.Periods, p)
	}
	for _, ordinal := range h.unseen {
		if ordinal < k {
			o.Unseen++
		}
	}
}

// Current returns the outage that has not ended, or nil.
func (o *Outages) Current() *Period {
	if n := len(o.Periods); n > 0 && o.Periods[n-1].To < 0 {
		return &o.Periods[n-1]
	}
	return nil
}
