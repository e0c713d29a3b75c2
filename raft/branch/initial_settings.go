package branch

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/sim"
	"github.com/raftarium/raftarium/raft/trace"
)

// This file parses the address parameters with which a new run keeps the settings that
// trace.CommandSet changed in the previous run. A link to the new run stores their effect in run=.

// isInitialSetting reports whether pair is one of those parameters.
func isInitialSetting(pair string) bool {
	key, _, _ := strings.Cut(pair, "=")
	return key == "roundTrip" || key == "electionTimeout" || key == "elections"
}

// applyInitialSettings sets the election timeout in cfg, because a cluster with leases cannot
// change it later. The other settings become commands at time 0.
func (l *link) applyInitialSettings(cfg *sim.Config) error {
	for _, pair := range l.initial {
		key, value, _ := strings.Cut(pair, "=")
		if l.recorded() {
			return fmt.Errorf("%s cannot be combined with run=: remove one of them", key)
		}
		if want := l.applyInitialSetting(cfg, key, value); want != "" {
			return fmt.Errorf("%s must be %s, but the address has %q", key, want,
				value[:min(len(value), 40)])
		}
	}
	return nil
}

// applyInitialSetting applies one parameter. If the value is invalid, it describes the valid ones.
func (l *link) applyInitialSetting(cfg *sim.Config, key, value string) (want string) {
	switch key {
	case "roundTrip":
		roundTrip, ok := parseMillis(value, 2, 2000)
		if !ok {
			return "from 2 to 2000 milliseconds"
		}
		l.setAtStart(trace.SettingRoundTrip, trace.Settings{RoundTrip: roundTrip})
	case "elections":
		if value == "manual" {
			l.setAtStart(trace.SettingElections, trace.Settings{ManualElections: true})
		} else if value != "timer" {
			return "timer or manual"
		}
	case "electionTimeout":
		from, to, _ := strings.Cut(value, "-")
		low, lowOK := parseMillis(from, 10, 10_000)
		high, highOK := parseMillis(to, 10, 10_000)
		if !lowOK || !highOK || low > high {
			return "a range such as 150-300, within 10 to 10000 milliseconds"
		}
		cfg.Raft.ElectionMin, cfg.Raft.ElectionMax, cfg.Raft.Heartbeat = low, high, low/3
		cfg.Patient = max(cfg.Patient, 2*high)
	}
	return ""
}

// recorded reports whether the URI contains recorded actions (a run= parameter).
func (l *link) recorded() bool { return l.redo.Version != 0 }

func (l *link) setAtStart(setting trace.Setting, to trace.Settings) {
	l.redo.Actions = append(l.redo.Actions, sim.Action{
		Command: trace.Command{Kind: trace.CommandSet, Setting: setting, Settings: to}})
}

func parseMillis(text string, low, high int) (raft.Time, bool) {
	n, err := strconv.Atoi(text)
	return raft.Time(n) * raft.Millisecond, err == nil && low <= n && n <= high
}
