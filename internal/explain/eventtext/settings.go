package world

import (
	"fmt"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// applySetting applies a changed setting to the state, its links and its election timers.
func applySetting(s *trace.State, at raft.Time, c *trace.SettingChanged) {
	s.Settings = c.Settings
	for i := range s.Links {
		s.Links[i].Link = c.Link(s.Links[i].Link)
	}
	for _, t := range c.Timers {
		if n := find(s, t.Node); n != nil {
			n.Deadline, n.DeadlineFrom = at+t.Left, at
		}
	}
	if s.Settings.ManualElections {
		for i := range s.Nodes {
			s.Nodes[i].Deadline, s.Nodes[i].DeadlineFrom = 0, 0
		}
	}
}

// settingText describes a changed setting for the event list.
func settingText(c *trace.SettingChanged) string {
	switch s := &c.Settings; c.Setting {
	case trace.SettingRoundTrip:
		return fmt.Sprintf("The round trip is now %d ms", int64(s.RoundTrip/raft.Millisecond))
	case trace.SettingLoss:
		if s.Loss == 0 {
			return "The network now loses no messages"
		}
		return fmt.Sprintf("The network now loses %s of the messages", share("", s.Loss))
	case trace.SettingElectionTimeout:
		if ms := s.ElectionMin / raft.Millisecond; ms == s.ElectionMax/raft.Millisecond {
			return fmt.Sprintf("The election timeout is now always %d ms", int64(ms))
		}
		return fmt.Sprintf("The election timeout is now %d to %d ms",
			int64(s.ElectionMin/raft.Millisecond), int64(s.ElectionMax/raft.Millisecond))
	case trace.SettingElections:
		if s.ManualElections {
			return "Elections now start only when you say"
		}
		return "Elections now start by timer"
	case trace.SettingClients:
		return fmt.Sprintf("The number of other clients is now %d", s.Clients)
	}
	return "A setting has changed"
}
