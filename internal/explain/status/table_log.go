package status

import (
	"github.com/raftarium/raftarium/internal/explain/assessment"
	"github.com/raftarium/raftarium/raft"
)

// next returns the entry that a leader commits next, unless that is its empty one. Its term is 0 if
// there is none.
func (c on) next() assessment.Entry {
	e := c.s.At(c.s.Commit + 1)
	if c.a.IsNoop(c.s, e) {
		return c.s.At(e.Index + 1)
	}
	return e
}

// countable reports whether a server leads, and its count of copies is known and is one number.
func (c on) countable() bool {
	return c.s.Leads() && !c.a.Source.Sampled && !c.s.Config.Joint() && len(c.s.Config.Voters) > 1
}

// collects reports whether a leader is counting the copies of an entry. It does so only for entries
// of its own term.
func (c on) collects() bool {
	return c.countable() && c.s.HasReplies() && c.next().Term == c.s.Term &&
		!c.s.KnownCopies(c.next().Index).Enough()
}

func knownCopies(c on) Statement {
	known := c.s.KnownCopies(c.next().Index)
	return Statement{Entry: c.next(), Count: known, Number: int64(known.New.Yes)}
}

// committed returns a leader's last commit if that is of a write, and it counted a majority.
func (c on) committed() *assessment.Occurrence {
	e := c.occurrence(assessment.Commit)
	if e == nil || !c.countable() || 2*e.Count <= len(c.s.Config.Voters) ||
		e.Entry.Term == 0 || c.a.IsNoop(c.s, e.Entry) { // the term is 0 if the log was not visible
		return nil
	}
	return e
}

// A leader's count of the copies of an entry.
var (
	CountsCopies = &Kind{name: "copies.known", about: OfServer, args: knownCopies,
		short:  "{number} counted, needs {majority}",
		detail: "{number} counted, needs {majority}",
		holds:  func(c on) bool { return c.collects() }}
	AwaitsMajority = &Kind{name: "copies.awaitsMajority", about: OfServer, args: knownCopies,
		long: "{entry} waits for a majority", short: "No majority yet",
		holds: func(c on) bool { return c.collects() }}
	AwaitsReplies = &Kind{name: "copies.awaitsReplies", about: OfServer, args: knownCopies,
		long: "{entry} waits for replies", short: "Awaits replies",
		holds: func(c on) bool {
			return c.collects() &&
				c.a.Count(c.s.Config, func(s *server) bool { return s.Holds(c.next()) }).Enough() &&
				c.a.Find(func(s *server) bool {
					return s != c.s && c.s.Counts(s.ID) && s.Holds(c.next()) &&
						c.s.Match(s.ID) < c.next().Index
				}) != nil
		}}
	JustCommitted = &Kind{name: "copies.committed", about: OfServer,
		long: "Committed: {majority} of {number} are enough", title: "{entry} committed",
		short: "{majority} of {number} are enough",
		holds: func(c on) bool {
			e := c.committed()
			return e != nil && c.s.KnownCopies(e.Entry.Index).Enough() &&
				c.a.SavedCopies(c.s, e.Entry).Enough()
		},
		args: func(c on) Statement {
			s := fromOccurrence(c.committed())
			s.Count, s.Number = c.s.KnownCopies(s.Entry.Index), int64(len(c.s.Config.Voters))
			return s
		}}
	BelievesSaved = &Kind{name: "copies.believed", about: OfServer,
		long: "Believes that {count} have saved it", short: "Committed",
		holds: func(c on) bool {
			e := c.committed()
			return e != nil && c.a.Guarantees.Broken() &&
				c.a.SavedCopies(c.s, e.Entry).New.Yes < e.Count
		},
		args: func(c on) Statement {
			s := fromOccurrence(c.committed())
			s.Count.New = assessment.Share{Yes: c.committed().Count, Of: len(c.s.Config.Voters)}
			return s
		}}
	SavedOn = &Kind{name: "copies.saved", about: OfEntry, long: "saved on {count}",
		holds: func(on) bool { return true },
		args: func(c on) Statement {
			return Statement{Count: c.a.Count(c.a.Voters(),
				func(s *server) bool { return s.HasSaved(c.e) })}
		}}
)

// Agrees reports whether a leader or a candidate knows that a voter has voted for it or, once
// followers reply to it as the leader, has saved the entry that it commits next. If all entries are
// committed, the last one counts.
func Agrees(s *assessment.Server, voter raft.NodeID) bool {
	if !s.HasReplies() {
		return s.VotedFor(voter)
	}
	return s.Match(voter) >= agreedIndex(s)
}

func agreedIndex(s *server) raft.Index {
	if !s.HasReplies() {
		return 0
	}
	return min(max(s.Commit+1, s.ConfigIndex), s.Last.Index)
}

