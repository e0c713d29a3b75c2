package judge

import (
	"slices"

	"github.com/raftarium/raftarium/internal/lab/verdict"
)

// Rule is a requirement of Raft that the judge checks. Its Text states what must hold, and
// deliberately not how to implement it, because the lab is used for coursework.
type Rule struct {
	Kind    verdict.Kind
	Check   string // property name, as in package check
	Section string // section of the Raft paper
	Exhibit string // name of the most similar bug in package mutant
	Text    string
}

// NeedsHealth reports whether the rule applies only while the cluster has no faults.
func (r *Rule) NeedsHealth() bool {
	return slices.Contains([]Rule{leaderElected, termsSettle, entriesCommit, logsConverge, noStorm,
		ReadsAnswered}, *r)
}

func safety(check, section, exhibit, text string) Rule {
	return Rule{verdict.Safety, check, section, exhibit, text}
}

func liveness(check, section, text string) Rule {
	return Rule{verdict.Liveness, check, section, "", text}
}

const (
	oneVoteText     = "A server votes for at most one candidate in a term."
	restrictionText = "A server votes only for a candidate whose log is at least as up to " +
		"date as its own."
	keepsText    = "A follower may delete entries only if they conflict with the leader's."
	majorityText = "An entry is committed only when a majority of the servers has it."
)

// The rules of elections.
var (
	oneVote   = safety("votesKept", "5.2", "votes-for-everyone", oneVoteText)
	voteKept  = safety("votesKept", "5.2", "vote-forgotten", oneVoteText)
	voteSaved = safety("votesKept", "5.2", "vote-not-saved",
		"A vote holds for the whole term, even if the server restarts.")
	elected = safety("electionQuorum", "5.2", "any-vote-counts",
		"A server leads a term only if a majority has voted for it in that term.")
	stepsDown = safety("electionQuorum", "5.1", "",
		"A leader that learns of a higher term stops leading. It leads again only if a majority "+
			"votes for it in a new term.")
	oneLeader = safety("electionSafety", "5.2", "votes-for-everyone",
		"A term has at most one leader.")
	restriction        = safety("votesLawful", "5.4.1", "log-not-compared", restrictionText)
	restrictionByTerm  = safety("votesLawful", "5.4.1", "log-compared-by-length", restrictionText)
	restrictionByIndex = safety("votesLawful", "5.4.1", "log-compared-by-term-alone",
		restrictionText)
	honestClaim = safety("votesLawful", "5.4.1", "log-told-by-term",
		"A vote request describes the last entry that the candidate really has.")
	reportsLog = safety("votesLawful", "5.4.1", "log-told-as-it-was",
		"A server keeps the entries that it has acknowledged, and its vote requests describe its "+
			"last entry.")
	oldTerm = safety("termsGrow", "5.1", "old-append-counts",
		"A server rejects every request from a term before its own.")
	termSaved = safety("termsGrow", "5.1", "vote-not-saved",
		"A server's term never decreases, even if the server restarts.")
	completeLeader = safety("leaderCompleteness", "5.4", "log-not-compared",
		"A leader has every entry that was committed in an earlier term.")
)

