// Package engine runs a user's program inside the simulator. Each server is a host.Engine that
// wraps a step.Process. The engine translates the program's messages for the simulated network,
// passes them to the judge, and infers the server's internal state so that the page can draw it.
package engine

import (
	"context"

	"github.com/raftarium/raftarium/internal/lab/dialect"
	"github.com/raftarium/raftarium/internal/lab/judge"
	"github.com/raftarium/raftarium/internal/lab/step"
	"github.com/raftarium/raftarium/internal/lab/verdict"
	"github.com/raftarium/raftarium/internal/traces/livelinear"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/host"
	"github.com/raftarium/raftarium/raft/rng"
	"github.com/raftarium/raftarium/raft/sim"
	"github.com/raftarium/raftarium/raft/trace"
)

// Config describes how a program is run.
type Config struct {
	Program step.Program
	Dialect *dialect.Dialect
	Timeout raft.Time // the program's election timeout
	// SnapshotEvery is the number of entries between snapshots in the MIT lab; 0 disables
	// snapshots.
	SnapshotEvery int
	// SlowFailures makes a call of the MIT lab to an unreachable server block for several seconds.
	SlowFailures bool
	// These fields are passed to the judge; see judge.Config.
	Strict, NeedsNoVotes, KeepsTimer, AwaitsLoss, IgnoresAnswers bool
	// UsesPreVotes is the value of Observed.PreVotes after the trial run.
	UsesPreVotes bool
	// The Loss field, if set, describes log entries that a server was found to have lost in an
	// earlier execution of this run. The replay truncates that server's displayed log at the time
	// of the loss.
	Loss *judge.Loss
	// Sample, if set, is called with every message between two servers.
	Sample func(*dialect.Sample)
	// Reached, if set, is called after each step of a process with the points at which its threads
	// could have been paused.
	Reached func(Trigger, []step.Point)
	// Reported, if set, is called with every report of the harness of an MIT program.
	Reported func(raft.NodeID, *step.CourseBody)
	// Print, if set, is called with every line that a server prints.
	Print func(verdict.Print)
	// Executed, if set, makes the processes record the lines that they execute. It is called after
	// each step of a process that has line markers, before the step's messages are routed.
	Executed func(*Execution)
	// Context may be nil. Cancelling it stops the processes, even in the middle of a step. The
	// judge does not take that for a crash, and the caller must end the run.
	Context context.Context
}

// Execution is one recorded step of a server's process.
type Execution struct {
	At     raft.Time
	Server raft.NodeID
	Boot   int      // 1 for the server's first process, 2 after a restart, and so on
	Inbox  [][]byte // the messages that the process received in this step
	Result *step.Result
	// ElectionDue is when the election timer fires after this step. It is 0 if the timer is not
	// set, or if the process is not a step.ElectionTimer.
	ElectionDue raft.Time
}

// Observed records which capabilities a program has shown during a run.
type Observed struct {
	Messages     int
	Steps        int  // how often a process was stepped
	Initialized  bool // a server has answered init
	Saves        bool // a server has saved its state
	Snapshots    bool // a server has saved a snapshot
	Applies      bool // a server has applied a client's write
	Acknowledges bool // a server has acknowledged a client's write
	Entries      bool // a message has carried, or may have carried, log entries
	PreVotes     bool // a server with handlers has used a pre-vote
	// Acknowledger is the server that received the most recently acknowledged write.
	Acknowledger raft.NodeID

	Installs         bool // a server has given a snapshot to its service
	ChangesSnapshots bool // a server has saved a snapshot that no service can read
	Notes            []step.Note

	// Polls counts how often each polling loop was suspended, by location (step.Result.Polling).
	Polls map[string]int
	// InterruptedAt is the location of the loop that Config.Context stopped, if that is known.
	InterruptedAt string
}

// Session is one run of a program. After each simulation step, the caller must pass the step's
// events to Observe.
type Session struct {
	Config
	Observed
	Judge *judge.Judge
	// Pauses lists the pauses of threads that have begun, oldest first.
	Pauses         []*ThreadPause
	pauseTooCostly bool // see excusedByPause

	course   bool
	handlers bool // see step.Info.Handlers
	rand     rng.Rand
	reader   *dialect.Reader
	servers  []*server // the current process of each server, by ID
	disks    [][]byte
	byBody   map[raft.Body]*envelope
	byID     map[trace.EventID]*envelope
	entries  map[dialect.Mark]raft.Entry // log entries as the page draws them
	clients  clients
	tracker  faultTracker
	reads    *livelinear.Judge // nil if reads are not checked
	events   int64

	outages       outageTracker
	budgetChecked bool
	lastMessageID int64
	limitations   limitations
}

