package statustest

import (
	"fmt"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/internal/explain/status"
	"github.com/raftarium/raftarium/raft"
)

// This file checks statements about real servers. All that is known about those is which faults
// scripts/record-faults injected, and who led afterwards according to the servers themselves.

// noticedWithin is how long an observer may need to notice a fault or a repair. It covers the
// timeouts of a few polls.
const noticedWithin = 3 * raft.Second

// Faults is the list of the faults in a recording.
type Faults struct{ phases []phase }

// phase is the time from one action to the next.
type phase struct {
	// settled is when the servers were found to have this leader, which is 0 for none.
	began, settled raft.Time
	leader         raft.NodeID
	term           raft.Term
	down, paused   []raft.NodeID
	// hidden is set if the observer can reach only S1.
	hidden, alarm bool
	// disrupted is set if the action ended a leadership, or the recording began without one.
	disrupted bool
}

// ParseFaults reads a file that scripts/record-faults has written.
func ParseFaults(text string) (*Faults, error) {
	f := &Faults{}
	var p phase
	for line := range strings.Lines(text) {
		if strings.HasPrefix(line, "#") {
			continue
		}

		before := p
		var action string
		var id raft.NodeID
		if n, err := fmt.Sscan(line, &p.began, &p.settled, &p.leader, &p.term, &action,
			&id); n < 5 {
			return nil, fmt.Errorf("reading the fault %q: %w", line, err)
		}

		without := func(ids []raft.NodeID) []raft.NodeID {
			return slices.DeleteFunc(slices.Clone(ids),
				func(other raft.NodeID) bool { return other == id })
		}
		p.disrupted = before.leader != 0 && p.term != before.term
		switch action {
		case "kill":
			p.down, p.paused = append(without(p.down), id), without(p.paused)
		case "pause":
			p.paused = append(without(p.paused), id)
		case "restart", "resume":
			p.down, p.paused = without(p.down), without(p.paused)
		case "alarm":
			p.alarm, p.disrupted = true, true
		case "start", "startHidden":
			f.phases = nil
			p.hidden = action == "startHidden"
			p.disrupted = p.leader == 0
		}

		f.phases = append(f.phases, p)
	}
	return f, nil
}

// sighting is a statement at a moment of a recording, and a phase that it may describe.
type sighting struct {
	status.Statement
	phase
	now raft.Time
	// past has the phases up to and including this one.
	past []phase
	// changing is set if the action was so recent that the leader may be missing or unknown.
	changing bool
}

// Check returns an error unless a statement is true at a time, or was true so recently that the
// observer need not have noticed the change. It returns ErrNoCheck if the faults cannot tell.
func (f *Faults) Check(s status.Statement, now raft.Time) error {
	check, ok := recorded[s.Kind]
	if !ok {
		return fmt.Errorf("%s: %w", s.Kind.Name(), ErrNoCheck)
	}
	for i, p := range f.phases {
		over := i+1 < len(f.phases) && now > f.phases[i+1].settled+noticedWithin
		changing := (p.disrupted || i == 0 || f.phases[i-1].leader == 0) &&
			now < p.settled+noticedWithin
		if (i == 0 || now >= p.began) && !over && check(sighting{s, p, now, f.phases[:i+1],
			changing}) {
			return nil
		}
	}
	return falseError(s)
}

func (p *phase) isDown(id raft.NodeID) bool   { return slices.Contains(p.down, id) }
func (p *phase) isPaused(id raft.NodeID) bool { return slices.Contains(p.paused, id) }
func (p *phase) stopped(id raft.NodeID) bool  { return p.isDown(id) || p.isPaused(id) }
func (p *phase) runs(id raft.NodeID) bool     { return !p.stopped(id) }
func (p *phase) out() bool                    { return p.leader == 0 || p.alarm }

// unseen reports whether the observer cannot reach a server.
func (p *phase) unseen(id raft.NodeID) bool { return (p.hidden && id != 1) || p.stopped(id) }

func (c sighting) all(matches func(raft.NodeID) bool) bool {
	return c.Servers.Len > 0 && !slices.ContainsFunc(c.Servers.IDs(), func(id raft.NodeID) bool {
		return !matches(id)
	})
}

// leads also accepts any leader at time 0, the time of replayed events up to release 0.8.
func (c sighting) leads() bool { return (c.Server == c.leader && c.Term == c.term) || c.now == 0 }

func (c sighting) leaderless() bool { return c.leader == 0 || c.changing }
func (c sighting) outage() bool     { return c.out() || c.changing }
func (c sighting) starting() bool   { return len(c.past) == 1 && c.changing }
func (c sighting) running() int     { return 3 - len(c.down) - len(c.paused) }

// outages returns the periods from each disruption until the cluster had recovered, or until now.
func (c sighting) outages() (periods [][2]raft.Time) {
	for i, p := range c.past {
		if p.disrupted {
			periods = append(periods, [2]raft.Time{p.began, c.now})
		}
		followsOutage := i > 0 && c.past[i-1].out()
		if (p.disrupted || followsOutage) && !p.out() {
			periods[len(periods)-1][1] = p.settled
		}
	}
	return periods
}

