package dialect

// Figure2 returns the dialect of a program whose messages have the names of Figure 2 in the paper,
// and whose terms and indexes start at 1. Nothing in it is measured, so a mistake of the program
// can neither switch a check off, nor pass for another way of counting. Only the field that marks
// a pre-vote is taken from measured, the result of Calibrate.
func Figure2(measured *Dialect) *Dialect {
	vote := &Shape{Is: Vote, Term: "term", LastIndex: "lastLogIndex", LastTerm: "lastLogTerm",
		Pre: "preVote", Reply: ReplyShape{Term: "term", OK: "voteGranted"}}
	if s := measured.Mapping["RequestVote"]; s != nil && s.Pre != "" {
		vote.Pre = s.Pre
	}
	return &Dialect{Votes: true, Logs: true, LastEntry: true, Values: true, hasCommit: true,
		Mapping: Mapping{"RequestVote": vote, "AppendEntries": {Is: Append, Term: "term",
			PrevIndex: "prevLogIndex", PrevTerm: "prevLogTerm", Entries: "entries",
			EntryTerm: "term", entryValue: "command", Commit: "leaderCommit",
			Reply: ReplyShape{Term: "term", OK: "success"}}}}
}
