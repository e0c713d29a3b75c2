package sequencetest

import (
	"errors"
	"io"
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// Visitor advances a simulation or a recording, and collects its events in a Run.
type Visitor struct {
	*Run
	t      testing.TB
	source trace.Source
	now    raft.Time
}

// NewVisitor returns a Visitor of a source that has not run yet.
func NewVisitor(t testing.TB, source trace.Source) *Visitor {
	return &Visitor{Run: NewRun(source.Header()), t: t, source: source}
}

// Seek advances the source to a time, or to its end.
func (v *Visitor) Seek(at raft.Time) {
	v.now = at
	var buffer [256]trace.Event
	for {
		events, reached, err := v.source.Next(at, buffer[:0])
		for i := range events {
			v.add(&events[i])
		}
		if err != nil && !errors.Is(err, io.EOF) {
			v.t.Fatal(err)
		}
		if err != nil || (len(events) == 0 && reached >= at) {
			return
		}
	}
}

// Do issues a command at the current time.
func (v *Visitor) Do(c trace.Command) {
	_ = v.source.Do(c) // the source reports a refusal as an event
	v.Seek(v.now)
}

// Await implements Cluster. It fails after a simulated minute.
func (v *Visitor) Await(what string, holds func(*trace.State) bool) {
	for end := v.now + 60*raft.Second; !holds(&v.state); v.Seek(v.now + raft.Millisecond) {
		if v.now > end {
			v.t.Fatalf("waited a simulated minute until %s", what)
		}
	}
}

// History implements Cluster.
func (v *Visitor) History() []trace.Event { return v.Events }
