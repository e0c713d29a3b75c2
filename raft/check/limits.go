package check

import "slices"

// Limits is a set of reasons why some properties can be checked only in part, or not at all.
// Coverage computes it from an event stream. The values must not change, because they are sent in
// trace.Header.
type Limits uint32

// The limits.
const (
	// Reported is set in every Limits value that this version computes. If a stream header lacks
	// it, the hub (which merges and checks the servers' events) runs an older version. That version
	// suspends all checks while busy servers send only a sample of their events.
	Reported Limits = 1 << iota
	// Sampling means that a busy server is sending only a sample of its events right now.
	Sampling
	// Gaps means that some events were dropped by sampling, or lost, earlier in the run.
	Gaps
	// ElectionGaps means that the missing events included a change of term, vote or leader.
	ElectionGaps
	// MidRun means that the event stream started after the cluster did. It does not affect the
	// Status of any property, because a Status only covers the time of the stream.
	MidRun
	// ServerUnknown means that the state of at least one server is not known right now.
	ServerUnknown
	// NothingKnown means that no server's state is currently known.
	NothingKnown
	// Polled means that servers are polled for their state instead of sending events.
	Polled
	// SomePolled means that some of the servers are or were polled instead of sending events.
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
	// are only inferred from their messages, so a Checker does not check them. The lab runs its own
	// checks, and reports violations as events.
	MessagesOnly
	// NoChecksums means that a real server does not or did not report checksums of its state. It
	// runs an older version or a machine other than the key-value store, or it withholds values.
	NoChecksums
	// ComparesChecksums is set for real servers by every version that compares their checksums. If
	// a stream header lacks it, the hub runs an older version, which only forwards them.
	ComparesChecksums
	// noHistory means that the source shows logs that a user typed, and has no events to check.
	noHistory
	// ServerSilent means that the events of a real server no longer arrive, although it is not
	// known to have stopped.
	ServerSilent
	// RestartedInDoubt means that a real server with the file store has reported after a restart
	// that it may have lost data, for example because its directory is a copy.
	RestartedInDoubt
	// RestartedEmpty means that a real server with the memory store has restarted, and thereby lost
	// its log.
	RestartedEmpty
)

// checkedByLab are the properties that the lab checks on the messages of a program.
var checkedByLab = [properties]bool{
	electionSafety: true, electionQuorum: true, votesKept: true, votesLawful: true, termsGrow: true,
	logMatching: true, acksTrue: true, commitRule: true, leaderCompleteness: true,
	stateMachineSafety: true, committedStays: true, marksInOrder: true, restartsTrue: true,
	snapshotsTrue: true,
}

// underLoad classifies a property by how much of it can be checked while busy servers send only a
// sample of their events.
type underLoad uint8

const (
	// suspended is the default class: the property is not checked while servers drop events. Its
	// checks compare the current states of two servers, or depend on the order of events across
	// servers. When sampling drops a Delivered event, the causal order between sender and receiver
	// is lost, so these checks would raise false alarms.
	suspended underLoad = iota
	// onSample means that the checks run on the events that are still sent. These checks use only a
	// server's own events since its last key frame (full state), and facts that do not depend on
	// the order of events, such as the digest of an entry.
	onSample
	// complete means that sampling does not affect the checks, because they need only election
	// events, which servers always send.
	complete
)

var loadSpecs = [properties]underLoad{
	electionSafety: complete, electionQuorum: complete, votesKept: complete, votesLawful: complete,

	termsGrow: onSample, leaderAppendOnly: onSample, logMatching: onSample, appendsTrue: onSample,
	leaderCompleteness: onSample, stateMachineSafety: onSample, marksInOrder: onSample,
	restartsTrue: onSample, sameState: onSample, configsOverlap: onSample, votersOnly: onSample,
	writesKept: onSample, oneOutcome: onSample,
}

