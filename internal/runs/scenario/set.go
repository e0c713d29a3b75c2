package scenario

import (
	"strconv"

	"github.com/raftarium/raftarium/raft/sim"
	"github.com/raftarium/raftarium/raft/trace"
)

// readSet parses the arguments of the verb set. The simulator checks the ranges.
func readSet(l *line, _ *sim.Config) ([]trace.Command, error) {
	cmd := trace.Command{Kind: trace.CommandSet}
	word := l.next()
	var names []string
	for s := trace.SettingRoundTrip; s <= trace.SettingClients; s++ {
		names = append(names, s.String())
		if s.String() == word {
			cmd.Setting = s
		}
	}

	var err error
	switch s := &cmd.Settings; cmd.Setting {
	case trace.SettingRoundTrip:
		s.RoundTrip, err = l.span()
	case trace.SettingLoss:
		s.Loss, err = l.shareOf(l.next())
	case trace.SettingElectionTimeout:
		if s.ElectionMin, err = l.span(); err == nil {
			s.ElectionMax, err = l.span()
		}
	case trace.SettingElections:
		s.ManualElections = l.accept("manual")
		if !s.ManualElections && !l.accept("timer") {
			err = l.choice("value", l.next(), []string{"manual", "timer"})
		}
	case trace.SettingClients:
		var count uint64
		count, err = l.uint()
		s.Clients = uint32(min(count, 1<<32-1))
	default:
		err = l.choice("setting", word, names)
		if _, fixed := settingNamed(word); fixed && word != "election" {
			err = l.errorf(`%q cannot change during a run; write it without "set", before the `+
				"first step", word)
		}
	}
	return []trace.Command{cmd}, err
}

// writeSet formats the arguments that readSet parses.
func writeSet(cmd *trace.Command, _ *sim.Config) string {
	var value string
	switch s := &cmd.Settings; cmd.Setting {
	case trace.SettingRoundTrip:
		value = spanText(s.RoundTrip)
	case trace.SettingLoss:
		value = shareText(s.Loss)
	case trace.SettingElectionTimeout:
		value = spanText(s.ElectionMin) + " " + spanText(s.ElectionMax)
	case trace.SettingElections:
		value = "timer"
		if s.ManualElections {
			value = "manual"
		}
	case trace.SettingClients:
		value = strconv.Itoa(int(s.Clients))
	}
	return cmd.Setting.String() + " " + value
}
