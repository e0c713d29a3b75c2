package sim

import (
	"errors"
	"fmt"
	"slices"

	"github.com/raftarium/raftarium/internal/text/downcause"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/host"
	"github.com/raftarium/raftarium/raft/rng"
	"github.com/raftarium/raftarium/raft/trace"
)

// server is one machine: a host while it is up, and a disk and a clock that stay.
type server struct {
	id      raft.NodeID
	boot    uint32
	host    *host.Host // nil while it is down
	wake    raft.Time  // when the node wants to act though nothing happens
	look    raft.Time  // when it looks at what has come; 0 if nothing has
	paused  bool
	leaving stopPhase // of a graceful stop
	inbox   []item    // what came while it was paused
	disk    disk
	clock   clock
	audit   audit
	version version
	jobs    rng.Rand    // for the durations of a slow machine's jobs
	gone    string      // why it cannot come back under its id; empty if it can
	heir    raft.NodeID // who takes its place

	conf      raft.Packed // the configuration that was last in force here; empty for the first
	confIndex raft.Index

	unsavedSnapshot raft.Index // see reportUnsavedSnapshot
}

// env is a node's outside: the cluster.
type env struct {
	c  *Cluster
	id raft.NodeID
}

var _ host.Env = env{}

// do lets a server's node act on what it was told, and notes when it wants to act by itself.
func (c *Cluster) do(s *server) {
	s.look = 0
	s.host.Do(s.clock.reads(c.now))
	if s.leaving != notStopping && s.host != nil {
		c.advanceStop(s)
	}
	c.planWake(s)
}

// soon lets a server's node act on what it was told: at once, or with all else that has come when
// it looks next.
func (c *Cluster) soon(s *server) {
	every := c.cfg.Look
	switch {
	case every == 0:
		c.do(s)
	case s.look == 0:
		own := raft.Time(s.id) * every / 7 // they do not all look at the same moment
		s.look = c.now + every - (c.now+own)%every
	}
}

// planWake notes when a server wants to act although nothing happens.
func (c *Cluster) planWake(s *server) {
	switch {
	case s.host == nil:
	case c.cfg.Flaw == NoTimersWhileQuiescent && s.host.Status().Quiescent:
		s.wake = never
	default:
		s.wake = s.clock.shows(s.host.Wake())
	}
}

// start begins a new incarnation of a server with what its disk holds.
func (c *Cluster) start(s *server) error {
	cfg := c.cfg.Raft
	cfg.Group, cfg.ID, cfg.Boot = raft.GroupID(c.cfg.Seed|1), s.id, s.boot+1
	cfg.Members, cfg.Seed, cfg.Rules = c.founders, c.cfg.Seed, c.cfg.rules()
	m, err := c.cfg.newMachine(s.id)
	if err != nil {
		return err
	}
	m = c.cfg.auditedMachine(m)
	if s.disk.real != nil {
		m = bodyLoader{m, s.disk.real}
	}
	im := s.disk.image
	opt := host.Options{Store: c.cfg.Store, Restart: s.boot > 0,
		SnapshotEvery: c.cfg.SnapshotEvery, SnapshotBytes: c.cfg.SnapshotBytes, Batch: c.cfg.Batch,
		FirstAnswers: c.cfg.auditsStore(), ContinueTTL: c.cfg.ContinueTTL,
		ShrinkAfter: c.cfg.ShrinkAfter, ShrinkBytes: c.cfg.ShrinkBytes,
		CheckLevels: c.cfg.mixesVersions(), MaxBacklogBytes: c.cfg.MaxBacklogBytes}
	if c.cfg.Machine == "ledger" && (c.cfg.RetainBytes > 0 || c.cfg.RetainAge > 0) {
		opt.RetainBytes, opt.RetainAge = c.cfg.RetainBytes, c.cfg.RetainAge
		opt.SnapshotEvery, cfg.Trailing, cfg.CatchUpBytes = 0, 0, 0
	}
	c.scaleTimeouts(&cfg)
	c.chooseVersion(s)
	if c.cfg.Engine != nil {
		opt.Engine = host.MakerFunc(c.cfg.Engine)
	}
	h, err := host.New(cfg, opt, im, s.disk.snapshot(im.Snapshot),
		c.cfg.Flaw.machine(m), env{c, s.id})
	if err != nil {
		return err
	}
	s.boot, s.host, s.paused, s.inbox, s.look = cfg.Boot, h, false, nil, 0
	s.leaving, s.audit = notStopping, audit{}
	s.jobs = c.rand.Split("machine", uint64(s.id)<<32|uint64(s.boot))
	s.disk.toldFull = false
	c.reportUnsavedSnapshot(s, 0)
	c.fixedTimers = c.fixedTimers || !h.CanSetTimers()
	if c.manualElections {
		c.setTimers(s)
	}
	h.Start(s.clock.reads(c.now), &im)
	c.planWake(s)
	c.scheduleSpaceReport(s)
	return nil
}

