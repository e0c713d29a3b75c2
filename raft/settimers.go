package raft

import "fmt"

// Timers holds the settings that a simulation may change while a node runs.
type Timers struct {
	// ElectionMin, ElectionMax and Heartbeat replace the fields of the same names in Config.
	ElectionMin, ElectionMax, Heartbeat Time
	// ManualElections keeps the election timer from starting a campaign. InputCampaign and
	// leadership transfers still start one, and all other timeouts apply as usual.
	ManualElections bool
}

// WithTimers returns the configuration with the timeouts of t. It adjusts the intervals whose valid
// range depends on them.
func (c Config) WithTimers(t Timers) Config {
	c.ElectionMin, c.ElectionMax, c.Heartbeat = t.ElectionMin, t.ElectionMax, t.Heartbeat
	c.LazyInterval, c.CatchUp = min(c.LazyInterval, c.Heartbeat), max(c.CatchUp, c.Heartbeat)
	if c.RestBeat != 0 {
		c.RestBeat = min(max(c.RestBeat, c.Heartbeat), c.ElectionMin/3)
	}
	return c
}

// SetTimers changes the timers between two steps, and restarts the election timer. It returns the
// time left on that timer, or 0 if none was restarted. Call Step afterwards for a new Output.Wake.
//
// With LeaseReads, ElectionMin cannot change, because leases that were granted rely on it.
func (n *Node) SetTimers(now Time, t Timers) (left Time, err error) {
	cfg := n.cfg.WithTimers(t)
	if err := cfg.Validate(); err != nil {
		return 0, err
	}
	if cfg.LeaseReads && cfg.ElectionMin != n.cfg.ElectionMin {
		return 0, fmt.Errorf("raft: ElectionMin cannot change while LeaseReads is on")
	}
	requested := n.electionAt == n.requestedAt
	n.cfg, n.manualElections = cfg, t.ManualElections
	if cfg.Adaptive {
		n.latency.plain = &Timing{MinTimeout: cfg.ElectionMin}
	}
	switch {
	case !n.started || n.stopped || n.quiescence.quiescent:
	case n.role == Leader:
		n.heartbeatAt, n.quorumAt = min(n.heartbeatAt, now), now+n.quorumInterval()
	case !requested && !t.ManualElections:
		left = max(n.heartbeatTimeout(), n.promisedTo-now) +
			Time(n.rand.Between(0, int64(cfg.ElectionMax-cfg.ElectionMin)))
		n.electionAt = now + left
	}
	return left, nil
}

// campaignAt returns the time at which this server starts a campaign, or never.
func (n *Node) campaignAt() Time {
	if n.manualElections && n.electionAt != n.requestedAt {
		return never
	}
	return n.electionAt
}
