// Package board is the planner of the analysis board. For a position, which is a set of Raft logs,
// it decides whether the logs can occur, which servers can win the next election, and which entries
// can never be lost.
//
// The model is the Raft of Figure 2 of the paper. Membership is fixed, a new leader need not append
// an entry, a leader saves an entry before it sends it, and an AppendEntries request may carry any
// prefix of the entries that a follower lacks.
//
// Analyse is the entry point. It tries the short proofs of impossibility (proof.go), searches for a
// history (search.go, sets.go, history.go), and then predicts elections (election.go) and erasures
// (safety.go, commit.go). Logs may be unknown (unknown.go). Package notation parses positions, and
// package replay plays histories in the simulator.
//
// Only a short proof counts as "impossible": the search allows each log one entry that no final log
// shows, and we have not proven that one is enough.
package board

import (
	"slices"
	"strings"

	"github.com/raftarium/raftarium/internal/explain/labels"
	"github.com/raftarium/raftarium/raft"
)

// The limits of a position.
const (
	MaxServers = 7
	MaxEntries = 16
	MaxTerm    = 20
)

// Position is a set of logs within the limits, and what else is known about the cluster.
type Position struct {
	Logs      []Log         // the log of S1 comes first
	NamedTerm raft.Term     // the current term, or 0 if it was not named
	Leader    raft.NodeID   // the winner of the current term, or 0 if it was not named
	Down      []raft.NodeID // sorted
	Gone      []raft.NodeID // the servers among Down that never come back
	Unknown   []raft.NodeID // the servers that may have any log; in Logs, theirs are empty
	Gap       Cell          // an entry that is missing before a later one; its log is cut there
	// AssumedTerm replaces the default term if the logs need a later one. It is 0 otherwise.
	AssumedTerm raft.Term
	labels.Labels
}

// Term returns the current term. By default, it is the highest term in the logs. If the
// named leader has no entry of that term, it cannot have led it, and the next term is assumed.
func (p *Position) Term() raft.Term {
	if p.NamedTerm != 0 {
		return p.NamedTerm
	}
	if p.AssumedTerm != 0 {
		return p.AssumedTerm
	}
	var highest raft.Term
	for _, l := range p.Logs {
		for i := range len(l) {
			highest = max(highest, raft.Term(l[i]))
		}
	}
	if p.knowsLeader() && highest < MaxTerm &&
		!strings.Contains(string(p.Log(p.Leader)), string(Log("").Append(highest))) {
		return highest + 1
	}
	return highest
}

// Log returns the log of a server.
func (p *Position) Log(id raft.NodeID) Log { return p.Logs[id-1] }

// IsDown reports whether a server is down.
func (p *Position) IsDown(id raft.NodeID) bool { return slices.Contains(p.Down, id) }

// IsGone reports whether a server is down and never comes back.
func (p *Position) IsGone(id raft.NodeID) bool { return slices.Contains(p.Gone, id) }

// IsUnknown reports whether the log of a server is unknown.
func (p *Position) IsUnknown(id raft.NodeID) bool { return slices.Contains(p.Unknown, id) }

// knowsLeader reports whether a leader is named, and its log is known.
func (p *Position) knowsLeader() bool { return p.Leader != 0 && !p.IsUnknown(p.Leader) }

// Servers returns the IDs of all servers.
func (p *Position) Servers() []raft.NodeID {
	ids := make([]raft.NodeID, len(p.Logs))
	for i := range ids {
		ids[i] = serverAt(i)
	}
	return ids
}

func serverAt(i int) raft.NodeID { return raft.NodeID(i + 1) }

// Round is a term in which a leader was elected.
type Round struct {
	Term   raft.Term
	Leader raft.NodeID
	Logs   []Log // all logs at the end of the term
}

// Log has one byte for each entry, which is the entry's term. By the Log Matching property, a log
// also identifies its last entry.
type Log string

// Append returns the log with one more entry.
func (l Log) Append(term raft.Term) Log { return l + Log([]byte{byte(term)}) }

// Last returns the index and term of the last entry. Both are 0 for an empty log.
func (l Log) Last() raft.Mark { return raft.Mark{Index: raft.Index(len(l)), Term: l.lastTerm()} }

// HasPrefix reports whether the log starts with another one.
func (l Log) HasPrefix(prefix Log) bool { return strings.HasPrefix(string(l), string(prefix)) }

// Receive returns a follower's log after it has accepted a prefix of the leader's log. Only a
// conflict removes entries.
func (l Log) Receive(prefix Log) Log {
	if l.HasPrefix(prefix) {
		return l
	}
	return prefix
}

func (l Log) lastTerm() raft.Term {
	if l == "" {
		return 0
	}
	return raft.Term(l[len(l)-1])
}

// rank orders logs as voters do: by last term, and then by length (section 5.4.1).
func (l Log) rank() int { return int(l.lastTerm())<<8 | len(l) }

// maxRank returns the highest rank that a log can have in a term.
func maxRank(term raft.Term) int { return int(term)<<8 | 0xff }

// before returns the entries of terms below the given one.
func (l Log) before(term raft.Term) Log {
	for l != "" && l.lastTerm() >= term {
		l = l[:len(l)-1]
	}
	return l
}

// commonLength returns the length of the longest common prefix of two logs.
func commonLength(a, b Log) (n int) {
	for n < len(a) && n < len(b) && a[n] == b[n] {
		n++
	}
	return n
}

func anyHasPrefix(logs []Log, prefix Log) bool {
	return slices.ContainsFunc(logs, func(l Log) bool { return l.HasPrefix(prefix) })
}
