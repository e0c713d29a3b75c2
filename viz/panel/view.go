package panel

import (
	"github.com/raftarium/raftarium/internal/explain/history"
	"github.com/raftarium/raftarium/internal/explain/labels"
	"github.com/raftarium/raftarium/internal/explain/receipts"
	"github.com/raftarium/raftarium/internal/explain/status"
	"github.com/raftarium/raftarium/internal/traces/servernames"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/internal/inspect"
)

// View is all that the page shows beside the picture. The names of its JSON form are the page's
// contract; Append writes it. Times are in microseconds.
type View struct {
	Source Source
	Time   Clock
	// Summary has the parts of one sentence for the live region of screen readers. Notice replaces
	// it unless it is empty.
	Summary    []status.Statement
	Notice     string
	InFlight   int // the number of messages
	Checks     Checks
	Service    Service
	Incident   status.Incident // zero for a simulation
	Nodes      []Node
	Group      Group
	Bears      Bears
	Story      Story
	Settings   trace.Settings // of a simulation, at the playback position
	Links      []trace.LinkState
	Violations []Violation
	Why        Why
	Log        Logs
	Events     Events
	Lanes      Lanes
	Sides      []Side
	Requests   []Request       // the visitor's writes and reads, oldest first
	Clients    []status.Answer // the requests that wait, the newest first
	Answers    []Answer
	Branches   []Branch
	Message    *Message        // that is chosen; nil for none
	Inspect    *inspect.Report // about the selection; nil for none
	Acts       []trace.Command // that somebody has just done here, each told once

	own      labels.Labels     // of the analysis board; Append applies them to texts
	names    servernames.Names // Append applies them; the fields above have the default names
	commands commandTexts
}

// Source says what is watched.
type Source struct {
	Kind      trace.SourceKind
	Title     string
	URI       string
	Engine    string
	Seed      string
	Store     string
	Machine   string
	Epoch     int64  // of a live cluster: microseconds since 1970 at time 0; else 0
	Rules     uint32 // the version of the simulation that made the run; 0 for a live cluster
	Caps      trace.Caps
	Looked    bool   // servers are looked at again and again: what was between is not known
	Tapped    bool   // but all their messages are
	Sampled   bool   // busy servers report only a sample of their events at the play-head
	Why       string // why one may only watch, if so
	Connected bool
	Retrying  bool   // it is lost and is being looked for
	Error     string // why there is no source, or no longer one

	// Replacement is not 0 if the page has opened this cluster by itself, because it runs at the
	// address of the previous one. Each such cluster has another number.
	Replacement uint64
}

// Clock says where the play-head stands and how it moves.
type Clock struct {
	At, Edge, Start raft.Time
	Live            bool // the play-head is at the edge
	Playing         bool
	Speed           float64 // 1 is real time
	Auto            bool    // the speed goes by what happens
	Lag             raft.Time
	Events          uint64
	Hash            uint64
	Hashed          bool // Hash is one that another run of the seed will have too
	Goal            raft.Time
	Seeking         bool   // on the way to Goal
	Until           string // what it runs to; empty for nothing
	Frozen          bool   // it stands for as long as the pointer is over something
	Folded          bool   // the events before Start have gone, to save memory
	Election        Election
	Replay          *Replay // nil if there is nothing to replay
}

// Election is the last election of a live cluster, which can be replayed slowly.
type Election struct {
	Winner    raft.NodeID // 0 if there is none
	At, Took  raft.Time   // when the election was won, and its duration
	Failover  raft.Time   // from the loss of the previous leader to the win; 0 if not observed
	Replaying bool
}

// Checks says what is judged and how it stands.
type Checks struct {
	Holds   int
	Gravest int              // which of the violations says most
	Note    string           // what the checks do not cover, if that concerns all of them
	Loss    status.Statement // replaces Note if a write was lost although no check fails
	List    []Check
}

// Check is one property of Raft.
type Check struct {
	Name    string
	Section string
	Title   string // a few words
	Text    string
	Status  Status
	Broken  string // what happened, if it is broken
	Why     string // why it is not checked, or only in part
}

// Status is how a property stands.
type Status uint8

// The standings.
const (
	Holds Status = iota
	Broken
	NotObservable // what it speaks about cannot be seen in this source
	Partial       // nothing contradicts it, but a part of the run was not checked
)

var statusNames = [...]string{"holds", "broken", "notObservable", "partial"}

// String gives the standing as the page's contract writes it.
func (s Status) String() string { return statusNames[int(s)%len(statusNames)] }

