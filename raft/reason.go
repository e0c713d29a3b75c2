package raft

import "strconv"

// Reason says why: why a vote was refused, a leader stepped down, a message changed nothing.
// Values are frozen: wire and recordings hold them; new ones come at the end.
type Reason uint8

// The reasons.
const (
	WhyNone             Reason = 0
	WhyHigherTerm       Reason = 1  // a message carried a higher term
	WhyElectionTimeout  Reason = 2  // no word from a leader within the time-out
	WhyAsked            Reason = 3  // somebody asked for it: a campaign, a step-down
	WhyPreVoteWon       Reason = 4  // a quorum would vote for it
	WhyLeaderFound      Reason = 5  // the leader of this term made itself known
	WhyNoQuorum         Reason = 6  // it did not hear from a quorum within a time-out
	WhyStarted          Reason = 7  // the node has just started
	WhyHeardLeader      Reason = 8  // the leader of this term sent word
	WhyGrantedVote      Reason = 9  // it gave somebody its vote
	WhyStaleTerm        Reason = 10 // the message is of an earlier term
	WhyAlreadyVoted     Reason = 11 // its vote of this term is given to another
	WhyLeaderAlive      Reason = 12 // it has heard from a leader within the shortest time-out
	WhyLogBehindTerm    Reason = 13 // the candidate's last entry has an earlier term
	WhyLogBehindIndex   Reason = 14 // same last term, but the candidate's log is shorter
	WhyLeaderKnown      Reason = 15 // another server leads this term
	WhyLogTooShort      Reason = 16 // there is no entry at the index before the append
	WhyLogConflict      Reason = 17 // the entry before the append has another term
	WhyLogCompacted     Reason = 18 // what is needed is cut (not given any more)
	WhyQuorumSaved      Reason = 19 // a quorum has saved it, and it is of the leader's own term
	WhyLeaderCommitted  Reason = 20 // the leader says so, and the log is proven up to there
	WhySnapshotHolds    Reason = 21 // a snapshot holds only what is committed
	WhyNotLeader        Reason = 22 // this server does not lead
	WhyLostLeadership   Reason = 23 // it stopped leading before it could answer
	WhyWrongGroup       Reason = 24 // the message is of another group
	WhyUnknownMember    Reason = 25 // the sender or the addressee is no member
	WhyNoCampaign       Reason = 26 // an answer to a campaign that is over
	WhyNewTerm          Reason = 27 // a leader's first entry
	WhyProposed         Reason = 28 // a client asked for it
	WhySnapshotOld      Reason = 29 // the snapshot holds nothing that is not committed here
	WhySnapshotKeepsLog Reason = 30 // the log holds the snapshot's last entry; the rest stays
	WhySnapshotResets   Reason = 31 // the log lacks the snapshot's last entry; it begins anew
	WhySaveFailed       Reason = 32 // the disk failed; what was promised can no longer be kept
	WhyTooLarge         Reason = 33 // over a size limit
	WhyTooMany          Reason = 34 // too many are waiting
	WhyStopping         Reason = 35 // the server is shutting down
	WhyCannotBe         Reason = 36 // it is malformed, or contradicts the receiver's state
	WhyInstalling       Reason = 37 // a snapshot is being installed
	WhyOwnTermFirst     Reason = 38 // the leader has not yet committed an entry of its own term
	WhyWaitsForDisk     Reason = 39 // a write of its own is still under way
	WhyTransfer         Reason = 40 // the leader hands over to it
	WhyTransferring     Reason = 41 // leadership is being handed over
	WhyChanging         Reason = 42 // the configuration is being changed
	WhyNoVoters         Reason = 43 // nobody would have a vote
	WhyTooSlow          Reason = 44 // it did not catch up in time
	WhyRemoved          Reason = 45 // it has no vote any more
	WhyPreferred        Reason = 46 // a preferred server has caught up
	WhyLease            Reason = 47 // the lease of the leader holds
	WhyQuorumAnswered   Reason = 48 // a quorum has answered a round that began later
	WhyDoubtful         Reason = 49 // its log may have lost what it acknowledged
	WhyCaughtUp         Reason = 50 // it has all that the leader had at first contact
	WhyPromised         Reason = 51 // it may have promised a leader not to vote yet
	WhyNoLeader         Reason = 52 // it knows of no leader
	WhyTimeout          Reason = 53 // it took too long
	WhyNotVoter         Reason = 54 // it has no vote
	WhyUnreachable      Reason = 55 // it was not heard of lately
	WhyJointLeft        Reason = 56 // the joint configuration is committed and left
	WhyCatchUp          Reason = 57 // a newcomer gets the log before it gets a vote
	WhyNoRead           Reason = 58 // an answer to a read that nobody waits for
	WhyAllGranted       Reason = 59 // every member granted its vote
	WhyUnreadable       Reason = 60 // the machine cannot be restored from the snapshot
	WhyWouldStall       Reason = 61 // too few of those who would have a vote were heard of lately
	WhyDiskFull         Reason = 62 // there is no room for what is new, here or at a quorum
	WhyForgot           Reason = 63 // a server has lost what it had saved, term and vote included
	WhyVoteSaved        Reason = 64 // its vote has become durable
	WhyYielded          Reason = 65 // it lets another server campaign first
	WhyElectionRunning  Reason = 66 // the election in which it has voted may still succeed
	WhyElectionFailed   Reason = 67 // an election has ended without a leader
	WhySlowDisk         Reason = 68 // fsync takes long
	WhySlowLink         Reason = 69 // a round trip takes long
	WhyRecovered        Reason = 70 // the configured timeout is long enough again
	WhyHasWork          Reason = 71 // something has happened that ends quiescence
	WhyMemberAwake      Reason = 72 // a member needs heartbeats again
	WhyUnquiesced       Reason = 73 // it is no longer quiescent
	WhyBackoff          Reason = 74 // the possible successor has recently failed as leader
	WhySuccessorSlow    Reason = 75 // the possible successor has a much slower disk
	WhyOldMember        Reason = 76 // a member's version is too old; see host.Options.CheckLevels
	WhyUnannounced      Reason = 77 // a member has not announced its feature level
	WhyMachineFailed    Reason = 78 // the state machine panicked or returned an error
	WhySlowMachine      Reason = 79 // the leader's state machine is stuck or much too slow
	WhySuccessorBehind  Reason = 80 // the state machine of the possible successor is behind
	WhyAbandoned        Reason = 81 // the caller no longer waits for the request
	WhyNotAdded         Reason = 82 // it waits to be added to an existing cluster
	WhyLogMismatch      Reason = 83 // WhyLogTooShort or WhyLogConflict, in a reply without a hint
	WhyLogDeleted       Reason = 84 // the log files of a running server were deleted
)

