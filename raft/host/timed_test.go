package host_test

import (
	"slices"
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/host"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/raft/trace"
)

const (
	milli   = raft.Millisecond
	second  = raft.Second
	forever = 1000 * second
)

// timedMachine is a key-value machine whose calls take simulated time.
type timedMachine struct {
	machine.StateMachine
	server *timedServer
}

func (m timedMachine) Apply(e raft.Entry) []byte {
	if e.Kind == raft.EntryCommand {
		m.server.busy += m.server.apply
	}
	return m.StateMachine.Apply(e)
}

func (m timedMachine) Read(query []byte) []byte {
	m.server.busy += m.server.read
	m.server.afterApply = m.server.read
	m.server.reads++
	return m.StateMachine.Read(query)
}

func (m timedMachine) Snapshot() []byte {
	m.server.busy += m.server.snapshot
	m.server.afterApply = m.server.snapshot
	return m.StateMachine.Snapshot()
}

func (m timedMachine) Restore(snapshot []byte) error {
	m.server.busy += m.server.restore
	return m.StateMachine.Restore(snapshot)
}

func (m timedMachine) Clone() machine.StateMachine {
	return timedMachine{m.StateMachine.Clone(), m.server}
}

// timedServer is a host whose machine runs outside the loop.
type timedServer struct {
	*outside
	apply, read, snapshot, restore raft.Time // how long each call takes

	running    bool      // the calls of a Job have been made
	busy       raft.Time // the time until they return
	afterApply raft.Time // the last part of that time, which a read or a snapshot takes
	reads      int
	down       bool
}

// timedRunner is the Env of a timedServer.
type timedRunner struct {
	manualRunner
	server *timedServer
}

func (r timedRunner) Applying() bool { return r.server.busy > r.server.afterApply }

// timedGroup is three servers with a real server's settings, and a clock. S1 leads at first.
type timedGroup struct {
	group
	servers []*timedServer
	drop    func(raft.Message) bool // selects messages to lose; may be nil
}

func newTimedGroup(t *testing.T, opt host.Options, adjust func(*raft.Config)) *timedGroup {
	g := &timedGroup{t: t, now: second}
	for id := range raft.NodeID(3) {
		cfg, s := host.ServerConfig(config(id+1, 3)), &timedServer{outside: &outside{}}
		if adjust != nil {
			adjust(&cfg)
		}
		h, err := host.New(cfg, opt, raft.Image{}, nil, timedMachine{machine.NewKV(), s},
			timedRunner{manualRunner{s.outside, map[raft.Index][]byte{}}, s})
		if err != nil {
			t.Fatal(err)
		}
		s.h, g.out, g.servers = h, append(g.out, s.outside), append(g.servers, s)
		h.Start(g.now, &raft.Image{})
	}
	g.elect()
	g.run(second, nil)
	return g
}

// run advances the clock in steps of 5 ms, and calls each, if it is not nil, before every step.
func (g *timedGroup) run(span raft.Time, each func()) {
	const step = 5 * milli
	for end := g.now + span; g.now < end; {
		if each != nil {
			each()
		}
		g.now += step
		for _, s := range g.servers {
			s.busy = max(s.busy-step, 0)
			g.work(s)
			s.h.Do(g.now)
		}
		for busy := true; busy; {
			busy = false
			for _, s := range g.servers {
				s.mail = slices.DeleteFunc(s.mail, func(m raft.Message) bool {
					return s.down || g.servers[m.To-1].down || g.drop != nil && g.drop(m)
				})
				busy = g.one(s.outside) || busy
			}
		}
	}
}

// work runs a server's machine until it is idle or busy, and saves its snapshots.
func (g *timedGroup) work(s *timedServer) {
	for s.busy == 0 && s.h.Job() != nil {
		if s.running = !s.running; s.running {
			s.afterApply = 0
			s.h.Job().Run(func() bool { return s.busy == 0 })
		} else {
			s.h.JobDone(g.now)
			s.h.Do(g.now)
		}
	}
	if k := len(s.taken); k > 0 {
		s.disk, s.taken = s.taken[k-1], nil
		s.h.Snapshotted(g.now, s.disk.ref)
	}
}

// leader returns the leader of the highest term, or S1 during an election.
func (g *timedGroup) leader() *timedServer {
	best, term := g.servers[0], raft.Term(0)
	for _, s := range g.servers {
		if st := s.h.Status(); st.Role == raft.Leader && st.Term > term {
			best, term = s, st.Term
		}
	}
	return best
}

func (g *timedGroup) write(s *timedServer, value string) raft.Ref {
	c := machine.Command{Op: machine.OpPut, Key: "k", Value: value}
	return s.h.Request(g.now, trace.EventID{}, "put", "k", "", c.Encode())
}

func (g *timedGroup) read(s *timedServer) raft.Ref {
	return s.h.Read(g.now, trace.EventID{}, "get", "k",
		machine.Command{Op: machine.OpGet, Key: "k"}.Encode())
}

// writeOnce makes one write at the leader. Passed to run, it makes 200 writes a second.
func (g *timedGroup) writeOnce() { g.write(g.leader(), "v") }

func (g *timedGroup) wantLeader(id raft.NodeID, term raft.Term) {
	g.t.Helper()
	if st := g.leader().h.Status(); st.Role != raft.Leader || st.ID != id || st.Term != term {
		g.t.Fatalf("want S%d as the leader of term %d, got %v as %v in term %d", id, term, st.ID,
			st.Role, st.Term)
	}
}

// notes returns a server's notes of one kind.
func (s *timedServer) notes(kind raft.NoteKind) (notes []raft.Note) {
	for _, ev := range s.of(trace.KindDecided) {
		if n := ev.Body.(trace.Decided).Note; n.Kind == kind {
			notes = append(notes, n)
		}
	}
	return notes
}

// answerTo returns the answer to a request, or the zero value.
func (s *timedServer) answerTo(ref raft.Ref) (trace.Answered, bool) {
	for _, a := range s.answers {
		if a.ref == ref {
			return a.body, true
		}
	}
	return trace.Answered{}, false
}
