// Package replica adapts raft.Node to request/reply RPCs, as the MIT lab and Maelstrom use them.
// It has no clock, goroutine or I/O, so the same code runs inside the lab's process and in the
// programs that package subject writes. Those programs get a copy of these files, because Go does
// not let them import an internal package. The files may therefore import no internal package.
package replica

import (
	"cmp"
	"fmt"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/mutant"
)

// Variant selects one of the programs that the subject can be. Every Variant without a Bug is a
// correct Raft as far as its Stage goes.
type Variant struct {
	Bug   string // the name of a mutant of the museum; empty for none
	Stage Stage
	Style Style

	// PreVote adds a PreVote RPC, whose term is the one that the sender would campaign in. A server
	// that hears from a leader then also ignores the term of a RequestVote (thesis 4.2.3).
	PreVote bool
	// PreVoteFlag sends pre-votes as RequestVote with a boolean field. It implies PreVote.
	PreVoteFlag bool
	CheckQuorum bool // a leader steps down when it does not hear from a majority
	NoNoop      bool // a new leader appends no empty entry; implies LogReads
	MatchIndex  bool // a successful AppendEntries reply has the index that it acknowledges
	// CoarseHints makes a rejection skip the follower's whole conflicting term (section 5.3), so
	// that the leader may go back further than the logs differ.
	CoarseHints bool

	// Shift is added to all log indexes in RPCs: 1 is a dummy entry at index 1, and -1 is a log
	// that starts at index 0, whose empty prefix has the term -1. Start and ApplyMsg count from 1.
	Shift int

	MaxBatch    int // entries in one AppendEntries; 0 means 256
	MaxInflight int // unanswered AppendEntries with entries, for each follower; 0 means 64

	// SaveTime is the longest time that a save takes to reach the disk; 0 means 4 ms. Each save
	// takes a random time from a quarter of it.
	SaveTime raft.Time
	// Overlap lets a server handle further RPCs while a reply waits for a save. Replies can then
	// leave out of order, and a request whose entries were stored is rejected if the term changes
	// before they are saved. Without it a handler blocks all others, as if it held a lock.
	Overlap bool

	// The remaining options apply only to Maelstrom's interface.

	Forward       bool // a follower forwards requests to the leader, and retries them
	LogReads      bool // reads go through the log instead of using ReadIndex
	FollowerReads bool // a follower serves reads after it has asked the leader for its index
}

// Stage says how much of the lab a program has implemented. Each stage also lacks what the stages
// before it in this list lack.
type Stage int

// The stages of an implementation, which lack the features that a student adds later.
const (
	Complete      Stage = iota
	NoSnapshots         // the log is never compacted
	NoPersistence       // nothing is saved
	ElectionsOnly       // there is no log, and RPCs have no fields for one
)

// Style is a set of names for RPCs and their fields.
type Style int

// The styles.
const (
	Paper    Style = iota // Term, PrevLogIndex, VoteGranted
	Terse                 // Term, PrevIndex, Granted
	Prefixed              // LeaderTerm, PreviousLogIndex, Voted; entries have their index
)

// The mutants that are flaws of the code around the core, which this package reproduces itself.
const (
	bugResetsLogEarly  = "log-reset-early"
	bugCompactsEarly   = "compacted-early"
	bugSkipsEntry      = "entry-not-applied"
	bugForgetsSessions = "sessions-not-in-snapshot"
)

// Validate returns an error if a field has a value that is not defined.
func (v Variant) Validate() error {
	if _, ok := mutant.Named(v.Bug); !ok && v.Bug != "" {
		return fmt.Errorf("the museum has no bug named %q", v.Bug)
	}
	if v.Stage < Complete || v.Stage > ElectionsOnly || v.Style < Paper || v.Style > Prefixed ||
		v.Shift < -1 || v.Shift > 1 || v.MaxBatch < 0 || v.MaxInflight < 0 || v.SaveTime < 0 {
		return fmt.Errorf("a field of the variant %+v is out of range", v)
	}
	return nil
}

// withDefaults fills in the defaults and the options that others imply.
func (v Variant) withDefaults() Variant {
	if v.Stage == ElectionsOnly {
		v.NoNoop, v.MatchIndex, v.Shift = true, false, 0
	}
	v.PreVote = v.PreVote || v.PreVoteFlag
	v.LogReads = v.LogReads || v.NoNoop // ReadIndex needs a committed entry of the leader's term
	v.MaxBatch, v.MaxInflight = cmp.Or(v.MaxBatch, 256), cmp.Or(v.MaxInflight, 64)
	v.SaveTime = cmp.Or(v.SaveTime, 4*raft.Millisecond)
	return v
}

// config returns the core's settings, with the timeouts that are usual in the lab.
func (r *Replica) config(servers int, seed uint64) raft.Config {
	v, cfg := r.variant, raft.DefaultConfig()
	cfg.ID, cfg.Boot, cfg.Seed, cfg.Rules = nodeID(r.me), r.state.Boot, seed, r.rules()
	for server := range servers {
		cfg.Members = append(cfg.Members, nodeID(server))
	}
	cfg.ElectionMin, cfg.ElectionMax = 300*raft.Millisecond, 600*raft.Millisecond
	cfg.Heartbeat = 100 * raft.Millisecond
	cfg.PreVote, cfg.CheckQuorum = v.PreVote, v.CheckQuorum
	cfg.StrictRollback, cfg.Reelect = false, false
	cfg.MaxBatch, cfg.MaxInflight = v.MaxBatch, v.MaxInflight
	cfg.ChunkSize, cfg.Trailing, cfg.MaxSnapshot = 1<<30, 0, servers
	return cfg
}

// rules returns the mutant's rules, and bypasses two assertions of the core that a student's Raft
// does not have. The core's detection of lost data needs no such treatment: it relies on boot
// numbers and reminders, which the RPCs do not carry.
func (r *Replica) rules() *raft.Rules {
	m, _ := mutant.Named(r.variant.Bug) // the zero Mutant has the standard rules
	rules := m.Rules()
	if r.variant.NoNoop {
		rules.BeginsTerm = func() bool { return false }
	}
	// The core drops a RequestVote whose last index and term cannot belong together, so it gets
	// the request without them.
	isCurrent := rules.LogIsCurrent
	rules.LogIsCurrent = func(_, voter raft.Mark) raft.Reason {
		return isCurrent(r.candidateLog, voter)
	}
	if r.variant.Bug == "" {
		return rules
	}
	// The core panics rather than delete an entry that it knows to be committed. Deleting only the
	// other entries leaves it to the judge to notice the bug.
	cutFrom := rules.CutFrom
	rules.CutFrom = func(prev raft.Index, entries []raft.Entry, last raft.Index,
		own func(raft.Index) raft.Term) raft.Index {
		cut := cutFrom(prev, entries, last, own)
		if commit := r.node.Status().Commit; cut != 0 && commit < last {
			return max(cut, commit+1)
		}
		return 0
	}
	return rules
}

// nodeID converts a server's number, from 0, to the core's ID, from 1.
func nodeID(server int) raft.NodeID { return raft.NodeID(server + 1) }