// countsOutages checks the number of the outages, and the length of the longest.
func (c sighting) countsOutages() bool {
	var longest raft.Time
	for _, period := range c.outages() {
		longest = max(longest, period[1]-period[0])
	}
	return len(c.outages()) == int(c.Number) && c.Took <= longest+raft.Second
}

// beganAt reports whether the current outage began at the statement's time.
func (c sighting) beganAt() bool {
	all := c.outages()
	return c.outage() && len(all) > 0 && c.At >= all[len(all)-1][0] &&
		c.At <= c.settled+noticedWithin
}

var recorded = map[*status.Kind]func(c sighting) bool{
	status.Leader: func(c sighting) bool { // a leader that resumes keeps its role for a moment
		return c.leads() || (c.now < c.settled+raft.Second && slices.ContainsFunc(c.past,
			func(p phase) bool { return p.leader == c.Server && p.term == c.Term }))
	},
	status.Follower: func(c sighting) bool {
		return c.runs(c.Server) && (c.Server != c.leader || c.changing)
	},
	status.Down:       func(c sighting) bool { return c.isDown(c.Server) },
	status.Paused:     func(c sighting) bool { return c.isPaused(c.Server) },
	status.Silent:     func(c sighting) bool { return c.stopped(c.Server) },
	status.NotVisible: func(c sighting) bool { return c.starting() || c.unseen(c.Server) },
	status.Unreported: func(c sighting) bool { return c.starting() || c.unseen(c.Server) },
	status.Reported: func(c sighting) bool {
		return (c.leader != 0 || c.changing) && (c.Text == "reported by the leader" ||
			c.stopped(c.Server))
	},
	status.Alarm: func(c sighting) bool { return c.alarm },

	status.NothingKnown: sighting.starting,
	status.NoneVisible: func(c sighting) bool {
		return c.starting() || (c.hidden && c.stopped(1))
	},
	status.Leads:        sighting.leads,
	status.AccordingTo:  func(c sighting) bool { return c.leads() && c.all(c.runs) },
	status.CannotCommit: sighting.outage,
	status.LeaderStopped: func(c sighting) bool {
		return c.stopped(c.Server) && c.leaderless()
	},
	status.NoLeader:      sighting.leaderless,
	status.NoLeaderKnown: sighting.leaderless,
	status.NobodyCan:     func(c sighting) bool { return c.running() < 2 },
	status.VotersDown:    func(c sighting) bool { return c.all(c.isDown) },
	status.VotersPaused:  func(c sighting) bool { return c.all(c.isPaused) },
	status.TooFewRunning: func(c sighting) bool { return c.running() < 2 },
	status.EnoughRemain: func(c sighting) bool {
		return c.leads() && c.Count.New.Yes == c.running()
	},
	status.Survives:         func(c sighting) bool { return c.running() == 3 },
	status.SurvivesNone:     func(c sighting) bool { return c.running() == 2 },
	status.NotKnown:         func(c sighting) bool { return c.starting() || c.all(c.unseen) },
	status.OutOfSight:       func(c sighting) bool { return c.starting() || c.all(c.unseen) },
	status.Remedy:           func(c sighting) bool { return c.starting() || c.unseen(c.Server) },
	status.ReportNoLeader:   sighting.leaderless,
	status.ReportedInactive: func(c sighting) bool { return c.all(c.stopped) },
	status.ReportedBehind:   func(c sighting) bool { return c.all(c.stopped) },

	status.Following:  func(c sighting) bool { return c.Count.New.Yes <= c.running() },
	status.BlindSince: func(c sighting) bool { return c.hidden && c.stopped(1) },
	status.HasProblem: func(c sighting) bool { return c.outage() || c.running() < 3 },

	status.Available:             func(c sighting) bool { return !c.out() },
	status.WritesWait:            sighting.outage,
	status.Outage:                sighting.outage,
	status.OutageOfAtLeast:       sighting.outage,
	status.OutageOfUnknownLength: func(c sighting) bool { return c.outage() && c.past[0].out() },
	status.ServiceUnknown: func(c sighting) bool {
		isSomeUnseen := c.hidden || len(c.down)+len(c.paused) > 0
		return c.starting() || (isSomeUnseen && c.leaderless())
	},
	status.OutageBegan: sighting.beganAt,
	status.OutageBeganEarlier: func(c sighting) bool {
		all := c.outages()
		if c.starting() || (c.out() && c.past[0].out()) {
			return true
		}
		return c.outage() && len(all) > 0 && all[len(all)-1][0] <= c.At
	},
	status.NoOutage:     func(c sighting) bool { return len(c.outages()) == 0 },
	status.OneOutage:    sighting.countsOutages,
	status.Outages:      sighting.countsOutages,
	status.OutageUnseen: func(c sighting) bool { return len(c.outages()) > 0 },
	status.TookOver: func(c sighting) bool {
		all := c.outages()
		return c.leads() && len(all) > 0 && c.Span <= all[len(all)-1][1]-all[len(all)-1][0]
	},
}
