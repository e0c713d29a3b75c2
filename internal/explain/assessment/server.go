package assessment

import (
	"cmp"
	"slices"

	"github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/internal/explain/observation"
	"github.com/raftarium/raftarium/internal/text/downcause"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// Liveness says whether a server runs.
type Liveness uint8

// The values of Liveness.
const (
	LivenessUnknown Liveness = iota // Server.Obscurity says why
	Running
	Paused
	Down // it can be restarted
	Gone // it is down, and can never run again under its ID
)

// Obscurity says why a server's liveness is unknown.
type Obscurity uint8

// The values of Obscurity.
const (
	Observed   Obscurity = iota
	Unreported           // it has not reported its state, or some of its events were missed
	Silent               // its events have stopped
	NotVisible           // the observer cannot reach it, which may be the observer's own problem
)

// Report is what the leader reports about a server that is not visible.
type Report uint8

// The values of Report.
const (
	NoReport Report = iota
	ReportedActive
	ReportedBehind
	ReportedInactive
)

// Suffrage says whether a server votes in the cluster's configuration.
type Suffrage uint8

// The values of Suffrage.
const (
	SuffrageUnknown Suffrage = iota
	Voter
	Learner
	Outsider // it has been removed, or has not been added
)

// Server is the assessment of one server.
type Server struct {
	ID        raft.NodeID
	Liveness  Liveness
	Obscurity Obscurity
	Suffrage  Suffrage
	Report    Report
	// Cause says why it is down or not visible, or why it does not answer a poll. Remedy says how
	// to make it visible.
	Cause, Remedy string
	Process       bool // it is a process that Raftarium controls
	Restarted     bool // it has been started more than once
	Heard         bool // it has reported its state at some time
	MissesPolls   bool // it has not answered the last poll
	// Unreachable is set if its events do not arrive, and no running member can connect to it.
	// Answers is set if its events do not arrive, but it answers the observer's own requests.
	Unreachable, Answers bool
	// Observed is what a real server reports about its process, disk and links. It is nil if the
	// server is not running, or is of a version or a product that does not report them. For a
	// polled server, it is what the observer has inferred; see Source.Infers.
	Observed *observation.Report

	// Current is set if the fields below describe the present. They describe the last known state
	// of a server that is down or silent.
	Current   bool
	Role      raft.Role
	Since     raft.Time // when its role last changed
	Term      raft.Term
	Vote      raft.NodeID
	Follows   raft.NodeID // the leader that it knows in its term, which may be itself
	HandsTo   raft.NodeID
	Lease     raft.Time // when its lease ends; 0 if it has none
	Timer     Timer
	Doubtful  bool   // its log may have lost entries that it had acknowledged
	Alarm     string // a problem that it reports, and that prevents writes
	AlarmName string
	Disk      Disk
	BadClock  bool

	// Config is the configuration by which it counts: its own, or else the cluster's.
	Config      raft.Configuration
	ConfigIndex raft.Index
	OtherVoters bool // it has reported other voters than the cluster's

	Log

	// Reach counts the voters that it can exchange messages with, and Majority says whether they
	// are enough. Votes counts the votes or pre-votes that it has received, and Refusals those that
	// it was denied.
	Reach, Votes, Refusals Tally
	Majority               Answer
	Obstacle               Obstacle
	// MayTimeOut is set if one of its links is so slow that it can give up before a vote returns.
	MayTimeOut bool
	// CommitsLate is set for a leader that has lost its majority, if it may still commit an entry
	// that is already in its log, or has just done so.
	CommitsLate bool

	Harm        Harm
	Occurrences Occurrences
	Messages    Messages

	position int
	ballots  []trace.Ballot
	progress []trace.Progress
}

// Timer is a server's election timer.
type Timer struct {
	From, Deadline raft.Time // both are 0 if it is not running
}

// Disk describes a server's store.
type Disk struct {
	Volatile          bool   // it is the memory store
	LogDeleted        bool   // the process runs on, but loses its data when it stops
	Lost              bool   // the process has exited, and its log files are missing
	Fault             string // such as "stuck disk"; "" for a healthy one
	Replaced, Corrupt bool   // what the server will find when it starts
	VoteUnsaved       bool   // its term or its vote is only in memory
	SnapshotUnsaved   bool   // it has discarded entries for a snapshot that is only in memory
}

// These are the faults that this package compares Disk.Fault with. The function diskOf can also set
// that field to "failing disk".
const (
	slowDisk  = "slow disk"
	stuckDisk = "stuck disk"
	fullDisk  = "full disk"
)

// Blocks reports whether the disk cannot save new entries.
func (d *Disk) Blocks() bool { return d.Fault != "" && d.Fault != slowDisk }

// Stuck reports whether nothing becomes durable on the disk, although its writes do not fail.
func (d *Disk) Stuck() bool { return d.Fault == stuckDisk }

// assessServer fills in what follows from a server's own state.
func (a *Assessment) assessServer(s *Server, n *trace.NodeState, own raft.Configuration) {
	*s = Server{ID: n.ID, Restarted: n.Boot > 1, Heard: n.Known || n.Term > 0,
		Role: n.Role, Since: n.Since, Term: n.Term, Vote: n.Vote,
		Follows: n.Leader, HandsTo: n.HandsTo, Lease: n.Lease, Doubtful: n.Doubtful,
		Timer: Timer{n.DeadlineFrom, n.Deadline}, Disk: diskOf(n),
		BadClock: n.Clock != trace.NodeClock{}, Config: own, ConfigIndex: n.ConfigIndex,
		runs: s.runs[:0], Occurrences: s.Occurrences[:0], position: a.position(n.ID),
		ballots: s.ballots[:0], progress: s.progress[:0]}

	s.Suffrage = a.suffrageOf(n)
	if a.Source.Disconnected {
		s.Obscurity = Unreported
	} else {
		s.assessLiveness(n)
		s.readFacts(n)
	}

	switch n.Role {
	case raft.Leader:
		s.Follows = n.ID
	case raft.Candidate, raft.PreCandidate:
		s.Follows = 0
	}

	if len(own.Voters) == 0 {
		s.Config = a.Voters()
	} else {
		s.OtherVoters = !sameIDs(own.Voters, a.Config.Voters) ||
			!sameIDs(own.Outgoing, a.Config.Outgoing)
	}

	// If the simulated servers run another Raft library (etcd's), they do not report every change
	// between follower and learner. The reported role may then be out of date, so the server's
	// configuration decides which of these two roles the server has.
	if a.Source.Library && s.Role == raft.Follower && !s.Counts(s.ID) {
		s.Role = raft.Learner
	} else if a.Source.Library && s.Role == raft.Learner && own.Voter(s.ID) {
		s.Role = raft.Follower
	}

	a.VotersDisputed = a.VotersDisputed || (s.OtherVoters && s.Runs() && s.Member())
	a.Source.Partial = a.Source.Partial || s.limitsView(n)
}

// limitsView reports whether a server is not visible, or it is not known whether it votes. The
// observer then cannot compute a quorum itself.
func (s *Server) limitsView(n *trace.NodeState) bool {
	return s.Obscurity == NotVisible || n.Fact(trace.FactSuffrage) != ""
}

// sameIDs is like slices.Equal, but is fast for a slice and itself. Most servers share one decoded
// configuration.
func sameIDs(a, b []raft.NodeID) bool {
	return len(a) == len(b) && (len(a) == 0 || &a[0] == &b[0] || slices.Equal(a, b))
}

func (a *Assessment) suffrageOf(n *trace.NodeState) Suffrage {
	switch c := &a.Config; {
	case len(c.Voters) == 0 || n.Fact(trace.FactSuffrage) != "":
		return SuffrageUnknown
	case Has(c.Voters, n.ID) || Has(c.Outgoing, n.ID):
		return Voter
	case Has(c.Learners, n.ID):
		return Learner
	}
	return Outsider
}

// Has reports whether a sorted list contains a server.
func Has(ids []raft.NodeID, id raft.NodeID) bool {
	if len(ids) > 0 { // IDs are usually consecutive
		if i := int(id) - int(ids[0]); i >= 0 && i < len(ids) && ids[i] == id {
			return true
		}
	}
	_, ok := slices.BinarySearch(ids, id)
	return ok
}

func (s *Server) assessLiveness(n *trace.NodeState) {
	s.Current = n.Known && n.Alive && (!n.Silent || n.Paused)
	switch {
	case facts.NotVisible(n) && (s.Member() || n.Alive):
		s.Obscurity = NotVisible
		s.Cause, s.Remedy = n.Fact(trace.FactNotVisible), n.Fact(trace.FactRemedy)
	case !n.Alive && (n.Known || n.Down != ""):
		s.Liveness, s.Cause = Down, n.Down
		if goneForGood(n) {
			s.Liveness = Gone
		}
	case !n.Known:
		s.Obscurity = Unreported
	case n.Paused:
		s.Liveness = Paused
	case n.Silent:
		s.Obscurity = Silent
	default:
		s.Liveness = Running
	}
}

// goneForGood reports whether a server that is down has lost the data that it would need to return.
// A memory store keeps its data only across a graceful shutdown.
func goneForGood(n *trace.NodeState) bool {
	switch n.Down {
	case downcause.Wiped, downcause.DamagedLog, downcause.Removed, downcause.DataLost:
		return true
	}
	return n.Store == "memory" && n.Boot > 0 && n.Down != downcause.Stopped
}

// readFacts reads what a real server reports about itself, or what is reported about it.
func (s *Server) readFacts(n *trace.NodeState) {
	for _, f := range n.Facts {
		switch {
		case f.Bad && s.Alarm == "":
			s.AlarmName, s.Alarm = f.Name, f.Value
		case f.Name == "Process":
			s.Process = true
		case f.Name == trace.FactNoAnswer:
			s.Cause, s.MissesPolls = cmp.Or(s.Cause, f.Value), f.Value != ""
		case f.Name == trace.FactReported && s.Obscurity == NotVisible:
			s.Report = Report(slices.Index([]string{trace.ReportedActive, trace.ReportedBehind,
				trace.ReportedInactive}, f.Value) + 1)
		}
	}
}

func diskOf(n *trace.NodeState) Disk {
	d := Disk{Volatile: n.Store == "memory", Replaced: n.Disk.Damage == trace.DamageEmpty,
		Corrupt:         n.Disk.Damage == trace.DamageTail || n.Disk.Damage == trace.DamageLog,
		Lost:            n.Down == downcause.DataLost,
		VoteUnsaved:     n.Alive && (n.Term != n.SavedTerm || n.Vote != n.SavedVote),
		SnapshotUnsaved: n.Fact(trace.FactUnsavedSnapshot) != ""}
	switch {
	case n.Disk.Stuck:
		d.Fault = stuckDisk
	case n.Disk.Full:
		d.Fault = fullDisk
	case n.Disk.Failing:
		d.Fault = "failing disk"
	case n.Disk.Slow > 0:
		d.Fault = slowDisk
	}
	return d
}

// Runs reports whether a server, which may be nil, is known to be running.
func (s *Server) Runs() bool { return s != nil && s.Liveness == Running }

// IsDown reports whether a server, which may be nil, is known to be down, perhaps for good.
func (s *Server) IsDown() bool { return s != nil && (s.Liveness == Down || s.Liveness == Gone) }

// MayRun reports whether a server is running, or nothing shows that it is not.
func (s *Server) MayRun() bool {
	return s.Liveness == Running || (s.Liveness == LivenessUnknown && s.Report != ReportedInactive)
}

// Member reports whether a server is a voter or a learner, or may be one.
func (s *Server) Member() bool { return s.Suffrage != Outsider }

// RemovedButRuns reports whether a server, which may be nil, is no longer a member, but campaigns
// or still counts itself as a voter.
func (s *Server) RemovedButRuns() bool {
	if !s.Runs() || s.Member() || s.Leads() {
		return false
	}
	return s.Campaigns() || s.Counts(s.ID)
}

// Leads reports whether a server, which may be nil, is running and believes that it is the leader.
func (s *Server) Leads() bool { return s.Runs() && s.Role == raft.Leader }

// Campaigns reports whether a server, which may be nil, is running and asks for votes or pre-votes.
func (s *Server) Campaigns() bool {
	return s.Runs() && (s.Role == raft.Candidate || s.Role == raft.PreCandidate)
}

// Counts reports whether a peer is one of the voters by which a server counts.
func (s *Server) Counts(peer raft.NodeID) bool {
	return Has(s.Config.Voters, peer) || Has(s.Config.Outgoing, peer)
}
