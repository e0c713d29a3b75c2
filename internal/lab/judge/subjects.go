package judge

// Subject is the part of Raft whose code is most likely wrong if a rule is violated.
type Subject uint8

// The subjects. A rule that several parts of Raft can violate has NoSubject.
const (
	NoSubject Subject = iota
	Heartbeats
	Campaigning
	Voting
	Terms
	Appending
	Repairing
	Committing
	Restricting
	Saving
	CommittingOldEntries
)

// subjects also lists the rules that share a text, so that rewording one keeps its subject.
var subjects = map[Subject][]*Rule{
	Heartbeats:  {&timerWaits},
	Campaigning: {&newTerm, &timerRepeats},
	Voting:      {&oneVote, &voteKept, &oneLeader, &timerRuns, &timerYields},
	Terms:       {&termRises, &adoptsTerm, &stepsDown, &oldTerm, &timerResumes},
	Appending:   {&trueIndex, &truePrevious},
	Repairing: {&matching, &replacesConflict, &keepsEntries, &keepsOnRefusal,
		&followerCommit},
	Committing:           {&majorityCommits, &confirmedCommits},
	Restricting:          {&restriction, &restrictionByTerm, &restrictionByIndex, &completeLeader},
	Saving:               {&voteSaved, &termSaved, &logSaved, &appliesAgain},
	CommittingOldEntries: {&ownTermCommit},
}

// SubjectOf returns the subject of the rule with the given text.
func SubjectOf(text string) Subject {
	for subject, rules := range subjects {
		for _, r := range rules {
			if r.Text == text {
				return subject
			}
		}
	}
	return NoSubject
}
