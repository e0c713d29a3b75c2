package status

import (
	"cmp"
	"slices"

	"github.com/raftarium/raftarium/internal/explain/assessment"
	"github.com/raftarium/raftarium/internal/explain/condition"
	"github.com/raftarium/raftarium/internal/explain/observation"
	"github.com/raftarium/raftarium/internal/text/verbatim"
)

// observed returns a predicate that matches the conditions of a kind.
func observed(kind condition.Kind) func(on) bool {
	return func(c on) bool { return c.condition.Kind == kind }
}

// setCondition fills in the evidence of a condition.
func (s *Statement) setCondition(c *assessment.Condition) {
	s.Condition, s.Servers = c.Kind, c.Servers
	s.Age, s.Took, s.Window, s.Bytes = c.For, c.Took, c.Window, c.Bytes
	s.Number = max(s.Number, c.Count)
	if s.Peers.Len == 0 {
		s.Peers = c.Peers
	}
}

// failure returns the reason of a condition, such as why connections fail. An error message is not
// translated.
func failure(c on) Statement {
	if why := c.condition.Why; !observation.IsMessage(why) || why == assessment.MixedReasons {
		return Statement{Text: why}
	}
	const maxMessage = 140
	return Statement{Text: verbatim.Mark(truncate(c.condition.Why, maxMessage))}
}

// evidenceOf returns the arguments of the statement that describes a condition.
func evidenceOf(c on) Statement {
	s := failure(c)
	if c.condition.Uneven && !c.condition.OfLinks() {
		s.Number = 2 // selects the plural wording, as in "Some recent fsyncs"
	}
	return s
}

// evidenceKinds has the kind of statement for each kind of condition. inferredKinds has the kinds
// for a polled cluster, where they differ.
var evidenceKinds, inferredKinds = func() (reported, inferred [condition.End]Kind) {
	for k := condition.Kind(1); k < condition.End; k++ {
		info := k.Info()
		kind := Kind{name: "condition." + info.Name, about: OfCondition, holds: observed(k),
			args: evidenceOf, title: info.Title, long: info.Long, short: info.Short,
			detail: info.Detail}
		reported[k] = kind
		if info.Inferred.Long == "" {
			continue
		}

		reported[k].holds = func(c on) bool { return c.condition.Kind == k && !c.a.Source.Infers }
		kind.holds = func(c on) bool { return c.condition.Kind == k && c.a.Source.Infers }
		kind.name = "inferred." + info.Name
		kind.long, kind.detail = info.Inferred.Long, cmp.Or(info.Inferred.Detail, info.Detail)
		kind.short = cmp.Or(info.Inferred.Short, info.Short)
		inferred[k] = kind
	}
	return reported, inferred
}()

// KindOf returns the kind of the statements that describe a kind of condition, as servers report
// it.
func KindOf(kind condition.Kind) *Kind { return &evidenceKinds[kind] }

// Evidence returns the statement of a condition.
func Evidence(a *assessment.Assessment, c *assessment.Condition) Statement {
	kind := KindOf(c.Kind)
	if inferred := &inferredKinds[c.Kind]; a.Source.Infers && inferred.name != "" {
		kind = inferred
	}
	return kind.About(a, Subject{Condition: c})
}

// Kinds returns all kinds of statement.
func Kinds() []*Kind {
	all := slices.Clone(declaredKinds)
	for k := condition.Kind(1); k < condition.End; k++ {
		all = append(all, KindOf(k))
		if inferred := &inferredKinds[k]; inferred.name != "" {
			all = append(all, inferred)
		}
	}
	return all
}

// What deleted log files mean, and what to do about them.
var (
	// LosesDataAtStop replaces the long wording of LogDeleted after its title.
	LosesDataAtStop = &Kind{name: "deleted.losesData", about: OfCondition,
		long:  "{servers} {loses its data when it stops|lose their data when they stop}.",
		holds: observed(condition.LogDeleted)}
	// BackUpFirst holds only while a majority can still run, because a backup needs a leader.
	BackUpFirst = &Kind{name: "deleted.backUp", about: OfCondition,
		long:  "Run “raftarium backup FILE” before you stop any server.",
		holds: func(c on) bool { return LosesDataAtStop.holds(c) && c.a.Recoverable().Enough() }}
)

