package scenario

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/raftarium/raftarium/internal/traces/world"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/check"
	"github.com/raftarium/raftarium/raft/trace"
)

// Conditions returns the conditions of an "expect" or "run until" step, in the syntax that Verify
// accepts. It returns an empty string for other steps.
func (s *Step) Conditions() string {
	texts := make([]string, len(s.until))
	for i := range s.until {
		texts[i] = s.until[i].text
	}
	return strings.Join(texts, " and ")
}

// Verify evaluates conditions, in the syntax of an "expect" step, against the cluster state that
// results from the given events. Conditions on events consider only events later than since. It
// returns an error if the conditions are malformed or do not hold.
func Verify(conditions string, h trace.Header, events []trace.Event, since raft.Time) error {
	// The events are applied twice. This first pass finds the number of servers, which is needed to
	// parse the conditions. The second pass collects the data that the parsed conditions refer to.
	final := &trace.State{}
	for i := range events {
		world.Apply(final, nil, &events[i])
	}

	var s Scenario
	l := &line{file: "conditions", number: 1, nodes: len(final.Nodes),
		words: newVocabulary().split("expect " + conditions)[1:]}
	parsed, err := l.conditions(&s)
	if err := cmp.Or(err, l.end()); err != nil {
		return err
	}

	v := &view{state: &trace.State{}, checker: check.New(h),
		seen: make([]sightings, len(s.watches)), writes: s.newWriteLog(), now: final.At, since: -1}
	for i := range events {
		ev := &events[i]
		for k := range s.watches {
			if ev.At > since {
				v.seen[k].observe(&s.watches[k], ev, v.state)
			}
		}
		v.writes.apply(v.state, ev)
		v.checker.Observe(ev)
	}

	if c := parsed.failing(v); c != nil {
		return fmt.Errorf("%q does not hold: %s\n%s", c.text, c.instead(v), standing(v.state))
	}
	return nil
}
