package eventtext

import (
	"fmt"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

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