// every reports whether all servers of the subject's condition match.
func (c on) every(matches func(*server) bool) bool {
	return c.a.Find(func(s *server) bool {
		return c.condition.Servers.Has(s.ID) && !matches(s)
	}) == nil
}

// reachedBy returns the servers that are connected to all servers of the subject's condition.
func (c on) reachedBy() assessment.List {
	return c.a.Select(func(s *server) bool { return c.every(s.Connects) })
}

// runsButIsCutOff reports whether a server responds to the observer, but has no working link.
func (c on) runsButIsCutOff(s *server) bool {
	if !c.a.Source.Infers {
		return s.Unreachable && s.Answers
	}
	isLinked := func(peer *server) bool { return peer != s && peer.Member() && c.a.Linked(s, peer) }
	return s.Runs() && c.a.Find(isLinked) == nil
}

// outOfTouch reports whether some server may be running although its events do not arrive, as the
// others' reports or its own answers show.
func (c on) outOfTouch() bool {
	return c.a.Source.Observes && c.a.Find(func(s *server) bool {
		return s.Obscurity == assessment.NotVisible || (s.Unreachable && !c.a.RefusesAll(s))
	}) != nil
}

func (c on) hasAge() bool { return c.condition.For > 0 && c.condition.Window == 0 }

// busyLink is the traffic, in bytes a second, above which a link may be saturated.
const busyLink = 100_000

// Statements about the duration of a condition, and about its cause.
var (
	// ConnectionsFail replaces the long wording of LinkDown after its title.
	ConnectionsFail = &Kind{name: "cause.connections", about: OfCondition, args: failure,
		long: "The connections fail: {text}.", holds: observed(condition.LinkDown)}
	// OwnReason replaces the long wording of a server's own report after its title.
	OwnReason = &Kind{name: "cause.reported", about: OfCondition, args: failure,
		long: "{servers} reported: {text}.",
		holds: func(c on) bool {
			isOwn := c.condition.Peers.Len == 0 && !c.condition.OfLinks()
			return c.condition.Why != "" && isOwn && !c.a.Source.Infers
		}}
	PollsFail = &Kind{name: "cause.polls", about: OfCondition, args: failure,
		long: "Requests from here fail too: {text}.",
		holds: func(c on) bool {
			return c.a.Source.Infers && c.condition.Kind == condition.NotResponding
		}}
	OthersConnect = &Kind{name: "cause.othersConnect", about: OfCondition,
		long: "{servers} {is|are} running, and reachable from {peers}.",
		holds: func(c on) bool {
			return c.condition.Kind == condition.LinkDown && c.reachedBy().Len > 0
		},
		args: func(c on) Statement { return Statement{Peers: c.reachedBy()} }}
	RunsButCutOff = &Kind{name: "cause.cutOff", about: OfCondition,
		long: "{servers} {is|are} running, but cut off.",
		holds: func(c on) bool {
			// If they are a majority, it is the observer's side that is cut off.
			listed := func(s *server) bool { return c.condition.Servers.Has(s.ID) }
			return c.condition.Kind == condition.LinkDown &&
				c.every(c.runsButIsCutOff) &&
				!c.a.Count(c.a.Voters(), listed).Enough()
		}}
	NobodyListens = &Kind{name: "cause.refused", about: OfCondition,
		long: "Either {its process is|their processes are} not running, or a firewall rejects " +
			"the connections.",
		holds: func(c on) bool { return c.condition.Why != "" && c.every(c.a.RefusesAll) }}
	CauseUnknown = &Kind{name: "cause.unknown", about: OfCondition,
		long: "{servers} may be down, paused or cut off.",
		holds: func(c on) bool {
			// A polled server also stops responding if its disk is stuck.
			return c.condition.Why == observation.NoAnswer && !c.a.Source.Infers &&
				c.every(func(s *server) bool { return s.Unreachable && !s.Answers })
		}}
	Lasts = &Kind{name: "cause.age", about: OfCondition, long: "This began about {age} ago.",
		holds: func(c on) bool { return c.hasAge() && !c.a.Source.Infers }}
	// FirstSeen replaces Lasts if the cluster is polled, which finds a condition only after a
	// delay.
	FirstSeen = &Kind{name: "inferred.age", about: OfCondition,
		long:  "This was first seen about {age} ago.",
		holds: func(c on) bool { return c.hasAge() && c.a.Source.Infers }}
	CarriesTraffic = &Kind{name: "cause.traffic", about: OfCondition,
		long:  "{That link carries|Those links carry} about {bytes} a second.",
		holds: func(c on) bool { return c.condition.OfLinks() && c.condition.Bytes >= busyLink }}
	UnevenLink = &Kind{name: "cause.uneven", about: OfCondition,
		long:  "Some round trips are fast, which suggests packet loss or bursts.",
		holds: func(c on) bool { return c.condition.OfLinks() && c.condition.Uneven }}
)