type reasonSpec struct{ name, text, section string }

var reasonSpecs = [...]reasonSpec{
	WhyNone:       {"", "", ""},
	WhyHigherTerm: {"higherTerm", "a message had a higher term", "5.1"},
	WhyElectionTimeout: {"electionTimeout",
		"it did not hear from a leader within the timeout", "5.2"},
	WhyAsked:       {"asked", "this election was started on request", ""},
	WhyPreVoteWon:  {"preVoteWon", "a majority would vote for it", "thesis 9.6"},
	WhyLeaderFound: {"leaderFound", "the leader of this term has sent a message", "5.2"},
	WhyNoQuorum: {"noQuorum",
		"it did not hear from a majority within a timeout", "thesis 6.2"},
	WhyStarted:      {"started", "it has just started", "5.2"},
	WhyHeardLeader:  {"heardLeader", "it has heard from the leader", "5.2"},
	WhyGrantedVote:  {"grantedVote", "it has voted", "5.2"},
	WhyStaleTerm:    {"staleTerm", "the message is from an earlier term", "5.1"},
	WhyAlreadyVoted: {"alreadyVoted", "its vote in this term went to another server", "5.2"},
	WhyLeaderAlive:  {"leaderAlive", "it has just heard from a leader", "thesis 4.2.3"},
	WhyLogBehindTerm: {"logBehindTerm",
		"the candidate's last entry is from an earlier term", "5.4.1"},
	WhyLogBehindIndex: {"logBehindIndex", "the candidate's log is shorter", "5.4.1"},
	WhyLeaderKnown:    {"leaderKnown", "another server leads this term", "5.2"},
	WhyLogTooShort:    {"logTooShort", "its log ends earlier", "5.3"},
	WhyLogConflict:    {"logConflict", "it does not have the leader's entry there", "5.3"},
	WhyLogCompacted: {"logCompacted",
		"the entries are no longer in the log, only in a snapshot", "7"},
	WhyQuorumSaved:     {"quorumSaved", "a majority has saved it", "5.4.2"},
	WhyLeaderCommitted: {"leaderCommitted", "the leader says so", "5.3"},
	WhySnapshotHolds:   {"snapshotHolds", "a snapshot contains only committed entries", "7"},
	WhyNotLeader:       {"notLeader", "this server is not the leader", "8"},
	WhyLostLeadership: {"lostLeadership",
		"the server stopped leading before it could answer", "8"},
	WhyWrongGroup:    {"wrongGroup", "the message belongs to another group", ours},
	WhyUnknownMember: {"unknownMember", "the sender or the receiver is not a member", ours},
	WhyNoCampaign:    {"noCampaign", "the answer belongs to an election that is over", "5.2"},
	WhyNewTerm:       {"newTerm", "a leader starts its term with a no-op", "8"},
	WhyProposed:      {"proposed", "a client asked for it", "5.3"},
	WhySnapshotOld: {"snapshotOld",
		"everything in the snapshot is already committed here", "7"},
	WhySnapshotKeepsLog: {"snapshotKeepsLog", "the log contains the snapshot's last entry", "7"},
	WhySnapshotResets: {"snapshotResets",
		"the log does not contain the snapshot's last entry", "7"},
	WhySaveFailed: {"saveFailed", "the disk failed", ""},
	WhyTooLarge:   {"tooLarge", "it exceeds a size limit", ours},
	WhyTooMany:    {"tooMany", "too many requests are waiting", ours},
	WhyStopping:   {"stopping", "the server is shutting down", ""},
	WhyCannotBe:   {"cannotBe", "it is invalid or contradicts this server's state", ours},
	WhyInstalling: {"installing", "a snapshot is being installed", "7"},
	WhyOwnTermFirst: {"ownTermFirst",
		"the leader has not yet committed an entry of its own term", "5.4.2"},
	WhyWaitsForDisk: {"waitsForDisk", "its own write to disk is not finished", ours},
	WhyTransfer:     {"transfer", "the leader is handing over leadership to it", "thesis 3.10"},
	WhyTransferring: {"transferring", "leadership is being handed over", "thesis 3.10"},
	WhyChanging:     {"changing", "a membership change is in progress", "thesis 4.1"},
	WhyNoVoters:     {"noVoters", "no server would have a vote", ours},
	WhyTooSlow:      {"tooSlow", "it did not catch up in time", "thesis 4.2.1"},
	WhyRemoved:      {"removed", "it no longer has a vote", "thesis 4.2.2"},
	WhyPreferred:    {"preferred", "a preferred server has caught up", "thesis 3.10"},
	WhyLease:        {"lease", "no other server can have been elected yet", "thesis 6.4.1"},
	WhyQuorumAnswered: {"quorumAnswered", "a majority has confirmed that it still leads",
		"thesis 6.4"},
	WhyDoubtful: {"doubtful", "it may have lost entries that it had acknowledged", ours},
	WhyCaughtUp: {"caughtUp",
		"it has all entries that the leader had at first contact", ""},
	WhyPromised: {"promised",
		"it may have promised a leader not to vote yet", "thesis 6.4.1"},
	WhyNoLeader:    {"noLeader", "it knows no leader", "8"},
	WhyTimeout:     {"timeout", "it took too long", ""},
	WhyNotVoter:    {"notVoter", "it has no vote", "thesis 4.2.1"},
	WhyUnreachable: {"unreachable", "it has not been heard from recently", ""},
	WhyJointLeft:   {"jointLeft", "the joint configuration is committed", "6"},
	WhyCatchUp: {"catchUp",
		"a new member gets the log before it gets a vote", "thesis 4.2.1"},
	WhyNoRead:     {"noRead", "nobody is waiting for the answer any more", "thesis 6.4"},
	WhyAllGranted: {"allGranted", "all members voted for the same candidate", ""},
	WhyUnreadable: {"unreadable", "its state machine cannot read the snapshot", ours},
	WhyWouldStall: {"wouldStall",
		"too few of the future voters have been heard from recently", ours},
	WhyDiskFull: {"diskFull", "the disk is full", ours},
	WhyForgot:   {"forgot", "a member has started with no data or with old data", ""},

	WhyVoteSaved: {"voteSaved", "its vote is saved and can now be sent", ours},
	WhyYielded:   {"yielded", "it lets another server go first", ours},
	WhyElectionRunning: {"electionRunning",
		"the election in which it has voted may still succeed", ours},
	WhyElectionFailed: {"electionFailed", "an election ended without a leader", "5.6"},
	WhySlowDisk:       {"slowDisk", "a disk is slow", "5.6"},
	WhySlowLink:       {"slowLink", "the network is slow", "5.6"},
	WhyRecovered:      {"recovered", "the configured timeout is long enough again", "5.6"},
	WhyHasWork:        {"hasWork", "it has work to do", ours},
	WhyMemberAwake:    {"memberAwake", "a member needs heartbeats again", ours},
	WhyUnquiesced:     {"unquiesced", "it is no longer quiescent", ours},

	WhyBackoff: {"backoff",
		"that server has failed recently, and must first stay healthy for a while", ours},
	WhySuccessorSlow: {"successorSlow", "that server has a much slower disk", ours},
	WhyOldMember:     {"oldMember", "a member runs a version that is too old", ours},
	WhyUnannounced:   {"unannounced", "a member has not announced its version yet", ours},
	WhyMachineFailed: {"machineFailed", "the state machine failed", ours},

	WhySlowMachine:     {"slowMachine", "the leader's state machine is stuck or too slow", ours},
	WhySuccessorBehind: {"successorBehind", "that server's state machine is behind", ours},
	WhyAbandoned:       {"abandoned", "the client no longer waits for the request", ours},
	WhyNotAdded:        {"notAdded", "it waits to be added to an existing cluster", ours},
	WhyLogMismatch:     {"logMismatch", "the logs do not match", "5.3"},
	WhyLogDeleted:      {"logDeleted", "a server's log files were deleted", ours},
}

// Name gives the reason's name as encodings write it; empty for none.
func (r Reason) Name() string {
	if int(r) < len(reasonSpecs) {
		return reasonSpecs[r].name
	}
	return "reason" + strconv.Itoa(int(r))
}

// String gives the reason in plain words, a clause without a full stop.
func (r Reason) String() string {
	if int(r) < len(reasonSpecs) {
		return reasonSpecs[r].text
	}
	return "a reason that this version does not know (" + strconv.Itoa(int(r)) + ")"
}

// ours stands for the section of a reason that neither paper nor thesis has: a decision for such a
// reason rests on none, whatever its kind.
const ours = "-"

// Section gives the section of the paper ("5.2") or thesis ("thesis 9.6"); it may be empty.
func (r Reason) Section() string {
	if int(r) < len(reasonSpecs) && reasonSpecs[r].section != ours {
		return reasonSpecs[r].section
	}
	return ""
}

// ReasonNamed finds a reason by its name; false if there is none.
func ReasonNamed(name string) (Reason, bool) {
	for r := range reasonSpecs {
		if reasonSpecs[r].name == name {
			return Reason(r), true
		}
	}
	return 0, false
}
