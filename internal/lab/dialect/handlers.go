package dialect

import "maps"

// HandlersPayload is the field of a message's body in which package jsraft puts the object that the
// program sent. The program's own fields therefore cannot collide with type and msg_id.
const HandlersPayload = "rpc"

// Handlers returns the dialect of the programs of package jsraft. Their messages have the fields of
// Figures 2 and 13 of the Raft paper, and terms and indexes start at 1, so nothing has to be
// calibrated.
func Handlers() *Dialect {
	const p = HandlersPayload + "."
	return &Dialect{Votes: true, Logs: true, LastEntry: true, Values: true, hasCommit: true,
		payload: p,
		Mapping: Mapping{
			"RequestVote": {Is: Vote, Term: p + "term", LastIndex: p + "lastLogIndex",
				LastTerm: p + "lastLogTerm",
				Reply:    ReplyShape{Term: p + "term", OK: p + "voteGranted"}},
			"AppendEntries": {Is: Append, Term: p + "term", PrevIndex: p + "prevLogIndex",
				PrevTerm: p + "prevLogTerm", Entries: p + "entries", EntryTerm: "term",
				entryValue: "command", Commit: p + "leaderCommit",
				Reply: ReplyShape{Term: p + "term", OK: p + "success"}},
			"InstallSnapshot": {Is: Snapshot, Term: p + "term", LastIndex: p + "lastIncludedIndex",
				LastTerm: p + "lastIncludedTerm", Reply: ReplyShape{Term: p + "term"}},
		}}
}

// OwnVoteFields returns the fields that a program of package jsraft has added to those of Figure 2
// in the vote request m.
func OwnVoteFields(m *Raw) map[string]any {
	payload, _ := m.Body[HandlersPayload].(map[string]any)
	own := maps.Clone(payload)
	for _, name := range []string{"term", "candidateId", "lastLogIndex", "lastLogTerm"} {
		delete(own, name)
	}
	return own
}