func (c on) agreeing(voters []raft.NodeID) assessment.Tally {
	return c.a.Count(raft.Configuration{Voters: voters}, func(v *server) bool {
		return Agrees(c.s, v.ID)
	})
}

// canvasses reports whether a server is counting votes or copies. The votes for a leader say
// nothing about a configuration that it has appended since.
func (c on) canvasses() bool {
	leads := c.s.Leads() && !c.a.Source.Library &&
		(c.s.HasReplies() || c.s.At(c.s.ConfigIndex).Term != c.s.Term)
	return (leads || c.s.Campaigns()) && !c.a.Source.Sampled
}

func agreement(c on) Statement {
	return Statement{Server: c.s.ID, Count: c.agreeing(c.side),
		Entry: assessment.Entry{Index: agreedIndex(c.s)}}
}

// The count of a leader or a candidate among one list of voters.
var (
	VotersAgree = &Kind{name: "voters.enough", about: OfVoters, args: agreement,
		long:  "{count}: enough",
		holds: func(c on) bool { return c.canvasses() && c.agreeing(c.side).Enough() }}
	VotersTooFew = &Kind{name: "voters.tooFew", about: OfVoters, args: agreement,
		long:  "{count}, needs {majority}",
		holds: func(c on) bool { return c.canvasses() && !c.agreeing(c.side).Enough() }}
	NeedsBoth = &Kind{name: "voters.needsBoth", about: OfServer, predicts: true,
		long: "Needs both majorities", short: "Two majorities",
		holds: func(c on) bool { return (c.s.Leads() || c.s.Campaigns()) && c.s.Config.Joint() }}
	CountsBoth = &Kind{name: "voters.countsBoth", about: OfServer,
		long: "{count}", detail: "Needs both majorities", short: "Two majorities",
		holds: func(c on) bool {
			return c.canvasses() && c.s.Config.Joint() &&
				RuleName(c.a.Guarantees.Rule) != RuleName("union-commits")
		},
		args: func(c on) Statement {
			return Statement{Entry: assessment.Entry{Index: agreedIndex(c.s)},
				Count: c.a.Count(c.s.Config, func(v *server) bool { return Agrees(c.s, v.ID) })}
		}}
)

// pending reports whether a server leads, and does not know an entry of its log to be committed.
func (c on) pending() bool {
	return c.s.Leads() && !c.s.CommitUnknown && c.e.Index > c.s.Commit && c.s.Holds(c.e)
}

// lagging returns the voters that a leader does not know to have saved an entry, and that match.
func (c on) lagging(matches func(*server) bool) assessment.List {
	return c.a.Select(func(s *server) bool {
		return c.s.Counts(s.ID) && c.s.Match(s.ID) < c.e.Index && s.Runs() && matches(s)
	})
}

func (c on) notArrived(s *server) bool { return c.a.Reaches(c.s, s) && s.Lacks(c.e) }
func (c on) saved(s *server) bool      { return s.Holds(c.e) && s.Saved >= c.e.Index }

func (c on) saving(s *server) bool {
	return s.Holds(c.e) && max(s.Saved, s.Base.Index) < c.e.Index
}

// observed reports whether every reply that a leader has counted is known.
func (c on) observed() bool {
	return !c.a.Source.Sampled && !c.a.Source.Polled && !c.a.Source.Library
}

func commitIndex(c on) Statement { return Statement{Number: int64(c.s.Commit)} }

const knowsCommitted = "{server}, the leader of term {term}, knows that all entries up to " +
	"{number} are committed."

