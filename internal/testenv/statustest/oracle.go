package statustest

import (
	"reflect"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/check"
	"github.com/raftarium/raftarium/raft/sim"
	"github.com/raftarium/raftarium/raft/trace"
)

// Oracle is a simulated cluster that knows what is true of itself. It is a trace.Source, and must
// be the only one that advances the cluster.
type Oracle struct {
	Cluster *sim.Cluster
	// Inferred makes the header claim that the servers run a user's program.
	Inferred bool

	source trace.Source
	rule   string
	// fields gives access to what the simulator does not export.
	fields reflect.Value
	now    raft.Time
	// past has the successive states of each server, by ID.
	past       [][]change
	violations []trace.Violation
	traffic

	moment *moment // nil until a statement is checked
}

// change is the state of a server from some time on.
type change struct {
	at raft.Time
	raft.Status
	alive bool
}

var _ trace.Source = (*Oracle)(nil)

// Watch returns the oracle of a cluster that has not run yet. rule is the ID of the bug that is
// enabled in it, or "".
func Watch(c *sim.Cluster, rule string) *Oracle {
	c.KeepActions()
	o := &Oracle{Cluster: c, rule: rule, fields: reflect.ValueOf(c).Elem()}
	o.source = check.Watch(stepper{c, o})
	return o
}

// Header implements trace.Source.
func (o *Oracle) Header() trace.Header {
	h := o.Cluster.Header()
	h.URI = "sim:?seed=0"
	if o.rule != "" {
		h.URI += "&bug=" + o.rule
	}
	if o.Inferred {
		h.Engine = trace.LabEngine
	}
	return h
}

// Do implements trace.Source.
func (o *Oracle) Do(c trace.Command) error { return o.source.Do(c) }

// Close implements trace.Source.
func (o *Oracle) Close() error { return o.source.Close() }

// Next implements trace.Source.
func (o *Oracle) Next(until raft.Time, dst []trace.Event) ([]trace.Event, raft.Time, error) {
	first := len(dst)
	dst, reached, err := o.source.Next(until, dst)
	for i := first; i < len(dst); i++ {
		if v, ok := dst[i].Body.(trace.Violation); ok {
			o.violations = append(o.violations, v)
		}
	}
	if len(dst) > first || reached > o.now {
		o.now, o.moment = max(o.now, reached), nil
	}
	return dst, reached, err
}

// stepper advances a cluster one event at a time, so that the oracle sees the result of every step.
type stepper struct {
	*sim.Cluster
	oracle *Oracle
}

func (s stepper) Next(until raft.Time, dst []trace.Event) ([]trace.Event, raft.Time, error) {
	var one [1]trace.Event
	for limit := max(cap(dst), len(dst)+1); ; {
		got, reached, err := s.Cluster.Next(until, one[:0])
		if len(got) > 0 {
			s.oracle.observe(&got[0])
		}
		dst = append(dst, got...)
		if len(got) == 0 || err != nil || len(dst) == limit {
			return dst, reached, err
		}
	}
}

func (o *Oracle) observe(ev *trace.Event) {
	o.traffic.observe(ev)
	o.observeWork(ev)
	if !o.Cluster.Given() {
		return // the servers are already in the state after the last event of this step
	}
	for len(o.past) <= o.Cluster.Servers() {
		o.past = append(o.past, []change{{}})
	}
	for id := 1; id < len(o.past); id++ {
		status, alive := o.Cluster.Status(raft.NodeID(id))
		if last := &o.past[id][len(o.past[id])-1]; last.Status != status || last.alive != alive {
			o.past[id] = append(o.past[id], change{ev.At, status, alive})
		}
	}
}
