package inspect

import (
	"slices"
	"strconv"
	"strings"

	"github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/internal/text/verbatim"
	"github.com/raftarium/raftarium/raft"
)

// maxListed is how many entries a field lists.
const maxListed = 8

type unsigned interface{ ~uint8 | ~uint32 | ~uint64 }

func decimal[T unsigned](n T) string { return strconv.FormatUint(uint64(n), 10) }

func number[T unsigned](name string, n T) Field { return Field{Name: name, Value: decimal(n)} }

func flag(name string, b bool) Field { return Field{Name: name, Value: strconv.FormatBool(b)} }

// serverOrNull returns the name of a server, or the paper's null for none.
func serverOrNull(id raft.NodeID) string {
	if id == 0 {
		return "null"
	}
	return id.String()
}

// describe returns the name of a message's kind, and its fields. The paper's fields have the names
// of Figures 2 and 13. Those that our core adds are listed only where they affect the outcome.
func describe(m *raft.Message) (name string, fields []Field) {
	term := number("term", m.Term)
	switch b := m.Body.(type) {
	case *raft.RequestVote:
		return "RequestVote", withPreVote(b.Pre, number("term", b.ForTerm),
			Field{Name: "candidateId", Value: m.From.String()},
			number("lastLogIndex", b.LastIndex), number("lastLogTerm", b.LastTerm))
	case *raft.RequestVoteReply:
		return "RequestVoteReply", withPreVote(b.Pre, term, flag("voteGranted", b.Granted))
	case *raft.AppendEntries:
		return "AppendEntries", []Field{term, number("leaderCommit", b.Commit),
			number("prevLogIndex", b.PrevIndex), number("prevLogTerm", b.PrevTerm),
			entriesField(b.Entries)}
	case *raft.AppendEntriesReply:
		fields = []Field{term, flag("success", b.Success)}
		if b.Success {
			fields = append(fields, number("match", b.Match))
		} else if b.Why == raft.WhyLogConflict || b.Why == raft.WhyLogTooShort {
			fields = append(fields, number("rejected", b.Rejected), number("hint", b.Hint))
		}
		return "AppendEntriesReply", fields
	case *raft.InstallSnapshot:
		return "InstallSnapshot", []Field{term, number("offset", b.Offset),
			number("lastIncludedIndex", b.Snapshot.Index),
			number("lastIncludedTerm", b.Snapshot.Term), flag("done", b.Done)}
	case *raft.InstallSnapshotReply:
		return "InstallSnapshotReply", []Field{term, number("lastIncludedIndex", b.Snapshot.Index),
			number("nextOffset", b.Next), flag("installed", b.Installed)}
	case *raft.TimeoutNow:
		return "TimeoutNow", []Field{term, number("lastLogIndex", b.LastIndex)}
	case *raft.ReadIndex:
		return "ReadIndex", []Field{term, number("id", b.ID)}
	case *raft.ReadIndexReply:
		return "ReadIndexReply", []Field{term, number("id", b.ID), flag("granted", b.Granted),
			number("readIndex", b.Index)}
	case *raft.Foreign:
		return b.Name, []Field{term, {Name: "body", Value: verbatim.Mark(b.Text)}}
	}
	return "", []Field{term, number("kind", m.Body.Kind())}
}

// withoutDefaults removes the fields that another engine's message need not have. The heartbeats of
// etcd name no previous entry, and their replies no match index.
func withoutDefaults(m *raft.Message, fields []Field) []Field {
	request, _ := m.Body.(*raft.AppendEntries)
	return slices.DeleteFunc(fields, func(f Field) bool {
		if f.Name == "match" && f.Value == "0" {
			return true
		}
		return request != nil && isBareHeartbeat(request) && strings.HasPrefix(f.Name, "prevLog")
	})
}

// isBareHeartbeat reports whether a request has no entries, and names no previous entry.
func isBareHeartbeat(a *raft.AppendEntries) bool { return a.Heartbeat() && a.PrevIndex == 0 }

func withPreVote(pre bool, fields ...Field) []Field {
	if pre {
		return append(fields, flag("preVote", true))
	}
	return fields
}

func entriesField(entries []raft.Entry) Field {
	f := Field{Name: "entries"}
	for _, e := range entries[:min(len(entries), maxListed)] {
		f.Entries = append(f.Entries, facts.Entry{Index: e.Index, Term: e.Term})
	}
	if omitted := len(entries) - len(f.Entries); omitted > 0 {
		f.Value = "+" + strconv.Itoa(omitted)
	} else if len(entries) == 0 {
		f.Value = "[]"
	}
	return f
}
