package jsraft

import "slices"

// This file lists the names of the API. A new kind of request needs a row in rpcs, and a shape in
// dialect.Handlers.

// rpc is a kind of request. For the name X, the API has sendX, onX and onXReply.
type rpc struct {
	name           string
	request, reply []field
}

// field is a field that a message must have.
type field struct {
	name string
	kind fieldKind
}

type fieldKind uint8

const (
	termField    fieldKind = iota
	logTermField           // the term of an entry; it may be -1 if there is no such entry
	indexField
	senderField
	flagField
	entriesField
	snapshotField
)

var rpcs = []rpc{
	{"RequestVote",
		[]field{{"term", termField}, {"candidateId", senderField}, {"lastLogIndex", indexField},
			{"lastLogTerm", logTermField}},
		[]field{{"term", termField}, {"voteGranted", flagField}}},
	{"AppendEntries",
		[]field{{"term", termField}, {"leaderId", senderField}, {"prevLogIndex", indexField},
			{"prevLogTerm", logTermField}, {"entries", entriesField}, {"leaderCommit", indexField}},
		[]field{{"term", termField}, {"success", flagField}}},
	{"InstallSnapshot",
		[]field{{"term", termField}, {"leaderId", senderField}, {"lastIncludedIndex", indexField},
			{"lastIncludedTerm", termField}, {"data", snapshotField}},
		[]field{{"term", termField}}},
}

// findRPC returns the kind of request that has a name, or nil.
func findRPC(name string) *rpc {
	if i := slices.IndexFunc(rpcs, func(r rpc) bool { return r.name == name }); i >= 0 {
		return &rpcs[i]
	}
	return nil
}

// timerNames lists the timers. For the name X, the API has setXTimer and onXTimeout.
var timerNames = [...]string{electionTimer: "Election", heartbeatTimer: "Heartbeat"}

const (
	electionTimer = iota
	heartbeatTimer
)

// handlerNames returns the methods that the lab calls.
func handlerNames() []string {
	names := []string{"onStart", "onCommand", "onSnapshot", "onRead"}
	for _, timer := range timerNames {
		names = append(names, "on"+timer+"Timeout")
	}
	for _, r := range rpcs {
		names = append(names, "on"+r.name, "on"+r.name+"Reply")
	}
	return names
}

// callNames returns the methods of the class Server.
func callNames() []string {
	names := []string{"save", "apply", "saveSnapshot", "applySnapshot", "answerRead", "refuseRead"}
	for _, timer := range timerNames {
		names = append(names, "set"+timer+"Timer")
	}
	for _, r := range rpcs {
		names = append(names, "send"+r.name)
	}
	return names
}

// isMessageField reports whether the requests, or else the replies, of any kind have a field.
func isMessageField(name string, inRequest bool) bool {
	return slices.ContainsFunc(rpcs, func(r rpc) bool {
		fields := r.reply
		if inRequest {
			fields = r.request
		}
		return slices.ContainsFunc(fields, func(f field) bool { return f.name == name })
	})
}
