//go:build linux

package main

import (
	"fmt"
	"slices"
	"strings"
)

// The names of the metrics (figures) that have performance targets.
const (
	throughputFigure  = "operations/s"
	arrivalFigure     = "from a write to its watcher, p50, ms"
	lateArrivalFigure = "from a write to its watcher, p99, ms"
	failoverFigure    = "time without a write, ms"
	electionsFigure   = "elections without a failure"
	memoryFigure      = "peak memory of a server, times the data"
	rateFigure        = "writes/s, last tenth of the load to the first"
	snapshotFigure    = "p99 during snapshots, times that of other writes"
	startFigure       = "restart until clients are served, s"
)

// The comparison operators of a target.
const (
	atLeast = "at least"
	atMost  = "at most"
	below   = "below"
)

// target is a performance goal for one figure.
type target struct {
	figure string
	bound  string
	limit  float64
	toEtcd bool // the limit applies to the ratio to etcd, not to Raftarium's own value
}

// targetsOf returns the targets of a case.
func targetsOf(c benchCase) []target {
	switch name := c.String(); {
	case name == "writes64" || name == "writes256":
		return []target{{throughputFigure, atLeast, 4.5, true}}
	case name == "reads64":
		return []target{{throughputFigure, atLeast, 5.5, true}}
	case name == "writes64@rtt2ms":
		return []target{{throughputFigure, atLeast, 3, true}}
	case name == "watch1" || name == "fanout1":
		return []target{{arrivalFigure, atMost, 1, true}}
	case name == "watch64" || name == "fanout64":
		return []target{{throughputFigure, atLeast, 3, true}, {arrivalFigure, atMost, 1, true}}
	case name == "failover":
		return []target{{failoverFigure, atMost, 0.2, true}}
	case c.kind == failover:
		return []target{{failoverFigure, below, 1, true}}
	case c.kind == elections || c.kind == expiry:
		return []target{{electionsFigure, atMost, 0, false}}
	case c.kind == million:
		return []target{{memoryFigure, atMost, 3, false}, {rateFigure, atLeast, 0.8, false},
			{snapshotFigure, atMost, 2, false}, {startFigure, atMost, 2, false}}
	}
	return nil
}

func (t target) holds(v float64) bool {
	switch t.bound {
	case atLeast:
		return v >= t.limit
	case atMost:
		return v <= t.limit
	}
	return v < t.limit
}

// verdict is the result of comparing a figure with its target.
type verdict struct {
	Case     string `json:"case"`
	Figure   string `json:"figure"`
	Target   string `json:"target"`
	Measured string `json:"measured"`
	Result   string `json:"result"` // "met", "not met", or "unknown" if data is missing
}

// evaluate sorts the figures in the order of cases and compares them with their targets.
func (r *results) evaluate(cases []benchCase) {
	position := func(f *figure) int {
		return slices.IndexFunc(cases, func(c benchCase) bool { return c.String() == f.Case })
	}
	slices.SortStableFunc(r.Figures, func(a, b *figure) int { return position(a) - position(b) })
	for _, c := range cases {
		if f := r.find(c.String(), failoverFigure); f != nil && f.Ratio != nil && c.in != loopback {
			*f.Ratio = unpairedRatio(spreadOf(f.Raftarium), spreadOf(f.Etcd))
		}
		for _, t := range targetsOf(c) {
			r.Verdicts = append(r.Verdicts, r.verdict(c.String(), t))
		}
	}
}

func (r *results) verdict(in string, t target) verdict {
	v := verdict{in, t.figure, fmt.Sprint(t.bound, " ", t.limit), "not measured", "unknown"}
	if t.toEtcd {
		v.Target += " times etcd's"
	}
	var value float64
	switch f := r.find(in, t.figure); {
	case r.failed(in, ourName):
		v.Measured, v.Result = "Raftarium failed", "not met"
		return v
	case t.toEtcd && r.failed(in, etcdName) && (f == nil || f.Ratio == nil):
		v.Measured = "etcd failed"
		return v
	case f == nil || len(f.Raftarium) == 0 || t.toEtcd && f.Ratio == nil:
		return v
	case t.toEtcd:
		value = f.Ratio.Median
	default:
		value = spreadOf(f.Raftarium).Median
	}
	v.Measured, v.Result = number(value), "not met"
	if t.holds(value) {
		v.Result = "met"
	}
	return v
}

// writeVerdicts writes the table of targets, if any case has one.
func (r *results) writeVerdicts(w *strings.Builder) {
	if len(r.Verdicts) == 0 {
		return
	}
	rows := [][]string{{"case", "figure", "target", "measured", "result"}}
	for _, v := range r.Verdicts {
		rows = append(rows, []string{v.Case, v.Figure, v.Target, v.Measured, v.Result})
	}
	w.WriteString("\n")
	writeRows(w, rows)
}
