package script

import (
	"github.com/raftarium/raftarium/internal/runs/scenario"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

const (
	maxBytes   = 32_000
	maxServers = 25
	maxTime    = 600 * raft.Second
	maxEvents  = 100_000
)

// Limits states the limits for people.
const Limits = "A script can have 32 KB, 25 servers, 10 minutes of simulated time " +
	"and 100,000 events."

const (
	tooLong        = "the script has more than 32 KB; shorten it"
	tooManyServers = "the page runs scripts with at most 25 servers"
	tooMuchTime    = "the run exceeds 10 minutes of simulated time here; let less time pass"
	tooManyEvents  = "the run exceeds 100,000 events here; let less time pass, or use fewer " +
		"servers or clients"
	tooManyCommands = "the run has too many commands for a link; remove some"
)

// tryWithinLimits plays a scenario until it ends, exceeds a limit, or has a step other than an
// expectation that fails before its last line. scenario.Run cannot be interrupted, so this comes
// first.
func tryWithinLimits(s *scenario.Scenario, lines []string) stop {
	if s.Config.Nodes > maxServers {
		return stopBefore(append(linesStartingWith(lines, "nodes"), 1)[0], tooManyServers, true)
	}
	p, err := s.Play()
	if err != nil {
		return stop{Problem: Problem{1, err.Error()}, keep: len(lines)}
	}

	var (
		buffer          = make([]trace.Event, 0, 64)
		events, checked int
		reached         raft.Time
	)
	for {
		for _, v := range p.Verdicts()[checked:] {
			checked++
			if v.Why != "" && !isExpectation(v.Step) && v.Step.Line < len(lines) {
				return stop{Problem: Problem{v.Step.Line, v.Why}, keep: v.Step.Line}
			}
		}

		switch {
		case p.Over():
			return stop{}
		case events > maxEvents:
			return stopBefore(s.Steps[checked].Line, tooManyEvents, true)
		case reached > maxTime:
			return stopBefore(s.Steps[checked].Line, tooMuchTime, true)
		}

		if buffer, reached, err = p.Next(maxTime+1, buffer[:0]); err != nil {
			return stop{Problem: Problem{1, err.Error()}, keep: len(lines)}
		}
		events += len(buffer)
	}
}
