// Package replica adapts raft.Node to the request/reply RPCs of the MIT lab and of Maelstrom.
//
// It uses no clock, goroutines or I/O, so the same code runs inside the lab's process and in the
// programs that package reference generates. Those programs contain a copy of these files, because
// they cannot import an internal package. These files must therefore not import internal packages.
package replica

import (
	"cmp"
	"fmt"
	"slices"
	"sync"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/mutant"
)

// Variant selects the options, the naming style and the planted bug of the reference
// implementation. A Variant without a Bug is a correct implementation of the features in its Stage.
type Variant struct {
	Bug   string // name of a bug in package mutant or in OwnBugs; empty for none
	Stage Stage
	Style Style

	// PreVote adds a PreVote RPC, which carries the term in which the sender would campaign. A
	// server that has a live leader then also ignores the term of a RequestVote (thesis section
	// 4.2.3).
	PreVote bool
	// PreVoteFlag sends pre-votes as RequestVote with a boolean field. It implies PreVote.
	PreVoteFlag bool
	CheckQuorum bool // a leader steps down when it does not hear from a majority
	NoNoop      bool // a new leader appends no no-op entry; implies LogReads
	MatchIndex  bool // a successful AppendEntries reply carries the acknowledged index
	// CoarseHints makes a rejection skip the follower's whole conflicting term (section 5.3), so
	// the leader may resend entries that the follower already has.
	CoarseHints bool

	// Shift is added to all log indexes in RPCs. A value of 1 models a dummy entry at index 1. A
	// value of -1 models a zero-based log, in which the empty log has the term -1. The indexes in
	// Start and ApplyMsg always count from 1.
	Shift int

	MaxBatch    int // max entries per AppendEntries; 0 means 256
	MaxInflight int // max unanswered non-empty AppendEntries per follower; 0 means 64

	// SaveTime is the maximum latency of a disk write; 0 means 4 ms. Each write takes a random time
	// between a quarter of SaveTime and SaveTime.
	SaveTime raft.Time
	// Overlap lets a server handle further RPCs while a reply waits for a disk write. Replies can
	// then be sent out of order, and an append is rejected if the term changes before its entries
	// are durable. Without Overlap, each handler blocks all other handlers, as if it held a lock.
	Overlap bool

	// The remaining options apply only to Maelstrom's interface.

	Forward       bool // a follower forwards requests to the leader, and retries them
	LogReads      bool // reads go through the log instead of using ReadIndex
	FollowerReads bool // a follower serves reads after it has obtained the leader's read index
}

// Stage describes how much of Raft an unfinished program implements. Each value lacks one more
// feature than the previous value.
type Stage int

// The values of Stage, from complete to least complete.
const (
	Complete      Stage = iota
	NoSnapshots         // the log is never compacted
	NoPersistence       // nothing is saved
	ElectionsOnly       // there is no log, and RPCs have no fields for one
)

// Style is a set of names for RPCs and their fields.
type Style int

// The values of Style, with examples of their field names.
const (
	Paper    Style = iota // Term, PrevLogIndex, VoteGranted
	Terse                 // Term, PrevIndex, Granted
	Prefixed              // LeaderTerm, PreviousLogIndex, Voted; entries have their index
)

// These mutants are bugs outside raft.Node, so this package has to implement them itself.
const (
	bugResetsLogEarly  = "log-reset-early"
	bugCompactsEarly   = "compacted-early"
	bugSkipsEntry      = "entry-not-applied"
	bugForgetsSessions = "sessions-not-in-snapshot"
)

// These bugs are common in students' programs, and are not in package mutant.
const (
	bugWaitsForVotes = "waits-for-all-votes" // votes count only when all calls have returned
	bugWaitsForAcks  = "waits-for-all-acks"  // the same for acknowledgements
	// an append is sent only when the last one has returned
	bugAppendsInTurn = "appends-in-turn"
	// a vote is saved only if the term changes with it
	bugVoteWithTerm = "vote-saved-with-term"
	// a voter refuses a candidate with a shorter log, even if its last term is higher
	bugRefusesShorterLog = "shorter-log-refused"
)