// Status returns the status of the named property, assuming that no event has violated it. If the
// status is not Holds, the second result is a sentence that explains the reason.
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
	if why := l.whyUnchecked(p); why != "" {
		return NotObservable, why
	}
	if why := l.whyPartial(p); why != "" {
		return Partial, why
	}
	return Holds, ""
}

// whyUnchecked returns the reason why a property is not being checked at all, or an empty string.
func (l Limits) whyUnchecked(p property) string {
	needs := propertySpecs[p].Needs
	switch {
	case l&noHistory != 0:
		return "Not checked: these logs were typed in, and no cluster is running."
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

// whyPartial returns the reason why a property is or was checked only in part, or an empty string.
func (l Limits) whyPartial(p property) string {
	switch missing := l.missingEvidence(p); {
	case l&Polled != 0:
		return "Only the leaders that polling finds, and that report their current term, are " +
			"compared."
	case l&SomePolled != 0:
		return "Servers that were only polled are not checked."
	case l&ServerUnknown != 0:
		return "The state of a server is not known, so only the other servers are checked."
	case l&ServerSilent != 0:
		return "A server's events no longer arrive, so only the other servers are checked."
	case loadSpecs[p] == complete && l&ElectionGaps != 0:
		return "Some changes of term, vote or leader were not reported, and were not checked."
	case loadSpecs[p] == complete && l&Gaps != 0 && l&Reported == 0:
		return whyGaps
	case loadSpecs[p] == complete:
		return ""
	case missing != "":
		return missing
	case l&Sampling != 0 && p == termsGrow:
		return "Every change of term is checked, but only a sample of the entries and messages."
	case l&Sampling != 0:
		return "Checked only on the sample of events that the busy servers report."
	case l&Gaps != 0:
		return whyGaps
	}
	return ""
}

// missingEvidence returns what the source cannot supply for a property even if no event is lost, or
// an empty string. It does not matter whether the situation that the property describes has arisen.
func (l Limits) missingEvidence(p property) string {
	switch {
	case l&RealServers != 0 && p == damageTold:
		return "Only what a real server reports about its own disk is checked."
	case l&RestartedInDoubt != 0 && p == restartsTrue:
		return "A server reported after a restart that it may have lost data, so its log was " +
			"not compared with what it had saved."
	case l&RestartedEmpty != 0 && p == restartsTrue:
		return "A server with the memory store keeps no log when it restarts."
	case l&NoDigests != 0 && (p == stateMachineSafety || p == restartsTrue || p == snapshotsTrue),
		l&NoConfigs != 0 && (p == configInForce || p == snapshotsTrue):
		return whyPartlyReported
	case l&Adapted != 0:
		return l.missingFromAdapter(p)
	case l&NoChecksums != 0 && p == sameState:
		return "Servers that report no checksums of their state are not compared. Only " +
			"key-value stores newer than release 0.4 report them, unless they withhold values."
	case l&RealServers != 0 && l&ComparesChecksums == 0 && p == sameState:
		return "This version of the server does not compare checksums of the state."
	}
	return ""
}

const whyPartlyReported = "The servers report only a part of what this check needs."

// missingFromAdapter is missingEvidence for server/adapter, which sees only the inputs and outputs
// of another Raft library.
func (l Limits) missingFromAdapter(p property) string {
	etcd := l&LateConfigs != 0
	switch {
	case p == sameState:
		return "The servers report no checksums of their state, only the sizes of some snapshots."
	case p == logMatching, p == stateMachineSafety:
		return "The terms of all entries are compared, but the contents of only some."
	case p == matchTrue, // derived from the responses, and not read from the leader
		p == commitRule,            // a leader's commit in an older term is reported as learned
		p == transferClean,         // the start and the end of a transfer are not visible
		p == snapshotsTrue && etcd, // the program takes snapshots and compacts by itself
		p == marksInOrder && !etcd: // hashicorp/raft's indexes are polled
		return whyPartlyReported
	}
	return ""
}

const whyGaps = "Not checked for a part of the run, because events were left out or lost."
