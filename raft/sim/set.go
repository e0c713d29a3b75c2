package sim

import (
	"fmt"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// This file implements trace.CommandSet. The command changes Cluster.cfg, so servers that restart
// or join later get the new settings. Links and exports use Cluster.Config and replay the command.

// The ranges that CommandSet accepts.
const (
	minRoundTrip, maxRoundTrip = 2 * raft.Millisecond, 2 * raft.Second
	minTimeout, maxTimeout     = 10 * raft.Millisecond, 10 * raft.Second
	maxClients                 = 64
)

// settings returns the settings of a configuration as viewers see them.
func (c *Config) settings() trace.Settings {
	r := &c.Raft
	return trace.Settings{RoundTrip: 2*c.Link.Delay + c.Link.Jitter, Loss: c.Link.Loss,
		ElectionMin: r.ElectionMin, ElectionMax: r.ElectionMax, Heartbeat: r.Heartbeat,
		Clients: uint32(c.Clients), PreVote: r.PreVote, CheckQuorum: r.CheckQuorum,
		Leases: r.LeaseReads, Adaptive: r.Adaptive && r.PreVote}
}

// refusalToSet returns the reason why a CommandSet is invalid, or an empty string.
func (c *Cluster) refusalToSet(cmd *trace.Command) string {
	switch s := &cmd.Settings; cmd.Setting {
	case trace.SettingRoundTrip:
		if s.RoundTrip < minRoundTrip || s.RoundTrip > maxRoundTrip {
			return "the round trip must be from 2 ms to 2 s"
		}
	case trace.SettingLoss:
		if s.Loss > million {
			return fmt.Sprintf("the rates of a link must be at most %d ppm", million)
		}
	case trace.SettingElectionTimeout:
		if c.cfg.Raft.LeaseReads || c.cfg.Engine != nil {
			return "with leases or another engine, a different election timeout needs a new run"
		}
		if s.ElectionMin < minTimeout || s.ElectionMax > maxTimeout ||
			s.ElectionMin > s.ElectionMax {
			return "the election timeout must be from 10 ms to 10 s, with the minimum first"
		}
	case trace.SettingElections:
		if c.fixedTimers {
			return "this engine does not support manual elections"
		}
	case trace.SettingClients:
		if s.Clients > maxClients {
			return fmt.Sprintf("there can be at most %d other clients", maxClients)
		}
	default:
		return fmt.Sprintf("a simulation does not know the setting %d", uint8(cmd.Setting))
	}
	return ""
}

// set executes a CommandSet.
func (c *Cluster) set(cmd *trace.Command) {
	if c.initial == nil {
		initial := c.cfg
		c.initial = &initial
	}

	change := trace.SettingChanged{Setting: cmd.Setting, Settings: cmd.Settings}
	switch s := &cmd.Settings; cmd.Setting {
	case trace.SettingRoundTrip, trace.SettingLoss:
		c.cfg.Link = change.Link(c.cfg.Link)
		for i := range c.links {
			c.links[i].Link = change.Link(c.links[i].Link)
		}
	case trace.SettingElectionTimeout:
		c.cfg.Raft = c.cfg.Raft.WithTimers(raft.Timers{ElectionMin: s.ElectionMin,
			ElectionMax: s.ElectionMax, Heartbeat: s.ElectionMin / 3})
		change.Timers = c.setAllTimers()
	case trace.SettingElections:
		c.manualElections = s.ManualElections
		change.Timers = c.setAllTimers()
	case trace.SettingClients:
		c.setClients(int(s.Clients))
	}

	change.Settings = c.cfg.settings()
	change.Settings.ManualElections = c.manualElections
	if cmd.Setting == trace.SettingRoundTrip || cmd.Setting == trace.SettingElectionTimeout {
		// Scale the client timeout, so that the configured delays alone do not fail a request.
		c.cfg.Patient = max(c.initial.Patient, 2*c.cfg.Raft.ElectionMax,
			4*change.Settings.RoundTrip)
	}

	c.tell(trace.Supervisor, trace.EventID{}, change)
	for i := range c.servers {
		// Step now, so that a replay does not depend on what else is due at this time.
		if s := &c.servers[i]; s.host != nil && !s.paused && s.wake <= c.now {
			c.do(s)
		}
	}
}

// setAllTimers applies the settings to every server that is up, and returns the restarted timers.
func (c *Cluster) setAllTimers() (restarted []trace.Timer) {
	for i := range c.servers {
		s := &c.servers[i]
		if s.host == nil {
			continue
		}
		if left := c.setTimers(s); left > 0 {
			restarted = append(restarted, trace.Timer{Node: s.id, Left: left})
		}
		s.wake = min(s.wake, c.now)
	}
	return restarted
}

// setTimers applies the settings to one server, and returns the time left on its election timer.
func (c *Cluster) setTimers(s *server) raft.Time {
	cfg := c.cfg.Raft
	cfg.ID, cfg.Boot = s.id, s.boot
	c.scaleTimeouts(&cfg)
	left, err := s.host.SetTimers(s.clock.reads(c.now), raft.Timers{ElectionMin: cfg.ElectionMin,
		ElectionMax: cfg.ElectionMax, Heartbeat: cfg.Heartbeat, ManualElections: c.manualElections})
	if err != nil {
		c.tell(trace.Checker, trace.EventID{}, trace.Violation{Check: "broken",
			Text: fmt.Sprintf("%v: %v", s.id, err), Nodes: []raft.NodeID{s.id}})
	}
	return left
}

// setClients starts or stops background clients until count of them are active. A stopped client
// still waits for the result of its current attempt.
func (c *Cluster) setClients(count int) {
	c.cfg.Clients = count
	for i := range c.clients {
		cl := &c.clients[i]
		if cl.person {
			continue
		}
		cl.stopped = count <= 0
		count--
		if cl.idle && !cl.stopped {
			cl.idle = false
			c.rest(cl)
		}
	}
	for ; count > 0; count-- {
		c.addClient()
	}
}
