package status

import (
	"github.com/raftarium/raftarium/internal/explain/assessment"
	"github.com/raftarium/raftarium/internal/text/downcause"
	"github.com/raftarium/raftarium/raft"
)

// unsaved reports whether a follower with a disk has a vote or an entry that is only in memory.
func (c on) unsaved() bool {
	s := c.s
	if !c.acts(raft.Follower) || s.Disk.Volatile || c.a.Source.Polled {
		return false
	}
	hasUnsavedVote := s.Disk.VoteUnsaved && s.Vote != 0 && s.Vote != s.ID
	hasUnsavedEntry := s.Last.Index > max(s.Saved, s.Base.Index)
	return hasUnsavedVote || hasUnsavedEntry
}

// What is on a server's disk, and what a crash has erased.
var (
	SavesFirst = &Kind{name: "disk.savesFirst", about: OfServer, predicts: true,
		long: "Saves first, and replies afterwards", short: "Saves first",
		holds: func(c on) bool { return c.unsaved() }}
	VotedEarly = &Kind{name: "disk.votedEarly", about: OfServer,
		long: "Sent its vote before saving it", short: "Replied too early",
		holds: func(c on) bool { return c.had(assessment.EarlyVote) && !c.a.Guarantees.Hold() }}
	RepliedEarly = &Kind{name: "disk.repliedEarly", about: OfServer,
		long: "Replied before saving {entry}", short: "Replied too early",
		holds: func(c on) bool { return c.had(assessment.EarlyAck) && !c.a.Guarantees.Hold() },
		args:  func(c on) Statement { return fromOccurrence(c.occurrence(assessment.EarlyAck)) }}
	DiscardedEarly = &Kind{name: "disk.discardedEarly", about: OfServer,
		long: "Discarded entries before saving the snapshot", short: "Discarded too early",
		holds: func(c on) bool { return c.s.Runs() && c.s.Disk.SnapshotUnsaved }}
	StuckButLeads = &Kind{name: "disk.stuckButLeads", about: OfServer,
		long: "Its disk is stuck, but it keeps leading", short: "Stuck, but leads",
		holds: func(c on) bool { return c.s.Leads() && c.s.Disk.Stuck() && c.s.Commit > c.s.Saved }}
	MemoryLost = &Kind{name: "disk.memoryLost", about: OfServer,
		long: "No disk: term, vote and log are gone", short: "Lost everything",
		holds: func(c on) bool { return c.s.Liveness == assessment.Gone && c.s.Disk.Volatile }}
	SnapshotLost = &Kind{name: "disk.snapshotLost", about: OfServer,
		long: "The crash erased its snapshot", detail: "It was only in memory",
		short: "Snapshot lost",
		holds: func(c on) bool { return c.s.IsDown() && c.s.Disk.SnapshotUnsaved }}
	DiskReplaced = &Kind{name: "disk.replaced", about: OfServer,
		long: "Its disk is replaced by an empty one", short: "Disk replaced",
		holds: func(c on) bool { return c.s.IsDown() && c.s.Disk.Replaced }}
	DiskCorrupt = &Kind{name: "disk.corrupt", about: OfServer,
		long: "A part of its disk is corrupt", short: "Corrupt disk",
		holds: func(c on) bool { return c.s.IsDown() && c.s.Disk.Corrupt }}
	VoteLost = &Kind{name: "disk.voteLost", about: OfServer,
		long: "Lost its vote for {peer} in the crash", short: "Vote lost",
		holds: func(c on) bool { return c.had(assessment.VoteLoss) },
		args:  func(c on) Statement { return fromOccurrence(c.occurrence(assessment.VoteLoss)) }}
	EntryErased = &Kind{name: "disk.entryErased", about: OfServer,
		long: "The crash erased {entry}", detail: "It was only in memory", short: "Entry lost",
		holds: func(c on) bool {
			e := c.occurrence(assessment.EntryLoss)
			return e != nil && !e.Saved
		},
		args: func(c on) Statement { return fromOccurrence(c.occurrence(assessment.EntryLoss)) }}
	DiskLostEntry = &Kind{name: "disk.lostEntry", about: OfServer,
		long: "Its disk has lost {entry}", short: "Entry lost",
		holds: func(c on) bool {
			e := c.occurrence(assessment.EntryLoss)
			return e != nil && e.Saved
		},
		args: func(c on) Statement { return fromOccurrence(c.occurrence(assessment.EntryLoss)) }}
	DataGone = &Kind{name: "disk.dataGone", about: OfServer,
		long: "Its disk has neither the entries nor the snapshot", short: "Its data is gone",
		holds: func(c on) bool { return c.cannotStart() && c.s.Disk.SnapshotUnsaved }}
	DataUnusable = &Kind{name: "disk.dataUnusable", about: OfServer,
		long: "The data on its disk is unusable", short: "Unusable data",
		holds: func(c on) bool { return c.cannotStart() }}
)

// leadsWithout reports whether a server leads a later term than a lost entry, and lacks the entry.
func (c on) leadsWithout() bool {
	if !c.s.Leads() {
		return false
	}
	lost := c.a.LostEntry()
	return lost.Index > 0 && c.s.Term > lost.Term && c.s.Lacks(lost)
}