// committing reports whether a live cluster can commit.
func (c on) committing() bool { return c.a.Source.RealTime && Available.holds(c) }

// writes returns the leader's measurements of its writes, which are zero if it has none. A leader
// that stalls has none, because its latencies leave out the time for which it did not run.
func (c on) writes() observation.Writes {
	if !c.committing() || c.a.Leader.Observed == nil || c.a.Leader.Observed.Stalls.Count > 0 {
		return observation.Writes{}
	}
	return c.a.Leader.Observed.Writes
}

func load(c on) Statement {
	s := leader(c)
	s.Number, s.Took = c.writes().PerSecond, c.writes().Within
	return s
}

// withoutLeader returns the running servers that have no leader because of a condition.
func (c on) withoutLeader() assessment.List {
	return c.a.Select(func(s *server) bool {
		cutOff := s.Majority == assessment.No || (c.committing() && !c.a.Linked(s, c.a.Leader))
		return s.Runs() && s.Follows == 0 && cutOff && c.a.Affected(s)
	})
}

// What the conditions of a live cluster mean for writes.
var (
	CommitsUnderLoad = &Kind{name: "writes.load", vital: true, args: load,
		long: "{server} commits about {number} {write|writes} a second, 99 % within {took} " +
			"of arrival.",
		holds: func(c on) bool { return c.writes().Within > 0 }}
	StillCommits = &Kind{name: "writes.stillCommit", vital: true, args: leader,
		long:  "The leader {server} can still commit writes.",
		holds: func(c on) bool { return c.committing() && len(c.a.Conditions) > 0 }}
	HasSpare = &Kind{name: "writes.spare", args: tolerance, predicts: true,
		long: "The cluster can survive {text}.",
		holds: func(c on) bool {
			return c.committing() &&
				c.tolerates(func(t assessment.Tolerance) bool { return t.More > 0 })
		}}
	HasNoSpare = &Kind{name: "writes.noSpare", args: tolerance, predicts: true,
		long: "A single failure could now stop the cluster.",
		holds: func(c on) bool {
			return c.committing() &&
				c.tolerates(func(t assessment.Tolerance) bool { return t.More == 0 })
		}}
	WritesThereFail = &Kind{name: "writes.failThere", predicts: true,
		long:  "Writes sent to {servers} fail.",
		holds: func(c on) bool { return c.withoutLeader().Len > 0 && !c.a.Service.Out() },
		args:  func(c on) Statement { return Statement{Servers: c.withoutLeader()} }}
	TooManyRefuse = &Kind{name: "writes.tooManyRefuse", vital: true,
		long:  "The cluster cannot commit, unless a firewall hides servers that are running.",
		short: "✗ no majority responds",
		holds: func(c on) bool {
			return c.a.Service == assessment.ServiceUnknown && len(c.a.Conditions) > 0 &&
				!c.a.Count(c.a.Voters(), func(s *server) bool {
					return s.MayRun() && !c.a.RefusesAll(s)
				}).Enough()
		}}
	CommitUnknown = &Kind{name: "writes.unknown", vital: true,
		long: "It is not known here whether the cluster can commit.",
		holds: func(c on) bool {
			return ServiceUnknown.holds(c) && len(c.a.Conditions) > 0
		}}
)