// Whether an entry of a leader's log is committed, and what it is waiting for.
var (
	EntryCommitted = &Kind{name: "entry.committed", about: OfEntry, section: "5.3",
		title: "Entry {index} is committed", long: knowsCommitted, args: commitIndex,
		holds: func(c on) bool { return c.s.Leads() && 0 < c.e.Index && c.e.Index <= c.s.Commit }}
	NonePending = &Kind{name: "entry.nonePending", about: OfServer, section: "5.3",
		title: "No entry is waiting to be committed", long: knowsCommitted, args: commitIndex,
		holds: func(c on) bool {
			return c.s.Leads() && c.s.Commit == c.s.Last.Index && !c.a.Outdated(c.s)
		}}
	EntryAbsent = &Kind{name: "entry.absent", about: OfEntry, section: "5.3",
		title: "The leader has no entry {index}",
		long:  "The log of {server}, the leader of term {term}, ends at {number}.",
		holds: func(c on) bool { return c.s.Leads() && c.e.Index > c.s.Last.Index },
		args:  func(c on) Statement { return Statement{Number: int64(c.s.Last.Index)} }}
	CommittedElsewhere = &Kind{name: "entry.committedElsewhere", about: OfEntry, section: "5.4.2",
		title: "Entry {index} is committed, and {server} does not know it", fleeting: true,
		holds: func(c on) bool { return c.pending() && c.a.Committed(c.s, c.e.Index) }}
	EntryUndecided = &Kind{name: "entry.undecided", about: OfEntry, section: "5.4.2",
		title: "{server} does not know whether entry {index} is committed", fleeting: true,
		holds: func(c on) bool { return c.pending() && c.e.Term < c.s.Term }}
	NeedsOwnTerm = &Kind{name: "entry.needsOwnTerm", about: OfEntry, section: "5.4.2",
		long: "Entry {index} is from term {otherTerm}. {server} can commit it only together with " +
			"an entry from term {term}.", predicts: true, fleeting: true,
		holds: func(c on) bool { return c.pending() && c.e.Term < c.s.Term },
		args:  func(c on) Statement { return Statement{OtherTerm: c.e.Term} }}
	EntryPending = &Kind{name: "entry.pending", about: OfEntry, section: "5.3", fleeting: true,
		title: "Entry {index} is not committed",
		holds: func(c on) bool {
			return c.pending() && c.e.Term == c.s.Term && !c.a.Committed(c.s, c.e.Index)
		}}
	EntryCopies = &Kind{name: "entry.copies", about: OfEntry, section: "5.3", fleeting: true,
		long: "As far as {server} knows, entry {index} is saved on {shareOf}, and {needed}.",
		holds: func(c on) bool {
			return c.pending() && c.observed() && c.e.Term == c.s.Term &&
				!c.s.KnownCopies(c.e.Index).Enough()
		},
		args: func(c on) Statement { return Statement{Count: c.s.KnownCopies(c.e.Index)} }}
	NotArrived = &Kind{name: "entry.notArrived", about: OfEntry, fleeting: true,
		long: "Entry {index} has not reached {servers}.",
		holds: func(c on) bool {
			return c.pending() && c.observed() && c.lagging(c.notArrived).Len > 0
		},
		args: func(c on) Statement { return Statement{Servers: c.lagging(c.notArrived)} }}
	BeingSaved = &Kind{name: "entry.beingSaved", about: OfEntry, fleeting: true,
		long: "Entry {index} is being saved on {servers}.",
		holds: func(c on) bool {
			return c.pending() && c.observed() && c.lagging(c.saving).Len > 0
		},
		args: func(c on) Statement { return Statement{Servers: c.lagging(c.saving)} }}
	Unacknowledged = &Kind{name: "entry.unacknowledged", about: OfEntry, fleeting: true,
		long:  "Entry {index} is saved on {others}, but {server} does not know that.",
		holds: func(c on) bool { return c.pending() && c.observed() && c.lagging(c.saved).Len > 0 },
		args:  func(c on) Statement { return Statement{Servers: c.lagging(c.saved)} }}
	LacksEntry = &Kind{name: "entry.lacking", about: OfEntry, long: "{server} lacks {entry}.",
		holds: func(c on) bool { return c.e.Term != 0 && c.s.Lacks(c.e) }}
	OnlyInMemory = &Kind{name: "entry.onlyInMemory", about: OfEntry,
		long:  "{server} has {entry} only in memory.",
		holds: func(c on) bool { return c.s.Current && c.saving(c.s) }}
)

// sender returns the server that is sending a snapshot to another, because it has discarded
// entries that the other lacks. It returns nil if there is none.
func (c on) sender(receiver *server) *server {
	s := c.a.Server(receiver.Messages.Snapshot.From)
	if s == nil || receiver.Last.Index >= s.Base.Index {
		return nil
	}
	return s
}

func (c on) receiver() *server {
	return c.a.Find(func(s *server) bool { return c.s.Leads() && c.sender(s) == c.s })
}

// overwrote returns a follower's last truncation, if its leader has put another entry in its place.
func (c on) overwrote() *assessment.Occurrence {
	e := c.occurrence(assessment.Truncation)
	if e == nil || !c.s.Runs() || c.s.Leads() || e.Entry.Index > c.s.Last.Index {
		return nil
	}
	return e
}

// removedTry returns the visitor's write of which a truncation has removed an entry, or nil.
func (c on) removedTry() *assessment.Request {
	e := c.overwrote()
	return c.a.Newest(func(r *assessment.Request) bool { return e != nil && r.Within(e) })
}

func removedTry(c on) Statement {
	s := fromOccurrence(c.overwrote())
	r := c.removedTry()
	s.Op, s.Key, s.Value, s.Client = r.Op, r.Key, r.Value, r.Client
	return s
}