// Node is one server, with the place of its picture in CSS pixels.
type Node struct {
	ID            raft.NodeID
	Name          string
	Role          raft.Role
	Term          raft.Term
	VotedFor      raft.NodeID
	CommitIndex   raft.Index
	Untold        bool // nobody says what is committed and applied there
	LastApplied   raft.Index
	LastIndex     raft.Index
	SnapshotIndex raft.Index
	Compacted     raft.Index // the last entry that was discarded from the log
	LastTerm      raft.Term
	Saved         raft.Index
	Leader        raft.NodeID // whom it follows; 0 for nobody
	Silent        bool
	Lag           status.Statement // how far it is behind the leader; only for real servers
	NotVisible    status.Answer    // why the observer cannot reach it, and what would help
	ReportedDown  bool             // it is not visible, and does not respond to the leader
	// Seen is what the leader knows of it, if Followed.
	Seen       trace.Progress
	Followed   bool
	Alive      bool
	Paused     bool
	Known      bool
	Stays      bool
	Store      string
	Down       string
	DataLost   bool             // it is down, and its log files are missing
	Caption    status.Statement // of a candidate or of a server that is not visible
	CanRestart bool
	WhyNot     string
	Config     raft.Configuration // in force there
	GroupText  string             // that in words, where it is not the cluster's
	Member     bool
	Isolated   bool // all its links are cut, in both directions
	Gone       bool // it is no member any more and down: only the past tells of it
	Doubtful   bool // its log may have lost what it acknowledged
	Disk       trace.Disk
	Clock      trace.NodeClock
	HandsTo    raft.NodeID
	Leased     bool         // it leads and has had a lease,
	Lease      raft.Time    // which holds for so long; 0 when it is over
	Facts      []trace.Fact // what it says of itself beside Raft
	Selected   bool
	X, Y, R    float32
	Box        [4]float32 // see Place
}

// Violation is a property that was broken.
type Violation struct {
	Check, Text, Section string
	At                   raft.Time
}

// Logs is a window of the logs, side by side.
type Logs struct {
	From, To, Last raft.Index
	Rows           []LogRow
	Commit         raft.Index // the highest
	Fixed          bool       // the window does not follow the commit index
	Lost           Lost
	Reported       Lost // the write of the first writesKept violation
}

// LogRow is one node's part of the window.
type LogRow struct {
	ID           raft.NodeID
	Leader       bool
	Base         raft.Index // up to here the log is cut
	Snapshot     raft.Index
	SnapshotTerm raft.Term
	Cells        []Cell
	Cuts         []Cut
}

// Cut is what a node has just erased from its log.
type Cut struct {
	From, To raft.Index
	Term     raft.Term
	Text     string // of which entries, and why
}

// Cell is one entry.
type Cell struct {
	Index raft.Index
	Term  raft.Term
	Label string // at most three characters: x7
	Text  string // in full: x = 7
	Marks Mark
}

// Mark is what is to be said of an entry in one log.
type Mark uint8

// The marks of an entry.
const (
	Committed Mark = 1 << iota
	Applied
	Noop
	Saved
)

// Events is the end of the list of what happened, up to the play-head, oldest first.
type Events struct {
	From   uint64
	Chosen int64 // the ordinal of the event that was chosen, -1 for none
	Rows   []Row
	// Episodes replaces Rows in the list of a live cluster. It reaches back to the time Reach.
	Episodes []EpisodeRow
	Reach    raft.Time
}

// Row is one event in words.
type Row struct {
	K       uint64 // its ordinal in the timeline
	At      raft.Time
	Icon    string
	Node    raft.NodeID
	Name    string
	Text    string
	Section string
	Term    raft.Term  // that it is about, 0 for none
	First   raft.Index // the entries that it is about, 0 for none
	Last    raft.Index
	Also    string // the other nodes that said or did the same then
	Times   int    // how often it has happened up to the play-head, one after the other
	Current bool

	id      history.ID
	traffic bool // it is about a request
	own     bool // it is about something that the visitor has done
	attempt attempt
	again   []uint64 // the ordinals at which it was repeated
	// request is set if the row is about a failed attempt of one of the visitor's requests. retries
	// has the ordinals at which that request was sent again, and refusal is its Receipt.Refusal.
	request trace.EventID
	refusal receipts.Refusal
	retries []uint64
}

// Lanes is the timeline: a lane for each node.
type Lanes struct {
	From, To raft.Time
	Nodes    []Lane
	Faults   []Fault
	Marks    []Flag
	Outages  []Stint // in which no write could be committed
	Unknown  []Stint // in which it is not known whether one could
}

// Lane is the history of one node.
type Lane struct {
	ID    raft.NodeID
	Spans []Span
}

// Span is a time in which a node was the same. To is -1 while it still is.
type Span struct {
	From, To raft.Time
	Term     raft.Term
	Kind     SpanKind
}

// SpanKind is what a node was during a span.
type SpanKind uint8

// The kinds of span. Values are the page's contract.
const (
	SpanFollower  SpanKind = 0
	SpanLeader    SpanKind = 1
	SpanCandidate SpanKind = 2
	SpanDown      SpanKind = 3
	SpanPaused    SpanKind = 4
	SpanUnknown   SpanKind = 5
)

// Fault is a time in which something was broken on purpose. To is -1 while it still is.
type Fault struct {
	From, To raft.Time
	Name     string
}

// Stint is a time in which something went on.
type Stint struct{ From, To raft.Time }

// Flag is a moment worth finding again.
type Flag struct {
	At   raft.Time
	Name string
}

// Side is a group of nodes that can talk to one another but not to the others.
type Side struct {
	Nodes   []raft.NodeID
	Up, Of  int
	Can     bool // it has a quorum
	Text    string
	Verdict string
}

// Answer is the end of an intent.
type Answer struct {
	Ticket   uint64
	Accepted bool
	Why      string
	Link     string

	Interrupted bool // a later request has cancelled this one
}

// Branch is a run, or one that began as it did and went on differently.
type Branch struct {
	Name string
	What string    // was done first in a branch
	At   raft.Time // where it begins
	On   bool      // it is what is shown

	Undone string // the action that the branch omits, if Undo created it
}
