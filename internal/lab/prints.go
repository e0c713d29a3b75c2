package lab

import (
	"slices"

	"github.com/raftarium/raftarium/internal/lab/verdict"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// printLag returns how long after an event the lines that the program prints for it can arrive. In
// virtual time they have the time of the event itself.
func (l *Lab) printLag() raft.Time {
	if l.isRealTime() {
		return 50 * raft.Millisecond
	}
	return 0
}

// awaitPrints keeps a failed run going until the lines that belong to its last event have arrived.
// The events of that time are not recorded.
func (l *Lab) awaitPrints(c *cluster) {
	if lag := l.printLag(); lag > 0 && c.finding() != nil {
		c.observe = nil
		for end := c.Now() + lag; c.step(end); {
		}
	}
}

// printsAround returns the last lines that the server of a story's marked step printed up to that
// step. Up to half of them are from the time lag after it.
func printsAround(all []verdict.Print, story []verdict.Step, kind verdict.Kind,
	lag raft.Time) []verdict.Print {
	const recent = 200 * raft.Millisecond
	k := slices.IndexFunc(story, func(s verdict.Step) bool { return s.Wrong })
	if k < 0 {
		return nil
	}

	var prints []verdict.Print
	marked, late := story[k], 0
	for _, p := range all {
		after := raft.Time(p.At - marked.At)
		isFromOtherServer := marked.Server != 0 && p.Server != marked.Server
		isTooOld := after < -recent && kind != verdict.Liveness
		if isFromOtherServer || isTooOld || after > lag {
			continue
		}

		if after > 0 {
			late++
			if late > shownPrints/2 {
				break
			}
		}
		p.Text = trace.PlainText(p.Text)
		prints = append(prints, p)
	}
	return prints[max(len(prints)-shownPrints, 0):]
}