// How a log is repaired and compacted.
var (
	NeedsSnapshot = &Kind{name: "log.needsSnapshot", about: OfServer, section: "7",
		long: "{server} needs a snapshot: it lacks entries that are no longer in the " +
			"leader's log.",
		holds: func(c on) bool {
			return c.a.NeedsSnapshot(c.s) && c.s.Member() && c.s.Liveness != assessment.Gone
		},
		args: func(c on) Statement { return Statement{Peer: c.a.Leader.ID} }}
	FarBehind = &Kind{name: "log.farBehind", about: OfServer,
		long: "Lacks {entries}", short: "Far behind",
		holds: func(c on) bool { return c.s.Runs() && c.sender(c.s) != nil },
		args: func(c on) Statement {
			sender := c.sender(c.s)
			return Statement{Peer: sender.ID, Entry: sender.Base,
				Number: int64(sender.Base.Index - c.s.Last.Index)}
		}}
	SendsSnapshot = &Kind{name: "log.sendsSnapshot", about: OfServer,
		long: "Has discarded what {peer} lacks", detail: "So it sends its snapshot",
		short: "Sends a snapshot",
		holds: func(c on) bool { return c.receiver() != nil },
		args:  func(c on) Statement { return Statement{Peer: c.receiver().ID} }}
	Installed = &Kind{name: "log.installed", about: OfServer,
		long: "Installed the leader's snapshot", detail: "It covers {entries}",
		short: "Snapshot installed",
		holds: func(c on) bool { return c.had(assessment.Install) },
		args: func(c on) Statement {
			s := fromOccurrence(c.occurrence(assessment.Install))
			s.Number = int64(s.Entry.Index) // a snapshot starts at entry 1
			return s
		}}
	Compacted = &Kind{name: "log.compacted", about: OfServer,
		long: "A snapshot replaces old entries", detail: "That keeps the log short",
		short: "New snapshot",
		holds: func(c on) bool { return c.had(assessment.Compaction) },
		args:  func(c on) Statement { return fromOccurrence(c.occurrence(assessment.Compaction)) }}
	Overwritten = &Kind{name: "log.overwritten", about: OfServer, predicts: true,
		long: "The leader overwrote {entry} here", detail: "It was never committed",
		short: "Overwritten",
		holds: func(c on) bool { return c.overwrote() != nil },
		args: func(c on) Statement {
			e := c.overwrote()
			s := fromOccurrence(e)

			// Name the last entry that was overwritten, because the first may be a no-op. Removed
			// entries beyond the end of the log have not been overwritten.
			s.Entry.Index = min(e.Last, c.s.Last.Index)
			return s
		}}
	LogRepaired = &Kind{name: "log.repaired", about: OfServer, predicts: true,
		long: "Removed an unconfirmed entry", short: "Log repaired",
		holds: func(c on) bool {
			return c.overwrote() != nil && c.removedTry() == nil &&
				c.a.Newest(func(r *assessment.Request) bool { return !r.IsAdmin() }) != nil
		},
		args: func(c on) Statement { return fromOccurrence(c.overwrote()) }}
	RetryIsSafe = &Kind{name: "log.retryIsSafe", about: OfServer, predicts: true, args: removedTry,
		long: "Your {request} is safe", detail: "Only an earlier try was removed",
		short: "Your write is safe",
		holds: func(c on) bool {
			r := c.removedTry()
			return r != nil && r.Outcome == assessment.Confirmed
		}}
	TryRemoved = &Kind{name: "log.tryRemoved", about: OfServer, predicts: true, args: removedTry,
		long: "Your earlier try was removed", detail: "It was never confirmed", short: "Old try " +
			"removed",
		holds: func(c on) bool {
			r := c.removedTry()
			return r != nil && r.Outcome == assessment.Waiting && r.MayRepeat
		}}
	WillBeReplaced = &Kind{name: "log.willBeReplaced", about: OfServer, section: "5.3",
		long: "From entry {index} on, the log of {server} is different; the leader will replace " +
			"those entries.", predicts: true, fleeting: true,
		holds: func(c on) bool {
			return c.a.Forecast == assessment.Commits && c.s.Runs() && c.s.Member() &&
				c.a.Reaches(c.a.Leader, c.s) && c.s.Conflict(&c.a.Leader.Log) > 0
		},
		args: func(c on) Statement {
			return Statement{Entry: c.s.At(c.s.Conflict(&c.a.Leader.Log))}
		}}
	Relearns = &Kind{name: "log.relearns", about: OfServer,
		long: "Restarted: must relearn what is committed", short: "Relearns what is committed",
		holds: func(c on) bool {
			return c.had(assessment.CommitLoss) && !c.s.CommitUnknown && !c.s.Campaigns()
		}}
	SkipsRetry = &Kind{name: "log.skipsRetry", about: OfServer,
		long: "Skips the retry", detail: "{entry} was already applied", short: "Skips the retry",
		holds: func(c on) bool {
			return c.a.Newest(func(r *assessment.Request) bool {
				return r.SkippedBy == c.s.ID
			}) != nil
		},
		args: func(c on) Statement { return Statement{Entry: c.s.At(c.s.Applied)} }}
)
