package viz

import (
	"encoding/base64"
	"encoding/binary"
	"strconv"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// script describes the commands that a share link or a scenario replays.
type script struct {
	times    []raft.Time
	requests bool // one of them is a write or a read
	// plannedUntil is the time of the last write among x = 1, x = 2 and so on, with which the
	// planner of the analysis board begins its runs.
	plannedUntil raft.Time
}

// scriptIn returns the script of a link. It decodes only as much of the link format (see
// raft/branch) as it needs for that.
func scriptIn(uri string) (s script) {
	text, _ := valueIn(uri, "run")
	b, err := base64.RawURLEncoding.DecodeString(text)
	if err != nil || len(b) == 0 || b[0] != 1 {
		return s
	}
	b = b[1:]

	number := func() uint64 {
		v, n := binary.Uvarint(b)
		b = b[max(n, 0):]
		return v
	}
	skip := func(n uint64) { b = b[min(n, uint64(len(b))):] }

	number() // skip the simulator version and the two numbers of the linked position
	number()
	number()
	skip(number()) // settings

	at, planned := raft.Time(0), 0
	for n := number(); n > 0 && len(b) > 0; n-- {
		number() // the event count
		at += raft.Time(number())
		s.times = append(s.times, at)

		size := number()
		c, _ := trace.DecodeCommand(b[:min(size, uint64(len(b)))])
		if c.Kind == trace.CommandPropose || c.Kind == trace.CommandRead {
			// Only the initial sequence of writes x = 1, x = 2 and so on is attributed to the
			// planner; see script.plannedUntil. The first request that does not continue this
			// sequence sets the variable planned to -1, so that no later write can match.
			if planned >= 0 && c.Key == "x" && c.Value == strconv.Itoa(planned+1) {
				s.plannedUntil, planned = at, planned+1
			} else {
				planned = -1
			}
			s.requests = true
		}
		skip(size)
	}
	return s
}

// expectsRequests reports whether the visitor writes or reads at any time in the run, or in the run
// that it branched from.
func (x *exhibit) expectsRequests() bool {
	return x.script.requests || !x.player.ReceiptLog().Empty() ||
		(x.from != nil && x.from.expectsRequests())
}
