package check

import "github.com/raftarium/raftarium/raft/trace"

// Status is what can be said of a property.
type Status uint8

// The statuses.
const (
	Holds         Status = 0 // it was checked, and nothing contradicts it so far
	Broken        Status = 1 // an event contradicts it
	NotObservable Status = 2 // too little is told to judge
	Partial       Status = 3 // nothing contradicts it, but a part of the run was not checked
)

var statusNames = [...]string{"holds", "broken", "not observable", "partly checked"}

// String gives the status in a word or two.
func (s Status) String() string {
	if int(s) < len(statusNames) {
		return statusNames[s]
	}
	return "unknown"
}

// Property is one promise of Raft, for people.
type Property struct {
	Name    string // electionSafety, logMatching, ...
	Section string // of the paper or thesis
	Text    string // the property in a sentence or two
	Needs   string // what a source must tell, beside starts and decisions; empty for nothing more
	Title   string // a few words for a list
}

// Result is the verdict on one property.
type Result struct {
	Name    string // electionSafety, logMatching, ...
	Section string // of the paper
	Text    string // the property in one sentence
	Status  Status
	First   *trace.Violation // the first violation, when it is broken
	Why     string           // a sentence, when it is not observable or partly checked
}

// property numbers the properties, in the order of Report.
type property uint8

const (
	electionSafety property = iota
	electionQuorum
	votesKept
	votesLawful
	termsGrow
	termsUndisturbed
	timeoutsLawful
	leaderAppendOnly
	logMatching
	leaderMakesEntries
	appendsTrue
	acksTrue
	matchTrue
	commitRule
	quorumKeeps
	leaderCompleteness
	stateMachineSafety
	committedStays
	marksInOrder
	restartsTrue
	damageTold
	snapshotsTrue
	sameState
	configsOverlap
	configInForce
	votersOnly
	transferClean
	readsFresh
	readsProven
	writesKept
	oneOutcome
	quiescenceAgreed
	properties
)

// What sources must tell for some of the properties.
const (
	needsSaves    = "what is saved"
	needsMessages = "what is sent"
	needsConfigs  = "the configurations"
	needsRequests = "requests and answers"
	needsDamage   = "what befalls disks"
	needsStates   = "checksums of snapshots"
)

// NeedsTimes is the Needs of properties that are judged by when things happened. Events of a live
// cluster stand at the time at which they were heard, so these are not judged there.
const NeedsTimes = "the exact times"

