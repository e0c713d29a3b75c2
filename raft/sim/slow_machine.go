package sim

import (
	"cmp"
	"errors"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/host"
)

// This file simulates a state machine that runs outside the Raft loop (Config.MachineDelay), as a
// real server runs the machine of an embedding program.

// Until the clients stop (Config.Rest), one job in stallOdds takes up to Config.MachineStall.
const (
	stallOdds    = 40
	defaultStall = 2 * raft.Second
)

var _ host.MachineRunner = env{}

// slowMachine randomizes MachineDelay. It is used from version 9 of the settings generator
// (Config.Reach) on.
func (d *drawer) slowMachine(cfg *Config) {
	if cfg.allowsSlowMachine() && !d.chance(4) {
		cfg.MachineDelay = raft.Time(d.one(50, 1000, 5000))
	}
}

// machineProgress randomizes the settings that keep a slow machine from stopping the cluster. It is
// used from version 11 of the settings generator (Config.Reach) on.
func (d *drawer) machineProgress(cfg *Config) {
	cfg.Raft.TrackMachines, cfg.AbandonRequests = !d.chance(4), d.chance(2)
	cfg.Raft.CatchUpBytes = uint64(d.one(0, 2000, 256<<20, 256<<20))
	if cfg.MachineDelay > 0 {
		cfg.MachineStall = raft.Time(d.one(0, 4, 8)) * raft.Second
		cfg.MaxBacklogBytes = uint64(d.one(0, 100, 256<<20))
	}
}

// allowsSlowMachine reports whether the run uses no feature that needs an inline machine.
func (c *Config) allowsSlowMachine() bool {
	return !c.auditsStore() && c.RetainAge == 0 && c.RetainBytes == 0
}

// RunsMachine implements host.MachineRunner.
func (e env) RunsMachine() bool { return e.c.cfg.MachineDelay > 0 && e.c.cfg.allowsSlowMachine() }

// RunMachine implements host.MachineRunner. The job runs at the end of its simulated duration, so
// that the cluster can be cloned in the meantime.
func (e env) RunMachine() {
	c, s := e.c, e.c.server(e.id)
	r, limit := &s.jobs, 2*c.cfg.MachineDelay
	stall := cmp.Or(c.cfg.MachineStall, defaultStall)
	if c.now+stall < c.cfg.Rest && r.Below(stallOdds) == 0 {
		limit = stall
	}
	c.plan(c.now+raft.Time(r.Below(int64(limit))),
		item{kind: dueJob, node: e.id, boot: s.boot})
}

// runJob executes a random number of the calls in a server's job.
func (c *Cluster) runJob(s *server) {
	s.host.Job().Run(func() bool { return s.jobs.Below(8) > 0 })
	s.host.JobDone(s.clock.reads(c.now))
	if s.host != nil {
		c.soon(s)
	}
}

// LoadBody implements host.MachineRunner. Unlike loadBodies, it injects no errors, because a server
// stops if it cannot read a committed entry.
func (e env) LoadBody(entry raft.Entry) ([]byte, error) {
	d := &e.c.server(e.id).disk
	if d.real != nil {
		m := raft.Message{Body: &raft.AppendEntries{Entries: []raft.Entry{entry}}}
		err := d.real.Fill(&m)
		return m.Body.(*raft.AppendEntries).Entries[0].Data, err
	}
	base := d.image.Base.Index
	if entry.Index <= base || int(entry.Index-base) > len(d.image.Entries) {
		return nil, errors.New("it is not on the disk")
	}
	return d.image.Entries[entry.Index-base-1].Data, nil
}