// OwnBugs returns the names of the bugs that are not in package mutant.
func OwnBugs() []string {
	return []string{bugWaitsForVotes, bugWaitsForAcks, bugAppendsInTurn, bugVoteWithTerm,
		bugRefusesShorterLog}
}

// mutants indexes the planted bugs by name. mutant.Named rebuilds the whole list on each call,
// which would take almost half of the time of a run.
var mutants = sync.OnceValue(func() map[string]mutant.Mutant {
	byName := map[string]mutant.Mutant{}
	for _, m := range mutant.All() {
		byName[m.Name] = m
	}
	return byName
})

// mutant returns the planted bug. Without a bug from package mutant it returns the zero Mutant,
// whose rules are correct. ok is false if the name is unknown.
func (v Variant) mutant() (m mutant.Mutant, ok bool) {
	if v.Bug == "" || slices.Contains(OwnBugs(), v.Bug) {
		return m, true
	}
	m, ok = mutants()[v.Bug]
	return m, ok
}

// Validate returns an error if the bug is unknown or a field is out of range.
func (v Variant) Validate() error {
	if _, ok := v.mutant(); !ok {
		return fmt.Errorf("the museum has no bug named %q", v.Bug)
	}
	if v.Stage < Complete || v.Stage > ElectionsOnly || v.Style < Paper || v.Style > Prefixed ||
		v.Shift < -1 || v.Shift > 1 || v.MaxBatch < 0 || v.MaxInflight < 0 || v.SaveTime < 0 {
		return fmt.Errorf("a field of the variant %+v is out of range", v)
	}
	return nil
}

// withDefaults returns v with its defaults and implied options filled in.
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

// config returns the configuration of raft.Node, with timeouts that are typical for the MIT lab.
func (r *Replica) config(servers int, seed uint64) raft.Config {
	v, cfg := r.variant, raft.DefaultConfig()
	cfg.ID = nodeID(r.me)
	cfg.Boot = r.state.Boot
	cfg.Seed = seed
	cfg.Rules = r.rules()
	for server := range servers {
		cfg.Members = append(cfg.Members, nodeID(server))
	}

	cfg.ElectionMin, cfg.ElectionMax = 300*raft.Millisecond, 600*raft.Millisecond
	cfg.Heartbeat = 100 * raft.Millisecond
	cfg.PreVote, cfg.CheckQuorum = v.PreVote, v.CheckQuorum
	cfg.StrictRollback = false
	cfg.Reelect = false
	cfg.SkipStaleRejections = false
	cfg.Caution = 0

	cfg.MaxBatch, cfg.MaxInflight = v.MaxBatch, v.MaxInflight
	cfg.ChunkSize = 1 << 30
	cfg.Trailing = 0
	cfg.MaxSnapshot = servers
	return cfg
}

// rules returns the raft.Rules that implement the planted bug. It also bypasses two sanity checks
// that raft.Node has and a student's Raft does not, because they would mask the bug. A third check,
// which detects that a server has lost data, is inactive anyway, because it relies on message
// fields that these RPCs do not carry.
func (r *Replica) rules() *raft.Rules {
	m, _ := r.variant.mutant() // New has validated the name
	rules := m.Rules()
	if r.variant.NoNoop {
		rules.BeginsTerm = func() bool { return false }
	}

	// raft.Node drops a RequestVote whose last index and term are inconsistent. requestBody
	// therefore omits both fields, and this rule reads them from candidateLog instead.
	isCurrent := rules.LogIsCurrent
	rules.LogIsCurrent = func(_, voter raft.Mark) raft.Reason {
		if r.variant.Bug == bugRefusesShorterLog && r.candidateLog.Index < voter.Index {
			return isCurrent(raft.Mark{}, voter)
		}
		return isCurrent(r.candidateLog, voter)
	}

	if r.variant.Bug == "" {
		return rules
	}

	// raft.Node panics if it is asked to delete a committed entry. Delete only uncommitted entries,
	// so that the bug has to be found by the lab's judge.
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

// nodeID converts a zero-based server number to a one-based raft.NodeID.
func nodeID(server int) raft.NodeID { return raft.NodeID(server + 1) }