var propertySpecs = [properties]Property{
	electionSafety: {Name: "electionSafety", Section: "5.2",
		Title: "One leader per term",
		Text: "At most one server becomes leader in a term. The paper calls this Election " +
			"Safety."},
	electionQuorum: {Name: "electionQuorum", Section: "5.2",
		Title: "Leaders have a majority",
		Text: "A leader was elected by a majority of the voters, or by all members if some " +
			"votes were in doubt.",
		Needs: needsConfigs},
	votesKept: {Name: "votesKept", Section: "5.2",
		Title: "One vote per term",
		Text: "A server votes for at most one candidate in a term, and saves its vote before it " +
			"sends it. A restart does not change this.",
		Needs: needsSaves},
	votesLawful: {Name: "votesLawful", Section: "5.4.1",
		Title: "No vote for an outdated log",
		Text: "A candidate reports its log truthfully, and a server votes only for a candidate " +
			"whose log is at least as up to date as its own.",
		Needs: needsMessages},
	termsGrow: {Name: "termsGrow", Section: "5.1",
		Title: "Terms never decrease",
		Text: "A server's term never decreases, and neither do the terms in its log and its " +
			"messages."},
	termsUndisturbed: {Name: "termsUndisturbed", Section: "thesis 4.2.3",
		Title: "No needless elections",
		Text: "With pre-votes, a server that hears from its leader does not move to a new term " +
			"because another one asks for votes.",
		Needs: NeedsTimes},
	timeoutsLawful: {Name: "timeoutsLawful", Section: "5.2",
		Title: "Only leaders and votes delay elections",
		Text: "A server resets its election timeout only when it hears from its leader, " +
			"votes, or starts an election.",
		Needs: NeedsTimes},
	leaderAppendOnly: {Name: "leaderAppendOnly", Section: "5.3",
		Title: "Leaders only append",
		Text: "A leader never removes or replaces entries of its own log. The paper calls this " +
			"Leader Append-Only."},
	logMatching: {Name: "logMatching", Section: "5.3",
		Title: "Matching logs",
		Text: "If two logs have an entry with the same index and term, they are identical up to " +
			"that entry. The paper calls this Log Matching."},
	leaderMakesEntries: {Name: "leaderMakesEntries", Section: "5.3",
		Title: "Only leaders create entries",
		Text: "Only the leader of a term creates entries of that term, and it adds them at the " +
			"end of its log."},
	appendsTrue: {Name: "appendsTrue", Section: "5.3",
		Title: "Messages agree with the logs",
		Text: "A leader sends only entries that are in its own log, and no message contradicts " +
			"the state of its receiver.",
		Needs: needsMessages},
	acksTrue: {Name: "acksTrue", Section: "5.3",
		Title: "Acknowledged entries are saved",
		Text:  "A server acknowledges only entries that it has saved and that match the leader's.",
		Needs: needsMessages},
	matchTrue: {Name: "matchTrue", Section: "5.3",
		Title: "Leaders count only saved entries",
		Text: "When a leader counts an entry for a server, that server has saved it. The count " +
			"never decreases during its term.",
		Needs: needsSaves},
	commitRule: {Name: "commitRule", Section: "5.4.2",
		Title: "Committed by a majority",
		Text: "A leader commits an entry only if it is from its own term and a majority has " +
			"saved it. All earlier entries are committed with it.",
		Needs: needsConfigs},
	quorumKeeps: {Name: "quorumKeeps", Section: "5.4",
		Title: "A majority keeps committed entries",
		Text:  "Committed entries stay on the disks of a majority.",
		Needs: needsConfigs},
	leaderCompleteness: {Name: "leaderCompleteness", Section: "5.4",
		Title: "New leaders have all committed entries",
		Text: "An entry that was committed in a term is in the logs of the leaders of all " +
			"later terms. The paper calls this Leader Completeness."},
	stateMachineSafety: {Name: "stateMachineSafety", Section: "5.4.3",
		Title: "All apply the same entries",
		Text: "No two servers commit or apply different entries at the same index. The paper " +
			"calls this State Machine Safety."},
	committedStays: {Name: "committedStays", Section: "5.3",
		Title: "Committed entries are never removed",
		Text: "A server removes only entries that differ from its leader's log, and never " +
			"committed ones."},
	marksInOrder: {Name: "marksInOrder", Section: "5.3",
		Title: "Applied once and in order",
		Text: "A server applies each entry once, in order, and only after it is committed. While " +
			"it runs, its commit index and applied index never decrease."},
	restartsTrue: {Name: "restartsTrue", Section: "thesis 3.8",
		Title: "Restarts keep the log",
		Text:  "After a restart a server has the log that it had saved.",
		Needs: needsSaves},
	damageTold: {Name: "damageTold", Section: "thesis 3.8",
		Title: "Lost data is reported",
		Text: "A server that has lost saved data says so. It is trusted again only when it has " +
			"that data back.",
		Needs: needsDamage},
	snapshotsTrue: {Name: "snapshotsTrue", Section: "7",
		Title: "Snapshots replace only committed entries",
		Text: "A snapshot contains the committed log up to its index, and only entries that it " +
			"contains are removed from the log."},
	sameState: {Name: "sameState", Section: "2",
		Title: "Same log, same state",
		Text:  "State machines that have applied the same log are equal.",
		Needs: needsStates},
	configsOverlap: {Name: "configsOverlap", Section: "6",
		Title: "Old and new majorities overlap",
		Text: "A membership change starts only after the previous one is committed, and the " +
			"majorities of two consecutive configurations always share a server.",
		Needs: needsConfigs},
	configInForce: {Name: "configInForce", Section: "6",
		Title: "The newest configuration counts",
		Text: "A server uses the newest configuration in its log, whether it is committed or " +
			"not.",
		Needs: needsConfigs},
	votersOnly: {Name: "votersOnly", Section: "thesis 4.2",
		Title: "Only voters become candidates",
		Text:  "Only a server that has a vote becomes a candidate.",
		Needs: needsConfigs},
	transferClean: {Name: "transferClean", Section: "thesis 3.10",
		Title: "Leadership is handed over cleanly",
		Text: "While a leader hands over, it accepts no writes and answers no reads under its " +
			"lease, and only the chosen server starts an election on its request.",
		Needs: needsMessages},
	readsFresh: {Name: "readsFresh", Section: "thesis 6.4",
		Title: "Reads are up to date",
		Text: "A read shows every write that was acknowledged to any client before the read " +
			"was requested.",
		Needs: needsRequests},
	readsProven: {Name: "readsProven", Section: "thesis 6.4",
		Title: "Only an up-to-date leader allows reads",
		Text: "A leader answers a read only after a majority has confirmed that it still " +
			"leads, or under a lease. It must first commit an entry of its own term.",
		Needs: needsRequests},
	writesKept: {Name: "writesKept", Section: "8",
		Title: "Acknowledged writes are kept",
		Text:  "A write that was acknowledged to a client is committed and is never lost.",
		Needs: needsRequests},
	oneOutcome: {Name: "oneOutcome", Section: "8",
		Title: "One outcome per request",
		Text: "A request is carried out and answered at most once, and a refused request is not " +
			"carried out.",
		Needs: needsRequests},
	quiescenceAgreed: {Name: "quiescenceAgreed", Section: "5.2",
		Title: "Quiescence causes no elections",
		Text: "A follower that has agreed to do without heartbeats tells its leader when it " +
			"needs them again.",
		Needs: needsMessages},
}