const (
	damagedLog = "its log is damaged, and not only in its last write"
	lostMemory = "it kept its data only in memory, and lost it when it was killed"
)

// restart begins a new incarnation of a server that is down. Damage is found now, and told of until
// then; where it is no torn tail the server does not start. A disk that cannot be read though it
// was not damaged is a violation, not a crash of the simulation.
func (c *Cluster) restart(s *server) {
	damage := s.disk.set.Damage
	s.disk.recover()
	switch c.cfg.Flaw {
	case AnyTailIsTorn:
		s.disk.image.Doubtful = false
	case RetriesSync:
		s.disk.replay()
	case EndsAtDamage:
		if damage == trace.DamageLog {
			s.disk.endAtDamage()
			damage = trace.DamageNone
		}
	}
	why := c.replaceDisk(s, damage)
	damage, down := c.openReal(s, damage)
	if down {
		return
	}
	if why != "" {
		c.tell(trace.Supervisor, trace.EventID{},
			trace.Crashed{Node: s.id, Why: why, Stays: true})
	} else if damage == trace.DamageLog {
		s.gone = damagedLog
		c.tell(trace.Supervisor, trace.EventID{},
			trace.Crashed{Node: s.id, Why: downcause.DamagedLog, Stays: true})
	} else if err := c.start(s); err != nil {
		c.tell(trace.Checker, trace.EventID{}, trace.Violation{Check: "broken",
			Text:  fmt.Sprintf("%v cannot start: %v", s.id, err),
			Nodes: []raft.NodeID{s.id}})
	}
	set := s.disk.set
	set.Damage = trace.DamageNone
	c.setDisk(s, set)
}

// crash ends an incarnation without a word. What was not synced is lost.
func (c *Cluster) crash(s *server, why string, stays bool) {
	c.crashHalf(s, why, stays, s.disk.set.Damage == trace.DamageTorn)
}

// crashHalf ends an incarnation; half of the batch that is being written may be there afterwards.
func (c *Cluster) crashHalf(s *server, why string, stays, half bool) {
	losing := s.disk.powerCut(half)
	if c.cfg.Store == "memory" {
		s.disk.empty()
		s.gone = lostMemory
	}
	inbox := s.inbox
	s.release()
	s.host, s.paused, s.inbox = nil, false, nil
	c.tell(trace.Supervisor, trace.EventID{},
		trace.Crashed{Node: s.id, Why: why, Stays: stays, Losing: uint32(losing)})
	for i := range inbox {
		if inbox[i].kind == dueDeliver { // what waited for a paused server dies with it
			c.happenAt(s, &inbox[i])
		}
	}
}

// pause makes a server stand still.
func (c *Cluster) pause(s *server) {
	s.paused = true
	c.tell(trace.Supervisor, trace.EventID{}, trace.Paused{Node: s.id})
}

// resume lets a server go on: what came meanwhile happens now, in order.
func (c *Cluster) resume(s *server) {
	s.paused, s.audit = false, audit{}
	c.tell(trace.Supervisor, trace.EventID{}, trace.Resumed{Node: s.id})
	for _, it := range s.inbox {
		c.plan(c.now, it)
	}
	s.inbox = nil
}