// rival returns another leader of the same term, or nil.
func (c on) rival(s *server) *server {
	if !s.Leads() || c.a.Guarantees.Hold() {
		return nil
	}
	return c.a.Find(func(other *server) bool {
		return other != s && other.Leads() && other.Term == s.Term
	})
}

// blame returns what a server has done, according to the check that has failed.
func blame(s *server) string {
	switch check := s.Harm.Blamed; {
	case check == "leaderCompleteness":
		return "Won without a committed entry"
	case check == "electionQuorum" && s.Config.Joint():
		return "Won without both majorities"
	case check == "electionQuorum":
		return "Won without a real majority"
	case check == "acksTrue":
		return "Acknowledged more than it had saved"
	case check == "commitRule":
		return "Committed too early"
	case check == "votesLawful" && s.Harm.Candidate != 0:
		return "Voted for an outdated log"
	case check == "broken" && s.Cause == downcause.Broken:
		return "Its program failed"
	}
	return "Broken promise"
}

// What shows that a guarantee of Raft is broken.
var (
	RuleOff = &Kind{name: "guarantees.ruleOff", setting: "bug",
		long: "The rule “{text}” is switched off in this run.", short: "Rule off: {text}",
		holds: func(c on) bool { return c.a.Guarantees.Rule != "" },
		args: func(c on) Statement {
			if name := RuleName(c.a.Guarantees.Rule); name != "" {
				return Statement{Text: name}
			}
			return Statement{Text: truncate(c.a.Guarantees.Rule, 32)}
		}}
	Inferred = &Kind{name: "guarantees.inferred",
		long:  "This is inferred from the program's messages.",
		holds: func(c on) bool { return c.a.Guarantees.Inferred }}
	Violated = &Kind{name: "guarantees.broken", title: "A promise of Raft is broken",
		long:  "{text}",
		holds: func(c on) bool { return c.a.Guarantees.Broken() },
		args: func(c on) Statement {
			return Statement{Text: c.a.Guarantees.Violation.Text,
				Remark: c.a.Guarantees.Violation.Check}
		}}
	TwoLeaders = &Kind{name: "harm.twoLeaders", about: OfServer, section: "5.2",
		long: "Two leaders in term {term}", short: "Two leaders",
		holds: func(c on) bool { return c.rival(c.s) != nil },
		args:  func(c on) Statement { return Statement{Peer: c.rival(c.s).ID} }}
	VotedTwice = &Kind{name: "harm.votedTwice", about: OfServer,
		long: "Voted twice in term {term}", detail: "First for {servers}, then for {peer}",
		short: "Voted twice",
		holds: func(c on) bool { return c.had(assessment.SecondVote) },
		args: func(c on) Statement {
			e := c.occurrence(assessment.SecondVote)
			s := fromOccurrence(e)
			s.Servers.Add(e.Other)
			return s
		}}
	ErasedHere = &Kind{name: "harm.erased", about: OfServer,
		long: "{entry} was erased here", detail: "although it was committed", short: "Erased",
		holds: func(c on) bool { return c.s.Harm.Erased.Index > 0 },
		args:  func(c on) Statement { return Statement{Entry: c.s.Harm.Erased} }}
	ErasedByOldTerm = &Kind{name: "harm.erasedByOldTerm", about: OfServer, short: "Erased",
		long: "{entry} was erased here", detail: "by a message from old term {otherTerm}",
		holds: func(c on) bool {
			return c.s.Harm.Erased.Index > 0 && c.occurrence(assessment.Truncation).OldTerm > 0
		},
		args: func(c on) Statement {
			return Statement{Entry: c.s.Harm.Erased,
				OtherTerm: c.occurrence(assessment.Truncation).OldTerm}
		}}
	ErasedByDelay = &Kind{name: "harm.erasedByDelay", about: OfServer,
		long: "{entry} was erased here", detail: "by a delayed, older message", short: "Erased",
		holds: func(c on) bool {
			return c.s.Harm.Erased.Index > 0 && c.occurrence(assessment.Truncation).Delayed
		},
		args: func(c on) Statement { return Statement{Entry: c.s.Harm.Erased} }}
	Disagrees = &Kind{name: "harm.disagrees", about: OfServer,
		long: "Disagrees with {peer}", detail: "on committed entry {index}", short: "Disagrees",
		holds: func(c on) bool { return c.s.Harm.Disputed > 0 },
		args: func(c on) Statement {
			return Statement{Peer: c.s.Harm.Rival, Entry: c.s.At(c.s.Harm.Disputed)}
		}}
	LeadsWithout = &Kind{name: "harm.leadsWithout", about: OfServer,
		long: "Leads without {entry}", detail: "although it was committed",
		holds: func(c on) bool { return c.leadsWithout() },
		args:  func(c on) Statement { return Statement{Entry: c.a.LostEntry()} }}
	Blamed = &Kind{name: "harm.blamed", about: OfServer, long: "{text}", short: "Violation",
		holds: func(c on) bool { return c.s.Harm.Blamed != "" },
		args:  func(c on) Statement { return Statement{Text: blame(c.s), Remark: c.s.Harm.Blamed} }}
)
