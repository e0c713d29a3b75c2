package check

import "slices"

// Limits is a set of reasons why properties cannot be checked, or not completely. Coverage computes
// it from the events of a source. The values are frozen, because trace.Header carries them.
type Limits uint32

// The limits.
const (
	// Reported marks a value that this version has computed. If the header of a hub lacks it, the
	// hub has an older version, which suspends all checks while servers sample their events.
	Reported Limits = 1 << iota
	// Sampling means that a busy server is sending only a sample of its events right now.
	Sampling
	// Gaps means that events were sampled out or lost at some time.
	Gaps
	// ElectionGaps means that those events included a change of term, vote or leader.
	ElectionGaps
	// MidRun means that the events begin after the start of the cluster. It changes no status: a
	// status describes the time that the events cover.
	MidRun
	// ServerUnknown means that the state of at least one server is not known right now.
	ServerUnknown
	// NothingKnown means that the state of no server is known right now.
	NothingKnown
	// Polled means that servers are polled for their state instead of sending events.
	Polled
	// SomePolled means that this is or was the case for some of the servers.
	SomePolled
	// RealServers means that the events come from real processes, and not from the simulator.
	RealServers
	// Adapted means that the servers run another Raft library, whose adapter reports no requests.
	Adapted
	// LateConfigs means that a configuration takes effect when it is applied, not when it is
	// appended, as in etcd.
	LateConfigs
	// NoDigests means that the servers do not report digests of their logs.
	NoDigests
	// NoConfigs means that the contents of configurations are not reported.
	NoConfigs
	// MessagesOnly means that the servers run a user's program in 'raftarium lab'. Their decisions
	// are inferred from their messages, so a Checker does not judge them. The lab does, and reports
	// its violations as events.
	MessagesOnly
)

// checkedByLab are the properties that the lab checks on the messages of a program.
var checkedByLab = [properties]bool{
	electionSafety: true, electionQuorum: true, votesKept: true, votesLawful: true, termsGrow: true,
	logMatching: true, acksTrue: true, commitRule: true, leaderCompleteness: true,
	stateMachineSafety: true, committedStays: true, marksInOrder: true, restartsTrue: true,
	snapshotsTrue: true,
}

// underLoad says how much of a property can be checked while servers sample their events.
type underLoad uint8

const (
	// suspended is the default class. Its checks compare the current states of two servers, or
	// depend on the order of events across servers. When sampling drops a Delivered event, the
	// causal order between sender and receiver is lost, so these checks would raise false alarms.
	suspended underLoad = iota
	// onSample checks use only a server's own events since its last key frame, and facts that do
	// not depend on the order of events, such as the digest of an entry.
	onSample
	// complete checks need only election events, which servers never sample out.
	complete
)

var loadSpecs = [properties]underLoad{
	electionSafety: complete, electionQuorum: complete, votesKept: complete, votesLawful: complete,

	termsGrow: onSample, leaderAppendOnly: onSample, logMatching: onSample, appendsTrue: onSample,
	leaderCompleteness: onSample, stateMachineSafety: onSample, marksInOrder: onSample,
	restartsTrue: onSample, sameState: onSample, configsOverlap: onSample, votersOnly: onSample,
	writesKept: onSample, oneOutcome: onSample,
}

// Status returns the status of a property that no event has violated, and a sentence with the
// reason if that status is not Holds.
func (l Limits) Status(name string) (status Status, why string) {
	p := slices.IndexFunc(propertySpecs[:], func(s Property) bool { return s.Name == name })
	if p < 0 {
		return NotObservable, whyNotReported
	}
	return l.status(property(p))
}

const whyNotReported = "Not checked: the servers do not report what this check needs."

func (l Limits) status(p property) (Status, string) {
	switch {
	case l&MessagesOnly != 0 && checkedByLab[p]:
		return Partial, "The lab checks this only as far as the program's messages show it."
	case l&MessagesOnly != 0:
		return NotObservable, "Not checked: the lab sees only the program's messages."
	}
	if why := l.prevents(p); why != "" {
		return NotObservable, why
	}
	if why := l.restricts(p); why != "" {
		return Partial, why
	}
	return Holds, ""
}

// prevents returns why a property is not being checked at all, or an empty string.
func (l Limits) prevents(p property) string {
	needs := propertySpecs[p].Needs
	switch {
	case l&Polled != 0 && p != electionSafety:
		return "Not checked: the servers are only polled, and do not report their events."
	case l&RealServers != 0 && needs == NeedsTimes:
		return "Not checked: the exact times of events on real servers are not known."
	case l&LateConfigs != 0 && p == configInForce:
		return "Not checked: etcd uses a configuration only once it is applied."
	case l&Adapted != 0 && needs == needsRequests, l&NoDigests != 0 && p == logMatching,
		l&NoConfigs != 0 && p == configsOverlap:
		return whyNotReported
	case l&NothingKnown != 0:
		return "Not checked: the state of the servers is not known."
	case l&Sampling != 0 && l&Reported == 0:
		return "Not checked now: this version of the server stops all checks under load."
	case l&Sampling != 0 && loadSpecs[p] == suspended:
		return "Not checked now: this check needs every event, and the busy servers report only " +
			"a sample."
	}
	return ""
}

// restricts returns why a property is or was checked only in part, or an empty string.
func (l Limits) restricts(p property) string {
	switch {
	case l&Polled != 0:
		return "Only the leaders that were found by polling are compared."
	case l&SomePolled != 0:
		return "Servers that were only polled are not checked."
	case l&ServerUnknown != 0:
		return "The state of a server is not known, so only the other servers are checked."
	case loadSpecs[p] == complete && l&ElectionGaps != 0:
		return "Some changes of term, vote or leader were not reported, and were not checked."
	case loadSpecs[p] == complete && l&Gaps != 0 && l&Reported == 0:
		return whyGaps
	case loadSpecs[p] == complete:
		return ""
	case l&Sampling != 0 && p == termsGrow:
		return "Every change of term is checked, but only a sample of the entries and messages."
	case l&Sampling != 0:
		return "Checked only on the sample of events that the busy servers report."
	case l&Gaps != 0:
		return whyGaps
	case l&RealServers != 0 && p == damageTold:
		return "Only what a real server reports about its own disk is checked."
	case l&Adapted != 0 && p == sameState:
		return "The servers report no checksums of their state, only the sizes of some snapshots."
	}
	return ""
}

const whyGaps = "Not checked for a part of the run, because events were left out or lost."