// newServer makes a server with the next free id and an empty disk. It joins: it follows whoever
// leads, and the log will say what it is.
func (c *Cluster) newServer() raft.NodeID {
	id := raft.NodeID(len(c.servers) + 1)
	c.servers = append(c.servers, server{id: id, disk: c.newDisk(id)})
	c.members = append(slices.Clip(c.members), id)
	c.buildLinks()
	if c.cfg.Unsure {
		c.server(id).disk.image.AddDamage(raft.DamageEmpty)
	}
	c.restart(c.server(id))
	return id
}

// wipe takes a server's disk away. It is down for good; a new server takes its place as a learner
// first, and a supervisor asks for the two changes until they are made.
func (c *Cluster) wipe(s *server) {
	losing := s.disk.powerCut(false)
	inbox := s.inbox
	s.disk.empty()
	s.release()
	s.host, s.paused, s.inbox, s.gone = nil, false, nil, "its disk was wiped"
	old := s.id
	c.tell(trace.Supervisor, trace.EventID{},
		trace.Crashed{Node: old, Why: downcause.Wiped, Stays: true, Losing: uint32(losing)})
	for i := range inbox {
		if inbox[i].kind == dueDeliver {
			c.happenAt(s, &inbox[i])
		}
	}
	if !c.takesPart(old) {
		return
	}
	heir := c.newServer()
	c.server(old).heir = heir
	c.replace(old, heir)
}

// replace has a supervisor give the place of a server that is gone to another one.
func (c *Cluster) replace(old, heir raft.NodeID) {
	ids := []raft.NodeID{heir}
	c.supervise(raft.Change{Learn: ids},
		raft.Change{Vote: ids, Remove: []raft.NodeID{old}})
}

// Record implements host.Env. Events tell the true time, whatever the node's clock shows.
func (e env) Record(ev trace.Event) {
	ev.At = e.c.now
	if d, ok := ev.Body.(trace.Decided); ok {
		e.c.decided(e.id, &d.Note)
	}
	e.c.record(ev)
	if a, ok := ev.Body.(trace.Applied); ok && e.c.cfg.auditsStore() {
		e.c.auditApplied(e.c.server(e.id), a.To)
	}
}

// Send implements host.Env.
func (e env) Send(m raft.Message) raft.Time { return e.c.carry(m) }

// Save implements host.Env.
func (e env) Save(w raft.Write) {
	s := e.c.server(e.id)
	e.c.auditSaved(s, &w)
	if e.c.cfg.Flaw == ResetsLogEarly {
		s.disk.resetEarly(&w)
		if f := w.Finish; f != nil && !f.KeepLog {
			e.c.reportUnsavedSnapshot(s, f.Snapshot.Index)
		}
	}
	at := s.disk.write(e.c.now, e.c.cfg.Fsync, w)
	e.c.plan(at, item{kind: dueSaved, node: e.id, boot: s.boot, write: w.ID})
}

// SaveSnapshot implements host.Env.
func (e env) SaveSnapshot(ref raft.SnapshotRef, data []byte) {
	s := e.c.server(e.id)
	at := s.disk.writeSnapshot(e.c.now, e.c.cfg.Fsync, ref, data)
	e.c.plan(at, item{kind: dueSnapshot, node: e.id, boot: s.boot, ref: ref})
}

// Fetch implements host.Env.
func (e env) Fetch(ref raft.ChunkRef) {
	s := e.c.server(e.id)
	e.c.plan(e.c.now+raft.Millisecond+s.disk.set.Slow,
		item{kind: dueChunk, node: e.id, boot: s.boot, chunk: ref})
}

// Load implements host.Env.
func (e env) Load(ref raft.SnapshotRef) ([]byte, error) {
	if b := e.c.server(e.id).disk.snapshot(ref); b != nil {
		return b, nil
	}
	return nil, errors.New("it is not on the disk")
}

// Broken implements host.Env: the node goes down and what was broken is shown.
func (e env) Broken(b raft.Broken) {
	e.c.tell(trace.Checker, trace.EventID{}, trace.Violation{Check: "broken", Text: b.Error(),
		Nodes: []raft.NodeID{e.id}})
	e.c.crash(e.c.server(e.id), downcause.Broken, true)
}