// The rules of logs and commits.
var (
	oneEntry = safety("logMatching", "5.3", "leader-takes-appends",
		"An index and a term identify one entry, which never changes.")
	matching = safety("acksTrue", "5.3", "previous-term-not-compared",
		"A follower accepts entries or a commit index only if its log has the preceding entry "+
			"that the request names, with the same term.")
	replacesConflict = safety("acksTrue", "5.3", "never-truncates",
		"A follower that accepts an append stores each entry at the same index as the leader. "+
			"If one of its own entries conflicts, it deletes that entry and all that follow it.")
	keepsEntries   = safety("committedStays", "5.3", "truncate-always", keepsText)
	keepsOnRefusal = safety("committedStays", "5.3", "truncate-by-hint", keepsText)
	keepsSuffix    = safety("snapshotsTrue", "7", "log-reset-early",
		"If a follower's log has the last entry of a snapshot, it must keep the entries after it.")
	dropsConflict = safety("snapshotsTrue", "7", "log-kept-behind-snapshot",
		"A follower that installs a snapshot keeps the entries after it only if its log has the "+
			"snapshot's last entry, with the same term (Figure 13).")
	logSaved = safety("restartsTrue", "5.3", "ack-not-saved",
		"An entry that a server has acknowledged, or has counted as leader, survives its restart.")
	majorityCommit = safety("commitRule", "5.3", "ack-own-last-index", majorityText)
	currentReplies = safety("commitRule", "5.3", "old-answer-counts", majorityText)
	ownTermCommit  = safety("commitRule", "5.4.2", "commit-old-term-by-counting",
		"A leader commits only entries of its own term by counting copies. Earlier entries are "+
			"committed with them (Figure 8).")
	followerCommit = safety("stateMachineSafety", "5.3", "commit-beyond-proven",
		"A follower applies an entry only when it knows that this very entry is committed.")
	sameEntries = safety("stateMachineSafety", "5.4.3", "commit-beyond-proven",
		"No two servers apply different entries at the same index.")
	inOrder = safety("marksInOrder", "5.3", "entry-not-applied",
		"A server applies each committed entry once, in the order of the log.")
	appliesAgain = safety("marksInOrder", "5.3", "",
		"A restart empties the state machine, except for the saved snapshot. The server then "+
			"applies all later committed entries, even those that it had applied before.")
	afterSnapshot = safety("marksInOrder", "7", "",
		"After its state machine has loaded a snapshot, also at a restart, a server applies only "+
			"the entries that follow the snapshot.")
	snapshotSaved = safety("marksInOrder", "7", "compacted-early",
		"After a restart, the saved snapshot and the log together have every committed entry.")
	snapshotMatches = safety("snapshotsTrue", "7", "entry-not-applied",
		"A snapshot has the state after exactly the entry that it is labelled with.")
)

// AppliedInOrder is the rule that a server applies each entry once, and skips none.
var AppliedInOrder = &inOrder

// ReportsLog is the rule that a server's vote requests include the entries that it must have.
var ReportsLog = &reportsLog

// Linearizable is the rule that the history of client reads and writes is linearizable.
var Linearizable = safety("linearizable", "8", "read-without-round",
	"Each read returns the value of the latest write that was done before it.")

// TrueRefusal is the rule that a write that fails with a definite error never takes effect.
var TrueRefusal = safety("oneOutcome", "8", "refused-and-done",
	"A server reports a definite failure only for a write that can never be committed.")

// ReadsAnswered is the rule that a cluster without faults answers reads.
var ReadsAnswered = liveness("requestsAnswered", "8",
	"When all servers run and can reach each other, the leader answers reads.")

// The liveness rules.
var (
	leaderElected = liveness("leaderElected", "5.2",
		"When all servers run and can reach each other, one of them becomes leader.")
	termsSettle = liveness("termsSettle", "5.2",
		"When all servers run and can reach each other, a leader stays in office.")
	entriesCommit = liveness("entriesCommit", "5.3",
		"When all servers run and can reach each other, a new entry becomes committed.")
	logsConverge = liveness("logsConverge", "5.3",
		"When all servers run and can reach each other, each of them applies every committed "+
			"entry.")
	majorityElects = liveness("leaderElected", "5.2",
		"When a majority of the servers run and can reach each other, one of them becomes leader.")
	majorityCommits = liveness("entriesCommit", "5.3",
		"When a majority of the servers run and can reach each other, a new entry becomes "+
			"committed.")
	noStorm = liveness("logsConverge", "5.3",
		"When all servers run and can reach each other, a leader's requests bring each follower's "+
			"log closer to its own.")
	timerRuns = Rule{verdict.Liveness, "timeoutsLawful", "5.2", "refusal-restarts-time-out",
		"A follower starts an election if, for one election timeout, it has neither heard " +
			"from the leader nor granted a vote."}
)