// NewSession returns a session, and installs it as the engine in the simulator's configuration.
func NewSession(cfg Config, cluster *sim.Config) *Session {
	s := &Session{Config: cfg, course: cfg.Program.Info().Interface == step.Course,
		rand: rng.New(cluster.Seed), reader: cfg.Dialect.NewReader(),
		servers: make([]*server, cluster.Nodes+1), disks: make([][]byte, cluster.Nodes+1),
		byBody: map[raft.Body]*envelope{}, byID: map[trace.EventID]*envelope{},
		entries: map[dialect.Mark]raft.Entry{}, clients: newClients(),
		tracker: faultTracker{normal: cluster.Link, faults: map[fault]bool{}}}
	s.handlers = cfg.Program.Info().Handlers
	s.outages.cut, s.Polls = map[fault]bool{}, map[string]int{}
	s.Judge = judge.New(judge.Config{Dialect: cfg.Dialect, Servers: cluster.Nodes,
		Applies: s.course, Handlers: s.handlers, Timeout: cfg.Timeout, Strict: cfg.Strict,
		NeedsNoVotes: cfg.NeedsNoVotes, KeepsTimer: cfg.KeepsTimer, AwaitsLoss: cfg.AwaitsLoss,
		IgnoresAnswers: cfg.IgnoresAnswers,
		ReadsSnapshots: cfg.Program.Info().Tester.ReadsSnapshots})
	if !cfg.IgnoresAnswers && (!s.course || cfg.Program.Info().Reads) {
		s.reads = livelinear.NewJudge(false)
	}
	cluster.Engine, cluster.EngineName = s.start, trace.LabEngine
	return s
}

// start starts a process for a server.
func (s *Session) start(cfg raft.Config, im raft.Image) (host.Engine, error) {
	r := s.rand.Split("process", uint64(cfg.ID)<<32|uint64(cfg.Boot))
	boot := step.Boot{Node: int(cfg.ID) - 1, Seed: r.Uint64(), Trace: s.Executed != nil}
	boot.ListPoints, boot.Quiet = s.Reached != nil, s.Print == nil
	boot.Context = s.Context
	disk, viaInit := s.disks[cfg.ID], s.clients.savesByMessage
	if !viaInit {
		boot.Disk = disk
	}
	process, err := s.Program.Start(boot)
	if err != nil {
		return nil, err
	}
	e := &server{Session: s, id: cfg.ID, boot: cfg.Boot, process: process, random: r,
		unanswered: map[requestKey][]*arrival{}}
	e.inferred = newInferredState(e, &im)
	s.servers[cfg.ID] = e
	return e, nil
}

// Close terminates all processes.
func (s *Session) Close() {
	for _, e := range s.servers {
		if e != nil {
			e.stop()
		}
	}
}

// Observe processes the next event of the simulation.
func (s *Session) Observe(ev *trace.Event) {
	s.events++
	s.Judge.Advance(ev.At)
	switch b := ev.Body.(type) {
	case trace.Sent:
		e := s.servers[ev.ID.Node] // Sent events arrive in the order of sending
		s.byID[ev.ID], e.awaitingID = e.awaitingID[0], e.awaitingID[1:]
	case trace.Dropped:
		if m := s.byID[b.Msg]; m != nil && b.Copy == 0 {
			m.markLost()
			s.Judge.Dropped(&m.Message)
		}
	case trace.Crashed:
		s.servers[b.Node].crashed()
	case trace.Invoked, trace.Returned:
		s.checkReads(ev)
	}
	s.observeOutage(ev)
	if changed, from := s.tracker.observe(ev); changed {
		s.Judge.Faulty(len(s.tracker.faults) > 0, from)
		for id := raft.NodeID(1); int(id) < len(s.servers); id++ {
			s.Judge.Stopped(id, s.tracker.faults[fault{server: id}])
		}
	}
}

// Tick checks that the cluster has made enough progress by the given time.
func (s *Session) Tick(now raft.Time) {
	s.Judge.Advance(now)
	s.Judge.CheckProgress()
	s.checkOutage(now)
	s.checkBudget()
}

// checkReads checks linearizability whenever a read has returned a value.
func (s *Session) checkReads(ev *trace.Event) {
	if s.reads == nil {
		return
	}
	s.reads.Observe(s.events, ev)
	if r, ok := ev.Body.(trace.Returned); !ok || r.Outcome != raft.OutcomeOK {
		return
	}
	ruling := s.reads.Rule()
	if ruling.Verdict != livelinear.Broken {
		return
	}
	s.reportRead(ruling, ev.At)
}
