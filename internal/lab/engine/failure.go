package engine

import (
	"fmt"

	"github.com/raftarium/raftarium/internal/lab/judge"
	"github.com/raftarium/raftarium/internal/lab/step"
	"github.com/raftarium/raftarium/internal/lab/verdict"
	"github.com/raftarium/raftarium/raft"
)

// failures maps each kind of process failure to two texts for the user: what the server did, and
// the rule that it broke.
var failures = map[step.FailureKind]struct{ did, rule string }{
	step.Panicked: {"crashed", "A server does not crash by itself, whatever the timing of its " +
		"messages and timers."},
	step.Exited:   {"exited", "A server keeps running until it is killed."},
	step.Deadlock: {"is deadlocked", "A server keeps responding to messages and to its service."},
	step.BusyLoop: {"is in a busy loop", "A server waits for time or input when it has nothing " +
		"to do. Virtual time advances only while all servers wait."},
	step.Memory: {"ran out of memory", fmt.Sprintf("In the lab, a server may use %d MiB.",
		step.MaxMemory>>20)},
	step.Output: {"wrote too much", fmt.Sprintf("In the lab, a server may write %d MiB without "+
		"waiting, and send %d messages a second.", step.MaxOutput>>20, maxTraffic)},
	step.Protocol: {"broke the step protocol", "A program that is run with --step answers each " +
		"step with one line of JSON. See docs/step-protocol.md."},
}

// fail reports the failure of the server's process to the judge.
func (e *server) fail(failure *step.Failure) {
	if e.failure != nil {
		return
	}
	e.failure = failure

	if e.excusedByPause(failure) {
		e.pauseTooCostly = true
		return
	}

	if failure.Denied != "" {
		limit(&e.limitations.crash, "ended after it tried to %s, which the sandbox does not "+
			"allow: make it work without that, or build it and put its command after --",
			failure.Denied)
	}

	did := failures[failure.Kind].did
	floods := e.traffic.explains(failure)
	if floods {
		did = "floods the network with messages"
	}
	f := crashFinding(e.id, e.now, failure, did)
	f.Flood = floods
	if a := e.lastArrival; a != nil {
		f.Story = append(e.Judge.Circumstances(a.delivery), f.Story...)
	}
	if e.handlers && failure.Line != 0 {
		e.describeHandlerFailure(f, failure)
	}

	e.Judge.Report(f)
}

// CrashFinding returns the finding for a process that failed in its step at the given time. Its
// story has only the failure.
func CrashFinding(id raft.NodeID, now raft.Time, failure *step.Failure) *judge.Finding {
	return crashFinding(id, now, failure, failures[failure.Kind].did)
}

func crashFinding(id raft.NodeID, now raft.Time, failure *step.Failure, did string) *judge.Finding {
	at := now + 1 // the simulator crashes the server in its next step
	f := &judge.Finding{Server: id, At: at, Detail: failure.Detail, Where: failure.Where,
		Verbatim: []string{failure.Where, ": " + failure.Text},
		Rule: &judge.Rule{Kind: verdict.Crash, Check: string(failure.Kind),
			Text: failures[failure.Kind].rule},
		Title: fmt.Sprintf("%v %s", id, did)}
	if failure.Where != "" {
		f.Title += " at " + failure.Where
	}
	f.Story = []verdict.Step{{At: int64(at), Server: uint32(id), Wrong: true,
		Text: f.Title + ": " + failure.Text}}
	return f
}

// interrupt stops the server after Config.Context was cancelled. The result of its last step may
// be incomplete, so the judge does not see it.
func (e *server) interrupt(result *step.Result) {
	if f := result.Failure; f != nil && f.Kind == step.Interrupted {
		e.InterruptedAt = f.Where
	}
	e.failure = &step.Failure{Kind: step.Interrupted, Text: "the run was interrupted"}
}

// describeHandlerFailure rewrites the finding for a failure that explains itself and has a line.
func (e *server) describeHandlerFailure(f *judge.Finding, failure *step.Failure) {
	f.Title = fmt.Sprintf("%v stopped with an error in line %d", e.id, failure.Line)
	f.Rule.Text = "" // the failure's text already says what to do
	last := &f.Story[len(f.Story)-1]
	last.Text = failure.Text
	last.Lines = []verdict.Line{{File: e.Program.Info().Name, Number: failure.Line,
		At: int64(e.now), Main: true}}
}