// Properties lists all that a Checker judges, in the order of Report.
func Properties() []Property { return append([]Property(nil), propertySpecs[:]...) }

// Names lists the properties' names in the order of Report.
func Names() []string {
	names := make([]string, 0, properties)
	for i := range propertySpecs {
		names = append(names, propertySpecs[i].Name)
	}
	return names
}

// Limits returns what restricts the checks after the last event.
func (c *Checker) Limits() Limits {
	l, known := c.cover.Limits(), 0
	for i := range c.nodes {
		if n := &c.nodes[i]; n.armed || n.skipping && l&Sampling != 0 {
			known++
		}
	}
	switch {
	case l&MessagesOnly != 0: // the checker keeps no state of the servers
	case known == 0:
		l |= NothingKnown | ServerUnknown
	case known < len(c.nodes):
		l |= ServerUnknown
	}
	return l
}

// Report gives the verdict on each property.
func (c *Checker) Report() []Result {
	limits, configs := c.Limits(), true
	for i := range c.nodes {
		configs = configs && (c.nodes[i].confKnown || !c.nodes[i].armed)
	}
	results := make([]Result, 0, properties)
	for p := range propertySpecs {
		s := &propertySpecs[p]
		r := Result{Name: s.Name, Section: s.Section, Text: s.Text, First: c.first[p]}
		r.Status, r.Why = limits.status(property(p))
		switch {
		case r.First != nil:
			r.Status, r.Why = Broken, ""
		case r.Status != NotObservable && (c.blind[p] || s.Needs == needsConfigs && !configs):
			r.Status, r.Why = NotObservable, whyNotReported
		}
		results = append(results, r)
	}
	return results
}
