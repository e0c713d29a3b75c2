// Package engine puts a user's program into the simulator. Each server is a host.Engine around a
// step.Process. It translates the program's messages for the simulated network, shows them to the
// judge, and infers the notes from which the page draws the server.
package engine

import (
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/check/told"
	"github.com/raftarium/raftarium/raft/host"
	"github.com/raftarium/raftarium/raft/rng"
	"github.com/raftarium/raftarium/raft/sim"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/internal/lab/dialect"
	"github.com/raftarium/raftarium/server/internal/lab/judge"
	"github.com/raftarium/raftarium/server/internal/lab/step"
	"github.com/raftarium/raftarium/server/internal/lab/verdict"
)

// Config describes how a program is run.
type Config struct {
	Program step.Program
	Dialect *dialect.Dialect
	Timeout raft.Time // the program's election timeout
	// SnapshotEvery is after how many entries the course's service takes a snapshot; 0 for never.
	SnapshotEvery int
	// Loss is a loss of entries that an earlier run has revealed, to be drawn when it happens.
	Loss *judge.Loss
	// Sample, if set, gets every message between two servers.
	Sample func(*dialect.Sample)
	// Print, if set, gets every line that a server prints.
	Print func(verdict.Print)
}

// Observed is what a program has done in a run.
type Observed struct {
	Messages     int
	Initialized  bool   // a server has answered init
	Saves        bool   // a server has saved its state
	Snapshots    bool   // a server has saved a snapshot
	Applies      bool   // a server has applied a client's write
	Acknowledges bool   // a client has been told that its write is done
	Entries      bool   // a message has carried entries, or may have
	Stray        string // a destination that is neither a server nor a client
	// Acknowledger is the server that last told a client that its write is done.
	Acknowledger raft.NodeID
}

// Session is one run of a program. Its events must be given to Observe after each step of the
// simulation.
type Session struct {
	Config
	Observed
	Judge *judge.Judge

	course  bool
	rand    rng.Rand
	reader  *dialect.Reader
	servers []*server // the current process of each server, by ID
	disks   [][]byte
	byBody  map[raft.Body]*envelope
	byID    map[trace.EventID]*envelope
	entries map[dialect.Mark]raft.Entry // as they are drawn
	clients clients
	health  health
	reads   *told.Judge // nil if reads are not checked
	events  int64
}

// NewSession returns a session, and makes it the engine of a configuration.
func NewSession(cfg Config, cluster *sim.Config) *Session {
	s := &Session{Config: cfg, course: cfg.Program.Info().Interface == step.Course,
		rand: rng.New(cluster.Seed), reader: cfg.Dialect.NewReader(),
		servers: make([]*server, cluster.Nodes+1), disks: make([][]byte, cluster.Nodes+1),
		byBody: map[raft.Body]*envelope{}, byID: map[trace.EventID]*envelope{},
		entries: map[dialect.Mark]raft.Entry{}, clients: newClients(),
		health: health{normal: cluster.Link, faults: map[fault]bool{}}}
	s.Judge = judge.New(judge.Config{Dialect: cfg.Dialect, Servers: cluster.Nodes,
		Applies: s.course, Timeout: cfg.Timeout})
	if !s.course {
		s.reads = told.NewJudge(false)
	}
	cluster.Engine, cluster.EngineName = s.start, trace.LabEngine
	return s
}

// start starts a process for a server.
func (s *Session) start(cfg raft.Config, im raft.Image) (host.Engine, error) {
	r := s.rand.Split("process", uint64(cfg.ID)<<32|uint64(cfg.Boot))
	boot := step.Boot{Node: int(cfg.ID) - 1, Seed: r.Uint64()}
	disk, viaInit := s.disks[cfg.ID], s.clients.savesByMessage
	if !viaInit {
		boot.Disk = disk
	}
	process, err := s.Program.Start(boot)
	if err != nil {
		return nil, err
	}
	e := &server{Session: s, id: cfg.ID, boot: cfg.Boot, process: process, chance: r,
		open: map[requestKey][]*arrival{}}
	e.picture = newPicture(e, &im)
	s.servers[cfg.ID] = e
	return e, nil
}

// Close ends all processes.
func (s *Session) Close() {
	for _, e := range s.servers {
		if e != nil {
			e.stop()
		}
	}
}

// Observe takes the next event of the run.
func (s *Session) Observe(ev *trace.Event) {
	s.events++
	s.Judge.Advance(ev.At)
	switch b := ev.Body.(type) {
	case trace.Sent:
		e := s.servers[ev.ID.Node] // the events of a server's messages come in their order
		s.byID[ev.ID], e.unnumbered = e.unnumbered[0], e.unnumbered[1:]
	case trace.Dropped:
		if m := s.byID[b.Msg]; m != nil && b.Copy == 0 {
			m.lose()
		}
	case trace.Crashed:
		s.servers[b.Node].crashed()
	case trace.Invoked, trace.Returned:
		s.checkReads(ev)
	}
	if changed, from := s.health.observe(ev); changed {
		s.Judge.Faulty(len(s.health.faults) > 0, from)
	}
}

// Tick checks that the cluster has made enough progress by the given time.
func (s *Session) Tick(now raft.Time) {
	s.Judge.Advance(now)
	s.Judge.CheckProgress()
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
	if ruling.Verdict != told.Broken {
		return
	}
	f := &judge.Finding{Rule: &judge.Linearizable, At: ev.At, Server: s.clients.lastReader,
		Title: "A client read a value that was out of date"}
	if w := s.clients.lastRead; w != nil && w.refused {
		f.Rule, f.Server = &judge.TrueRefusal, w.server.id
		f.Title = f.Server.String() + " told a client that a write had failed, but it took effect"
	}
	for _, e := range ruling.Evidence {
		f.Story = append(f.Story, verdict.Step{At: int64(e.At), Text: e.Text})
	}
	f.Story = append(f.Story, verdict.Step{At: int64(ev.At), Server: uint32(f.Server),
		Text: ruling.Text, Wrong: true})
	s.Judge.Report(f)
}
